// What Produce does to one batch before the engine sees it.
//
// There are two steps. `check_batch` checks structure, checksum and fields, on the lane.
// `apply_settings` judges the batch by its topic's configs, on the engine's loop, and says whether
// its records must be looked into or rewritten; `rework` does that on a worker.
// Tests: produce_test.cc, client_batches_test.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "api/engine.h"
#include "api/topic_settings.h"
#include "base/bytes.h"
#include "broker/error_map.h"

namespace weir::broker::handlers {

struct RecordProblem {
  std::int32_t index = 0;
  std::string message;
};

/// One partition of a Produce request on its way.
struct ProducePart {
  /// These are the places of its topic and partition in the request, and so in the answer.
  std::size_t topic = 0;
  std::size_t partition = 0;
  api::ProduceItem item;
  /// The header's greatest timestamp cannot be believed, and the records have not been read yet.
  bool time_doubtful = false;

  KafkaError error = KafkaError::none;
  std::string message;
  std::vector<RecordProblem> record_errors;
  /// The time of appending is -1 if the topic uses CreateTime.
  std::int64_t log_append_time_ms = -1;
  /// With LogAppendTime, the partition ended here before the append. A batch below is a repeat.
  Offset end_before{0};
  api::ProduceOutcome outcome;

  bool good() const { return error == KafkaError::none; }
  void refuse(KafkaError code, std::string why) {
    error = code;
    message = std::move(why);
  }
};

/// Fills `part.item.batch` and `.info`, or refuses.
void check_batch(const std::optional<BytesChain>& records, std::int16_t version, ProducePart& part);

/// What is left to do for a batch.
struct Rework {
  bool check_records = false;
  bool set_time = false;
  /// Only the greatest timestamp is wanted; a batch that cannot be read stays as it is.
  bool find_time = false;
  std::optional<codec::Codec> recompress;

  bool any() const { return check_records || set_time || find_time || recompress; }
};

Rework apply_settings(const api::TopicSettings& settings, WallMillis now, ProducePart& part);

/// Decodes, stamps, compresses. May run on any thread while nobody else touches `part`. False, and
/// `part` is as before, if the decoded records are larger than `settings.records_bytes_max`.
bool rework(const Rework& what, const api::TopicSettings& settings, WallMillis now,
            ProducePart& part);
void refuse_large_records(ProducePart& part, std::size_t records_bytes_max);

}  // namespace weir::broker::handlers

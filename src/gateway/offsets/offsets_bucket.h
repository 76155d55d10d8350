// OffsetsBucket: the key-value bucket `kafka-consumer-offsets`, read and written as a stream.
//
// The layout is described in docs/formats/gateway-topics.md. A bucket that is missing reads as
// empty. Tests: gateway/offsets_test.cc.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.h"
#include "gateway/options.h"
#include "nats/jetstream.h"

namespace weir::gateway {

inline constexpr std::string_view kOffsetsStream = "KV_kafka-consumer-offsets";

/// Whether a group's name can be part of a key. Other groups have their offsets in the state alone.
bool fits_a_key(std::string_view group);
std::string offset_key(std::string_view group, std::string_view topic, PartitionIndex partition);

/// The newest message of a key.
struct BucketValue {
  /// The sequence is 0 if the key has no message.
  nats::Sequence sequence = 0;
  /// A key that was deleted, or is garbled, has no offset.
  std::optional<std::int64_t> offset = {};
  /// The value is no offset.
  bool garbled = false;
  /// weir names the log entry that it had folded when it wrote, and the topic.
  std::optional<Position> entry = {};
  TopicId topic = {};
};

class OffsetsBucket {
 public:
  OffsetsBucket(nats::JetStream& jetstream, const Options& options)
      : jetstream_(jetstream), options_(options) {}

  /// Creates the bucket unless it exists.
  rt::Task<Result<void>> ensure(MonoTime deadline);
  /// Lists the keys that begin with the name of a group and a dot; all keys if `group` is empty.
  rt::Task<Result<std::vector<std::string>>> keys(std::string group, MonoTime deadline);
  /// Returns one value for each key.
  rt::Task<Result<std::vector<BucketValue>>> read(std::vector<std::string> keys, MonoTime deadline);
  /// A value with a sequence is written only over that message. It is no error if another one has
  /// come since.
  rt::Task<Result<void>> write(std::string key, BucketValue value, MonoTime deadline);

 private:
  nats::JetStream& jetstream_;
  const Options& options_;
  bool ensuring_ = false;
};

}  // namespace weir::gateway

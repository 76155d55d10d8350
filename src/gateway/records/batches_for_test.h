// Batches for the tests of this directory.
#pragma once

#include <string>

#include "gateway/records/stream_message.h"
#include "record/builder.h"

namespace weir::gateway::test {

struct Made {
  std::int64_t base = 0;
  int records = 1;
  std::int64_t producer = -1;
  std::int32_t sequence = -1;
  std::int16_t epoch = 0;
  std::int64_t timestamp_ms = 1'000;
  std::size_t value_bytes = 1;
};

inline SharedBytes batch_of(const Made& made) {
  record::BatchBuilder builder(
      {.base_offset = Offset(made.base),
       .producer_id = ProducerId(made.producer),
       .producer_epoch = ProducerEpoch(made.producer < 0 ? std::int16_t{-1} : made.epoch),
       .base_sequence = made.sequence});
  const std::string value(made.value_bytes, 'v');
  for (int i = 0; i < made.records; ++i)
    builder.append({.timestamp = WallMillis(made.timestamp_ms), .value = as_bytes(value)});
  return *std::move(builder).finish();
}

}  // namespace weir::gateway::test

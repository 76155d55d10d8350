// What the fold's fuzzer shares with the test of its seeds: the state that an input meets, and how
// an input is cut into commands.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "state/testing/log_builder.h"

namespace weir::state {

inline void prepare(testing::Cluster& cluster) {
  TopicId topic = cluster.add_topic("t", 3);
  cluster.append(
      {testing::plain_span(topic, 0, 3), testing::run_span(topic, 1, 2, testing::run_of(1, 0, 0))});
  cluster.add_broker(2);
}

/// Cuts the input into commands: a byte of type, two of length, the body.
inline std::vector<EncodedCommand> commands_of(Bytes input) {
  std::vector<EncodedCommand> commands;
  while (input.size() >= 3 && commands.size() < 100) {
    auto type = std::to_integer<std::uint16_t>(input[0]);
    std::size_t size =
        std::to_integer<std::size_t>(input[1]) | std::to_integer<std::size_t>(input[2]) << 8;
    size = std::min(size, input.size() - 3);
    commands.push_back({type, SharedBytes::copy_of(input.subspan(3, size))});
    input = input.subspan(3 + size);
  }
  return commands;
}

}  // namespace weir::state

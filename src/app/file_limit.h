// The limit of open files, and how much of it clients may take.
//
// Shells start programs with a soft limit of 1,024 for the sake of select(), which nothing here
// uses. A broker that spent its last descriptor on a client could neither open its store nor answer
// a probe, so some are kept back.
//
// Tests: end to end only, in tests/e2e.
#pragma once

#include <cstddef>
#include <cstdint>

namespace weir::app {

/// Raises the soft limit to the hard one, if the system allows it.
void raise_file_limit();

struct DescriptorUsers {
  std::size_t lanes = 1;
  std::size_t remote_stores = 0;
  bool has_links = false;
};
/// Returns the soft limit less what the broker itself may need, but at least half of it, unless
/// `memory_bytes` allows fewer connections.
std::size_t connections_max(std::uint64_t memory_bytes, DescriptorUsers users);

}  // namespace weir::app

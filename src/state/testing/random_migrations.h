// Random commands for one group whose members speak both protocols, so that it changes between
// them.
#pragma once

#include <random>
#include <string_view>

#include "state/state.h"

namespace weir::state::testing {

/// The metadata of a classic consumer that reads the topic "t".
inline constexpr std::string_view kReadsT{"\0\0\0\0\0\1\0\1t\xff\xff\xff\xff", 13};

EncodedCommand random_migration_step(const State& state, std::mt19937_64& random);

}  // namespace weir::state::testing

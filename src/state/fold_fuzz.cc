// The fold is total: any commands section, with all checksums right, folds on a state that has
// topics, producers and brokers; and a second state that folds the same is equal, as is one that is
// loaded from its snapshot.
//
// The input is taken twice: as a whole entry, and as the bodies of commands of a registered broker
// (first byte: the command's type), so that the handlers are reached.
#include <cstddef>
#include <cstdint>

#include "state/fold_fuzz_for_test.h"
#include "state/limits.h"
#include "state/testing/fix_checksums.h"
#include "state/testing/log_builder.h"

namespace weir::state {
namespace {

using testing::broker_id;
using testing::Cluster;

void ensure_it_loads(State& state) {
  if (state.level().value > api::kFeatureLevelNewest) return;
  Result<State> loaded = testing::through_snapshot(state);
  ENSURE(loaded.has_value());
  ENSURE(loaded->digest() == state.digest());
}

void fold_both(Cluster& a, Cluster& b, const SharedBytes& entry) {
  Folded first = a.fold(entry);
  Folded second = b.fold(entry);
  ENSURE(first.outcomes == second.outcomes);
  ENSURE(a.state().digest() == b.state().digest());
}

void fold_as_commands(Bytes input, FeatureLevel level) {
  Cluster a(level);
  Cluster b(level);
  prepare(a);
  prepare(b);
  CommandGroup group{broker_id(1), a.state().last_counter(broker_id(1))->next(),
                     commands_of(input)};
  SharedBytes entry = a.log().entry({group}, testing::filler(10'000));
  fold_both(a, b, entry);
  fold_both(a, b, a.log().entry({group}, testing::filler(100)));
  ensure_it_loads(a.state());
}

void fold_as_entry(Bytes input, FeatureLevel level) {
  SharedBytes bytes = SharedBytes::copy_of(input);
  testing::fix_entry(bytes.mutable_view());
  Result<EntryView> entry = decode_entry(bytes);
  if (!entry) return;
  Cluster cluster(level);
  prepare(cluster);
  entry->header.position = cluster.state().position()->next();
  cluster.state().apply(*entry);
  ensure_it_loads(cluster.state());
  State fresh;
  entry->header.position = Position(0);
  fresh.apply(*entry);
  ensure_it_loads(fresh);
}

}  // namespace
}  // namespace weir::state

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  weir::Bytes input = std::as_bytes(std::span(data, size));
  for (std::uint16_t level = 1; level <= weir::api::kFeatureLevelNewest; ++level) {
    weir::state::fold_as_commands(input, weir::FeatureLevel(level));
    weir::state::fold_as_entry(input, weir::FeatureLevel(level));
  }
  return 0;
}

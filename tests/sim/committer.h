// Committer: a consumer without membership that commits an offset now and then, and keeps asking
// any broker for it. It may be gone only once it is as old as its retention, by the true time.
//
// One case is not judged, because weir promises nothing for it (docs/deviations.md): a commit that
// a slow clock has dated while the log has no record of the right time. To the log, setting that
// clock right looks the same as a cluster that was switched off for so long.
#pragma once

#include <string>

#include "tests/sim/calls.h"
#include "tests/sim/client.h"

namespace weir::sim {

class Committer final : public Client {
 public:
  /// `caller` outlives it, and nobody deletes the topic of `at`.
  Committer(Caller& caller, PartitionRef at) : caller_(caller), at_(at) {}

  rt::Task<void> run() override;
  void finish() override { finishing_ = true; }
  bool done() const override { return done_; }
  std::string describe() const override { return "committer"; }
  /// Asks once for all that was acknowledged.
  rt::Task<void> check();

 private:
  /// Each goes to a group of its own, so that one that lands late overwrites nothing.
  struct Commit {
    std::int64_t offset = 0;
    MonoTime sent;
  };
  rt::Task<void> commit();

  Caller& caller_;
  PartitionRef at_;
  std::int64_t next_offset_ = 0;
  std::vector<Commit> acknowledged_;
  bool finishing_ = false;
  bool done_ = false;
};

}  // namespace weir::sim

// CommittedOffsets: commits, reads and deletes the offsets of groups of every kind.
//
// The offsets live in the state, and the fold decides who may commit. A commit also counts as a
// sign of life of its member. Old offsets are removed by offset_expiry.h.
#pragma once

#include <string>
#include <vector>

#include "api/offsets.h"
#include "api/transaction_values.h"
#include "engine/groups/group_parts.h"
#include "engine/options.h"
#include "rt/turnstile.h"

namespace weir::engine {

class CommittedOffsets final : public api::OffsetApi {
 public:
  CommittedOffsets(GroupParts parts, const Options& options);

  rt::Task<std::vector<api::Outcome>> commit_offsets(api::MemberId from,
                                                     std::vector<api::OffsetToCommit> offsets,
                                                     MonoTime deadline) override {
    return commit_in({}, std::move(from), std::move(offsets), deadline);
  }
  /// A transaction, named by its producer and its number (state/spans.h).
  struct InTransaction {
    api::ProducerPair pair;
    std::uint64_t number;
  };
  rt::Task<std::vector<api::Outcome>> commit_in(InTransaction transaction, api::MemberId from,
                                                std::vector<api::OffsetToCommit> offsets,
                                                MonoTime deadline);
  api::FetchedOffsets read_offsets(const api::OffsetsQuery& query) const override;
  std::size_t offsets_bytes(const api::OffsetsQuery& query) const override;
  rt::Task<std::vector<api::Outcome>> delete_offsets(std::string group,
                                                     std::vector<api::PartitionRef> partitions,
                                                     MonoTime deadline) override;

 private:
  const state::State& state() const { return parts_.state(); }
  MonoTime commit_deadline(const api::MemberId& from, MonoTime deadline);

  GroupParts parts_;
  /// The longest time for which a healthy broker holds a command back.
  Duration commit_gap_max_;
  /// Commits from outside a group may wait for an expiry; this keeps them in the order of calls.
  rt::Turnstile outsiders_{parts_.loop};
};

}  // namespace weir::engine

// Fetcher: answers fetches, and parks them until the fold has something for them.
//
// A parked fetch is registered under each of its partitions. A fold wakes exactly the fetches whose
// partitions it changed, and a woken fetch looks only at those partitions, so a commit costs
// O(changed partitions), not O(session). While a catch-up reader's client takes an answer in, what
// it will ask for next is loaded. Refusals (unknown partition, offset out of range) are said after
// a barrier only; an empty answer claims nothing and needs none. With `read_committed` a partition
// ends at its last stable offset.
#pragma once

#include <unordered_map>
#include <vector>

#include "api/engine.h"
#include "api/partition_hash.h"
#include "engine/fetch/reader.h"
#include "engine/log/follower.h"

namespace weir::engine {

class Fetcher {
 public:
  Fetcher(rt::Loop& loop, Follower& follower, Reader& reader, Metrics& metrics);

  rt::Task<std::vector<api::FetchedPartition>> fetch(std::vector<api::FetchItem> items,
                                                     api::FetchOptions options,
                                                     const bool* cancelled);
  /// Wakes what waits for these partitions.
  void on_changed(const std::vector<api::PartitionRef>& changed);
  void wake_all();
  /// Nothing is read ahead from now on; waits for what is under way. Fetches may still be served.
  rt::Task<void> stop();
  std::size_t parked() const { return parked_; }

 private:
  struct Call {
    Call(rt::Loop& loop, std::vector<api::FetchItem> i, api::FetchOptions o)
        : items(std::move(i)), options(o), available(items.size()), bad(items.size()), wake(loop) {}
    std::vector<api::FetchItem> items;
    api::FetchOptions options;
    std::vector<std::uint32_t> available;
    /// Items that the present state would refuse.
    std::vector<std::uint8_t> bad;
    std::size_t bad_count = 0;
    std::uint64_t available_sum = 0;
    std::vector<std::uint32_t> changed;
    /// While it is parked: where each item stands among the waiters of its partition.
    std::vector<std::size_t> places;
    bool recount_all = false;
    rt::Event wake;
  };
  struct Waiter {
    Call* call;
    std::uint32_t index;
  };

  void recount(Call& call, std::uint32_t index) const;
  void recount_all(Call& call) const;
  api::Refusal refusal_of(const api::FetchItem& item) const;
  /// The partitions that have something for the answer.
  std::vector<Reader::Range> ranges_of(const Call& call) const;
  void park(Call& call);
  void unpark(Call& call);
  rt::Task<void> wait(Call& call, const bool* cancelled);
  rt::Task<std::vector<api::FetchedPartition>> answer(Call& call,
                                                      std::optional<Error> barrier_failure);
  /// Gives `answer` its records, and the aborted transactions if the isolation asks for them.
  rt::Task<Result<void>> read(Reader::Range range, api::Isolation isolation,
                              Reader::Reading& reading, api::FetchedPartition& answer);
  void read_ahead(const Call& call, const std::vector<api::FetchedPartition>& answers);
  rt::Task<void> load_ahead(std::vector<Reader::Range> ranges, std::size_t bytes);

  rt::Loop& loop_;
  Follower& follower_;
  Reader& reader_;
  std::unordered_map<api::PartitionRef, std::vector<Waiter>, api::PartitionHash> waiters_;
  std::vector<Call*> calls_;
  std::size_t parked_ = 0;
  rt::Scope read_ahead_;
  std::size_t read_ahead_bytes_ = 0;
  bool stopping_ = false;
  Counter& wakes_;
};

}  // namespace weir::engine

// Fetcher: answers fetches from the cache and the streams, and parks those that find too little.
//
// A parked fetch costs no request: an append or a look at the partition wakes it.
//
// Tests: records_test.cc.
#pragma once

#include "gateway/records/offset_reader.h"

namespace weir::gateway {

class Fetcher {
 public:
  Fetcher(Context& context, Partitions& partitions, Tracker& tracker, OffsetReader& reader,
          MessageCache& cache)
      : context_(context),
        partitions_(partitions),
        tracker_(tracker),
        reader_(reader),
        cache_(cache) {}

  rt::Task<std::vector<api::FetchedPartition>> fetch(std::vector<api::FetchItem> items,
                                                     api::FetchOptions options,
                                                     const bool* cancelled);
  void wake_all();
  std::size_t parked() const { return parked_.size(); }

 private:
  struct Item;
  struct Call;

  rt::Task<void> open(Call& call);
  /// Makes sure that the partition is loaded, and that a refusal is not out of date.
  rt::Task<void> prepare(Item& item, MonoTime deadline);
  /// Adds to the answer all that exists and fits.
  rt::Task<void> gather(Call& call);
  rt::Task<void> load(Item& item, std::size_t bytes, MonoTime deadline);
  void take(Call& call, Item& item);
  rt::Task<void> park(Call& call, const bool* cancelled);

  Context& context_;
  Partitions& partitions_;
  Tracker& tracker_;
  OffsetReader& reader_;
  MessageCache& cache_;
  std::list<rt::Event*> parked_;
};

}  // namespace weir::gateway

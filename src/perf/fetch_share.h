// FetchShare: where a consumer stands in the partitions of one connection.
//
// Builds requests and checks answers, in a fetch session (KIP-227) as real consumers do, so that a
// request names only the partitions that were read. Without one what was read goes to the end of
// the next request, so that no partition waits for ever behind full answers. Offsets must be dense:
// a hole is an error, since a load program reads what a load program has written.
//
// Tests: load_test.cc.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "perf/links.h"
#include "perf/load.h"
#include "record/batch_view.h"

namespace weir::perf {

class FetchShare {
 public:
  /// `share` outlives this object.
  FetchShare(Share& share, const std::string& topic) : share_(share), topic_(topic) {}

  /// Makes the requests stop before open transactions. Aborted records are still counted.
  void wait_for_commits() { read_committed_ = true; }
  /// Finds where to begin, and the end as it is now. Errors: those of list_offsets.
  rt::Task<Result<void>> place(std::int64_t begin, MonoTime deadline);

  using Visit = std::function<Result<void>(const record::BatchView& batch, Offset from)>;
  /// Makes one request; `visit` sees each batch but markers, with the offset that was asked for.
  /// Gives what was read. Errors: those of the call and of the broker; corrupt (a hole, a damaged
  /// batch).
  rt::Task<Result<Outcome>> round(const Visit& visit, MonoTime deadline);

  /// Whether everything that was there at `place` has been read.
  bool at_end() const { return behind_ == 0; }

 private:
  struct Partition {
    PartitionIndex index;
    Offset next, end;
    /// The offset that the fetch session knows; -1 if none.
    Offset told{-1};
    /// Whether the answer being processed has named this partition.
    bool read = false;
  };
  wire::FetchRequest request();
  bool follow_session(const wire::FetchResponse& answer);
  Result<void> take_all(const wire::FetchResponse& answer, const Visit& visit, Outcome& taken);
  Result<void> take(Partition& partition, const BytesChain& records, const Visit& visit,
                    Outcome& taken);
  void rotate();

  Share& share_;
  const std::string& topic_;
  std::vector<Partition> partitions_;
  std::map<PartitionIndex, std::size_t> by_index_;
  /// Indexes into `partitions_`, in the order in which a request lists them.
  std::vector<std::size_t> order_;
  /// The number of partitions whose end has not been reached.
  std::size_t behind_ = 0;
  /// The id of the fetch session; 0 if there is none.
  std::int32_t session_ = 0;
  std::int32_t session_epoch_ = 0;
  bool read_committed_ = false;
};

}  // namespace weir::perf

#include "engine/fetch/committed_read.h"

#include <map>
#include <utility>

#include "record/batch_view.h"

namespace weir::engine {

namespace {

/// A merge and then a compaction may replace the spans of one read.
constexpr int kTriesMax = 3;

std::vector<api::AbortedTransaction> aborted_in(const state::State& state, api::PartitionRef at,
                                                const BytesChain& records) {
  std::vector<api::AbortedTransaction> aborted;
  std::map<ProducerId, Offset> listed_until;
  for (const SharedBytes& part : records.parts()) {
    record::BatchIterator batches(part.view());
    for (auto next = batches.next(); next && *next; next = batches.next()) {
      const record::BatchView& batch = **next;
      if (!batch.transactional() || batch.control() || batch.record_count() == 0) continue;
      const auto listed = listed_until.find(batch.producer_id());
      if (listed != listed_until.end() && batch.base_offset() < listed->second) continue;
      const auto range = state.aborted_at(at, batch.producer_id(), batch.base_offset());
      if (!range) continue;
      aborted.push_back({range->producer, batch.base_offset()});
      listed_until.insert_or_assign(range->producer, range->marker);
    }
  }
  return aborted;
}

}  // namespace

rt::Task<Result<CommittedRead>> read_committed(const Follower& follower, Reader& reader,
                                               Reader::Range range, Reader::Reading& reading) {
  for (int tries = 0; tries < kTriesMax; ++tries) {
    // All transactions below `range.before` have ended, so no later abort concerns this read.
    const bool has_aborted = follower.state().has_aborted(range.at);
    std::vector<state::SpanInfo> spans;
    if (has_aborted) spans = reader.spans_of(range);
    auto records = co_await reader.read(range, reading);
    if (!records) co_return std::unexpected(records.error());
    if (!has_aborted) co_return CommittedRead{.records = std::move(*records)};

    const auto info = follower.state().partition(range.at);
    if (!info || range.from < info->start)
      co_return fail(ErrorCode::not_found, "the records were deleted while they were read");
    if (reader.spans_of(range) != spans) continue;
    auto aborted = aborted_in(follower.state(), range.at, *records);
    co_return CommittedRead{.records = std::move(*records), .aborted = std::move(aborted)};
  }
  co_return CommittedRead{};
}

}  // namespace weir::engine

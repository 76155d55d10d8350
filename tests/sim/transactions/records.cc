#include "tests/sim/transactions/records.h"

#include <algorithm>
#include <set>

#include "base/endian.h"
#include "record/marker.h"
#include "record/reader.h"
#include "record/validate.h"

namespace weir::sim {

namespace {

constexpr std::size_t kKeyBytes = 4;
/// A value begins with the record's name and the application's number, and the rest is filling.
constexpr std::size_t kValueBytesMin = 16;
constexpr std::size_t kFillingBytesMax = 100;

std::unexpected<Error> unreadable(const record::BatchError& error) {
  return fail(ErrorCode::corrupt, std::string(record::describe(error)));
}

Result<void> take_records(const record::BatchView& batch, CommittedPoll& poll) {
  auto reader = record::RecordReader::open(batch);
  if (!reader) return unreadable(reader.error());
  for (;;) {
    const auto next = reader->next();
    if (!next) return unreadable(next.error());
    if (!*next) return {};
    const record::RecordView& got = **next;
    if (got.offset < poll.asked) continue;
    const Bytes key = got.key.value_or(Bytes());
    const Bytes value = got.value.value_or(Bytes());
    if (key.size() != kKeyBytes || value.size() < kValueBytesMin)
      return fail(ErrorCode::corrupt, "a record has a shape that no producer gave it");
    poll.records.push_back(
        {{poll.at, load_be<std::uint32_t>(key, 0), load_be<std::int64_t>(value, 8)},
         got.offset,
         batch.producer_id(),
         {load_be<std::uint32_t>(value, 0), load_be<std::uint32_t>(value, 4)}});
  }
}

Result<void> take_marker(const record::BatchView& batch, std::set<ProducerId>& aborting,
                         CommittedPoll& poll) {
  if (batch.record_count() == 0) return {};
  const auto marker = record::read_marker(batch);
  if (!marker) return unreadable(marker.error());
  if (!*marker) return fail(ErrorCode::corrupt, "a control batch is no marker");
  if ((*marker)->type == record::MarkerType::abort)
    aborting.erase(batch.producer_id());
  else if ((*marker)->offset >= poll.asked)
    poll.commits.push_back({(*marker)->offset, batch.producer_id()});
  return {};
}

}  // namespace

api::ProduceItem make_item(const NamedWrites& writes, const record::BatchOptions& options,
                           WallMillis now, rt::Random& random) {
  record::BatchBuilder builder(options);
  for (const auto& [name, write] : writes) {
    std::array<std::byte, kKeyBytes> key{};
    std::vector<std::byte> value(kValueBytesMin + random.below(kFillingBytesMax));
    store_be<std::uint32_t>(key, 0, write.key);
    store_be<std::uint32_t>(value, 0, name.transaction);
    store_be<std::uint32_t>(value, 4, name.index);
    store_be<std::int64_t>(value, 8, write.value);
    builder.append({.timestamp = now, .key = Bytes(key), .value = Bytes(value)});
  }
  auto finished = std::move(builder).finish();
  ENSURE(finished.has_value());
  const SharedBytes batch = std::move(*finished);
  record::BatchRules rules;
  rules.timestamps.now = now;
  const auto info = record::validate_batch(batch.view(), rules);
  ENSURE(info.has_value());
  return {writes.front().second.at, batch, *info};
}

Result<CommittedPoll> consume(PartitionRef at, Offset asked, const api::FetchedPartition& answer,
                              Tally& tally) {
  CommittedPoll poll{at, asked, asked, answer.info.last_stable, {}, {}};
  std::vector<api::AbortedTransaction> list = answer.aborted;
  std::ranges::sort(list, {}, &api::AbortedTransaction::first_offset);
  auto next_aborted = list.begin();
  std::set<ProducerId> aborting;
  const SharedBytes bytes = answer.records.flatten();
  record::BatchIterator batches(bytes.view());
  for (;;) {
    const auto next = batches.next();
    if (!next) return unreadable(next.error());
    if (!*next) return poll;
    const record::BatchView& batch = **next;
    if (!batch.checksum_ok()) return fail(ErrorCode::corrupt, "a batch has a wrong checksum");
    if (batch.base_offset() > poll.next) tally.add(Reached::gaps);
    for (; next_aborted != list.end() && next_aborted->first_offset <= batch.last_offset();
         ++next_aborted)
      aborting.insert(next_aborted->producer);
    if (batch.control())
      WEIR_TRY(take_marker(batch, aborting, poll));
    else if (batch.transactional() && aborting.contains(batch.producer_id()))
      tally.add(Reached::aborted_batches);
    else
      WEIR_TRY(take_records(batch, poll));
    poll.next = std::max(poll.next, batch.last_offset().next());
  }
}

}  // namespace weir::sim

#include "mirror/reader.h"

#include <algorithm>
#include <utility>

#include "client/kafka_error.h"

namespace weir::mirror {
namespace {

/// A record's deltas of time and offset may take this much more in another batch.
constexpr std::size_t kDeltaBytesMax = 16;

/// Leaves room for a codec that makes random bytes a little longer.
std::size_t fill_bytes(const Partition& partition) {
  return partition.batch_bytes_max - partition.batch_bytes_max / 16;
}

}  // namespace

Load Reader::take() {
  if (!waiting_.empty() && waiting_.front().partition->rewind) cursor_.reset();
  std::erase_if(waiting_, [](const Waiting& each) { return each.partition->rewind; });
  for (Partition* partition : std::exchange(copy_.rewound, {})) {
    load_.erase(partition->number);
    partition->rewind = false;
    if (partition->progress) partition->read = partition->progress->position;
    ask_all_at_ = {};
  }
  load_bytes_ = 0;
  return std::exchange(load_, {});
}

rt::Task<void> Reader::gather(const bool& busy) {
  for (bool first = true; unpack() && (first || (busy && !behind_.empty())); first = false) {
    std::vector<Partition*> asked = choose();
    const bool idle = !busy && load_.empty();
    const Duration wait = idle && behind_.empty() ? kIdleWait : kBusyWait;
    const MonoTime until = copy_.loop().now() + wait;
    if (co_await fetch(std::move(asked), wait)) continue;
    // A source that answers at once must not be asked without pause.
    if (idle) co_await rt::sleep_until(copy_.loop(), until);
    break;
  }
  for (auto& [number, chunk] : load_) seal(chunk);
}

/// Asking only those that are behind keeps the cost of a fetch in step with what it brings. Those
/// that were served longest ago come first, since only the first may exceed the limits of size.
std::vector<Partition*> Reader::choose() {
  std::erase_if(behind_, [](const Partition* each) { return !each->is_running(); });
  std::vector<Partition*> asked = behind_;
  if (asked.empty() || copy_.loop().now() >= ask_all_at_) {
    asked.clear();
    for (auto& [at, partition] : copy_.partitions)
      if (partition.is_running()) asked.push_back(&partition);
    ask_all_at_ = copy_.loop().now() + kIdleWait;
  }
  std::ranges::sort(asked, {},
                    [](const Partition* each) { return std::pair(each->served, each->number); });
  return asked;
}

rt::Task<bool> Reader::fetch(std::vector<Partition*> asked, Duration wait) {
  std::vector<client::FetchFrom> places;
  places.reserve(asked.size());
  for (const Partition* partition : asked) places.push_back({partition->at, partition->read});
  auto found = co_await client::fetch_from(copy_.source.cluster, std::move(places),
                                           {.wait = wait, .read_committed = true});
  ++fetches_;
  behind_.clear();
  std::vector<Partition*> lost;
  for (std::size_t i = 0; i < asked.size(); ++i) {
    Partition& partition = *asked[i];
    if (!found[i]) {
      if (client::is(found[i].error().code, client::KafkaError::offset_out_of_range))
        lost.push_back(&partition);
      else
        copy_.suffer(partition, copy_.source, found[i].error());
      continue;
    }
    client::Fetched& fetched = *found[i];
    partition.stable_end = std::max(partition.stable_end, fetched.high_watermark);
    partition.source_end = std::max(partition.source_end, partition.stable_end);
    if (fetched.next < partition.stable_end) behind_.push_back(&partition);
    if (fetched.next == fetched.from) continue;
    // Kodansu goes on at its start without an error.
    if (fetched.log_start > partition.read) skip_to(partition, fetched.log_start);
    fetched.from = partition.read;
    partition.served = fetches_;
    waiting_.push_back({&partition, std::move(fetched)});
  }
  if (waiting_.empty() && !behind_.empty())
    copy_.hold_up(copy_.source.does_not_serve(behind_.front()->at, behind_.front()->read));
  if (!lost.empty()) co_await find_range(std::move(lost));
  co_return !waiting_.empty();
}

rt::Task<void> Reader::find_range(std::vector<Partition*> lost) {
  const auto starts = co_await copy_.edges(copy_.source, lost, client::Edge::start);
  const auto ends = co_await copy_.edges(copy_.source, lost, client::Edge::end);
  for (std::size_t i = 0; i < lost.size(); ++i) {
    Partition& partition = *lost[i];
    if (!starts[i] || !ends[i]) continue;
    const std::string read = std::to_string(partition.read.value);
    if (*starts[i] > partition.read)
      skip_to(partition, *starts[i]);
    else if (*ends[i] < partition.read)
      copy_.stop(partition, "it was read up to offset " + read + ", but the source now ends at " +
                                std::to_string(ends[i]->value) +
                                "; to copy the topic anew, delete it on the target");
    else
      copy_.hold_up(copy_.source.does_not_serve(partition.at, partition.read));
  }
}

void Reader::skip_to(Partition& partition, Offset start) {
  copy_.note(client::to_string(partition.at) + ": the source deleted offsets " +
             std::to_string(partition.read.value) + " to " + std::to_string(start.value - 1) +
             " before they were copied; a longer retention there prevents that");
  copy_.status.overtaken += static_cast<std::uint64_t>(start.value - partition.read.value);
  chunk_of(partition).to = partition.read = start;
}

Chunk& Reader::chunk_of(Partition& partition) {
  return load_.try_emplace(partition.number, Chunk{&partition, partition.read}).first->second;
}

bool Reader::unpack() {
  for (; !waiting_.empty(); waiting_.pop_front()) {
    if (!cursor_) cursor_.emplace(std::move(waiting_.front().fetched));
    if (!unpack(*waiting_.front().partition)) return false;
    cursor_.reset();
  }
  return true;
}

bool Reader::unpack(Partition& partition) {
  Chunk& chunk = chunk_of(partition);
  while (load_bytes_ < kRoundBytesMax && chunk.batches.size() + 1 < kRoundBatchesMax &&
         chunk.map.runs().size() < kRoundRunsMax) {
    const Result<std::optional<record::RecordView>> record = cursor_->next();
    if (!record) {
      copy_.stop(partition, copy_.source.blame(record.error()).error().message);
      return true;
    }
    if (!*record) {
      chunk.to = partition.read = std::max(partition.read, cursor_->fetched().next);
      return true;
    }
    if ((*record)->offset < partition.read) {
      copy_.note(client::to_string(partition.at) +
                 ": the source has given some offsets twice; as by any consumer, only the first "
                 "record of each is taken");
      continue;
    }
    add(chunk, **record);
    chunk.to = partition.read = (*record)->offset.next();
  }
  return false;
}

void Reader::add(Chunk& chunk, const record::RecordView& record) {
  if (chunk.open && chunk.open->bytes_uncompressed() + record.encoded.size() + kDeltaBytesMax >
                        fill_bytes(*chunk.partition))
    seal(chunk);
  const std::size_t before = chunk.open ? chunk.open->bytes_uncompressed() : 0;
  if (!chunk.open) chunk.open.emplace(record::BatchOptions{.codec = cursor_->codec()});
  headers_.clear();
  for (record::HeadersView headers = record.headers; const auto header = headers.next();)
    headers_.push_back({header->key, header->value});
  chunk.open->append({record.timestamp, record.key, record.value, headers_});
  load_bytes_ += chunk.open->bytes_uncompressed() - before;
  chunk.map.append({record.offset, Offset(chunk.records++), 1});
}

void Reader::seal(Chunk& chunk) {
  if (!chunk.open) return;
  load_bytes_ -= chunk.open->bytes_uncompressed();
  Result<Buffer> batch = std::move(*chunk.open).finish();
  chunk.open.reset();
  if (!batch) {
    copy_.stop(*chunk.partition, batch.error().message);
    copy_.rewind(*chunk.partition);
    return;
  }
  load_bytes_ += batch->size();
  chunk.batches.emplace_back(std::move(*batch));
}

}  // namespace weir::mirror

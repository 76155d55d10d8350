#include "mirror/writer.h"

#include <algorithm>
#include <utility>

#include "base/hash.h"
#include "client/retried_call.h"
#include "mirror/reconcile.h"
#include "record/batch_edit.h"

namespace weir::mirror {
namespace {

using client::KafkaError;

record::BatchView view_of(const SharedBytes& batch) {
  const record::Checked<record::BatchView> view = record::BatchView::front_of(batch.view());
  ENSURE(view.has_value());
  return *view;
}

/// Gives the batches the sequence numbers of the offsets that they are to get.
void sign(const Chunk& chunk, const Progress& progress) {
  Offset next = progress.end;
  for (const SharedBytes& batch : chunk.batches) {
    const MutableBytes bytes = batch.mutable_view();
    store_be<std::int64_t>(bytes, record::at::producer_id, progress.author.id.value);
    store_be<std::int16_t>(bytes, record::at::producer_epoch, progress.author.epoch.value);
    store_be<std::int32_t>(bytes, record::at::base_sequence, progress.author.sequence_at(next));
    // This renews the checksum.
    record::set_max_timestamp(bytes, view_of(batch).max_timestamp());
    next.value += view_of(batch).record_count();
  }
}

/// A batch of an earlier plan may still be under way. If both plans agree, the producer stays, so
/// that the target takes only one of the two, and so does the longer plan. If the source has
/// changed meanwhile, the old batch must not be taken for the new one, so the producer changes.
void plan(const Chunk& chunk, Progress& progress) {
  std::vector<Run> runs = chunk.map.runs();
  for (Run& run : runs) run.target.value += progress.end.value;
  const bool agrees = progress.map.agrees_with(runs);
  if (agrees && progress.planned_end() >= runs.back().target_end()) return;
  if (!agrees) progress.author = {};
  progress.map.cut(progress.end);
  for (const Run& run : runs) progress.map.append(run);
}

void add_entry(Journal::Values& values, const Partition& partition, Offset from) {
  if (values.empty() || values.back().size() >= kJournalRecordBytesTarget) values.emplace_back();
  append_entry(values.back(), partition.at, *partition.progress, from);
}

/// A fetch may name a topic by its name alone. So what was read is only known to be of the topic
/// that is being copied if that has the same id afterwards. Any other partition is rewound.
rt::Task<void> check_origin(Copy& copy, std::vector<Partition*> read) {
  std::erase_if(read, [](const Partition* each) { return each->source_topic == 0; });
  if (read.empty()) co_return;
  std::map<std::string, std::uint64_t> ids;
  wire::MetadataRequest request{.allow_auto_topic_creation = false};
  request.topics.emplace();
  for (const Partition* partition : read)
    if (ids.try_emplace(partition->at.topic).second)
      request.topics->emplace_back().name = partition->at.topic;
  const auto answer = co_await client::retried_call(
      copy.source.cluster, std::move(request), {.deadline = copy.source.deadline()},
      [](const wire::MetadataResponse&) { return true; });
  if (answer)
    for (const auto& topic : answer->topics)
      if (topic.name && topic.error_code == 0) ids[*topic.name] = hash64(topic.topic_id.view());
  for (Partition* partition : read) {
    if (ids[partition->at.topic] == partition->source_topic) continue;
    copy.rewind(*partition);
    const Error changed{ErrorCode::unavailable,
                        "topic " + partition->at.topic + " is away, deleted or made anew"};
    copy.hold_up(copy.source.blame(answer ? changed : answer.error()).error());
  }
}

/// The target's own sentence may hold advice already.
std::string with_advice(const client::PartitionFault& fault) {
  std::string text = fault.error.message;
  if (text.ends_with('.')) text.pop_back();
  if (fault.error.is(ErrorCode::too_large)) {
    if (text.contains("max_payload")) return text + "; then start the mirror again";
    if (const std::size_t end = text.find("; "); end != std::string::npos) text.resize(end);
    return text +
           "; raise max.message.bytes there, on a gateway after max_payload of the NATS "
           "servers, and start the mirror again";
  }
  if (client::is(fault.code, KafkaError::invalid_timestamp))
    return text +
           "; raise message.timestamp.after.max.ms or message.timestamp.before.max.ms there, "
           "and start the mirror again";
  return text;
}

}  // namespace

rt::Task<void> Writer::deliver(Load load) {
  std::vector<Partition*> written;
  for (const auto& [number, chunk] : load)
    if (chunk.records > 0) written.push_back(chunk.partition);
  co_await check_origin(copy_, written);
  co_await reconcile(copy_, std::move(written));
  std::vector<Flight> flights;
  std::size_t waves = 0;
  for (auto& [number, chunk] : load) {
    if (chunk.partition->rewind) continue;
    flights.push_back({&chunk, std::vector<std::optional<Outcome>>(chunk.batches.size())});
    waves = std::max(waves, chunk.batches.size());
  }
  if (waves > 0) {
    if (const Result<void> announced = co_await announce(flights); !announced) {
      copy_.hold_up(announced.error());
      for (const Flight& flight : flights) copy_.rewind(*flight.chunk->partition);
      co_return;
    }
    // Kafka takes any sequence from a producer that it does not know, so the first batch goes
    // alone.
    co_await send(flights, 0);
  }
  rt::Scope scope(copy_.loop());
  for (std::size_t index = 1; index < waves; ++index) scope.spawn(send(flights, index));
  co_await scope.join();
  for (const Flight& flight : flights) land(flight);
}

rt::Task<Result<void>> Writer::announce(const std::vector<Flight>& flights) {
  std::optional<Author> fresh;
  for (const Flight& flight : flights) {
    if (flight.chunk->records == 0) continue;
    Progress& progress = *flight.chunk->partition->progress;
    plan(*flight.chunk, progress);
    copy_.mark_unsaved(*flight.chunk->partition, progress.end);
    if (progress.author.id.value < 0) {
      if (!fresh) {
        const Result<Author> made = co_await new_author();
        if (!made) co_return std::unexpected(made.error());
        fresh = *made;
      }
      progress.author = {fresh->id, fresh->epoch, progress.end};
    }
    sign(*flight.chunk, progress);
  }
  co_return co_await save();
}

rt::Task<Result<Author>> Writer::new_author() {
  const auto answer = co_await client::retried_call(
      copy_.target.cluster, wire::InitProducerIdRequest{.transactional_id = std::nullopt},
      {.deadline = copy_.target.deadline()}, [](const wire::InitProducerIdResponse& each) {
        return !client::traits_of(each.error_code).retriable;
      });
  if (!answer) co_return copy_.target.blame(answer.error());
  if (answer->error_code != 0) co_return copy_.target.blame(client::to_error(answer->error_code));
  if (answer->producer_id < 0 || answer->producer_epoch < 0)
    co_return copy_.target.blame({ErrorCode::unsupported, "it has no idempotent producers"});
  co_return Author{ProducerId(answer->producer_id), ProducerEpoch(answer->producer_epoch)};
}

rt::Task<void> Writer::send(std::vector<Flight>& flights, std::size_t index) {
  std::vector<client::BatchFor> batches;
  std::vector<Flight*> sent;
  for (Flight& flight : flights) {
    const Partition& partition = *flight.chunk->partition;
    if (index >= flight.outcomes.size()) continue;
    if (index > 0 && !(*flight.outcomes[0] && **flight.outcomes[0] == partition.progress->end))
      continue;
    batches.push_back({partition.at, flight.chunk->batches[index]});
    sent.push_back(&flight);
  }
  auto outcomes = co_await client::produce_batches(copy_.target.cluster, std::move(batches));
  for (std::size_t i = 0; i < sent.size(); ++i) sent[i]->outcomes[index] = std::move(outcomes[i]);
}

void Writer::land(const Flight& flight) {
  Partition& partition = *flight.chunk->partition;
  Progress& progress = *partition.progress;
  copy_.mark_unsaved(partition, progress.end);
  for (std::size_t i = 0; i < flight.outcomes.size(); ++i) {
    const Outcome& outcome = *flight.outcomes[i];
    const std::int32_t records = view_of(flight.chunk->batches[i]).record_count();
    if (!outcome) handle(partition, outcome.error(), records);
    if (!outcome || *outcome != progress.end) return copy_.rewind(partition);
    progress.confirm(Offset(progress.end.value + records));
    partition.refused_since.reset();
    copy_.status.records += static_cast<std::uint64_t>(records);
    copy_.status.bytes += flight.chunk->batches[i].size();
  }
  progress.position = std::max(progress.position, flight.chunk->to);
}

void Writer::handle(Partition& partition, const client::PartitionFault& fault,
                    std::int32_t records) {
  const auto is = [&](KafkaError code) { return client::is(fault.code, code); };
  bool is_forgotten = is(KafkaError::unknown_producer_id) ||
                      is(KafkaError::invalid_producer_epoch) || is(KafkaError::producer_fenced);
  if (is(KafkaError::out_of_order_sequence_number) || is(KafkaError::duplicate_sequence_number)) {
    if (!partition.refused_since) partition.refused_since = copy_.loop().now();
    is_forgotten = copy_.loop().now() - *partition.refused_since >= kDoubtMax;
  } else if (fault.error.is(ErrorCode::too_large) && fault.code != 0 && records > 1) {
    partition.batch_bytes_max /= 2;
    return;
  } else if (!is_forgotten && !fault.passing && fault.code != 0) {
    const Offset offset(partition.progress->map.from(partition.progress->end).front().source);
    return copy_.stop(partition, "the target refuses the records from offset " +
                                     std::to_string(offset.value) + " on: " + with_advice(fault));
  } else if (!is_forgotten) {
    return copy_.suffer(partition, copy_.target, fault);
  }
  if (is_forgotten) {
    partition.progress->author = {};
    partition.refused_since.reset();
  }
  // The next round learns what has arrived. A pause before it keeps this from spinning.
  copy_.hold_up(copy_.target.blame(partition.at, {fault.error, fault.code, true}).error());
}

rt::Task<Result<void>> Writer::save() {
  Journal::Values values;
  for (const Partition* partition : copy_.unsaved)
    if (partition->progress) add_entry(values, *partition, *partition->unsaved_from);
  WEIR_CO_TRY(co_await journal_.append(std::move(values)));
  for (Partition* partition : std::exchange(copy_.unsaved, {})) partition->unsaved_from.reset();
  co_return Result<void>();
}

rt::Task<Result<void>> Writer::tidy() {
  std::size_t runs = 0;
  std::size_t maps = 0;
  for (const auto& [at, partition] : copy_.partitions) {
    if (!partition.progress) continue;
    runs += partition.progress->map.runs().size();
    ++maps;
  }
  const std::size_t share =
      runs > kRunsMax ? std::min(kRunsMax / maps, kPartitionRunsMax) : kPartitionRunsMax;
  for (auto& [at, partition] : copy_.partitions) {
    if (!partition.progress) continue;
    OffsetMap& map = partition.progress->map;
    for (std::size_t before = SIZE_MAX; map.runs().size() > share && map.runs().size() < before;) {
      before = map.runs().size();
      map.thin(partition.progress->end, partition.pins);
    }
  }
  if (!journal_.is_long()) co_return Result<void>();
  Journal::Values values;
  for (const auto& [at, partition] : copy_.partitions)
    if (partition.progress) add_entry(values, partition, Offset(0));
  co_return co_await journal_.replace(std::move(values));
}

}  // namespace weir::mirror

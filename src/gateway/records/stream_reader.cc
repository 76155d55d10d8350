#include "gateway/records/stream_reader.h"

namespace weir::gateway {
namespace {

/// A stream that does not allow direct gets may leave them unanswered.
constexpr Duration kDirectWaitMax = 2s;
constexpr Duration kDirectPause = 1min;
constexpr Duration kDirectRetry = 10min;
/// A request and its answer are counted as at least this many bytes.
constexpr std::size_t kRequestBytes = 1'024;

std::size_t message_bytes(const Partition& partition) {
  return std::max({partition.facts.message_bytes(), partition.recent_message_bytes, kRequestBytes});
}

}  // namespace

StreamReader::StreamReader(Context& context)
    : context_(context),
      gate_(context.loop, under_way_),
      round_trips_(context.metrics.counter("weir_gateway_reads_total",
                                           "Round trips that read from partitions' streams")),
      messages_(context.metrics.counter("weir_gateway_read_messages_total",
                                        "Messages that were read from partitions' streams")) {}

rt::Task<Result<Read>> StreamReader::read(Partition& partition, ReadAsk ask, MonoTime deadline) {
  if (context_.over()) co_return fail(ErrorCode::cancelled, "the gateway is stopping");
  if (ask.last != 0 && ask.last <= ask.after) co_return Read{};
  ask.bytes_max = std::min(ask.bytes_max, kReadBytesMax);
  ask.messages_max = std::min(ask.messages_max, kReadMessagesMax);
  if (ask.last != 0) ask.messages_max = std::min(ask.messages_max, ask.last - ask.after);
  const std::size_t each = message_bytes(partition);
  const std::size_t bytes = std::max(each, std::min(ask.bytes_max, ask.messages_max * each));
  if (!co_await gate_.reserve(bytes, deadline))
    co_return fail(ErrorCode::timed_out, "other reads from NATS did not end in time");
  Result<Read> read = co_await read_anywhere(partition, ask, deadline);
  under_way_.release(bytes);
  if (!read) co_return with_context(read.error(), "reading the stream " + partition.stream);
  std::vector<StreamMessage>& messages = read->messages;
  messages_.add(messages.size());
  std::size_t sum = 0;
  for (const StreamMessage& message : messages) sum += message.body.size();
  if (!messages.empty()) {
    partition.recent_message_bytes = sum / messages.size();
    partition.greatest_read = std::max(partition.greatest_read, messages.back().sequence);
  }
  while (ask.last != 0 && !messages.empty() && messages.back().sequence > ask.last)
    messages.pop_back();
  co_return read;
}

bool StreamReader::can_use_direct(const Partition& partition) const {
  // On 2.9, a replicated stream answers none from their switching on to its next election.
  return context_.loop.now() >= partition.direct_pause &&
         (partition.facts.replicas <= 1 ||
          context_.bulk.client().server().version >= nats::Version{2, 10, 0});
}

rt::Task<Result<Read>> StreamReader::read_anywhere(Partition& partition, ReadAsk ask,
                                                   MonoTime deadline) {
  if (partition.facts.allow_direct && can_use_direct(partition)) {
    const MonoTime soon = std::min(deadline, context_.loop.now() + kDirectWaitMax);
    Result<Read> read;
    if (context_.bulk.has_batches() && ask.messages_max > 1)
      read = co_await read_batch(partition, ask, soon);
    else
      read = co_await read_each(partition, ask, nats::ReadFrom::direct, soon);
    if (read && (!read->messages.empty() || ask.last == 0)) co_return read;
    if (!read) partition.direct_pause = context_.loop.now() + kDirectPause;
  }
  co_return co_await read_each(partition, ask, nats::ReadFrom::leader, deadline);
}

rt::Task<Result<Read>> StreamReader::read_batch(Partition& partition, ReadAsk ask,
                                                MonoTime deadline) {
  round_trips_.add();
  const nats::BatchQuery query{.from = ask.after + 1,
                               .messages_max = static_cast<std::uint32_t>(ask.messages_max),
                               .bytes_max = static_cast<std::uint32_t>(ask.bytes_max)};
  auto found = co_await context_.bulk.get_batch(partition.stream, query, deadline);
  if (!found) co_return std::unexpected(found.error());
  Read read;
  std::size_t bytes = 0;
  for (nats::StoredMessage& stored : *found) {
    if (stored.sequence <= ask.after) continue;
    ask.after = stored.sequence;
    bytes += stored.body.size() + kRequestBytes;
    read.messages.push_back(parse_message(std::move(stored)));
  }
  read.at_end = found->size() < ask.messages_max && bytes < ask.bytes_max;
  co_return read;
}

rt::Task<Result<Read>> StreamReader::read_each(Partition& partition, ReadAsk ask,
                                               nats::ReadFrom from, MonoTime deadline) {
  round_trips_.add();
  const std::size_t count = std::max<std::size_t>(
      1, std::min({ask.messages_max, partition.width, ask.bytes_max / message_bytes(partition)}));
  std::vector<nats::Query> queries;
  queries.reserve(count);
  for (std::size_t i = 1; i <= count; ++i) queries.push_back(nats::Query::next(ask.after + i));
  auto answers =
      co_await context_.bulk.get_all(partition.stream, std::move(queries), from, deadline);
  Read read;
  nats::Sequence reached = ask.after;
  std::size_t repeats = 0;
  for (std::size_t i = 0; i < answers.size(); ++i) {
    // The questions inside a hole are all answered with the message behind it.
    if (ask.after + i < reached) {
      ++repeats;
      continue;
    }
    nats::Found& answer = answers[i];
    if (!answer) {
      // Messages that are far larger than the average may have cost the connection.
      partition.width = std::max<std::size_t>(1, count / 4);
      if (read.messages.empty()) co_return std::unexpected(answer.error());
      co_return read;
    }
    read.at_end = !*answer;
    if (read.at_end || (*answer)->sequence <= reached) break;
    reached = (*answer)->sequence;
    read.messages.push_back(parse_message(std::move(**answer)));
  }
  if (2 * repeats > count)
    partition.width = 1;
  else if (count == partition.width && reached == ask.after + count)
    partition.width = std::min(kReadMessagesMax, 4 * count);
  co_return read;
}

rt::Task<void> StreamReader::allow_direct(Partition& partition, MonoTime deadline) {
  if (partition.facts.allow_direct || !can_use_direct(partition) ||
      context_.loop.now() < partition.direct_retry)
    co_return;
  partition.direct_retry = context_.loop.now() + kDirectRetry;
  // An update sends the whole configuration, so it must be as fresh as it can be.
  auto info = co_await context_.jetstream.stream_info(partition.stream, deadline);
  if (info && !info->config.allow_direct) {
    nats::StreamConfig config = info->config;
    config.allow_direct = true;
    info = co_await context_.jetstream.update_stream(std::move(config), deadline);
  }
  if (info)
    partition.facts.allow_direct = info->config.allow_direct;
  else
    context_.logger.info("direct_gets_off", {{"stream", partition.stream},
                                             {"error", info.error().message},
                                             {"effect", "the stream is read from its leader"}});
}

}  // namespace weir::gateway

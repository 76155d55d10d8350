// The looks of Tracker that ask the stream: they load a partition, and notice what became of it.
#include <utility>

#include "gateway/records/tracker.h"

namespace weir::gateway {
namespace {

/// Any subject that the stream takes will do, since readers do not filter.
std::string subject_of(const nats::StreamConfig& config) {
  for (const std::string& subject : config.subjects)
    if (nats::check_subject(subject)) return subject;
  std::string subject;
  if (config.subjects.empty()) return subject;
  for (char c : config.subjects.front())
    subject += c == '*' || c == '>' ? std::string("data") : std::string(1, c);
  return subject;
}

StreamFacts facts_of(const nats::StreamInfo& info) {
  const nats::StreamConfig& config = info.config;
  return {.created = info.created,
          .subject = subject_of(config),
          .replicas = config.replicas,
          .max_age = config.max_age,
          .max_bytes = config.max_bytes,
          .max_message_bytes = config.max_message_bytes,
          .refuses_when_full = config.discard == nats::Discard::newest,
          .allow_direct = config.allow_direct,
          .first = info.state.messages == 0 ? info.state.last + 1
                                            : std::max<nats::Sequence>(info.state.first, 1),
          .messages = info.state.messages,
          .bytes = info.state.bytes};
}

/// Whether a note may save a gateway that has folded up to `known` from reading, or from guessing.
bool is_far_behind(const nats::StreamInfo& info, nats::Sequence known) {
  if (info.state.last <= known) return false;
  const StreamFacts facts = facts_of(info);
  const std::uint64_t behind = std::min(info.state.last - known, facts.messages);
  return facts.first > known + 1 || behind > kNoteMessages ||
         behind * facts.message_bytes() > kNoteBytes;
}

}  // namespace

rt::Task<Result<void>> Tracker::ask_stream(Partition& partition, Depth depth, MonoTime deadline) {
  const MonoTime began = context_.loop.now();
  // The note is read first, so that it cannot be ahead of what the stream says.
  Result<StoredNote> stored;
  if (depth == Depth::note) stored = co_await parts_.notes.read(partition.stream, deadline);
  if (!stored) co_return std::unexpected(stored.error());
  const nats::Sequence known = partition.fold.place.sequence;
  partition.announced = 0;
  const auto info = co_await context_.jetstream.stream_info(partition.stream, deadline);
  if (!info && info.error().is(ErrorCode::not_found)) {
    unload(partition);
    partition.missing = true;
    context_.directory.stream_is_missing(partition.at);
  }
  if (!info) co_return with_context(info.error(), "asking for the stream " + partition.stream);
  partition.missing = false;
  const nats::Sequence last = info->state.last;
  const bool is_behind = is_far_behind(*info, partition.fold.place.sequence);
  if (depth != Depth::note &&
      (is_behind || last < known || info->created != partition.facts.created))
    co_return co_await ask_stream(partition, Depth::note, deadline);
  WEIR_CO_TRY(co_await check_identity(partition, *info, *stored, deadline));
  WEIR_CO_TRY(check_history(partition, *info, partition.loading != 0 ? known : 0, *stored));
  partition.facts = facts_of(*info);
  if (depth == Depth::note) {
    take_note(partition, std::move(*stored), is_behind);
    partition.note_at = began;
  }
  if (partition.loading == 0) WEIR_CO_TRY(co_await survey(partition, last, deadline));
  WEIR_CO_TRY(co_await read_up_to(partition, last, deadline));
  WEIR_CO_TRY(co_await find_start(partition, deadline));
  PartitionFold& fold = partition.fold;
  if (const Offset floor = std::exchange(partition.floor_after_rollback, Offset(0));
      floor > fold.next_offset()) {
    fold.floor = floor;
    fold.floor_from = 0;
  }
  partition.ready = true;
  partition.info_at = began;
  if (fold.place.sequence > (partition.based ? partition.noted : 0)) plan_note(partition);
  co_return Result<void>();
}

rt::Task<Result<void>> Tracker::check_identity(Partition& partition, const nats::StreamInfo& info,
                                               StoredNote& stored, MonoTime deadline) {
  if (stored.sequence == partition.rejected_note) stored.note.reset();
  // The time of creation is only a hint: a backup changes it, and on 2.9 so can a restart.
  if (stored.note && stored.note->created != info.created) {
    const Result<bool> same = co_await is_about(stored.note->fold, info, deadline);
    if (!same) co_return std::unexpected(same.error());
    if (*same) {
      partition.note_due = context_.loop.now();
    } else {
      partition.rejected_note = stored.sequence;
      stored.note.reset();
    }
  }
  if (partition.loading != 0 && partition.facts.created != info.created) {
    const Result<bool> same = co_await is_about(partition.fold, info, deadline);
    if (!same) co_return std::unexpected(same.error());
    if (!*same) {
      context_.logger.warn("stream_made_anew", {{"stream", partition.stream}});
      unload(partition);
    }
  }
  co_return Result<void>();
}

rt::Task<Result<bool>> Tracker::is_about(const PartitionFold& fold, const nats::StreamInfo& info,
                                         MonoTime deadline) {
  const nats::Sequence witness = fold.witness;
  const std::int64_t mark = fold.witness_mark;
  const Offset end = fold.place.end;
  if (witness == 0) co_return info.state.last >= fold.floor_from;
  nats::Found found = co_await context_.bulk.get(info.config.name, nats::Query::next(witness),
                                                 nats::ReadFrom::leader, deadline);
  if (!found) co_return std::unexpected(found.error());
  // Where the message is gone, the fold is kept if it does not contradict what is there.
  if (!*found) co_return info.state.last >= witness;
  const StreamMessage message = parse_message(std::move(**found));
  co_return message.sequence == witness ? message.mark() == mark
                                        : message.foreign() || message.base >= end;
}

Result<void> Tracker::check_history(Partition& partition, const nats::StreamInfo& info,
                                    nats::Sequence known, StoredNote& stored) {
  std::optional<Note>& note = stored.note;
  const nats::Sequence noted = note ? note->fold.place.sequence : 0;
  if (info.state.last >= std::max(known, noted)) {
    partition.shorter.clear();
    return {};
  }
  if (!partition.shorter.is_settled(info.config.replicas, context_.loop.now()))
    return fail(ErrorCode::unavailable,
                "the leader of the stream " + partition.stream + " lacks its newest messages");
  context_.logger.error("stream_rolled_back", {{"stream", partition.stream},
                                               {"last_sequence", info.state.last},
                                               {"known_sequence", std::max(known, noted)},
                                               {"effect", "acknowledged records are lost"}});
  const Offset end =
      std::max(partition.fold.next_offset(), note ? note->fold.next_offset() : Offset(0));
  unload(partition);
  partition.floor_after_rollback = end;
  if (noted > info.state.last) {
    partition.rejected_note = stored.sequence;
    note.reset();
  }
  return {};
}

void Tracker::take_note(Partition& partition, StoredNote stored, bool is_behind) {
  partition.note_sequence = stored.sequence;
  partition.based = false;
  if (!stored.note) return;
  PartitionFold& fold = partition.fold;
  PartitionFold& noted = stored.note->fold;
  if (stored.note->cluster_id != context_.directory.cluster_id()) noted.producers = {};
  // If two gateways have met the stream without a note, the first one to write it is right.
  if (partition.loading != 0 && noted.since != fold.since) unload(partition);
  partition.based = true;
  partition.noted = noted.place.sequence;
  // On 2.9, a replicated stream may store two racing notes, of which the later lacks a deletion.
  if (fold.start > std::max(noted.start, partition.first_base)) {
    partition.noted = 0;
    partition.note_due = context_.loop.now();
  }
  fold.start = noted.start = std::max(fold.start, noted.start);
  // Only the messages tell what became of an append that is under way.
  const bool skips =
      is_behind && noted.place.sequence > fold.place.sequence && partition.flight == nullptr;
  if (partition.loading != 0 && !skips) return;
  if (partition.loading == 0) partition.loading = ++loadings_;
  fold = std::move(noted);
  partition.copies.clear();
  partition.copies_through = 0;
}

void Tracker::unload(Partition& partition) {
  parts_.cache.drop(std::exchange(partition.loading, 0));
  // The producers of a stream that was made anew may go on in it.
  if (const auto& known = partition.fold.producers.by_id; !known.empty())
    partition.resume_id_max = std::max(partition.resume_id_max, known.rbegin()->first);
  partition.fold = {};
  partition.ready = partition.based = false;
  partition.start_for = partition.noted = partition.copies_through = 0;
  partition.copies.clear();
  partition.shorter.clear();
  partition.note_due.reset();
}

Result<void> Tracker::believe_absence(Partition& partition, nats::Sequence last) {
  // Version 2.9 returns such messages, so there the last one has been deleted.
  const bool may_hide = context_.jetstream.client().server().version >= nats::Version{2, 10, 0};
  if (may_hide && last >= kHugeSequence && partition.greatest_read < kHugeSequence)
    return fail(
        ErrorCode::unavailable,
        "the server does not return the messages of the stream " + partition.stream +
            ", as nats-server 2.15 does for sequences above 2^62 in files; serve the stream "
            "from another release");
  if (partition.absent.is_settled(partition.facts.replicas, context_.loop.now())) return {};
  return fail(ErrorCode::unavailable,
              "the newest message of the stream " + partition.stream + " cannot be read");
}

rt::Task<Result<void>> Tracker::survey(Partition& partition, nats::Sequence last,
                                       MonoTime deadline) {
  const nats::Sequence before_first = std::min(partition.facts.first - 1, last);
  PartitionFold fold;
  bool by_weir = false;
  // The last messages tell where the partition ends, unless all of them are foreign or deleted.
  for (std::uint64_t back = partition.facts.look_back();; back *= 16) {
    const bool is_all = back > (last - before_first) / 16 * 15;
    fold = {};
    fold.timed_since = fold.place.sequence = is_all ? before_first : last - back;
    while (fold.place.sequence < last && !by_weir) {
      const ReadAsk ask{.after = fold.place.sequence, .last = last};
      const auto read = co_await parts_.reader.read(partition, ask, deadline);
      if (!read) co_return std::unexpected(read.error());
      if (read->messages.empty()) {
        WEIR_CO_TRY(believe_absence(partition, last));
        fold.place.sequence = last;
      }
      for (const StreamMessage& message : read->messages) {
        by_weir |= message.by_weir();
        fold.apply(message);
      }
    }
    if (is_all || by_weir || fold.place.end.value > 0) break;
    if (back > UINT64_MAX / 16) back = UINT64_MAX / 16;
  }
  if (by_weir) {
    // The note is lost, so only the whole stream tells of producers and of misplaced messages.
    fold = {};
    fold.place.sequence = before_first;
  } else {
    if (fold.place.end.value == 0 && before_first > 0) {
      fold.lose(last, last);
      context_.logger.warn("offsets_jump",
                           {{"stream", partition.stream},
                            {"next_offset", fold.floor.value},
                            {"why", "nobody knows where the emptied partition ended"}});
    }
    fold.since = last;
    fold.start = Offset(0);
    fold.owed.clear();
    fold.zones.clear();
  }
  partition.fold = std::move(fold);
  partition.loading = ++loadings_;
  co_return Result<void>();
}

rt::Task<Result<void>> Tracker::read_up_to(Partition& partition, nats::Sequence last,
                                           MonoTime deadline) {
  PartitionFold& fold = partition.fold;
  const Offset floor = fold.floor;
  if (partition.facts.first - 1 > fold.place.sequence) fold.lose(partition.facts.first - 1, last);
  while (fold.place.sequence < last) {
    const ReadAsk ask{.after = fold.place.sequence, .last = last};
    auto read = co_await parts_.reader.read(partition, ask, deadline);
    if (!read) co_return std::unexpected(read.error());
    if (read->messages.empty() && fold.place.sequence < last) {
      WEIR_CO_TRY(believe_absence(partition, last));
      fold.lose(last, last);
    }
    for (StreamMessage& message : read->messages)
      if (message.sequence > fold.place.sequence) apply(partition, std::move(message));
  }
  partition.absent.clear();
  if (fold.floor > floor)
    context_.logger.warn("offsets_jump", {{"stream", partition.stream},
                                          {"next_offset", fold.floor.value},
                                          {"why", "the last messages are gone unread"}});
  co_return Result<void>();
}

rt::Task<Result<void>> Tracker::find_start(Partition& partition, MonoTime deadline) {
  const nats::Sequence first = partition.facts.first;
  if (partition.start_for == first) co_return Result<void>();
  PartitionFold& fold = partition.fold;
  fold.drop_zones_before(first);
  const Place limit = fold.place;
  std::optional<Offset> start;
  Place reader{.sequence = first - 1};
  std::uint64_t seen = 0;
  for (std::size_t count = 1; !start && reader.sequence < limit.sequence;
       count = std::min(16 * count, kReadMessagesMax)) {
    const ReadAsk ask{.after = reader.sequence, .last = limit.sequence, .messages_max = count};
    const auto read = co_await parts_.reader.read(partition, ask, deadline);
    if (!read) co_return std::unexpected(read.error());
    if (read->messages.empty()) {
      // The stream has changed since it was asked, so the next look must tell.
      if (seen < partition.facts.messages) co_return Result<void>();
      break;
    }
    seen += read->messages.size();
    for (const StreamMessage& message : read->messages)
      if (!start && fold.serves(reader, message, first)) start = message.base;
  }
  fold.start = std::max(fold.start, start.value_or(limit.end));
  partition.first_base = start.value_or(limit.end);
  partition.start_for = first;
  co_return Result<void>();
}

}  // namespace weir::gateway

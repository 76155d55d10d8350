#include "gateway/records/note_store.h"

namespace weir::gateway {
namespace {

constexpr const char* kStream = "weir-partitions";
/// The stream gets this limit in an account that demands one.
constexpr std::int64_t kStreamBytesMax = 256 << 20;

std::string subject_of(std::string_view stream) {
  return std::string(kStream) + "." + std::string(stream);
}

}  // namespace

NoteStore::NoteStore(Context& context)
    : context_(context),
      written_(context.metrics.counter("weir_gateway_notes_total",
                                       "Notes of partitions that were written")) {}

rt::Task<Result<void>> NoteStore::create(MonoTime deadline) {
  const nats::JetStream& jetstream = context_.jetstream;
  auto info = co_await jetstream.stream_info(kStream, deadline);
  if (!info && info.error().is(ErrorCode::not_found)) {
    nats::StreamConfig config{
        .name = kStream,
        .subjects = {subject_of("*")},
        .description = "Where the partitions of weir gateway stand",
        .storage = context_.options.memory_storage ? nats::Storage::memory : nats::Storage::file,
        .replicas = context_.options.replicas,
        .max_messages_per_subject = 1};
    const auto account = co_await jetstream.account_info(deadline);
    if (account && account->max_bytes_required) config.max_bytes = kStreamBytesMax;
    info = co_await jetstream.create_stream(std::move(config), deadline);
    // Another gateway with other options may have been quicker.
    if (!info && info.error().is(ErrorCode::already_exists))
      info = co_await jetstream.stream_info(kStream, deadline);
  }
  if (!info) co_return with_context(info.error(), std::string("creating the stream ") + kStream);
  co_return Result<void>();
}

rt::Task<Result<StoredNote>> NoteStore::read(std::string stream, MonoTime deadline) {
  const nats::Found found = co_await context_.jetstream.get(
      kStream, nats::Query::last(subject_of(stream)), nats::ReadFrom::leader, deadline);
  if (!found && !found.error().is(ErrorCode::not_found))
    co_return with_context(found.error(), std::string("reading the stream ") + kStream);
  if (!found || !*found) co_return StoredNote{};
  StoredNote stored{.sequence = (*found)->sequence};
  if (Result<Note> note = decode_note((*found)->body))
    stored.note = std::move(*note);
  else
    context_.logger.warn("note_damaged", {{"stream", stream},
                                          {"error", note.error().message},
                                          {"effect", "the note will be replaced"}});
  co_return stored;
}

rt::Task<Result<nats::Sequence>> NoteStore::write(std::string stream, SharedBytes note,
                                                  nats::Sequence previous, MonoTime deadline) {
  const std::string doing = std::string("writing to the stream ") + kStream;
  const auto answer = co_await context_.jetstream.publish(
      {.subject = subject_of(stream), .body = std::move(note)},
      {.last_subject_sequence = previous, .stream = kStream}, deadline);
  // Only the absence of a partition's own stream may look like that of the partition.
  Error error{ErrorCode::unavailable, "it has no leader"};
  if (!answer) {
    error = answer.error();
  } else if (answer->kind == nats::PublishAnswer::Kind::stored) {
    written_.add();
    co_return answer->sequence;
  } else if (answer->kind == nats::PublishAnswer::Kind::conflict) {
    error = {ErrorCode::precondition, "another gateway has written a note meanwhile"};
  } else if (const Result<void> created = co_await create(deadline); !created) {
    error = created.error();
  }
  if (error.is(ErrorCode::not_found)) error.code = ErrorCode::unavailable;
  co_return with_context(std::move(error), doing);
}

rt::Task<Result<void>> NoteStore::remove(std::string stream, MonoTime deadline) {
  const auto purged =
      co_await context_.jetstream.purge(kStream, {.filter = subject_of(stream)}, deadline);
  if (!purged && !purged.error().is(ErrorCode::not_found))
    co_return std::unexpected(purged.error());
  co_return Result<void>();
}

}  // namespace weir::gateway

#include "objstore/nats/nats_store.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "base/narrow.h"
#include "base/units.h"
#include "codec/crc32c.h"
#include "objstore/limits.h"
#include "objstore/object_name.h"
#include "rt/event.h"

namespace weir::objstore {

namespace {

using namespace nats_layout;

constexpr Duration kRequestWait = 10s;
constexpr Duration kStartPause = 100ms;
/// No head is written for parts that began longer ago than the first of these. Parts without a head
/// are removed when they are older than the second, and looked for that often.
constexpr Duration kUploadMax = 20min;
constexpr Duration kAbandonedAfter = 1h;
/// So many parts are asked for at once. Other answers on the connection wait behind them.
constexpr std::uint64_t kPartsAtOnce = 4;
/// A read begins anew this often when its object is replaced under it.
constexpr int kReadAttemptsMax = 8;
/// A conditional put is tried this often, with doubling pauses, while others write to the stream.
constexpr int kSwapAttemptsMax = 12;
constexpr Duration kSwapPauseFirst = 1ms;

std::vector<BytesChain> cut_into_parts(const BytesChain& body) {
  std::vector<BytesChain> parts;
  for (const SharedBytes& piece : body.parts()) {
    for (std::size_t at = 0; at < piece.size();) {
      if (parts.empty() || parts.back().size() == kPartBytes) parts.emplace_back();
      const std::size_t size = std::min(piece.size() - at, kPartBytes - parts.back().size());
      parts.back().append(piece.slice(at, size));
      at += size;
    }
  }
  return parts;
}

}  // namespace

NatsStore::NatsStore(Parts parts, nats::OwnStream stream)
    : parts_(parts), stream_(std::move(stream)), jetstream_(parts.client) {}

std::string NatsStore::describe() const {
  return nats::describe_stream(parts_.client, stream_.name);
}

MonoTime NatsStore::deadline() const { return parts_.client.loop().now() + kRequestWait; }

/// A missing stream says nothing about an object. The next call looks for it, or makes it anew.
std::unexpected<Error> NatsStore::failure(Error error) {
  if (error.is(ErrorCode::not_found)) open_ = false;
  return with_context(nats::as_passing(std::move(error)), describe());
}

rt::Task<Result<void>> NatsStore::start(MonoTime deadline) {
  rt::Loop& loop = parts_.client.loop();
  Result<void> opened = co_await open();
  while (!opened && opened.error().is(ErrorCode::unavailable) && loop.now() < deadline) {
    co_await rt::sleep_for(loop, kStartPause);
    opened = co_await open();
  }
  co_return opened;
}

rt::Task<Result<void>> NatsStore::open() {
  if (open_ || stream_.read_only) co_return Result<void>{};
  nats::StreamConfig wanted = nats::config_of(stream_, stream_.name + ".>");
  wanted.max_messages_per_subject = 1;
  const auto info = co_await nats::find_or_create(jetstream_, wanted, deadline());
  if (!info) co_return failure(info.error());
  WEIR_CO_TRY(nats::check_keeps_messages(info->config, wanted));
  if (info->config.subjects != wanted.subjects)
    co_return fail(
        ErrorCode::configuration,
        "the stream " + stream_.name + " must have the one subject " + wanted.subjects[0]);
  open_ = true;
  co_return Result<void>{};
}

// --- reading ---

rt::Task<Result<std::optional<NatsStore::Version>>> NatsStore::find(std::string name) {
  WEIR_CO_TRY(check_name(name));
  WEIR_CO_TRY(co_await open());
  const nats::Found found =
      co_await jetstream_.get(stream_.name, nats::Query::last(head_subject(stream_.name, name)),
                              nats::ReadFrom::leader, deadline());
  if (!found) co_return failure(found.error());
  if (!*found) co_return std::nullopt;
  co_return Version{(*found)->sequence, decode_head(as_text((*found)->body.view()))};
}

rt::Task<Result<NatsStore::Version>> NatsStore::find_readable(std::string name) {
  auto version = co_await find(name);
  if (!version) co_return std::unexpected(version.error());
  if (!*version) co_return fail(ErrorCode::not_found, describe() + " has no object " + name);
  if (!(*version)->head) co_return with_context((*version)->head.error(), name);
  co_return std::move(**version);
}

rt::Task<Result<ObjectInfo>> NatsStore::head(std::string name) {
  const Result<Version> version = co_await find_readable(name);
  if (!version) co_return std::unexpected(version.error());
  co_return ObjectInfo{std::move(name), version->head->size, std::to_string(version->sequence)};
}

rt::Task<Result<SharedBytes>> NatsStore::get(std::string name) {
  return read(std::move(name), std::nullopt);
}

rt::Task<Result<SharedBytes>> NatsStore::get_range(std::string name, std::uint64_t offset,
                                                   std::uint64_t length) {
  return read(std::move(name), Range{offset, length});
}

rt::Task<Result<SharedBytes>> NatsStore::read(std::string name, std::optional<Range> range) {
  Result<SharedBytes> bytes;
  nats::Sequence tried = 0;
  for (int attempt = 0; attempt < kReadAttemptsMax; ++attempt) {
    const Result<Version> version = co_await find_readable(name);
    if (!version) co_return std::unexpected(version.error());
    if (std::exchange(tried, version->sequence) == version->sequence) co_return bytes;
    const Head& head = *version->head;
    if (range && (range->offset > head.size || range->length > head.size - range->offset))
      co_return fail(ErrorCode::invalid_argument,
                     name + " has only " + std::to_string(head.size) + " bytes");
    bytes = co_await read_parts(name, head, range.value_or(Range{0, head.size}));
    if (bytes && !range && codec::crc32c(bytes->view()) != head.crc32c)
      co_return fail(ErrorCode::corrupt, name + " in " + describe() + " fails its checksum");
    if (bytes || !bytes.error().is(ErrorCode::not_found)) co_return bytes;
  }
  co_return fail(ErrorCode::unavailable, name + " is replaced faster than it can be read");
}

rt::Task<Result<SharedBytes>> NatsStore::read_parts(std::string name, Head head, Range range) {
  const Buffer bytes = Buffer::make(range.length);
  const std::uint64_t end = range.offset + range.length;
  for (std::uint64_t at = range.offset; at < end;) {
    std::vector<nats::Query> queries;
    for (std::uint64_t part = at / kPartBytes;
         part * kPartBytes < end && queries.size() < kPartsAtOnce; ++part)
      queries.push_back(
          nats::Query::last(part_subject(stream_.name, name, head.upload, std::to_string(part))));
    const std::vector<nats::Found> parts = co_await jetstream_.get_all(
        stream_.name, std::move(queries), nats::ReadFrom::leader, deadline());
    for (const nats::Found& part : parts) {
      if (!part) co_return failure(part.error());
      const std::uint64_t skipped = at % kPartBytes;
      const std::uint64_t size = std::min<std::uint64_t>(kPartBytes, head.size - (at - skipped));
      if (!*part || (*part)->body.size() != size)
        co_return fail(ErrorCode::not_found, name + " in " + describe() + " has lost its part " +
                                                 std::to_string(at / kPartBytes));
      const Bytes wanted =
          (*part)->body.view().subspan(skipped, std::min(size - skipped, end - at));
      std::ranges::copy(wanted, bytes.data().subspan(at - range.offset).begin());
      at += wanted.size();
    }
  }
  co_return SharedBytes(bytes);
}

rt::Task<Result<ObjectStore::Page>> NatsStore::list(std::string prefix, std::string continuation) {
  WEIR_CO_TRY(co_await open());
  const auto info =
      co_await jetstream_.stream_subjects(stream_.name, stream_.name + ".head.*", deadline());
  if (!info) co_return failure(info.error());
  Page page;
  std::vector<std::string> names;
  std::vector<nats::Query> queries;
  // Hexadecimal digits sort as the bytes that they stand for.
  for (const auto& [subject, count] : info->subjects) {
    std::optional<Owner> owner = owner_of(subject);
    if (!owner || !owner->name.starts_with(prefix) || owner->name <= continuation) continue;
    if (names.size() == kListPageObjectsMax) {
      page.next = names.back();
      break;
    }
    names.push_back(std::move(owner->name));
    queries.push_back(nats::Query::last(subject));
  }
  if (names.empty()) co_return page;
  const std::vector<nats::Found> heads = co_await jetstream_.get_all(
      stream_.name, std::move(queries), nats::ReadFrom::leader, deadline());
  for (std::size_t i = 0; i < heads.size(); ++i) {
    if (!heads[i]) co_return failure(heads[i].error());
    if (!*heads[i]) continue;
    const nats::StoredMessage& message = **heads[i];
    const Head head = decode_head(as_text(message.body.view())).value_or(Head{});
    page.objects.push_back({std::move(names[i]), head.size, std::to_string(message.sequence)});
  }
  co_return page;
}

// --- writing ---

rt::Task<Result<std::string>> NatsStore::put(std::string name, BytesChain body) {
  return write(std::move(name), std::move(body), std::nullopt);
}

rt::Task<Result<std::string>> NatsStore::put_if_absent(std::string name, BytesChain body) {
  Result<std::string> etag = co_await write(name, std::move(body), 0);
  if (!etag && etag.error().is(ErrorCode::precondition))
    co_return fail(ErrorCode::already_exists, name + " exists in " + describe());
  co_return etag;
}

rt::Task<Result<std::string>> NatsStore::put_if_match(std::string name, BytesChain body,
                                                      std::string etag) {
  const std::int64_t sequence = parse_integer(etag).value_or(0);
  if (sequence <= 0) co_return fail(ErrorCode::precondition, name + " has another etag");
  co_return co_await write(std::move(name), std::move(body), narrow<nats::Sequence>(sequence));
}

rt::Task<Result<std::string>> NatsStore::write(std::string name, BytesChain body,
                                               std::optional<nats::Sequence> replaces) {
  if (stream_.read_only) co_return fail(ErrorCode::configuration, describe() + " is read-only");
  if (body.size() > kObjectBytesMax)
    co_return fail(ErrorCode::too_large, name + " exceeds " + format_size(kObjectBytesMax));
  // The sweep comes first, since what it frees may be the room that this object needs.
  if (const MonoTime now = parts_.client.loop().now();
      !swept_ || now - *swept_ >= kAbandonedAfter) {
    swept_ = now;
    if (const Result<void> swept = co_await sweep(); !swept)
      parts_.logger.warn("abandoned_parts_stay", {{"error", weir::describe(swept.error())}});
  }
  const auto before = co_await find(name);
  if (!before) co_return std::unexpected(before.error());
  const Head head{parts_.random.id128<Nonce>().hex(), body.size(), codec::crc32c(body)};
  const Owner owner{name, head.upload};
  if (const Result<void> written = co_await write_parts(owner, std::move(body)); !written) {
    std::ignore = co_await remove_parts(owner);
    co_return failure(written.error());
  }
  const auto sequence = co_await publish_head(name, head, replaces);
  // After any other failure the head may land yet. The sweep removes what is left behind here.
  if (!sequence && sequence.error().is(ErrorCode::precondition))
    std::ignore = co_await remove_parts(owner);
  if (!sequence) co_return with_context(sequence.error(), name);
  if (*before && (*before)->head)
    std::ignore = co_await remove_parts({name, (*before)->head->upload});
  co_return std::to_string(*sequence);
}

rt::Task<Result<void>> NatsStore::write_parts(Owner owner, BytesChain body) {
  const MonoTime give_up = parts_.client.loop().now() + kUploadMax;
  std::vector<BytesChain> parts = cut_into_parts(body);
  for (std::size_t part = 0; part < parts.size(); ++part) {
    nats::Outgoing message{
        .subject = part_subject(stream_.name, owner.name, owner.upload, std::to_string(part)),
        .body = std::move(parts[part])};
    const auto stored = co_await publish(std::move(message), {});
    if (!stored) co_return std::unexpected(stored.error());
    if (parts_.client.loop().now() >= give_up)
      co_return fail(ErrorCode::unavailable, "writing " + owner.name + " takes too long");
  }
  co_return Result<void>{};
}

/// With replicas, servers of version 2.9 let several racers pass a condition on one subject. So the
/// head is compared here, and the publish demands that the whole stream has not changed since.
rt::Task<Result<nats::Sequence>> NatsStore::publish_head(std::string name, Head head,
                                                         std::optional<nats::Sequence> replaces) {
  const nats::Outgoing message{.subject = head_subject(stream_.name, name),
                               .body = SharedBytes::copy_of(as_bytes(encode_head(head)))};
  if (!replaces) co_return co_await publish(message, {});
  for (int attempt = 0; attempt < kSwapAttemptsMax; ++attempt) {
    const auto info = co_await jetstream_.stream_info(stream_.name, deadline());
    if (!info) co_return failure(info.error());
    const auto found = co_await find(name);
    if (!found) co_return std::unexpected(found.error());
    if ((*found ? (*found)->sequence : 0) != *replaces)
      co_return fail(ErrorCode::precondition, "it has another etag");
    auto stored = co_await publish(message, {info->state.last, replaces});
    if (stored || !stored.error().is(ErrorCode::precondition)) co_return stored;
    co_await rt::sleep_for(parts_.client.loop(), kSwapPauseFirst * (1 << attempt));
  }
  co_return fail(ErrorCode::unavailable, "others keep writing to the stream");
}

/// Fails with `precondition` if the expectation does not hold.
rt::Task<Result<nats::Sequence>> NatsStore::publish(nats::Outgoing message, nats::Expect expect) {
  const auto answer =
      co_await jetstream_.publish(std::move(message), std::move(expect), deadline());
  if (!answer && answer.error().is(ErrorCode::too_large))
    co_return fail(ErrorCode::configuration,
                   answer.error().message + "; set max_payload and max_msg_size to 1MB or more");
  if (!answer) co_return std::unexpected(answer.error());
  if (answer->kind == nats::PublishAnswer::Kind::stored) co_return answer->sequence;
  if (answer->kind == nats::PublishAnswer::Kind::conflict)
    co_return fail(ErrorCode::precondition, "it has another etag");
  open_ = false;
  co_return fail(ErrorCode::unavailable, "the stream is missing or has no leader");
}

// --- removing ---

rt::Task<Result<ObjectStore::RemoveFailures>> NatsStore::remove(std::vector<std::string> names) {
  if (stream_.read_only) co_return fail(ErrorCode::configuration, describe() + " is read-only");
  RemoveFailures failures;
  for (std::string& name : names) {
    Result<void> removed = co_await remove_one(name);
    if (removed) continue;
    // Each further name would wait for the same time-out.
    if (!removed.error().is(ErrorCode::invalid_argument))
      co_return std::unexpected(std::move(removed).error());
    failures.emplace_back(std::move(name), std::move(removed).error());
  }
  co_return failures;
}

rt::Task<Result<void>> NatsStore::remove_one(std::string name) {
  const auto version = co_await find(name);
  if (!version) co_return std::unexpected(version.error());
  if (!*version) co_return Result<void>{};
  // With the bound, a purge that arrives late spares a head that was written since.
  nats::Purge what{.below = (*version)->sequence + 1, .filter = head_subject(stream_.name, name)};
  const auto purged = co_await jetstream_.purge(stream_.name, std::move(what), deadline());
  if (!purged) co_return failure(purged.error());
  if (!(*version)->head) co_return Result<void>{};
  co_return co_await remove_parts({name, (*version)->head->upload});
}

rt::Task<Result<void>> NatsStore::remove_parts(Owner owner) {
  nats::Purge what{.filter = part_subject(stream_.name, owner.name, owner.upload, "*")};
  const auto purged = co_await jetstream_.purge(stream_.name, std::move(what), deadline());
  if (!purged) co_return failure(purged.error());
  co_return Result<void>{};
}

/// The age is known before the head is read, so no head can still come for what is removed.
rt::Task<Result<void>> NatsStore::sweep() {
  WEIR_CO_TRY(co_await open());
  const auto info =
      co_await jetstream_.stream_subjects(stream_.name, stream_.name + ".part.>", deadline());
  if (!info) co_return failure(info.error());
  std::set<Owner> uploads;
  for (const auto& [subject, count] : info->subjects)
    if (std::optional<Owner> owner = owner_of(subject)) uploads.insert(std::move(*owner));
  for (const Owner& owner : uploads) {
    const nats::Found newest = co_await jetstream_.get(
        stream_.name, nats::Query::last(part_subject(stream_.name, owner.name, owner.upload, "*")),
        nats::ReadFrom::leader, deadline());
    if (!newest) co_return failure(newest.error());
    if (!*newest || Duration(info->state.last_time - (*newest)->time) < kAbandonedAfter) continue;
    const auto version = co_await find(owner.name);
    if (!version) co_return std::unexpected(version.error());
    if (*version && (!(*version)->head || (*version)->head->upload == owner.upload)) continue;
    WEIR_CO_TRY(co_await remove_parts(owner));
    parts_.logger.info("abandoned_parts_removed", {{"object", owner.name}});
  }
  co_return Result<void>{};
}

}  // namespace weir::objstore

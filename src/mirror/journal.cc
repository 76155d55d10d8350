#include "mirror/journal.h"

#include <utility>

#include "client/partition_admin.h"
#include "mirror/selection.h"
#include "record/builder.h"
#include "record/varint.h"

namespace weir::mirror {
namespace {

constexpr std::string_view kMagic = "weir-mirror";
constexpr std::int64_t kFormat = 1;

}  // namespace

std::vector<std::byte> JournalKey::encode() const {
  const Bytes magic = as_bytes(kMagic);
  std::vector<std::byte> out(magic.begin(), magic.end());
  for (const std::int64_t number : {kFormat, owner, serial}) record::append_varint(out, number);
  return out;
}

Result<JournalKey> JournalKey::decode(Bytes bytes) {
  record::Cursor cursor(bytes);
  Bytes magic;
  std::int64_t format = 0;
  JournalKey key;
  const bool is_ours =
      cursor.take(kMagic.size(), magic) && as_text(magic) == kMagic && cursor.read_varlong(format);
  if (is_ours && format != kFormat)
    return fail(ErrorCode::unsupported, "a newer weir has written it, so use that one");
  if (is_ours && cursor.read_varlong(key.owner) && cursor.read_varlong(key.serial)) return key;
  return fail(ErrorCode::corrupt, "a key does not parse");
}

Result<void> JournalFold::add(const JournalKey& key, Bytes entries) {
  const bool same_owner = last_ && last_->owner == key.owner;
  // A record that was given up may arrive after those that were sent in its place.
  if (same_owner && key.serial <= last_->serial) return {};
  if (last_ && !same_owner && key.serial != 0) return {};
  last_ = key;
  return apply_entries(entries, table_);
}

Journal::Journal(Side side, const std::string& name, std::int64_t owner)
    : side_(side), at_{std::string(kJournalPrefix) + name, PartitionIndex(0)}, last_{owner} {}

rt::Task<Result<void>> Journal::create() {
  client::AdminClient admin(side_.cluster);
  const client::NewTopic topic{
      .name = at_.topic,
      .partitions = 1,
      .configs = {{"cleanup.policy", "delete"}, {"retention.ms", "-1"}, {"retention.bytes", "-1"}}};
  const auto made = co_await admin.create_topics({topic}, side_.deadline());
  if (!made) co_return side_.blame(made.error());
  for (const client::ItemOutcome& outcome : *made)
    if (outcome.error && !outcome.error->is(ErrorCode::already_exists))
      co_return side_.blame(with_context(*outcome.error, "cannot create " + at_.topic).error());
  co_return Result<void>();
}

rt::Task<Result<Offset>> Journal::edge(client::Edge which) {
  const auto found = co_await client::list_edges(side_.cluster, {at_}, which);
  if (!found.front()) co_return side_.blame(at_, found.front().error());
  co_return *found.front();
}

rt::Task<Result<void>> Journal::scan(Offset from, Offset to, Visit visit) {
  while (from < to) {
    const auto found =
        co_await client::fetch_from(side_.cluster, {{at_, from}}, {.wait = kIdleWait});
    if (!found.front() && !found.front().error().error.is(ErrorCode::not_found))
      co_return side_.blame(at_, found.front().error());
    // Another mirror may just have trimmed it.
    if (!found.front() || found.front()->next == from)
      co_return std::unexpected(side_.does_not_serve(at_, from));
    Result<void> visited;
    WEIR_CO_TRY(client::for_each_record(*found.front(), [&](const record::RecordView& record) {
      if (record.offset >= to) return false;
      const Result<JournalKey> key = JournalKey::decode(record.key.value_or(Bytes()));
      // What somebody has produced here by mistake does no harm.
      if (!key && key.error().is(ErrorCode::corrupt)) return true;
      visited = key ? visit(*key, record.value.value_or(Bytes())) : std::unexpected(key.error());
      bytes_ += record.encoded.size();
      return visited.has_value();
    }));
    if (!visited) co_return side_.blame(with_context(visited.error(), at_.topic).error());
    from = found.front()->next;
  }
  co_return Result<void>();
}

rt::Task<Result<ProgressTable>> Journal::fold(Offset to) {
  const Result<Offset> start = co_await edge(client::Edge::start);
  if (!start) co_return std::unexpected(start.error());
  JournalFold folded;
  bytes_ = 0;
  WEIR_CO_TRY(co_await scan(*start, to, std::bind_front(&JournalFold::add, &folded)));
  co_return folded.take();
}

rt::Task<Result<ProgressTable>> Journal::read() {
  const Result<Offset> end = co_await edge(client::Edge::end);
  if (!end) co_return std::unexpected(end.error());
  co_return co_await fold(*end);
}

rt::Task<Result<Offset>> Journal::put(JournalKey key, Bytes value) {
  record::BatchBuilder builder({});
  const std::vector<std::byte> encoded = key.encode();
  builder.append(
      {.timestamp = side_.cluster.loop().wall_now(), .key = Bytes(encoded), .value = value});
  Result<Buffer> batch = std::move(builder).finish();
  if (!batch) co_return std::unexpected(batch.error());
  bytes_ += batch->size();
  const auto stored = co_await client::produce_batches(side_.cluster, {{at_, std::move(*batch)}});
  if (!stored.front()) co_return side_.blame(at_, stored.front().error());
  co_return *stored.front();
}

rt::Task<Result<ProgressTable>> Journal::claim() {
  const Result<Offset> offset = co_await put({last_.owner, 0}, {});
  if (!offset) co_return std::unexpected(offset.error());
  next_ = offset->next();
  co_return co_await fold(*offset);
}

rt::Task<Result<void>> Journal::catch_up(Offset to) {
  if (to == next_) co_return Result<void>();
  const Error taken{ErrorCode::precondition,
                    "another mirror of this name has taken over, so this one stops; mirrors that "
                    "copy different topics side by side each need a --name of their own"};
  const Result<Offset> start = co_await edge(client::Edge::start);
  if (!start) co_return std::unexpected(start.error());
  if (to < next_ || *start > next_)
    co_return fail(ErrorCode::precondition,
                   at_.topic +
                       " on the target has lost records, or another mirror has taken over "
                       "and trimmed it, so this one stops");
  bool is_taken = false;
  WEIR_CO_TRY(co_await scan(next_, to, [&](const JournalKey& key, Bytes) {
    is_taken |= key.serial == 0 && key.owner != last_.owner;
    return Result<void>();
  }));
  if (is_taken) co_return std::unexpected(taken);
  next_ = to;
  co_return Result<void>();
}

rt::Task<Result<void>> Journal::check() {
  const Result<Offset> end = co_await edge(client::Edge::end);
  if (!end) co_return std::unexpected(end.error());
  // Some clusters tell an end that is a few seconds old.
  co_return co_await catch_up(std::max(*end, next_));
}

rt::Task<Result<void>> Journal::append(Values values) {
  for (const std::vector<std::byte>& value : values) {
    ++last_.serial;
    const Result<Offset> offset = co_await put(last_, value);
    if (!offset) co_return std::unexpected(offset.error());
    WEIR_CO_TRY(co_await catch_up(*offset));
    next_ = offset->next();
  }
  co_return Result<void>();
}

rt::Task<Result<void>> Journal::replace(Values values) {
  const Offset first = next_;
  const std::size_t before = bytes_;
  if (values.empty()) values.emplace_back();
  // Readers take the first record that is left for one of the owner, so that must be ours.
  const std::int64_t count = std::ssize(values);
  WEIR_CO_TRY(co_await append(std::move(values)));
  if (next_.value - first.value != count) co_return Result<void>();
  full_bytes_ = bytes_ = bytes_ - before;
  // Without DeleteRecords the journal only takes longer to read.
  (void)co_await client::delete_records(side_.cluster, {{at_, first.value}}, side_.deadline());
  co_return Result<void>();
}

}  // namespace weir::mirror

#include "engine/upkeep/floor_wait.h"

#include <algorithm>

#include "base/units.h"

namespace weir::engine {

namespace {

constexpr std::string_view kOpening = "weir-floor-wait 1 ";

struct Note {
  Position floor;
  std::int64_t waited_ms = 0;
};

std::optional<Note> parse(std::string_view text) {
  if (!text.starts_with(kOpening) || !text.ends_with('\n')) return std::nullopt;
  text = text.substr(kOpening.size(), text.size() - kOpening.size() - 1);
  const std::size_t space = text.find(' ');
  if (space == std::string_view::npos) return std::nullopt;
  const std::int64_t floor = parse_integer(text.substr(0, space)).value_or(-1);
  const std::int64_t waited_ms = parse_integer(text.substr(space + 1)).value_or(-1);
  if (floor < 0 || waited_ms < 0) return std::nullopt;
  return Note{Position(static_cast<std::uint64_t>(floor)), waited_ms};
}

}  // namespace

Duration FloorWait::grace() const {
  return context_.log.guards_floor() ? Duration(0) : context_.rules().log_grace;
}

void FloorWait::note_published(Position floor) {
  if (floor > ripe()) waiting_.emplace(floor, context_.loop.now());
}

Position FloorWait::ripe() {
  for (const auto& [floor, since] : waiting_)
    if (context_.loop.now() - since >= grace()) ripe_ = std::max(ripe_, floor);
  waiting_.erase(waiting_.begin(), waiting_.upper_bound(ripe_));
  return ripe_;
}

rt::Task<Result<void>> FloorWait::inherit() {
  if (inherited_ || grace() == Duration(0)) co_return Result<void>{};
  const std::string name(kFloorWaitName);
  auto bytes = co_await context_.store.get(name);
  if (!bytes && !bytes.error().is(ErrorCode::not_found))
    co_return with_context(bytes.error(), name);
  if (const std::optional<Note> note = bytes ? parse(as_text(bytes->view())) : std::nullopt) {
    auto floor = co_await context_.log.read_floor();
    if (!floor) co_return with_context(floor.error(), "reading the floor");
    if (note->floor <= *floor) {
      const MonoTime since =
          context_.loop.now() - std::min<std::int64_t>(note->waited_ms, grace() / 1ms) * 1ms;
      MonoTime& known = waiting_.emplace(note->floor, since).first->second;
      known = std::min(known, since);
    } else {
      // The log was restored from a copy. The note must not count when the floor gets there again.
      WEIR_CO_TRY(co_await write(Position(0), Duration(0)));
    }
  }
  inherited_ = true;
  co_return Result<void>{};
}

rt::Task<Result<void>> FloorWait::save() {
  const MonoTime now = context_.loop.now();
  const Duration age = now - born_;
  if (waiting_.empty() || age < save_at_age_ || age > grace()) co_return Result<void>{};
  save_at_age_ = age * 2;
  co_return co_await write(waiting_.begin()->first, now - waiting_.begin()->second);
}

rt::Task<Result<void>> FloorWait::write(Position floor, Duration waited) {
  const std::string text = std::string(kOpening) + std::to_string(floor.value) + " " +
                           std::to_string(waited / 1ms) + "\n";
  auto put = co_await context_.store.put(std::string(kFloorWaitName),
                                         BytesChain(SharedBytes::copy_of(as_bytes(text))));
  if (!put) co_return with_context(put.error(), std::string(kFloorWaitName));
  co_return Result<void>{};
}

}  // namespace weir::engine

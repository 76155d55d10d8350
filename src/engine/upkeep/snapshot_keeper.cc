#include "engine/upkeep/snapshot_keeper.h"

#include <algorithm>
#include <utility>

#include "engine/limits.h"
#include "engine/log/snapshot_objects.h"
#include "state/snapshot/snapshot.h"

namespace weir::engine {

namespace {

std::string name_of(const state::NotedSnapshot& noted) {
  return snapshot_name(noted.position, noted.writer, noted.counter);
}

/// Loading the state takes long, and so does freeing it; both happen in here.
Result<void> load_as_noted(BytesChain& parts, const state::NotedSnapshot& noted) {
  const SharedBytes bytes = std::exchange(parts, {}).flatten();
  auto loaded = state::load_snapshot(bytes);
  if (!loaded) return fail(ErrorCode::corrupt, loaded.error().message);
  if (loaded->position() != noted.position || loaded->digest() != noted.digest)
    return fail(ErrorCode::corrupt, "it holds another state than the log has noted");
  return {};
}

}  // namespace

SnapshotKeeper::SnapshotKeeper(CoreJobContext& context, const DigestWatch& digests)
    : context_(context),
      digests_(digests),
      unusable_(context.metrics.counter("weir_snapshots_unusable_total",
                                        "Noted snapshots that could not be loaded back")) {}

bool SnapshotKeeper::has_failed(const state::NotedSnapshot& noted) const {
  auto found = tried_.find(noted.position);
  return found != tried_.end() && !found->second;
}

bool SnapshotKeeper::keeps_failing() const {
  const Snapshots& noted = context_.state().noted_snapshots();
  return noted.size() >= 2 && has_failed(noted.back()) && has_failed(noted[noted.size() - 2]);
}

Position SnapshotKeeper::possible_floor() const {
  Snapshots verified = digests_.verified_newest_first();
  std::erase_if(verified, [this](const state::NotedSnapshot& noted) { return has_failed(noted); });
  return verified.size() < 2 ? Position(0) : verified[1].position.next();
}

rt::Task<Result<Position>> SnapshotKeeper::proven_floor() {
  return behind_second_good(digests_.verified_newest_first());
}

rt::Task<Result<Position>> SnapshotKeeper::behind_second_good(Snapshots newest_first) {
  if (const Snapshots& noted = context_.state().noted_snapshots(); !noted.empty())
    tried_.erase(tried_.begin(), tried_.lower_bound(noted.front().position));
  int found = 0;
  for (const state::NotedSnapshot& noted : newest_first) {
    auto good = co_await is_good(noted);
    if (!good) co_return std::unexpected(good.error());
    if (*good && ++found == 2) co_return noted.position.next();
  }
  co_return Position(0);
}

rt::Task<Result<bool>> SnapshotKeeper::is_good(state::NotedSnapshot noted) {
  if (has_failed(noted) || !context_.may_go_on()) co_return false;
  auto good = co_await (tried_.contains(noted.position) ? check_presence(noted) : load(noted));
  const bool absent = !good && good.error().is(ErrorCode::not_found);
  if (!good && !absent && !good.error().is(ErrorCode::corrupt))
    co_return with_context(good.error(), name_of(noted));
  tried_[noted.position] = good.has_value();
  if (good) co_return true;
  if (absent) {
    // A broker that is behind counts on what others have replaced, and deleted, since.
    WEIR_CO_TRY(co_await context_.follower.barrier(context_.loop.now() + kJobProposeWait));
    const auto newer = std::ranges::count_if(
        context_.state().noted_snapshots(),
        [&](const state::NotedSnapshot& other) { return other.position > noted.position; });
    if (std::cmp_greater_equal(newer, kSnapshotsKept)) co_return false;
  }
  unusable_.add();
  context_.logger.error(
      absent ? "snapshot_missing_or_cut" : "snapshot_unusable",
      {{"object", name_of(noted)},
       {"error", describe(good.error())},
       {"consequence", "the log and older snapshots stay until two newer ones load"}});
  co_return false;
}

rt::Task<Result<void>> SnapshotKeeper::load(state::NotedSnapshot noted) {
  const auto turn = co_await context_.turn->take();
  co_await context_.pacer.take(noted.bytes);
  auto parts = co_await get_snapshot_parts(context_.store, name_of(noted));
  if (!parts) co_return std::unexpected(parts.error());
  co_return co_await off_loop(context_, [&] { return load_as_noted(*parts, noted); });
}

rt::Task<Result<void>> SnapshotKeeper::check_presence(state::NotedSnapshot noted) {
  co_await context_.pacer.take(0);
  auto info = co_await context_.store.head(name_of(noted));
  if (!info) co_return std::unexpected(info.error());
  if (info->size != std::min<std::uint64_t>(noted.bytes, kSnapshotPartBytes))
    co_return fail(ErrorCode::not_found, "it has " + std::to_string(info->size) +
                                             " bytes instead of " + std::to_string(noted.bytes));
  co_return Result<void>{};
}

rt::Task<Result<void>> SnapshotKeeper::remove_old() {
  Snapshots noted = context_.state().noted_snapshots();
  std::ranges::reverse(noted);
  if (noted.size() < kSnapshotsKept ||
      noted.front().noted_at <= std::max(tidied_at_, context_.started_at) ||
      !co_await context_.guard.may_destroy())
    co_return Result<void>{};
  auto behind = co_await behind_second_good(noted);
  if (!behind) co_return std::unexpected(behind.error());
  // What fails from here on is made up for after the next snapshot.
  tidied_at_ = noted.front().noted_at;
  if (behind->value == 0) co_return Result<void>{};
  const std::string kept_from = snapshot_names_from(
      std::min(Position(behind->value - 1), noted[kSnapshotsKept - 1].position));
  auto names = co_await list_snapshots(context_.store);
  if (!names) co_return std::unexpected(names.error());
  std::erase_if(*names, [&](const std::string& name) { return name >= kept_from; });
  if (names->empty() || !co_await context_.guard.may_destroy()) co_return Result<void>{};
  auto failed = co_await context_.store.remove(std::move(*names));
  if (!failed) co_return with_context(failed.error(), "removing old snapshots");
  for (const auto& [name, error] : *failed)
    context_.logger.warn("snapshot_removal_failed", {{"object", name}, {"error", describe(error)}});
  co_return Result<void>{};
}

}  // namespace weir::engine

#include "engine/cluster/genesis.h"

#include <span>
#include <string>

#include "base/narrow.h"
#include "engine/log/proposal.h"
#include "state/commands/genesis.h"

namespace weir::engine {

namespace {

BytesChain genesis_entry(const GenesisParts& parts, const Options& options) {
  state::command::Genesis genesis;
  genesis.cluster_id =
      options.cluster_id.empty() ? parts.random.id128<Uuid>().hex() : options.cluster_id;
  genesis.feature_level = narrow<std::int16_t>(options.feature_level.value);
  genesis.shard_count = 1;
  genesis.check_rights = options.found_with_rights;
  genesis.created_ms = parts.loop.wall_now().value;
  state::CommandGroup group;
  group.commands.push_back({state::command::Genesis::kType, encode_body(genesis)});
  state::EntryHeader header;
  header.cluster_tag = state::cluster_tag_of(genesis.cluster_id);
  header.nonce = parts.random.id128<Nonce>();
  header.wall = parts.loop.wall_now();
  header.level = options.feature_level;
  return state::encode_entry(header, std::span(&group, 1), {});
}

}  // namespace

rt::Task<Result<void>> refuse_orphaned_data(objstore::ObjectStore& store,
                                            const commitlog::CommitLog& log) {
  for (std::string prefix : {"data/", "snapshot/"}) {
    std::string continuation;
    do {
      auto page = co_await store.list(prefix, continuation);
      if (!page) co_return with_context(page.error(), "looking for data in " + store.describe());
      if (!page->objects.empty())
        co_return fail(ErrorCode::configuration,
                       "the commit log at " + log.describe() + " is empty, but the store at " +
                           store.describe() + " holds data (" + page->objects.front().name +
                           "): the log was lost, or is another one. Restore the log from the same "
                           "copy as the data, or name the right one with --log; to begin a new "
                           "cluster, use an empty store");
      continuation = page->next;
    } while (!continuation.empty());
  }
  co_return Result<void>{};
}

rt::Task<Result<void>> found_cluster(GenesisParts parts, const Options& options,
                                     MonoTime deadline) {
  while (!parts.follower.state().position()) {
    if (parts.loop.now() >= deadline)
      co_return fail(ErrorCode::timed_out,
                     "the commit log at " + parts.log.describe() + " did not take its first entry");
    auto created = co_await parts.log.create(Position(0), genesis_entry(parts, options));
    if (!created && !created.error().is(ErrorCode::unavailable))
      co_return with_context(created.error(),
                             "creating the first entry of " + parts.log.describe());
    // Whoever won: what counts is what is there.
    auto found = co_await parts.follower.read_next();
    if (!found) co_return std::unexpected(found.error());
    if (!*found) co_await rt::sleep_for(parts.loop, 50ms);
  }
  co_return Result<void>{};
}

}  // namespace weir::engine

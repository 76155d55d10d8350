// How a cluster begins: with the first entry of a log, beside an empty store.
//
// Tests: cluster_core_test.cc.
#pragma once

#include "commitlog/commit_log.h"
#include "engine/log/follower.h"
#include "engine/options.h"
#include "objstore/object_store.h"
#include "rt/random.h"

namespace weir::engine {

/// Fails with `configuration` if the store holds data. An empty log beside data is no new cluster:
/// the log was lost, or another one was meant. Starting anew would give offsets a second time.
rt::Task<Result<void>> refuse_orphaned_data(objstore::ObjectStore& store,
                                            const commitlog::CommitLog& log);

struct GenesisParts {
  rt::Loop& loop;
  rt::Random& random;
  commitlog::CommitLog& log;
  Follower& follower;
};

/// Offers a first entry until the follower has folded one, which may be that of another broker.
rt::Task<Result<void>> found_cluster(GenesisParts parts, const Options& options, MonoTime deadline);

}  // namespace weir::engine

// What the parts of this folder work with. All of it outlives them.
#pragma once

#include "base/log.h"
#include "base/metrics.h"
#include "commitlog/commit_log.h"
#include "engine/log/command_queue.h"
#include "engine/log/entry_writer.h"
#include "engine/log/roster.h"
#include "engine/options.h"

namespace weir::engine {

struct SequencerParts {
  rt::Loop& loop;
  rt::Random& random;
  const commitlog::CommitLog& log;
  Follower& follower;
  Roster& roster;
  CommandQueue& queue;
  EntryWriter& writer;
  const Options& options;
  Logger& logger;
  Metrics& metrics;
};

}  // namespace weir::engine

// Replacement: regions that take the place of spans, written as one segment and committed.
//
// Whoever makes final regions (merge, key compaction) adds runs here, each with the guard of the
// spans that it replaces; they are uploaded as one segment of level 1 and proposed with
// ReplaceSpans. The fold judges each run alone. A kill in between leaves an orphan.
#pragma once

#include <optional>
#include <vector>

#include "engine/maintenance/job_context.h"
#include "engine/segment/segment.h"
#include "state/commands/replace_spans.h"

namespace weir::engine {

/// One region of a run: whole batches with final offsets and epochs that end exactly where the next
/// one begins.
struct FinalSpan {
  Offset base;
  Offset end;
  BytesChain batches;
  /// Once this is set, `batches` is the region as it will be stored.
  std::optional<SegmentRegion> sealed = std::nullopt;
};

struct Sealing {
  bool compress = false;
};
/// Makes the region one block of memory, and describes it. This is pure and takes long.
/// `commit_replacement` does it for the regions that are not sealed yet.
void seal(FinalSpan& span, Sealing sealing);

struct ReplacementRun {
  api::PartitionRef at;
  /// What `State::spans_digest` said of the spans that are replaced.
  Hash128 old_digest;
  /// Afterwards the partition is clean below this offset; -1 leaves that as it was.
  Offset compacted_to{-1};
  std::vector<FinalSpan> spans;
  /// Set if records were left out by these settings; the run is refused when they have changed.
  std::optional<api::SettingsVersion> judged_by;
  /// The spans lack the records of every aborted transaction that lies wholly in the run.
  bool without_aborted = false;
};

struct ReplacementSize {
  std::size_t runs = 0;
  std::size_t spans = 0;
};
/// Whether so many runs and spans fit into one command. A single run always does.
bool fits_one_command(const JobContext& context, ReplacementSize size);

struct ReplacementOutcome {
  /// The fold's verdict on each run, in order.
  std::vector<api::Refusal> runs;
  std::uint64_t segment_bytes = 0;
};

/// Uploads the runs as one segment and commits it. After an error of the store or the log it is
/// unknown whether they took effect. Fails with out_of_space rather than fill the disk.
rt::Task<Result<ReplacementOutcome>> commit_replacement(JobContext& context,
                                                        std::vector<ReplacementRun> runs);

}  // namespace weir::engine

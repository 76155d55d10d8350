#include "engine/maintenance/replacement.h"

#include <algorithm>
#include <utility>

#include "base/narrow.h"
#include "codec/crc32c.h"
#include "engine/limits.h"
#include "engine/maintenance/span_age.h"
#include "engine/produce/flush_compression.h"
#include "engine/segment/region_transform.h"
#include "record/batch_view.h"
#include "state/entry.h"
#include "state/limits.h"

namespace weir::engine {

namespace {

constexpr Duration kUploadRetryPause = 200ms;
/// Uploads that were too slow for the horizon are made again.
constexpr int kCommitAttemptsMax = 3;
constexpr std::size_t kSpansPerReplacementMax = 32'768;
static_assert(kMergeSpansPerPartition <= state::kSpansPerRunMax);

/// A run is encoded in less than 128 bytes, a span in less than 64.
constexpr std::size_t spans_in(std::size_t command_bytes) {
  return std::min(kSpansPerReplacementMax, (command_bytes - kRunsPerReplacementMax * 128) / 64);
}
static_assert(state::kSpansPerRunMax <= spans_in(kCommandBytesMin));

struct BatchFacts {
  std::int32_t batches = 0;
  std::int64_t min_timestamp_ms = -1;
  std::int64_t max_timestamp_ms = -1;
};

BatchFacts facts_of(Bytes region) {
  BatchFacts facts;
  record::BatchIterator batches(region);
  for (auto next = batches.next(); next && *next; next = batches.next()) {
    std::int64_t last = latest_timestamp_ms(**next);
    // A delete horizon stands where the base timestamp was, and an empty batch has none.
    bool told = !(*next)->has_delete_horizon() && (*next)->record_count() > 0;
    std::int64_t first = told ? std::min((*next)->base_timestamp().value, last) : last;
    facts.min_timestamp_ms = facts.batches == 0 ? first : std::min(facts.min_timestamp_ms, first);
    facts.max_timestamp_ms = std::max(facts.max_timestamp_ms, last);
    ++facts.batches;
  }
  return facts;
}

/// What all attempts share.
struct Content {
  BytesChain data;
  std::vector<SegmentRegion> regions;
  state::command::ReplaceSpans command;
};

/// Moves the regions out of the runs. This is pure and takes long.
/// `compressed` says for each run whether its topic wants compression.
Content lay_out(std::vector<ReplacementRun>& runs, const std::vector<std::string>& topic_names,
                const std::vector<bool>& compressed) {
  Content content;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    ReplacementRun& run = runs[i];
    auto& replaced = content.command.runs.emplace_back();
    replaced.topic_id = run.at.topic;
    replaced.partition = run.at.partition.value;
    replaced.base_offset = run.spans.front().base.value;
    replaced.end_offset = run.spans.back().end.value;
    replaced.old_digest_low = static_cast<std::int64_t>(run.old_digest.low);
    replaced.old_digest_high = static_cast<std::int64_t>(run.old_digest.high);
    replaced.compacted_to = run.compacted_to.value;
    replaced.without_aborted = run.without_aborted;
    for (FinalSpan& span : run.spans) {
      if (!span.sealed) seal(span, {.compress = compressed[i]});
      SegmentRegion& region = content.regions.emplace_back(std::move(*span.sealed));
      region.at = run.at;
      region.topic_name = topic_names[i];
      replaced.spans.push_back({region.records, region.stored_bytes, region.max_timestamp_ms});
      content.data.append(std::exchange(span.batches, {}));
    }
  }
  return content;
}

/// The segment and the command that names it, but for the name.
struct Built {
  BytesChain segment;
  state::command::ReplaceSpans command;
};

Built build(const SegmentHeader& header, const Content& content) {
  Built built{encode_segment(header, content.regions, content.data), content.command};
  built.command.first_byte = kSegmentHeaderBytes;
  built.command.segment_bytes = narrow<std::int64_t>(built.segment.size());
  return built;
}

/// Says how old the new spans are.
rt::Task<void> date_spans(JobContext& context, Content& content) {
  auto region = content.regions.begin();
  std::size_t looked = 0;
  for (auto& run : content.command.runs) {
    if (++looked % kPartitionsPerSlice == 0) co_await rt::yield(context.loop);
    const api::PartitionRef at{run.topic_id, PartitionIndex(run.partition)};
    const std::optional<api::PartitionInfo> partition = context.state().partition(at);
    Offset base(run.base_offset);
    for (auto& span : run.spans) {
      // Records may be younger than their header told the partition. Earlier versions of weir
      // refuse a snapshot in which a span is younger than its partition.
      if (partition)
        span.max_timestamp_ms = std::min(span.max_timestamp_ms, partition->max_timestamp_ms);
      // Readers compare the footer with the span.
      region->max_timestamp_ms = span.max_timestamp_ms;
      region->min_timestamp_ms = std::min(region->min_timestamp_ms, span.max_timestamp_ms);
      ++region;
      const Offset end(base.value + span.offsets);
      if (has_level_2(context)) span.written_ms = date_to_carry(context.state(), at, base, end);
      base = end;
    }
  }
}

/// Has the fold refuse the runs whose settings have changed. At level 1 it ignores the versions,
/// and only a last look at the newest state can tell.
rt::Task<Result<void>> guard_settings(JobContext& context, const std::vector<ReplacementRun>& runs,
                                      state::command::ReplaceSpans& command) {
  if (!has_level_2(context) && std::ranges::any_of(runs, [](const ReplacementRun& run) {
        return run.judged_by.has_value();
      }))
    WEIR_CO_TRY(co_await context.follower.barrier(context.loop.now() + kJobProposeWait));
  for (std::size_t i = 0; i < runs.size(); ++i) {
    if (!runs[i].judged_by) continue;
    const api::SettingsVersion now = api::settings_version(context.state(), runs[i].at.topic);
    command.runs[i].guard_config_version = now.topic;
    command.runs[i].guard_defaults_version = now.defaults;
    // Its regions lie between the others, so it stays in the command, with a guard that fails.
    if (runs[i].judged_by != now) command.runs[i].old_digest_low = ~command.runs[i].old_digest_low;
  }
  co_return Result<void>{};
}

/// Each try takes a fresh name: an upload whose answer was lost may still arrive, as an orphan.
rt::Task<Result<state::ObjectRef>> upload(JobContext& context, Incarnation writer,
                                          BytesChain segment) {
  if (!context.space.take(segment.size()))
    co_return fail(ErrorCode::out_of_space,
                   "the disk has no space for a rewritten segment; delete a topic, lower a "
                   "retention, or enlarge the disk");
  for (int attempt = 1;; ++attempt) {
    co_await context.pacer.take(segment.size());
    state::ObjectRef object;
    object.born = context.state().position().value_or(Position(0));
    object.writer = writer;
    object.counter = context.proposer.next_object_number();
    auto put = co_await context.store.put(segment_name(object), segment);
    if (put) co_return object;
    if (attempt >= kUploadAttemptsMax || context.stopping)
      co_return with_context(put.error(), segment_name(object));
    co_await rt::sleep_for(context.loop, kUploadRetryPause * attempt);
  }
}

rt::Task<Result<state::CommandOutcome>> propose(JobContext& context, state::ObjectRef object,
                                                state::command::ReplaceSpans command) {
  command.segment_born_position = narrow<std::int64_t>(object.born.value);
  command.segment_counter = narrow<std::int64_t>(object.counter);
  if (has_level_2(context)) {
    command.segment_writer = Uuid::from_bytes(object.writer.view());
  } else if (object.writer != context.proposer.incarnation()) {
    state::CommandOutcome refused;
    refused.refusal = api::Refusal::not_registered;
    co_return refused;
  }
  Proposal proposal = make_proposal(command);
  proposal.names_own_object = !has_level_2(context);
  co_return co_await context.proposer.propose(std::move(proposal),
                                              context.loop.now() + kJobProposeWait);
}

/// Deletes an upload that no command will ever name. If this fails, it is left as an orphan.
rt::Task<void> discard(JobContext& context, state::ObjectRef object) {
  if (!co_await context.guard.may_destroy() ||
      context.state().segment_live_bytes(object.born, object.writer, object.counter))
    co_return;
  std::vector<std::string> names{segment_name(object)};
  std::ignore = co_await context.store.remove(std::move(names));
}

/// Returns nothing if the commit was refused for a reason that another upload may not meet.
rt::Task<Result<std::optional<ReplacementOutcome>>> attempt_commit(
    JobContext& context, const std::vector<ReplacementRun>& runs, const Content& content) {
  SegmentHeader header;
  header.cluster_tag = state::cluster_tag_of(context.state().cluster_id());
  header.writer = context.proposer.incarnation();
  header.level = context.state().level();
  Built built = co_await off_loop(context, [&] { return build(header, content); });
  auto object = co_await upload(context, header.writer, built.segment);
  if (!object) co_return std::unexpected(object.error());
  WEIR_CO_TRY(co_await guard_settings(context, runs, built.command));
  auto outcome = co_await propose(context, *object, std::move(built.command));
  if (!outcome) co_return with_context(outcome.error(), "replacing spans");
  if (outcome->refusal != api::Refusal::none) co_await discard(context, *object);
  if (outcome->refusal == api::Refusal::born_before_horizon ||
      outcome->refusal == api::Refusal::not_registered)
    co_return std::nullopt;
  if (outcome->refusal != api::Refusal::none || outcome->items.size() != runs.size())
    co_return fail(ErrorCode::internal, "the replacement of spans was refused: " +
                                            std::string(to_string(outcome->refusal)));
  ReplacementOutcome result;
  result.segment_bytes = built.segment.size();
  for (const state::ItemOutcome& item : outcome->items) result.runs.push_back(item.refusal);
  co_return result;
}

}  // namespace

void seal(FinalSpan& span, Sealing sealing) {
  SharedBytes bytes = std::exchange(span.batches, {}).flatten();
  const BatchFacts facts = facts_of(bytes.view());
  SegmentRegion& region = span.sealed.emplace();
  region.raw_bytes = narrow<std::uint32_t>(bytes.size());
  region.records = span.end.value - span.base.value;
  region.batches = facts.batches;
  region.min_timestamp_ms = facts.min_timestamp_ms;
  region.max_timestamp_ms = facts.max_timestamp_ms;
  region.final_region = describe_final_region(bytes.view(), span.base);
  if (auto shrunk = sealing.compress ? compress_region(BytesChain(bytes)) : std::nullopt) {
    bytes = std::move(*shrunk);
    region.transform = RegionTransform::zstd;
  }
  region.stored_bytes = narrow<std::uint32_t>(bytes.size());
  region.crc32c = codec::crc32c(bytes.view());
  span.batches = std::move(bytes);
}

bool fits_one_command(const JobContext& context, ReplacementSize size) {
  return size.runs <= kRunsPerReplacementMax &&
         size.spans <= spans_in(context.proposer.command_bytes_max());
}

rt::Task<Result<ReplacementOutcome>> commit_replacement(JobContext& context,
                                                        std::vector<ReplacementRun> runs) {
  const state::State& state = context.state();
  CompressionWishes wishes{state, context.configs};
  std::vector<std::string> names;
  std::vector<bool> compressed;
  for (const ReplacementRun& run : runs) {
    const api::TopicInfo* topic = state.topic(run.at.topic);
    names.push_back(topic ? topic->name : "");
    compressed.push_back(wishes.of(run.at.topic));
  }
  Content content = co_await off_loop(context, [&] { return lay_out(runs, names, compressed); });
  co_await date_spans(context, content);
  for (int attempt = 1; attempt <= kCommitAttemptsMax; ++attempt) {
    const Position begun = state.position().value_or(Position(0));
    context.uploads.insert(begun);
    auto outcome = co_await attempt_commit(context, runs, content);
    context.uploads.erase(context.uploads.find(begun));
    if (!outcome) co_return std::unexpected(outcome.error());
    if (*outcome) co_return std::move(**outcome);
  }
  co_return fail(ErrorCode::unavailable,
                 "the segment of a merge was not committed in time; it is made again later");
}

}  // namespace weir::engine

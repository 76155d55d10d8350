// The part of Discovery that limits old partitions at the start, and leaves other streams alone.
#include <algorithm>
#include <tuple>
#include <utility>

#include "engine/cluster/cluster_core.h"
#include "gateway/limits.h"
#include "gateway/side_by_side.h"
#include "gateway/topics/discovery.h"

namespace weir::gateway {
namespace {

constexpr Duration kUpdateWait = 10s;

bool wants_limits(const nats::StreamConfig& stream) {
  return has_no_limit(stream) && has_gateway_subject(stream) && !parse_mark(stream.description);
}

std::uint64_t messages_gone(const nats::StreamState& before, const nats::StreamState& after) {
  const std::uint64_t all = before.messages + (std::max(after.last, before.last) - before.last);
  return all - std::min(all, after.messages);
}

}  // namespace

void Discovery::note_oddities(const std::vector<Look>& looks) {
  std::size_t strays = 0;
  std::string example;
  for (const Look& look : looks) {
    const std::int32_t count =
        look.streams.contains(0)
            ? count_partitions(look.streams, std::max(look.known.partitions, 1))
            : 0;
    // A topic that asks for no limit keeps none.
    const api::TopicInfo* stored = parts_.core.state().topic(look.topic);
    const bool chosen = stored != nullptr && (api::find_config(stored->configs, kRetentionMs) ||
                                              api::find_config(stored->configs, kRetentionBytes));
    for (const auto& [partition, stream] : look.streams) {
      if (partition >= count && strays++ == 0) example = stream.config.name;
      if (!surveyed_ && !chosen && wants_limits(stream.config))
        unbounded_.push_back({look.topic, partition});
    }
  }
  if (std::exchange(strays_, strays) == strays || strays == 0) return;
  parts_.logger.warn("streams_without_topic",
                     {{"streams", strays},
                      {"first", example},
                      {"advice",
                       "they are neither served nor changed; if they are partitions, restore the "
                       "streams of the lower ones"}});
}

rt::Task<Result<void>> Discovery::bound(const PartitionName& name) {
  if (stopping_) co_return fail(ErrorCode::cancelled, "the gateway is stopping");
  if (name.partition >= parts_.catalog.known(name.topic).partitions) co_return Result<void>{};
  // This has the new limits, and the messages from before them.
  std::optional<nats::StreamInfo> limited;
  const auto limit = [&](nats::StreamInfo& stream) {
    if (!wants_limits(stream.config)) return;
    for (const std::string_view key : {kRetentionMs, kRetentionBytes})
      apply_retention(stream.config, key, parts_.catalog.retention({}, key));
    if (!has_no_limit(stream.config)) limited = stream;
  };
  const std::string stream = stream_name(name.topic, name.partition);
  const Result<void> done =
      co_await parts_.requests.update(stream, limit, parts_.loop.now() + kUpdateWait);
  if (!done)
    parts_.logger.warn("stream_stays_unlimited",
                       {{"stream", stream}, {"error", done.error().message}});
  if (!done || !limited) co_return Result<void>{};
  const auto after = co_await parts_.requests.info(stream, parts_.loop.now() + kStreamRequestWait);
  const std::string gone =
      after && *after ? std::to_string(messages_gone(limited->state, (*after)->state)) : "unknown";
  parts_.logger.warn("stream_limited",
                     {{"stream", stream},
                      {"retention_ms", retention_of(limited->config, kRetentionMs)},
                      {"retention_bytes", retention_of(limited->config, kRetentionBytes)},
                      {"messages_deleted", gone},
                      {"advice",
                       "it had no limit, and got --retention and --retention-bytes; to keep "
                       "further records, raise retention.ms and retention.bytes of the topic"}});
  co_return Result<void>{};
}

rt::Task<void> Discovery::bound_streams(std::vector<PartitionName> streams) {
  bounding_ = true;
  const auto work = [&](std::size_t i) { return bound(streams[i]); };
  std::ignore = co_await side_by_side(parts_.loop, {streams.size(), kStreamsAtOnce, work});
  bounding_ = false;
  bounded_.notify_all();
}

}  // namespace weir::gateway

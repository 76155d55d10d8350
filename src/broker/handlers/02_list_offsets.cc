// 02 ListOffsets, versions 1-11.
//
//   v1   latest (-1), earliest (-2), or the first record at or after a timestamp
//   v2   isolation level: for read_committed, the partition ends at its last stable offset
//   v4   leader epochs
//   v6   flexible encoding
//   v7   greatest timestamp (-3)
//   v8   earliest local (-4), which is the start, because all data counts as local
//   v9   latest tiered (-5), which is -1 as in a Kafka without remote storage
//   v10  time-out
//   v11  earliest pending upload (-6), which is -1 as well
//
// Everything is said after a barrier. If no record matches, offset and timestamp are -1. A special
// value below its version is UNSUPPORTED_VERSION; a partition named twice is INVALID_REQUEST.
#include <set>

#include "broker/access/resolve.h"
#include "broker/deadlines.h"
#include "broker/handlers/handlers.h"
#include "broker/placement.h"
#include "broker/serve.h"
#include "wire/list_offsets.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::ListOffsetsRequest;
using Response = wire::ListOffsetsResponse;
using Answer = Response::ListOffsetsPartitionResponse;

enum Special : std::int64_t {
  kLatest = -1,
  kEarliest = -2,
  kMaxTimestamp = -3,
  kEarliestLocal = -4,
  kLatestTiered = -5,
  kEarliestPendingUpload = -6,
};

std::int16_t first_version(std::int64_t timestamp) {
  switch (timestamp) {
    case kLatest:
    case kEarliest: return 1;
    case kMaxTimestamp: return 7;
    case kEarliestLocal: return 8;
    case kLatestTiered: return 9;
    case kEarliestPendingUpload: return 11;
    default: return timestamp >= 0 ? 1 : INT16_MAX;
  }
}

/// Searches that the engine has to make, and where their answers go.
struct Searches {
  struct Place {
    std::size_t topic = 0;
    std::size_t partition = 0;
    /// A record at or above this offset is not named.
    Offset hidden_from;
  };
  std::vector<api::TimestampQuery> queries;
  std::vector<Place> places;
};

struct Work {
  Broker& broker;
  const RequestContext& context;
  const Request& request;
  const TopicView& topics;
  /// The names point into the request.
  std::set<std::pair<std::string_view, std::int32_t>> seen;
};

/// Returns why the partition cannot be asked, or `none`.
KafkaError check(Work& work, const Placement& placement, const Lookup& found,
                 const std::string& name, const Request::ListOffsetsPartition& asked) {
  if (!work.seen.emplace(name, asked.partition_index).second) return KafkaError::invalid_request;
  if (work.context.version < first_version(asked.timestamp)) return KafkaError::unsupported_version;
  return found ? placement.check_epoch(found.at, asked.current_leader_epoch) : found.error;
}

/// Answers from the state; false if it takes a search.
bool answer_special(const Work& work, const api::PartitionInfo& info, std::int64_t timestamp,
                    Answer& answer) {
  const bool committed = work.request.isolation_level == 1;
  switch (timestamp) {
    case kLatest: answer.offset = (committed ? info.last_stable : info.end).value; return true;
    case kEarliest:
    case kEarliestLocal: answer.offset = info.start.value; return true;
    case kLatestTiered:
    case kEarliestPendingUpload: answer.leader_epoch = -1; return true;
    default: return false;
  }
}

Response answer_all(Work& work, Searches& searches) {
  const Placement placement(work.broker.engine(), work.context.connection.listener,
                            work.context.zone);
  Response response;
  for (const Request::ListOffsetsTopic& asked_topic : work.request.topics) {
    auto& out = response.topics.emplace_back();
    out.name = asked_topic.name;
    for (const Request::ListOffsetsPartition& asked : asked_topic.partitions) {
      Answer& answer = out.partitions.emplace_back();
      answer.partition_index = asked.partition_index;
      const Lookup found = work.topics.find(asked_topic.name, asked.partition_index);
      const KafkaError error = check(work, placement, found, asked_topic.name, asked);
      answer.error_code = work.context.code_of(error);
      if (error != KafkaError::none) continue;
      if (work.context.version >= 4) answer.leader_epoch = placement.epoch().value;
      const api::PartitionInfo info = work.topics.partition(found);
      if (answer_special(work, info, asked.timestamp, answer)) continue;
      searches.queries.push_back({found.at, asked.timestamp});
      searches.places.push_back(
          {response.topics.size() - 1, out.partitions.size() - 1,
           work.request.isolation_level == 1 ? info.last_stable : Offset(INT64_MAX)});
    }
  }
  return response;
}

void fill(const RequestContext& context, const api::TimestampAnswer& found, Offset hidden_from,
          Answer& answer) {
  if (!found.ok()) {
    const KafkaError error = found.failure ? to_kafka(ApiClass::fetch, found.failure->code)
                                           : to_kafka(ApiClass::fetch, found.refusal);
    answer.error_code = context.code_of(error);
    answer.leader_epoch = -1;
    return;
  }
  const bool named = found.offset.value >= 0 && found.offset < hidden_from;
  answer.offset = named ? found.offset.value : -1;
  answer.timestamp = named ? found.timestamp_ms : -1;
  if (!named) answer.leader_epoch = -1;
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  const MonoTime deadline = deadline_of(context.api_key, context.arrived,
                                        context.version >= 10 ? request.timeout_ms : -1);
  using Topic = Request::ListOffsetsTopic;
  Names names = names_of(request.topics, &Topic::name, &Topic::partitions,
                         &Request::ListOffsetsPartition::partition_index);
  const TopicView topics = co_await resolve_fresh(Access(broker, context, deadline),
                                                  std::move(names), Operation::describe);
  Work work{.broker = broker, .context = context, .request = request, .topics = topics};
  Searches searches;
  Response response = answer_all(work, searches);
  if (searches.queries.empty()) co_return response;
  const auto found =
      co_await broker.engine().find_timestamps(std::move(searches.queries), deadline);
  for (std::size_t i = 0; i < found.size(); ++i) {
    const auto [topic, partition, hidden_from] = searches.places[i];
    fill(context, found[i], hidden_from, response.topics[topic].partitions[partition]);
  }
  co_return response;
}

}  // namespace

rt::Task<Reply> list_offsets(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers

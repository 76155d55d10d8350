// 09 OffsetFetch, versions 1-10.
//
//   v1   named partitions of one group
//   v2   null means all partitions; an error for the group
//   v5   leader epochs
//   v6   flexible encoding
//   v7   `require_stable`: UNSTABLE_OFFSET_COMMIT where a transaction may still change the offset
//   v8   several groups
//   v9   member and epoch, which are checked in groups of the consumer protocol
//   v10  topics by id
//
// Everything is said after a barrier. The offset is -1 where nothing was committed, whether or not
// a topic has that name; an unknown id is UNKNOWN_TOPIC_ID. A group named twice is answered once,
// with all that was asked of it. If the store is away or the answer finds no memory, the group and
// each named partition get COORDINATOR_LOAD_IN_PROGRESS.
#include <algorithm>

#include "api/offsets.h"
#include "broker/deadlines.h"
#include "broker/handlers/group_requests.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/repeated.h"
#include "broker/serve.h"
#include "wire/offset_fetch.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::OffsetFetchRequest;
using Response = wire::OffsetFetchResponse;
using Topics = Response::OffsetFetchResponseTopics;
using Resolved = std::vector<std::vector<AskedPartition>>;

/// One group of a request, and its answer.
struct Asked {
  std::string group;
  std::optional<std::string> member;
  std::int32_t epoch = -1;
  /// Without a list, all offsets of the group are wanted.
  std::optional<Names> topics;
  Resolved resolved;

  KafkaError error = KafkaError::none;
  std::vector<Topics> answer;

  void add_from(Asked& later) {
    if (!topics || !later.topics) return topics.reset();
    for (api::NamedTopic& topic : *later.topics) topics->push_back(std::move(topic));
  }
};

std::vector<Asked> groups_of(Request& request, std::int16_t version) {
  std::vector<Asked> groups;
  if (version < 8) {
    Asked& one = groups.emplace_back();
    one.group = request.group_id;
    if (request.topics) one.topics.emplace();
    if (request.topics)
      for (auto& topic : *request.topics)
        one.topics->push_back({std::move(topic.name), {}, std::move(topic.partition_indexes)});
    return groups;
  }
  for (auto& group : request.groups) {
    Asked& one = groups.emplace_back();
    one.group = group.group_id;
    one.member = group.member_id;
    one.epoch = group.member_epoch;
    if (!group.topics) continue;
    one.topics.emplace();
    for (auto& topic : *group.topics)
      one.topics->push_back(
          {std::move(topic.name), topic.topic_id, std::move(topic.partition_indexes)});
  }
  return groups;
}

/// Leaves each group, topic and partition once, whatever the request repeats.
void merge_groups(std::vector<Asked>& groups) {
  merge_repeated(
      groups, [](const Asked& asked) { return asked.group; },
      [](Asked& first, Asked& later) { first.add_from(later); });
  for (Asked& asked : groups)
    if (asked.topics)
      merge_repeated_topics(
          *asked.topics,
          [](const api::NamedTopic& topic) { return std::pair(topic.id, topic.name); },
          &api::NamedTopic::partitions);
}

api::OffsetsQuery query_of(const Asked& asked) {
  api::OffsetsQuery query{asked.group, asked.member, asked.epoch, std::nullopt};
  if (!asked.topics) return query;
  query.partitions.emplace();
  for (const auto& partitions : asked.resolved)
    for (const AskedPartition& partition : partitions) query.partitions->push_back(partition.at);
  return query;
}

Response::OffsetFetchResponsePartitions answer_one(const RequestContext& context, bool stable,
                                                   std::int32_t index,
                                                   api::CommittedOffset& offset) {
  Response::OffsetFetchResponsePartitions out{.partition_index = index, .committed_offset = -1};
  if (offset.unstable && stable) {
    out.error_code = context.code_of(KafkaError::unstable_offset_commit);
    return out;
  }
  out.committed_offset = offset.offset;
  out.committed_leader_epoch = offset.leader_epoch;
  out.metadata = std::move(offset.metadata);
  return out;
}

/// Answers the named partitions in their order.
void answer_named(const RequestContext& context, bool stable, api::FetchedOffsets& found,
                  Asked& asked) {
  std::size_t next = 0;
  for (std::size_t t = 0; t < asked.topics->size(); ++t) {
    const api::NamedTopic& topic = (*asked.topics)[t];
    Topics& out = asked.answer.emplace_back(Topics{.name = topic.name, .topic_id = topic.id});
    for (std::size_t p = 0; p < topic.partitions.size(); ++p) {
      auto& answer = out.partitions.emplace_back(
          answer_one(context, stable, topic.partitions[p], found.offsets[next++]));
      const KafkaError error = asked.resolved[t][p].error;
      // A name that nobody knows has no offset; an id must be looked up again.
      if (error != KafkaError::none && error != KafkaError::unknown_topic_or_partition)
        answer.error_code = context.code_of(error);
    }
  }
}

void answer_all(const TopicView& topics, const RequestContext& context, bool stable,
                api::FetchedOffsets& found, Asked& asked) {
  for (api::CommittedOffset& offset : found.offsets) {
    const api::TopicInfo* topic = topics.find(offset.at.topic).topic;
    if (topic == nullptr) continue;
    if (asked.answer.empty() || asked.answer.back().topic_id != topic->id)
      asked.answer.push_back(Topics{.name = topic->name, .topic_id = topic->id});
    asked.answer.back().partitions.push_back(
        answer_one(context, stable, offset.at.partition.value, offset));
  }
}

/// Versions 1 to 7 have one group, and its fields elsewhere.
void flatten(const RequestContext& context, Asked& asked, Response& response) {
  for (Topics& topic : asked.answer) {
    auto& out = response.topics.emplace_back();
    out.name = std::move(topic.name);
    for (auto& partition : topic.partitions)
      out.partitions.push_back({.partition_index = partition.partition_index,
                                .committed_offset = partition.committed_offset,
                                .committed_leader_epoch = partition.committed_leader_epoch,
                                .metadata = std::move(partition.metadata),
                                .error_code = partition.error_code});
  }
  response.error_code = context.code_of(asked.error);
}

/// Repeats the group's error for each partition that was named. Version 1 has no other place for
/// it, and aiokafka takes an answer without rows for "nothing committed", whatever its error.
void refuse_named(Asked& asked) {
  if (!asked.topics) return;
  for (const api::NamedTopic& topic : *asked.topics) {
    Topics& out = asked.answer.emplace_back(Topics{.name = topic.name, .topic_id = topic.id});
    for (std::int32_t index : topic.partitions)
      out.partitions.push_back(
          {.partition_index = index, .committed_offset = -1, .error_code = code(asked.error)});
  }
}

/// Answers from the state as it is; the caller has run a barrier.
rt::Task<void> answer_group(const Access& access, const TopicView& topics, bool stable,
                            AnswerRoom& room, Asked& asked) {
  const Broker& broker = access.broker();
  const RequestContext& context = access.context();
  api::OffsetApi& offsets = broker.engine().offsets();
  if (asked.topics) asked.resolved = find_partitions(topics, *asked.topics);
  const api::OffsetsQuery query = query_of(asked);
  const Result<void> fresh =
      co_await offsets.refresh_offsets(query, deadline_of(context.api_key, context.arrived));
  if (!fresh || !co_await room.take(offsets.offsets_bytes(query))) {
    asked.error = KafkaError::coordinator_load_in_progress;
    co_return;
  }
  api::FetchedOffsets found = offsets.read_offsets(query);
  asked.error = error_of(context, found);
  if (asked.error != KafkaError::none) co_return;
  if (asked.topics)
    answer_named(context, stable, found, asked);
  else
    answer_all(topics, context, stable, found, asked);
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request,
                          AnswerRoom& room) {
  const Access access(broker, context);
  std::vector<Asked> groups = groups_of(request, context.version);
  merge_groups(groups);
  Names names;
  for (Asked& asked : groups) {
    asked.error = check_group(access, Operation::describe, asked.group);
    if (asked.error == KafkaError::none && asked.topics)
      names.insert(names.end(), asked.topics->begin(), asked.topics->end());
  }
  // No records are read, so the barrier is about partitions only where it may have to find them.
  const TopicView known(access, Operation::describe);
  std::erase_if(names, [&](const api::NamedTopic& topic) {
    const std::int32_t last = topic.partitions.empty() ? 0 : std::ranges::max(topic.partitions);
    return known.find(key_of(topic), last).finding != Finding::needs_barrier;
  });
  // An older offset than what was committed elsewhere would be read twice. The same barrier serves
  // for the topics: Java throws if a single partition says "try again".
  const TopicView topics = co_await resolve_fresh(access, std::move(names), Operation::describe);
  for (Asked& asked : groups) {
    if (asked.error == KafkaError::none && topics.barrier_failure())
      asked.error = to_kafka(ApiClass::offset_fetch, topics.barrier_failure()->code);
    if (asked.error == KafkaError::none)
      co_await answer_group(access, topics, request.require_stable, room, asked);
    if (asked.error == KafkaError::coordinator_load_in_progress ||
        (asked.error != KafkaError::none && context.version == 1))
      refuse_named(asked);
  }
  Response response;
  if (context.version < 8) {
    flatten(context, groups.front(), response);
    co_return response;
  }
  for (Asked& asked : groups)
    response.groups.push_back({.group_id = std::move(asked.group),
                               .topics = std::move(asked.answer),
                               .error_code = context.code_of(asked.error)});
  co_return response;
}

}  // namespace

rt::Task<Reply> offset_fetch(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve_large<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers

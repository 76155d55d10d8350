// 21 DeleteRecords, versions 0-2.
//
//   v0  a new start for each partition; -1 means the high watermark
//   v2  flexible encoding
//
// An offset beyond the high watermark or below -1 is OFFSET_OUT_OF_RANGE. A topic that is only
// compacted answers POLICY_VIOLATION. The low watermark in the answer is the partition's start, or
// -1 with an error.
#include "broker/access/resolve.h"
#include "broker/deadlines.h"
#include "broker/handlers/handlers.h"
#include "broker/serve.h"
#include "wire/delete_records.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::DeleteRecordsRequest;
using Response = wire::DeleteRecordsResponse;

KafkaError check(Broker& broker, const Lookup& found,
                 const Request::DeleteRecordsPartition& partition) {
  if (!found) return found.error;
  if (partition.offset < -1) return KafkaError::offset_out_of_range;
  const api::TopicSettings& settings = broker.settings_of(*found.topic);
  if (settings.compact && !settings.remove_old) return KafkaError::policy_violation;
  return KafkaError::none;
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  const MonoTime deadline =
      deadline_of(context.api_key, context.arrived, std::max(request.timeout_ms, 0));
  using Topic = Request::DeleteRecordsTopic;
  Names names = names_of(request.topics, &Topic::name, &Topic::partitions,
                         &Request::DeleteRecordsPartition::partition_index);
  // The fold does not check the cleanup policy, so it must not be read from an old state.
  const TopicView topics = co_await resolve_fresh(Access(broker, context, deadline),
                                                  std::move(names), Operation::remove);
  Response response;
  std::vector<api::DeleteRecordsItem> items;
  std::vector<std::pair<std::size_t, std::size_t>> places;
  for (const auto& asked : request.topics) {
    auto& out = response.topics.emplace_back();
    out.name = asked.name;
    for (const auto& partition : asked.partitions) {
      const Lookup found = topics.find(asked.name, partition.partition_index);
      const KafkaError error = check(broker, found, partition);
      out.partitions.push_back({.partition_index = partition.partition_index,
                                .low_watermark = -1,
                                .error_code = context.code_of(error)});
      if (error != KafkaError::none) continue;
      items.push_back({found.at, Offset(partition.offset)});
      places.emplace_back(response.topics.size() - 1, out.partitions.size() - 1);
    }
  }
  if (items.empty()) co_return response;
  const auto outcomes = co_await broker.engine().delete_records(std::move(items), deadline);
  for (std::size_t i = 0; i < outcomes.size(); ++i) {
    auto& out = response.topics[places[i].first].partitions[places[i].second];
    const auto& outcome = outcomes[i];
    if (outcome.ok())
      out.low_watermark = outcome.log_start.value;
    else
      out.error_code =
          context.code_of(outcome.failure ? to_kafka(ApiClass::admin, outcome.failure->code)
                                          : to_kafka(ApiClass::admin, outcome.refusal));
    if (outcome.ok())
      Access(broker, context)
          .note_change({Operation::remove, Resource::topic(response.topics[places[i].first].name),
                        "partition " + std::to_string(out.partition_index) + " starts at " +
                            std::to_string(out.low_watermark)});
  }
  co_return response;
}

}  // namespace

rt::Task<Reply> delete_records(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers

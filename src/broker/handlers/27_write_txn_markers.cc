// 27 WriteTxnMarkers, versions 1-2.
//
//   v1  an operator aborts a transaction (KIP-664)
//
// A transaction ends as a whole, so a marker that names any existing partition aborts it in all of
// its partitions, and raises the producer's epoch. If the producer has none open, nothing is
// written and the answer is NONE. Only a producer can commit: a commit marker is INVALID_REQUEST.
// The coordinator epoch is not used. ALTER or CLUSTER_ACTION on the cluster is needed.
#include "broker/access/resolve.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/transaction_requests.h"
#include "broker/serve.h"
#include "wire/write_txn_markers.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::WriteTxnMarkersRequest;
using Response = wire::WriteTxnMarkersResponse;
using Marker = Request::WritableTxnMarker;
using MarkerResult = Response::WritableTxnMarkerResult;

Names names_in(const Marker& marker) {
  using Topic = Request::WritableTxnMarkerTopic;
  return names_of(marker.topics, &Topic::name, &Topic::partition_indexes);
}

MarkerResult result_of(const Marker& marker) {
  MarkerResult result{.producer_id = marker.producer_id};
  for (const auto& topic : marker.topics) {
    auto& out = result.topics.emplace_back();
    out.name = topic.name;
    for (const std::int32_t index : topic.partition_indexes)
      out.partitions.push_back({.partition_index = index});
  }
  return result;
}

/// Gives `error` to each partition that has none yet.
void settle(const RequestContext& context, KafkaError error, MarkerResult& result) {
  for (auto& topic : result.topics)
    for (auto& row : topic.partitions)
      if (row.error_code == 0) row.error_code = context.code_of(error);
}

/// `right` is the operation on the cluster that allows it.
rt::Task<void> write_marker(const Access& access, Operation right, const TopicView& topics,
                            const Marker& marker, MarkerResult& result) {
  const RequestContext& context = access.context();
  bool names_any = false;
  for (auto& topic : result.topics) {
    for (auto& row : topic.partitions) {
      const Lookup found = topics.find(topic.name, row.partition_index);
      row.error_code = context.code_of(found.error);
      if (found) names_any = true;
    }
  }
  if (!names_any) co_return;
  if (marker.transaction_result) co_return settle(context, KafkaError::invalid_request, result);
  const api::Outcome outcome = co_await access.broker().engine().transactions()->force_abort(
      pair_of(marker), wait_of(context));
  settle(context, transaction_error(context, outcome), result);
  if (outcome.ok())
    access.note_change({right, Resource::cluster(),
                        "abort of producer " + std::to_string(marker.producer_id) + " at epoch " +
                            std::to_string(marker.producer_epoch)});
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  Response response;
  for (const Marker& marker : request.markers) response.markers.push_back(result_of(marker));
  const Access access(broker, context);
  const Operation right = access.allows(Operation::alter, Resource::cluster())
                              ? Operation::alter
                              : Operation::cluster_action;
  KafkaError error = access.check(right, Resource::cluster());
  if (error == KafkaError::none) error = co_await require_transactions(broker, context);
  if (error != KafkaError::none) {
    for (MarkerResult& result : response.markers) settle(context, error, result);
    co_return response;
  }
  Names names;
  for (const Marker& marker : request.markers)
    for (api::NamedTopic& topic : names_in(marker)) names.push_back(std::move(topic));
  const TopicView topics = co_await resolve(access, names, TopicRight::on_cluster(right));
  co_await run_overlapping(broker.loop(), request.markers.size(), [&](std::size_t i) {
    return write_marker(access, right, topics, request.markers[i], response.markers[i]);
  });
  co_return response;
}

}  // namespace

rt::Task<Reply> write_txn_markers(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers

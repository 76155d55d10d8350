// 10 FindCoordinator, versions 0-6.
//
//   v0  one group
//   v1  key types: group (0) and transaction (1)
//   v3  flexible encoding
//   v4  several keys; one that is named twice is answered once
//   v6  key type share (2)
//
// The answer is a hint that keeps a group's traffic together; any broker serves any group. Until
// this broker is registered it says COORDINATOR_NOT_AVAILABLE, which clients retry. A cluster
// without transactions says so here, because no other answer to a new producer has a message.
#include "broker/access/access.h"
#include "broker/error_map.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/repeated.h"
#include "broker/handlers/transaction_requests.h"
#include "broker/placement.h"
#include "broker/serve.h"
#include "wire/find_coordinator.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::FindCoordinatorRequest;
using Response = wire::FindCoordinatorResponse;

constexpr std::int8_t kGroup = 0;
constexpr std::int8_t kTransaction = 1;
constexpr std::int8_t kShare = 2;

bool is_key_type(std::int8_t type, std::int16_t version) {
  return type == kGroup || type == kTransaction || (type == kShare && version >= 6);
}

/// The group's name may hold colons itself, so the key is read from its end.
bool is_share_key(std::string_view key) {
  constexpr std::size_t kTopicIdChars = 22;
  const std::size_t last = key.rfind(':');
  return last != std::string_view::npos && last > kTopicIdChars + 1 &&
         key.rfind(':', last - 1) == last - kTopicIdChars - 1 &&
         config::parse_integer(key.substr(last + 1));
}

KafkaError check_right(const Access& access, std::int8_t type, std::string_view key) {
  if (type == kShare) return access.check(Operation::cluster_action, Resource::cluster());
  return access.check(Operation::describe,
                      type == kGroup ? Resource::group(key) : Resource::transactional_id(key));
}

/// librdkafka, which asks in version 2, repeats every error but a denial until its time-out. That
/// makes sense only while a feature level can still be raised. Java gives up on either error, and
/// shows the message only if it is no denial.
KafkaError no_transactions_error(const Access& access) {
  const bool never = access.broker().engine().transactions() == nullptr;
  return never && access.context().version < 3 ? KafkaError::transactional_id_authorization_failed
                                               : KafkaError::unsupported_version;
}

/// `served` says whether the cluster serves keys of this type.
Response::Coordinator find_one(const Access& access, const Placement& placement, std::int8_t type,
                               const std::string& key, KafkaError served) {
  const RequestContext& context = access.context();
  Response::Coordinator out{.key = key, .node_id = -1, .port = -1};
  out.error_message = std::nullopt;
  const auto refuse = [&](KafkaError error, std::string message) {
    out.error_code = context.code_of(error);
    out.error_message = std::move(message);
    return out;
  };
  if (!is_key_type(type, context.version))
    return refuse(KafkaError::invalid_request,
                  "unknown key type " + std::to_string(static_cast<int>(type)));
  if (const KafkaError denied = check_right(access, type, key); denied != KafkaError::none)
    return refuse(denied, kForbiddenText);
  if (type == kShare && !is_share_key(key))
    return refuse(KafkaError::invalid_request, "a share key is group:topic id:partition");
  const KafkaError not_now = to_kafka(ApiClass::coordinator, ErrorCode::unavailable);
  if (served == KafkaError::unsupported_version)
    return refuse(no_transactions_error(access), no_transactions_text(access.broker()));
  if (served != KafkaError::none) return refuse(served, "this broker cannot read the commit log");
  if (!placement.known()) return refuse(not_now, "this broker is still starting");
  const auto broker = placement.find(placement.coordinator(key));
  if (!broker) return refuse(not_now, "no coordinator is known");
  out.node_id = broker->id.value;
  out.host = broker->host;
  out.port = broker->port;
  return out;
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  const Access access(broker, context);
  KafkaError served = KafkaError::none;
  if (request.key_type == kTransaction) served = co_await require_transactions(broker, context);
  const Placement placement(broker.engine(), context.connection.listener, context.zone);
  Response response;
  if (context.version >= 4) {
    merge_repeated(request.coordinator_keys, [](const std::string& key) { return key; });
    for (const std::string& key : request.coordinator_keys)
      response.coordinators.push_back(find_one(access, placement, request.key_type, key, served));
    co_return response;
  }
  Response::Coordinator one = find_one(access, placement, request.key_type, request.key, served);
  response.error_code = one.error_code;
  response.error_message = std::move(one.error_message);
  response.node_id = one.node_id;
  response.host = std::move(one.host);
  response.port = one.port;
  co_return response;
}

}  // namespace

rt::Task<Reply> find_coordinator(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers

// 20 DeleteTopics, versions 1-6.
//
//   v1  topics by name
//   v3  TOPIC_DELETION_DISABLED instead of INVALID_REQUEST for `delete.topic.enable=false`
//   v4  flexible encoding
//   v5  error messages; THROTTLING_QUOTA_EXCEEDED (KIP-599)
//   v6  topics by id
//
// The topics of a request share a commit. It is INVALID_REQUEST to name a topic twice, or to give
// neither or both of name and id.
#include <map>

#include "broker/access/resolve.h"
#include "broker/deadlines.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/repeated.h"
#include "broker/refusal_text.h"
#include "broker/serve.h"
#include "wire/delete_topics.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::DeleteTopicsRequest;
using Response = wire::DeleteTopicsResponse;

constexpr const char* kNamedTwice = "The topic is named more than once.";

struct Victim {
  std::string name;
  bool named = false;
  TopicId id;
  std::int32_t partitions = 0;
  KafkaError error = KafkaError::none;
  std::string message;

  bool good() const { return error == KafkaError::none; }
  void refuse(KafkaError code, std::string why) {
    error = code;
    message = std::move(why);
  }
};

std::vector<Victim> victims_of(const Request& request, std::int16_t version) {
  std::vector<Victim> out;
  if (version < 6) {
    for (const std::string& name : request.topic_names)
      out.push_back({.name = name, .named = true, .id = {}, .message = {}});
    return out;
  }
  for (const auto& topic : request.topics) {
    Victim& victim = out.emplace_back();
    victim.named = topic.name.has_value();
    victim.name = topic.name.value_or("");
    victim.id = topic.topic_id;
    if (victim.named != victim.id.is_nil())
      victim.refuse(KafkaError::invalid_request, "Give either the name or the id of a topic.");
  }
  return out;
}

/// Completes names and ids; refuses what is forbidden, not there, or named twice.
rt::Task<void> identify(Access access, std::vector<Victim>& victims) {
  constexpr TopicRight kDeleteAny = TopicRight::on_cluster(Operation::remove);
  Names names;
  for (const Victim& victim : victims)
    if (victim.good()) names.push_back({.name = victim.name, .id = victim.id});
  // In an old state, a name may still lead to the id of a topic that has been replaced.
  const TopicView topics =
      co_await resolve_fresh(access, std::move(names), kDeleteAny.or_on_topic(Operation::describe));
  std::map<TopicId, Victim*> first;
  for (Victim& victim : victims) {
    if (!victim.good()) continue;
    const Lookup found = topics.find(victim.named ? TopicKey(victim.name) : TopicKey(victim.id));
    if (!found) {
      victim.refuse(found.error, found.message);
      continue;
    }
    victim.id = found.topic->id;
    victim.name = found.topic->name;
    victim.partitions = found.topic->partitions;
    const KafkaError denied =
        access.check_topic(kDeleteAny.or_on_topic(Operation::remove), victim.name);
    if (denied != KafkaError::none) {
      victim.refuse(denied, kForbiddenText);
      continue;
    }
    const auto [other, fresh_one] = first.emplace(victim.id, &victim);
    if (fresh_one) continue;
    victim.refuse(KafkaError::invalid_request, kNamedTwice);
    if (other->second->good()) other->second->refuse(KafkaError::invalid_request, kNamedTwice);
  }
}

rt::Task<void> remove(Broker& broker, const RequestContext& context, std::vector<Victim>& victims,
                      MonoTime deadline) {
  std::vector<TopicId> ids;
  for (Victim& victim : victims) {
    if (victim.good() && !admit_mutation(broker, context, victim.partitions))
      victim.refuse(KafkaError::throttling_quota_exceeded, kMutationsExceededText);
    if (victim.good()) ids.push_back(victim.id);
  }
  if (ids.empty()) co_return;
  const auto outcomes = co_await broker.engine().delete_topics(std::move(ids), deadline);
  std::size_t next = 0;
  for (Victim& victim : victims) {
    if (!victim.good()) continue;
    const api::Outcome& outcome = outcomes.at(next++);
    if (outcome.failure)
      victim.refuse(to_kafka(ApiClass::admin, outcome.failure->code), outcome.failure->message);
    else if (outcome.refusal != api::Refusal::none)
      victim.refuse(to_kafka(ApiClass::admin, outcome.refusal), refusal_text(outcome.refusal));
    if (outcome.refusal != api::Refusal::none) refund_mutation(broker, context, victim.partitions);
  }
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  const MonoTime deadline =
      deadline_of(context.api_key, context.arrived, std::max(request.timeout_ms, 0));
  std::vector<Victim> victims = victims_of(request, context.version);
  merge_repeated(
      victims, [](const Victim& victim) { return std::pair(victim.id, victim.name); },
      [](Victim& first, Victim&) { first.refuse(KafkaError::invalid_request, kNamedTwice); });
  if (config::broker_boolean(broker.config_sources(), "delete.topic.enable")) {
    const Access access(broker, context, deadline);
    co_await identify(access, victims);
    co_await remove(broker, context, victims, deadline);
    for (const Victim& victim : victims)
      if (victim.good())
        access.note_change({Operation::remove, Resource::topic(victim.name), "deleted"});
  } else {
    const KafkaError error =
        context.version < 3 ? KafkaError::invalid_request : KafkaError::topic_deletion_disabled;
    for (Victim& victim : victims) victim.refuse(error, "Topic deletion is disabled.");
  }
  Response response;
  for (Victim& victim : victims) {
    auto& out = response.responses.emplace_back();
    out.error_code = context.code_of(victim.error);
    if (!victim.good()) out.error_message = std::move(victim.message);
    out.topic_id = victim.id;
    // An id that is unknown has no name to tell.
    if (!victim.name.empty() || victim.named)
      out.name = std::move(victim.name);
    else
      out.name.reset();
  }
  co_return response;
}

}  // namespace

rt::Task<Reply> delete_topics(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers

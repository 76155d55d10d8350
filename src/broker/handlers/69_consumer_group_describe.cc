// 69 ConsumerGroupDescribe, versions 0-1.
//
//   v0  epochs, assignor, and what each member has and shall have; authorized operations
//   v1  whether a member speaks the classic protocol
//
// Everything is said after a barrier. A group of another kind is GROUP_ID_NOT_FOUND, like an
// unknown one. A group named twice is described once. Without memory for it, the answer is
// COORDINATOR_LOAD_IN_PROGRESS.
#include <algorithm>

#include "api/consumer_groups.h"
#include "broker/config/group_settings.h"
#include "broker/deadlines.h"
#include "broker/handlers/group_requests.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/repeated.h"
#include "broker/refusal_text.h"
#include "broker/serve.h"
#include "wire/consumer_group_describe.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::ConsumerGroupDescribeRequest;
using Response = wire::ConsumerGroupDescribeResponse;

/// What a partition of a member takes in an answer, with its share of the topic's name.
constexpr std::size_t kAssignedBytes = 32;
constexpr std::int8_t kClassicMember = 0;
constexpr std::int8_t kConsumerMember = 1;

template <class Assignment>
void fill(const TopicView& view, const api::PartitionList& list, Assignment& out) {
  for (const api::PartitionRef& at : list) {
    const api::TopicInfo* topic = view.find(at.topic).topic;
    if (topic == nullptr) continue;
    auto& topics = out.topic_partitions;
    if (topics.empty() || topics.back().topic_id != at.topic)
      topics.push_back({.topic_id = at.topic, .topic_name = topic->name, .partitions = {}});
    topics.back().partitions.push_back(at.partition.value);
  }
}

void fill(const TopicView& view, api::ConsumerGroupDescription& found,
          Response::DescribedGroup& out) {
  out.group_state = found.state;
  out.group_epoch = found.epoch;
  out.assignment_epoch = found.target_epoch;
  out.assignor_name = found.assignor;
  for (api::ConsumerMemberDescription& member : found.members) {
    auto& to = out.members.emplace_back();
    to.member_id = std::move(member.id);
    to.instance_id = std::move(member.instance);
    to.rack_id = std::move(member.rack);
    to.member_epoch = member.epoch;
    to.client_id = std::move(member.client_id);
    to.client_host = std::move(member.client_host);
    to.subscribed_topic_names = std::move(member.topics);
    to.subscribed_topic_regex = std::move(member.regex).value_or("");
    fill(view, member.assigned, to.assignment);
    fill(view, member.target, to.target_assignment);
    to.member_type = member.classic ? kClassicMember : kConsumerMember;
  }
}

/// Topics that only an expression has matched are left out silently. A refusal would tell anybody
/// with a group of their own which names exist.
bool names_forbidden_topic(const TopicView& view, const api::ConsumerGroupDescription& group) {
  const auto forbidden = [&](TopicKey key) { return view.find(key).finding == Finding::forbidden; };
  return std::ranges::any_of(group.members, [&](const api::ConsumerMemberDescription& member) {
    return std::ranges::any_of(member.topics, forbidden);
  });
}

std::size_t answer_bytes(const api::ConsumerGroupDescription& found) {
  std::size_t bytes = sizeof(Response::DescribedGroup);
  for (const api::ConsumerMemberDescription& member : found.members) {
    bytes += sizeof(Response::Member) + member.id.size() + member.client_id.size();
    for (const std::string& topic : member.topics) bytes += sizeof(topic) + topic.size();
    // Names of topics beside partitions: at worst one each.
    bytes += (member.assigned.size() + member.target.size()) * kAssignedBytes;
  }
  return bytes;
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request,
                          AnswerRoom& room) {
  merge_repeated(request.group_ids, [](const std::string& group) { return group; });
  std::string assignor = config::group_settings(broker.config_sources(), "").assignors.front();
  auto found = co_await broker.engine().consumer_groups().describe(
      request.group_ids, std::move(assignor), deadline_of(context.api_key, context.arrived));
  const Access access(broker, context);
  const TopicView view(access, Operation::describe);
  Response response;
  for (std::size_t i = 0; i < found.size(); ++i) {
    Response::DescribedGroup& out = response.groups.emplace_back();
    out.group_id = request.group_ids[i];
    const auto refuse = [&](KafkaError error, std::string message) {
      out.error_code = context.code_of(error);
      out.error_message = std::move(message);
    };
    const KafkaError refused = check_group(access, Operation::describe, out.group_id);
    if (refused != KafkaError::none) {
      refuse(refused, refused == KafkaError::invalid_group_id ? "The group id is empty or too long."
                                                              : kForbiddenText);
    } else if (found[i].refusal == api::Refusal::group_not_found) {
      refuse(KafkaError::group_id_not_found, "Group " + out.group_id + " not found.");
    } else if (!found[i].ok()) {
      refuse(error_of(context, found[i]),
             found[i].failure ? found[i].failure->message : refusal_text(found[i].refusal));
    } else if (names_forbidden_topic(view, found[i])) {
      refuse(KafkaError::topic_authorization_failed, kForbiddenText);
    } else if (!co_await room.take(answer_bytes(found[i]))) {
      refuse(KafkaError::coordinator_load_in_progress, room.refusal("groups"));
    } else {
      fill(view, found[i], out);
      if (request.include_authorized_operations)
        out.authorized_operations = access.operations_on(Resource::group(out.group_id));
    }
  }
  co_return response;
}

}  // namespace

rt::Task<Reply> consumer_group_describe(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve_large<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers

#include "broker/access/resolve.h"

#include <algorithm>
#include <utility>

#include "base/ensure.h"
#include "broker/error_map.h"
#include "broker/topic_names.h"
#include "wire/list_offsets.h"

namespace weir::broker {
namespace {

bool needs_barrier(const TopicView& view, const api::NamedTopic& topic) {
  if (topic.partitions.empty()) return view.find(key_of(topic)).finding == Finding::needs_barrier;
  return std::ranges::any_of(topic.partitions, [&](std::int32_t partition) {
    return view.find(key_of(topic), partition).finding == Finding::needs_barrier;
  });
}

}  // namespace

Lookup TopicView::find(TopicKey key, std::optional<std::int32_t> partition) const {
  const auto* name = std::get_if<std::string_view>(&key);
  const api::TopicInfo* topic =
      name ? catalog().topic(*name) : catalog().topic(std::get<TopicId>(key));
  // Rights go by name, so an id that leads to no topic cannot be forbidden.
  const bool has_name = name != nullptr || topic != nullptr;
  if (has_name) {
    const KafkaError denied = access_.check_topic(right_, name ? *name : topic->name);
    if (denied != KafkaError::none)
      return {.finding = Finding::forbidden, .error = denied, .message = kForbiddenText};
  }
  return find_in(topic, has_name, partition);
}

Lookup TopicView::find_again(TopicId id, std::int32_t partition) const {
  const api::TopicInfo* topic = catalog().topic(id);
  return find_in(topic, topic != nullptr, partition);
}

Lookup TopicView::find_in(const api::TopicInfo* topic, bool has_name,
                          std::optional<std::int32_t> partition) const {
  const bool proved = barrier_ && barrier_->has_value();
  if (must_be_fresh_ && !proved) return unproved();
  if (topic && !partition) return {.topic = topic};
  if (topic && *partition >= 0 && *partition < topic->partitions) {
    const api::PartitionRef at{topic->id, PartitionIndex(*partition)};
    // A gateway's topic can lack the stream of a partition, which then has no offsets to tell.
    if (access_.context().api_key != wire::ListOffsetsRequest::kApiKey || catalog().partition(at))
      return {.topic = topic, .at = at};
  }
  if (!proved) return unproved();
  return {.finding = Finding::unknown,
          .error = has_name ? KafkaError::unknown_topic_or_partition : KafkaError::unknown_topic_id,
          .message = partition ? "There is no such partition." : "There is no such topic."};
}

Lookup TopicView::unproved() const {
  const ApiClass api = api_class(access_.context().api_key);
  if (const Error* failure = barrier_failure())
    return {.finding = Finding::barrier_failed,
            .error = to_kafka(api, failure->code),
            .message = failure->message.c_str()};
  return {.finding = Finding::needs_barrier,
          .error = to_kafka(api, ErrorCode::unavailable),
          .message = "This broker may be behind the others; try again."};
}

void TopicView::visit(std::string_view from,
                      const std::function<bool(const api::TopicInfo&)>& visitor) const {
  catalog().visit_topics(from, [&](const api::TopicInfo& topic) {
    return !access_.allows_topic(right_, topic.name) || visitor(topic);
  });
}

bool TopicView::hides(TopicId id) const {
  const api::TopicInfo* topic = catalog().topic(id);
  return topic != nullptr && !access_.allows_topic(right_, topic->name);
}

std::string TopicView::colliding_with(std::string_view name) const {
  return colliding_topic(catalog(), name);
}

api::PartitionInfo TopicView::partition(const Lookup& found) const {
  ENSURE(found.topic != nullptr);
  // A gateway knows nothing of a partition whose stream is missing.
  return catalog().partition(found.at).value_or(api::PartitionInfo());
}

std::vector<api::ProducerInfo> TopicView::producers(const Lookup& found) const {
  return catalog().producers(found.at);
}

rt::Task<void> TopicView::refresh(Names names) {
  ENSURE(!barrier_has_run());
  std::erase_if(names, [&](const api::NamedTopic& topic) {
    return find(key_of(topic)).finding == Finding::forbidden;
  });
  barrier_ = co_await access_.barrier(std::move(names));
}

rt::Task<TopicView> resolve(Access access, const Names& names, TopicRight right) {
  TopicView view(access, right);
  if (std::ranges::any_of(names, [&](const auto& topic) { return needs_barrier(view, topic); }))
    co_await view.refresh(names);
  co_return view;
}

rt::Task<TopicView> resolve_fresh(Access access, Names names, TopicRight right) {
  TopicView view(access, right);
  view.must_be_fresh_ = true;
  co_await view.refresh(std::move(names));
  co_return view;
}

}  // namespace weir::broker

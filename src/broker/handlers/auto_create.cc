#include "broker/handlers/auto_create.h"

#include "base/narrow.h"
#include "broker/deadlines.h"
#include "broker/error_map.h"
#include "broker/handlers/create_topics_check.h"
#include "broker/limits.h"
#include "broker/quotas/throttle.h"
#include "broker/topic_names.h"

namespace weir::broker::handlers {
namespace {

/// Returns the valid names that a barrier has proved to be unknown.
std::vector<std::string> creatable(const TopicView& existing, const Names& names) {
  std::vector<std::string> out;
  for (const api::NamedTopic& named : names)
    if (out.size() < kAutoCreateTopicsMax && named.id.is_nil() &&
        existing.find(named.name).finding == Finding::unknown &&
        topic_name_problem(named.name).empty() && !is_reserved_topic(named.name))
      out.push_back(named.name);
  return out;
}

}  // namespace

rt::Task<CreationErrors> auto_create(const Access& access, const TopicView& existing,
                                     const Names& names) {
  const Broker& broker = access.broker();
  const MonoTime deadline = deadline_of(access.context().api_key, access.context().arrived);
  CreationErrors errors;
  const config::Sources sources = broker.config_sources();
  if (!config::broker_boolean(sources, "auto.create.topics.enable")) co_return errors;
  const auto partitions = narrow<std::int32_t>(config::broker_integer(sources, "num.partitions"));
  std::vector<api::NewTopic> topics;
  for (std::string& name : creatable(existing, names)) {
    if (const KafkaError denied = access.check_topic(kRightToCreate, name);
        denied != KafkaError::none) {
      errors[name] = denied;
      continue;
    }
    if (!existing.colliding_with(name).empty()) {
      errors[name] = KafkaError::invalid_topic_exception;
      continue;
    }
    if (!broker.engine().topic_problem({.name = name, .partitions = partitions}).empty()) {
      errors[name] = KafkaError::invalid_topic_exception;
      continue;
    }
    topics.push_back({.name = std::move(name),
                      .partitions = partitions,
                      .replication_factor = narrow<std::int16_t>(
                          config::broker_integer(sources, "default.replication.factor"))});
  }
  if (topics.empty()) co_return errors;
  std::vector<std::string> asked;
  asked.reserve(topics.size());
  for (const api::NewTopic& topic : topics) asked.push_back(topic.name);
  const auto outcomes = co_await broker.engine().create_topics(std::move(topics), deadline);
  for (std::size_t i = 0; i < outcomes.size(); ++i) {
    const api::CreateTopicOutcome& outcome = outcomes[i];
    if (outcome.ok()) {
      access.note_change({Operation::create, Resource::topic(asked[i]), "created on first use"});
      charge_mutation(broker, access.context(), partitions);
    }
    if (outcome.ok() || outcome.refusal == api::Refusal::topic_exists) continue;
    errors[asked[i]] = outcome.failure ? to_kafka(ApiClass::metadata, outcome.failure->code)
                                       : to_kafka(ApiClass::metadata, outcome.refusal);
  }
  co_return errors;
}

}  // namespace weir::broker::handlers

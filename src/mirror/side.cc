#include "mirror/side.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/hash.h"
#include "base/narrow.h"
#include "client/retried_call.h"

namespace weir::mirror {
namespace {

constexpr std::int8_t kSetOnTopic = 1;
constexpr std::array<std::string_view, 5> kDefaultsThatMatter = {
    "cleanup.policy", "max.message.bytes", "message.timestamp.type", "retention.bytes",
    "retention.ms"};

Result<TopicConfigs> configs_in(const wire::DescribeConfigsResponse::DescribeConfigsResult& row) {
  WEIR_TRY(client::outcome_in(row));
  TopicConfigs out;
  for (const auto& config : row.configs)
    if (config.config_source == kSetOnTopic ||
        std::ranges::count(kDefaultsThatMatter, config.name) != 0)
      out[config.name] = {.value = config.value, .is_default = config.config_source != kSetOnTopic};
  return out;
}

}  // namespace

std::unexpected<Error> Side::blame(const client::TopicPartition& at,
                                   const client::PartitionFault& fault) const {
  Error error = fault.error;
  if (fault.passing && !client::is_retriable(error)) error.code = ErrorCode::unavailable;
  if (fault.code != 0 || error.is(ErrorCode::corrupt))
    error.message = client::to_string(at) + ": " + error.message;
  return blame(error);
}

Error Side::does_not_serve(const client::TopicPartition& at, Offset offset) const {
  const std::string what = " does not serve offset " + std::to_string(offset.value);
  return blame({ErrorCode::unavailable, client::to_string(at) + what}).error();
}

rt::Task<Result<TopicShapes>> Side::topics(const Selection& needed) const {
  wire::MetadataRequest request{.topics = std::nullopt, .allow_auto_topic_creation = false};
  const auto answer =
      co_await client::retried_call(cluster, std::move(request), {.deadline = deadline()},
                                    [](const wire::MetadataResponse&) { return true; });
  if (!answer) co_return blame(answer.error());
  if (answer->error_code != 0) co_return blame(client::to_error(answer->error_code));
  TopicShapes shapes;
  for (const auto& topic : answer->topics) {
    if (!topic.name || topic.is_internal) continue;
    if (topic.error_code != 0) {
      const Error error = client::to_error(topic.error_code);
      if (error.is(ErrorCode::not_found) || !needed.has_topic(*topic.name)) continue;
      co_return blame({error.code, "topic " + *topic.name + ": " + error.message});
    }
    shapes[*topic.name] = {topic.topic_id.is_nil() ? 0 : hash64(topic.topic_id.view()),
                           narrow<std::int32_t>(topic.partitions.size())};
    const client::TopicMetadata* known = cluster.find(*topic.name);
    if (known && known->partitions.size() != topic.partitions.size()) cluster.forget(*topic.name);
  }
  co_return shapes;
}

rt::Task<Result<std::vector<Result<TopicConfigs>>>> Side::configs(
    std::vector<std::string> topics) const {
  std::vector<Result<TopicConfigs>> out(
      topics.size(), fail(ErrorCode::unsupported, "the answer does not name the topic"));
  for (std::size_t first = 0; first < topics.size(); first += kTopicsPerRequestMax) {
    wire::DescribeConfigsRequest request;
    std::map<std::string, std::size_t> asked;
    for (std::size_t i = first; i < std::min(topics.size(), first + kTopicsPerRequestMax); ++i) {
      request.resources.push_back(
          {std::to_underlying(client::ConfigTarget::Kind::topic), topics[i], std::nullopt});
      asked[topics[i]] = i;
    }
    const auto answer = co_await client::ask(cluster, std::move(request), deadline());
    if (!answer && is_momentary(answer.error())) co_return blame(answer.error());
    if (!answer) {
      for (const auto& [topic, i] : asked) out[i] = std::unexpected(answer.error());
      continue;
    }
    for (const auto& row : answer->results) {
      Result<TopicConfigs> found = configs_in(row);
      if (!found && is_momentary(found.error())) co_return blame(found.error());
      if (asked.contains(row.resource_name)) out[asked[row.resource_name]] = std::move(found);
    }
  }
  co_return out;
}

std::string value_of(const TopicConfigs& configs, const std::string& name) {
  const auto found = configs.find(name);
  return found == configs.end() ? "" : found->second.value.value_or("");
}

}  // namespace weir::mirror

#include "mirror/groups.h"

#include <algorithm>

#include "client/group_admin.h"

namespace weir::mirror {
namespace {

using client::KafkaError;
using Commits = Groups::Commits;
using AskedTopics = std::vector<wire::OffsetFetchRequest::OffsetFetchRequestTopic>;

/// Kodansu takes the empty filter of later versions for one that matches nothing.
constexpr std::int16_t kListVersionMax = 3;
/// Later versions name several groups at once, or topics by their ids.
constexpr std::int16_t kFetchVersionMax = 7;
constexpr std::int16_t kCommitVersionMax = 9;

template <class Response>
std::int16_t first_code(const Response& response) {
  if constexpr (requires { response.error_code; })
    if (response.error_code != 0) return response.error_code;
  for (const auto& topic : response.topics)
    for (const auto& partition : topic.partitions)
      if (partition.error_code != 0) return partition.error_code;
  return 0;
}

void add(AskedTopics& topics, const client::TopicPartition& at) {
  if (topics.empty() || topics.back().name != at.topic) topics.push_back({at.topic, {}});
  topics.back().partition_indexes.push_back(at.partition.value);
}

/// Without `topics` it asks for all offsets of the group.
rt::Task<Result<Commits>> committed(Side side, std::string group,
                                    std::optional<AskedTopics> topics) {
  client::GroupClient coordinator(side.cluster, group);
  const auto answer = co_await coordinator.call(
      wire::OffsetFetchRequest{.group_id = group, .topics = std::move(topics)},
      {.deadline = side.deadline(), .version_max = kFetchVersionMax},
      first_code<wire::OffsetFetchResponse>);
  if (!answer) co_return side.blame(answer.error());
  const std::int16_t code = first_code(*answer);
  if (code != 0 && !client::to_error(code).is(ErrorCode::not_found))
    co_return side.blame(client::to_error(code));
  Commits commits;
  for (const auto& topic : answer->topics)
    for (const auto& row : topic.partitions)
      if (row.error_code == 0 && row.committed_offset >= 0)
        commits[{topic.name, PartitionIndex(row.partition_index)}] = {Offset(row.committed_offset),
                                                                      row.metadata.value_or("")};
  co_return commits;
}

}  // namespace

rt::Task<void> Groups::refresh() {
  if (!copy_.options.groups) co_return;
  followed_ = failures_ = 0;
  Result<std::set<std::string>> left = co_await list();
  if (!left) co_return copy_.hold_up(left.error());
  names_.clear();
  rt::Scope scope(copy_.loop());
  for (std::size_t i = 0; i < kAskedTogetherMax; ++i) scope.spawn(work_off(*left));
  co_await scope.join();
  for (auto& [at, partition] : copy_.partitions) partition.pins = std::move(pins_[&partition]);
  pins_.clear();
  copy_.status.groups = followed_;
  // After a fault, a group may have offsets that were not seen.
  if (!copy_.trouble && failures_ == 0) note_unmatched();
}

void Groups::note_unmatched() {
  if (std::ranges::any_of(copy_.partitions, [](const auto& each) {
        return each.second.present && !each.second.begun;
      }))
    return;
  for (const std::string& pattern : copy_.options.groups->unmatched(names_)) {
    copy_.note("the source has no group " + pattern +
               " with offsets in the copied topics; check the spelling of --group, capitals "
               "included");
    if (copy_.options.until_caught_up) ++failures_;
  }
}

rt::Task<Result<std::set<std::string>>> Groups::list() {
  const Selection& selection = *copy_.options.groups;
  const std::vector<std::string> named = selection.names();
  std::set<std::string> groups(named.begin(), named.end());
  if (!selection.has_patterns()) co_return groups;
  client::Cluster& cluster = copy_.source.cluster;
  if (const Result<void> known = co_await cluster.refresh_brokers(copy_.source.deadline()); !known)
    co_return copy_.source.blame(known.error());
  const std::vector<client::BrokerMetadata> brokers = cluster.brokers();
  for (const client::BrokerMetadata& broker : brokers) {
    auto answer = co_await cluster.call(
        broker.id, wire::ListGroupsRequest(),
        {.deadline = copy_.source.deadline(), .version_max = kListVersionMax});
    if (answer && answer->error_code != 0)
      answer = std::unexpected(client::to_error(answer->error_code));
    if (!answer && is_momentary(answer.error())) co_return copy_.source.blame(answer.error());
    if (!answer) {
      copy_.note(
          "the source does not list its groups, so only those named in full with --group "
          "are copied: " +
          answer.error().message);
      break;
    }
    for (const auto& group : answer->groups)
      if (selection.has(group.group_id)) groups.insert(group.group_id);
  }
  co_return groups;
}

rt::Task<void> Groups::work_off(std::set<std::string>& left) {
  while (!left.empty()) {
    const std::string group = std::move(left.extract(left.begin()).value());
    const Result<void> followed = co_await follow(group);
    if (followed) continue;
    if (is_momentary(followed.error())) {
      // Each of the others might take as long to fail.
      left.clear();
      co_return copy_.hold_up(followed.error());
    }
    ++failures_;
    copy_.note("the offsets of group " + group + " are not copied: " + followed.error().message);
  }
}

rt::Task<Result<void>> Groups::follow(std::string group) {
  Result<Commits> ours = co_await committed(copy_.source, group, std::nullopt);
  if (ours ? ours->empty() : !is_momentary(ours.error())) {
    // Kodansu tells only the offsets that are asked for by name.
    AskedTopics all;
    for (const auto& [at, partition] : copy_.partitions)
      if (partition.present) add(all, at);
    ours = co_await committed(copy_.source, group, std::move(all));
  }
  if (!ours) co_return std::unexpected(ours.error());
  Commits wanted = translate(group, *ours);
  if (wanted.empty()) co_return Result<void>();
  names_.insert(group);
  AskedTopics asked;
  for (const auto& [at, each] : wanted) add(asked, at);
  const Result<Commits> theirs = co_await committed(copy_.target, group, std::move(asked));
  if (!theirs) co_return std::unexpected(theirs.error());
  bool is_ahead = false;
  for (const auto& [at, their] : *theirs) {
    const auto found = wanted.find(at);
    if (found == wanted.end()) continue;
    const bool stays = their.offset > found->second.offset && their.metadata != kCommitMark;
    is_ahead |= stays;
    if (stays || their.offset == found->second.offset) wanted.erase(found);
  }
  if (is_ahead)
    copy_.note("group " + group + " is further on the target in some partitions, and stays there");
  Result<bool> done = true;
  if (!wanted.empty()) done = co_await commit(group, std::move(wanted));
  if (!done) co_return copy_.target.blame(done.error());
  if (!*done) copy_.note("group " + group + " has members on the target, so it is left alone");
  if (*done && !is_ahead) ++followed_;
  co_return Result<void>();
}

Commits Groups::translate(const std::string& group, const Commits& ours) {
  Commits wanted;
  for (const auto& [at, our] : ours) {
    const auto found = copy_.partitions.find(at);
    if (found == copy_.partitions.end() || !found->second.present || !found->second.begun) continue;
    pins_[&found->second].push_back(our.offset);
    const Translation there = found->second.progress->translate(our.offset);
    if (!there.exact)
      copy_.note("group " + group + " is so far behind in topic " + at.topic +
                 " that it may read some records again on the target, unless it catches up first");
    wanted[at] = {there.offset, our.metadata.empty() ? std::string(kCommitMark) : our.metadata};
  }
  return wanted;
}

/// Returns false if the group has members. Kafka and weir refuse the commit then; Kodansu does not.
rt::Task<Result<bool>> Groups::commit(std::string group, Commits commits) {
  client::GroupAdmin admin(copy_.target.cluster);
  const auto described = co_await admin.describe(group, copy_.target.deadline());
  if (!described && is_momentary(described.error())) co_return std::unexpected(described.error());
  if (described && !described->members.empty()) co_return false;
  wire::OffsetCommitRequest request{.group_id = group};
  for (auto& [at, each] : commits) {
    if (request.topics.empty() || request.topics.back().name != at.topic)
      request.topics.emplace_back().name = at.topic;
    request.topics.back().partitions.push_back({.partition_index = at.partition.value,
                                                .committed_offset = each.offset.value,
                                                .committed_metadata = std::move(each.metadata)});
  }
  client::GroupClient coordinator(copy_.target.cluster, std::move(group));
  const auto answer = co_await coordinator.call(
      std::move(request), {.deadline = copy_.target.deadline(), .version_max = kCommitVersionMax},
      first_code<wire::OffsetCommitResponse>);
  if (!answer) co_return std::unexpected(answer.error());
  const std::int16_t code = first_code(*answer);
  if (code == 0 || client::is(code, KafkaError::unknown_member_id) ||
      client::is(code, KafkaError::rebalance_in_progress))
    co_return code == 0;
  Error error = client::to_error(code);
  if (client::traits_of(code).retriable) error.code = ErrorCode::unavailable;
  co_return std::unexpected(std::move(error));
}

}  // namespace weir::mirror

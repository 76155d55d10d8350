#include "mirror/mistakes.h"

#include <algorithm>

namespace weir::mirror {

rt::Task<Result<void>> check_brokers_differ(Side source, Side target) {
  for (const Side* side : {&source, &target}) {
    const Result<void> known = co_await side->cluster.refresh_brokers(side->deadline());
    if (!known) co_return side->blame(known.error());
  }
  for (const client::BrokerMetadata& ours : source.cluster.brokers())
    for (const client::BrokerMetadata& theirs : target.cluster.brokers())
      if (ours.at == theirs.at)
        co_return fail(ErrorCode::invalid_argument,
                       "both addresses lead to the same cluster, which has the broker " +
                           ours.at.text() +
                           "; if there are two clusters, one advertises the address of the other");
  co_return Result<void>();
}

std::optional<std::string> shared_topic(const TopicShapes& source, const TopicShapes& target,
                                        const Selection& selection) {
  for (const auto& [name, ours] : source) {
    const auto theirs = target.find(name);
    if (ours.id != 0 && theirs != target.end() && theirs->second.id == ours.id &&
        selection.has_topic(name))
      return name;
  }
  return std::nullopt;
}

std::optional<std::string> missing_topic(const TopicShapes& topics, const Selection& selection) {
  const Selection before_exclusion{selection.included};
  std::set<std::string> included;
  for (const auto& [name, shape] : topics)
    if (before_exclusion.has_topic(name)) included.insert(name);
  if (const std::vector<std::string> idle = selection.unmatched(included); !idle.empty())
    return "topic " + idle.front() + "; check the spelling of --topic, capitals included";
  if (included.empty() && selection.included.empty()) return "topic that this user may see";
  if (std::ranges::none_of(included, [&](const std::string& name) { return selection.has(name); }))
    return "topic that --exclude-topic leaves";
  return std::nullopt;
}

}  // namespace weir::mirror

#include "client/blockers.h"

#include <algorithm>
#include <map>

#include "client/partition_admin.h"

namespace weir::client {
namespace {

using Owners = std::map<ProducerId, TransactionDescription>;

rt::Task<Result<Owners>> owners_of(Cluster& cluster, const OpenWrites& open, MonoTime deadline) {
  std::set<ProducerId> producers;
  for (const auto& [writer, first] : open) producers.insert(writer.second);
  TransactionAdmin admin(cluster);
  TransactionFilter filter{.open = true, .producers = {producers.begin(), producers.end()}};
  auto listed = co_await admin.list(std::move(filter), deadline);
  if (!listed) co_return std::unexpected(listed.error());
  auto described = co_await admin.describe_listed(std::move(*listed), deadline);
  if (!described) co_return std::unexpected(described.error());
  Owners owners;
  for (TransactionDescription& each : *described) {
    const ProducerId producer = each.pair.id;
    owners[producer] = std::move(each);
  }
  co_return owners;
}

bool is_owned(const Owners& owners, const OpenWrites::key_type& writer) {
  const auto owner = owners.find(writer.second);
  return owner != owners.end() &&
         std::ranges::binary_search(owner->second.partitions, writer.first);
}

std::vector<Blocker> gather(const OpenWrites& open, const Owners& owners,
                            const OffsetRanges& ranges) {
  // A producer may have a hanging transaction beside a healthy one.
  std::map<std::pair<ProducerId, bool>, Blocker> found;
  for (const auto& [writer, first] : open) {
    const auto& [at, producer] = writer;
    const auto range = ranges.find(at);
    if (range == ranges.end()) continue;
    const bool owned = is_owned(owners, writer);
    Blocker& blocker = found[{producer, owned}];
    blocker.producer = producer;
    if (owned && !blocker.transaction) blocker.transaction = owners.at(producer);
    const auto [start, end] = range->second;
    blocker.partitions.push_back({at.partition, std::clamp(first, start, end), end});
  }
  std::vector<Blocker> all;
  all.reserve(found.size());
  for (auto& [key, blocker] : found) all.push_back(std::move(blocker));
  std::ranges::stable_sort(all, {}, [](const Blocker& each) {
    return each.transaction ? each.transaction->began : std::nullopt;
  });
  return all;
}

}  // namespace

std::int64_t Blocker::records() const {
  std::int64_t sum = 0;
  for (const HeldPartition& each : partitions) sum += each.records();
  return sum;
}

rt::Task<Result<std::vector<Blocker>>> find_blockers(Cluster& cluster, std::string topic,
                                                     MonoTime deadline) {
  Result<TopicMetadata> metadata = co_await cluster.topic(std::move(topic), deadline);
  if (!metadata) co_return std::unexpected(metadata.error());
  const std::vector<TopicPartition> partitions = partitions_of(*metadata);
  Result<OpenWrites> open = co_await open_writes(cluster, partitions, deadline);
  if (!open) co_return std::unexpected(open.error());
  if (open->empty()) co_return std::vector<Blocker>();
  Result<Owners> owners = co_await owners_of(cluster, *open, deadline);
  if (!owners) co_return std::unexpected(owners.error());
  const auto has_owner = [&](const auto& write) { return is_owned(*owners, write.first); };
  if (!std::ranges::all_of(*open, has_owner)) {
    // A transaction that has ended meanwhile must not be taken for one that hangs.
    Result<OpenWrites> later = co_await open_writes(cluster, partitions, deadline);
    if (!later) co_return std::unexpected(later.error());
    std::erase_if(*open, [&](const auto& write) {
      const auto still = later->find(write.first);
      return !has_owner(write) && (still == later->end() || still->second != write.second);
    });
  }
  Result<OffsetRanges> ranges = co_await offset_ranges(cluster, partitions, deadline);
  if (!ranges) co_return std::unexpected(ranges.error());
  co_return gather(*open, *owners, *ranges);
}

}  // namespace weir::client

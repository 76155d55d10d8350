#include "gateway/records/partition.h"

#include <algorithm>

namespace weir::gateway {

api::PartitionInfo Partition::info() const {
  const Offset start = fold.first_offset();
  const Offset end = fold.next_offset();
  return {.start = start,
          .end = end,
          .last_stable = end,
          .bytes = start < end ? facts.bytes : 0,
          .max_timestamp_ms = fold.max_timestamp_ms};
}

bool Partition::stays(ProducerId producer, std::int64_t expected, MonoTime now) {
  if (facts.replicas <= 1) return true;
  const std::pair key(producer, expected);
  if (refusals.size() >= kDoubtedRefusalsMax && !refusals.contains(key))
    refusals.erase(std::ranges::min_element(refusals, {},
                                            [](const auto& item) { return item.second.last(); }));
  return refusals[key].is_settled(facts.replicas, now);
}

void Partition::tell_readers() {
  for (rt::Event* wake : parked) wake->notify_all();
}

api::Refusal Partitions::refusal_of(api::PartitionRef at) const {
  const api::TopicInfo* topic = context_.directory.topic(at.topic);
  if (topic == nullptr) return api::Refusal::unknown_topic;
  if (at.partition.value < 0 || at.partition.value >= topic->partitions)
    return api::Refusal::unknown_partition;
  return api::Refusal::none;
}

std::shared_ptr<Partition> Partitions::open(api::PartitionRef at) {
  if (refusal_of(at) != api::Refusal::none) return nullptr;
  std::shared_ptr<Partition>& partition = table_[at];
  if (!partition) {
    const StreamDirectory& directory = context_.directory;
    partition = std::make_shared<Partition>(
        context_.loop, at, directory.stream_name(*directory.topic(at.topic), at.partition));
    by_stream_[partition->stream] = partition.get();
    if (const auto found = deleted_.find(partition->stream); found != deleted_.end())
      partition->resume_id_max = found->second;
  }
  partition->used = context_.loop.now();
  return partition;
}

Partition* Partitions::find(api::PartitionRef at) const {
  const auto found = table_.find(at);
  return found == table_.end() ? nullptr : found->second.get();
}

Partition* Partitions::find(std::string_view stream) const {
  const auto found = by_stream_.find(stream);
  return found == by_stream_.end() ? nullptr : found->second;
}

std::vector<std::shared_ptr<Partition>> Partitions::of_topic(TopicId topic) const {
  std::vector<std::shared_ptr<Partition>> found;
  for (auto at = table_.lower_bound({topic, PartitionIndex(0)});
       at != table_.end() && at->first.topic == topic; ++at)
    found.push_back(at->second);
  return found;
}

void Partitions::close(Partition& partition) {
  const std::shared_ptr<Partition> alive = partition.shared_from_this();
  partition.gone = true;
  partition.changed.notify_all();
  partition.tell_readers();
  if (find(partition.stream) == &partition) by_stream_.erase(partition.stream);
  table_.erase(partition.at);
}

void Partitions::keep_producers_of(const Partition& partition) {
  const ProducerMemory& producers = partition.fold.producers;
  ProducerId id_max = std::max(producers.forgotten_id_max, partition.resume_id_max);
  if (!producers.by_id.empty()) id_max = std::max(id_max, producers.by_id.rbegin()->first);
  if (id_max.value < 0) return;
  if (deleted_.size() >= kDeletedMax) deleted_.erase(deleted_.begin());
  deleted_[partition.stream] = id_max;
}

}  // namespace weir::gateway

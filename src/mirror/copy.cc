#include "mirror/copy.h"

#include <algorithm>

#include "base/hash.h"

namespace weir::mirror {

Partition& Copy::partition(const client::TopicPartition& at) {
  const auto [found, is_new] = partitions.try_emplace(at);
  if (is_new) found->second = {.at = at, .number = partitions.size()};
  return found->second;
}

void Copy::note(const std::string& sentence) {
  if (noted.size() >= kNotesRememberedMax) noted.clear();
  if (noted.insert(hash64(as_bytes(sentence))).second) observer.note(sentence);
}

void Copy::hold_up(const Error& error) {
  if (!trouble || client::is_retriable(*trouble)) trouble = error;
}

void Copy::suffer(Partition& partition, const Side& side, const client::PartitionFault& fault) {
  if (fault.passing || (fault.code == 0 && !fault.error.is(ErrorCode::corrupt)))
    hold_up(side.blame(partition.at, fault).error());
  else
    stop(partition, side.blame(fault.error).error().message);
}

void Copy::stop(Partition& partition, const std::string& reason) {
  if (!partition.stopped) observer.note(client::to_string(partition.at) + " is stopped: " + reason);
  partition.stopped = true;
}

void Copy::rewind(Partition& partition) {
  if (!partition.rewind) rewound.push_back(&partition);
  partition.rewind = true;
}

void Copy::mark_unsaved(Partition& partition, Offset from) {
  if (!partition.unsaved_from) unsaved.push_back(&partition);
  partition.unsaved_from = std::min(from, partition.unsaved_from.value_or(from));
}

rt::Task<std::vector<std::optional<Offset>>> Copy::edges(Side side, std::vector<Partition*> asked,
                                                         client::Edge edge) {
  std::vector<client::TopicPartition> names;
  names.reserve(asked.size());
  for (const Partition* partition : asked) names.push_back(partition->at);
  const auto found = co_await client::list_edges(side.cluster, std::move(names), edge);
  std::vector<std::optional<Offset>> out(asked.size());
  for (std::size_t i = 0; i < asked.size(); ++i) {
    if (found[i])
      out[i] = *found[i];
    else
      suffer(*asked[i], side, found[i].error());
  }
  co_return out;
}

}  // namespace weir::mirror

// CommittedConsumer: reads partitions with read_committed, on any broker, and tells the History all
// that it gets.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "tests/sim/transactions/scene.h"

namespace weir::sim {

class CommittedConsumer {
 public:
  explicit CommittedConsumer(Scene& scene)
      : scene_(scene), caller_(scene.cluster, scene.node), broker_(caller_.any_broker()) {}

  /// Adds the partition to those that are polled, if it is not among them.
  void seek(PartitionRef at, Offset to) { positions_[at] = to; }
  void subscribe(TopicId topic);
  /// From now on, only this broker is asked.
  void stay_with(std::size_t broker);
  Offset position(PartitionRef at) const { return positions_.at(at); }
  bool has_reached(const Cut& cut) const;

  /// Sends one fetch, which waits for records at most `wait`. Returns the partitions that advanced.
  rt::Task<std::vector<CommittedPoll>> poll(Duration wait);

  enum class Freshness : std::uint8_t { as_folded, after_barrier };
  /// Asks once for the ends of all partitions and the offsets of the copiers.
  rt::Task<std::optional<Cut>> take_cut(Freshness freshness);

 private:
  rt::Task<void> turn_elsewhere();
  std::optional<CommittedPoll> take(const api::FetchItem& item,
                                    const api::FetchedPartition& answer);

  Scene& scene_;
  Caller caller_;
  std::size_t broker_;
  bool stays_ = false;
  std::map<PartitionRef, Offset> positions_;
};

}  // namespace weir::sim

// MovingGroup: a consumer that commits and reads its offset through any gateway, old or new, one
// request after the other. Old gateways know only the offsets bucket.
//
// Every read must give the offset that was acknowledged last. A commit without an answer may land
// at any later time, so the consumer then goes on under the name of another group.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tests/sim/calls.h"
#include "tests/sim/client.h"
#include "tests/sim/gateway/nats_cluster.h"

namespace weir::sim {

class MovingGroup final : public Client {
 public:
  /// Creates the bucket as an old gateway does.
  static void create_bucket(NatsCluster& nats);

  /// `caller` outlives it, and nobody deletes the topic, whose name is `topic`.
  MovingGroup(Caller& caller, PartitionRef at, std::string topic)
      : caller_(caller), nats_(*caller.cluster().nats()), at_(at), topic_(std::move(topic)) {}

  rt::Task<void> run() override;
  void finish() override { finishing_ = true; }
  bool done() const override { return done_; }
  std::string describe() const override { return "the moving group"; }
  /// Reads the offset of each of its groups in both ways. In fair weather all must be answered.
  rt::Task<void> check_all();

 private:
  struct Group {
    std::string name;
    std::int64_t acknowledged = -1;
    std::optional<std::int64_t> unanswered = {};
  };
  std::string subject_of(const Group& group) const;
  rt::Task<void> commit();
  void commit_to_bucket();
  rt::Task<bool> read(Group group);
  void read_bucket(const Group& group);
  void judge(const Group& group, std::int64_t found, const std::string& who);

  Caller& caller_;
  NatsCluster& nats_;
  PartitionRef at_;
  std::string topic_;
  std::vector<Group> groups_;
  std::int64_t next_offset_ = 0;
  bool finishing_ = false;
  bool done_ = false;
};

}  // namespace weir::sim

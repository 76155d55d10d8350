// TopicAdmin: changes topics and configs.
//
// Each call becomes one command, or a few where it is large, and returns one outcome per item.
//
// Tests: cluster_core_test.cc, engine/cluster_engine_test.cc.
#pragma once

#include <vector>

#include "api/engine.h"
#include "engine/log/follower.h"
#include "engine/log/proposer.h"
#include "rt/random.h"

namespace weir::engine {

class TopicAdmin {
 public:
  TopicAdmin(Follower& follower, Proposer& proposer, rt::Random& random)
      : follower_(follower), proposer_(proposer), random_(random) {}

  rt::Task<std::vector<api::CreateTopicOutcome>> create_topics(std::vector<api::NewTopic> topics,
                                                               MonoTime deadline);
  rt::Task<std::vector<api::Outcome>> delete_topics(std::vector<TopicId> topics, MonoTime deadline);
  rt::Task<std::vector<api::Outcome>> create_partitions(std::vector<api::GrowTopic> topics,
                                                        MonoTime deadline);
  rt::Task<std::vector<api::Outcome>> alter_configs(std::vector<api::AlterConfig> changes,
                                                    MonoTime deadline);
  rt::Task<std::vector<api::DeleteRecordsOutcome>> delete_records(
      std::vector<api::DeleteRecordsItem> items, MonoTime deadline);

 private:
  Follower& follower_;
  Proposer& proposer_;
  rt::Random& random_;
};

}  // namespace weir::engine

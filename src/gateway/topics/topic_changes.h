// TopicChanges: creates, grows, alters and deletes topics by changing their streams.
//
// Each change may be broken off after any request and then repeated, also by another gateway:
//   create  from the highest stream down. Until stream 0 exists there is no topic, and a later
//           creation takes the empty streams that it finds.
//   grow    upwards, so each new stream is a partition at once.
//   alter   stream 0 last, because clients are shown its limits.
//   delete  from the highest stream down, so the topic can be named until nothing is left.
//
// JetStream has no conditional deletion. Stream 0 is therefore looked at right before streams are
// deleted, which leaves one round trip in which a new topic of the same name could be harmed.
// Tests: gateway/topic_changes_test.cc.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "gateway/topics/discovery.h"
#include "rt/random.h"

namespace weir::gateway {

class SharedOffsets;

class TopicChanges {
 public:
  /// All of them outlive the TopicChanges.
  struct Parts {
    rt::Loop& loop;
    rt::Random& random;
    engine::ClusterCore& core;
    StreamRequests& requests;
    TopicCatalog& catalog;
    Discovery& discovery;
    Records& records;
    SharedOffsets& offsets;
    const Options& options;
    Logger& logger;
  };
  explicit TopicChanges(Parts parts) : parts_(parts), released_(parts.loop) {}

  // These do what api::Engine says of them.
  std::string config_problem(const api::AlterConfig& change) const;
  rt::Task<std::vector<api::CreateTopicOutcome>> create_topics(std::vector<api::NewTopic> topics,
                                                               MonoTime deadline);
  rt::Task<std::vector<api::Outcome>> create_partitions(std::vector<api::GrowTopic> topics,
                                                        MonoTime deadline);
  rt::Task<std::vector<api::Outcome>> alter_configs(std::vector<api::AlterConfig> changes,
                                                    MonoTime deadline);
  rt::Task<std::vector<api::Outcome>> delete_topics(std::vector<TopicId> topics, MonoTime deadline);

 private:
  using Change = rt::Task<Result<api::Refusal>>;

  /// Runs `change` when no other change of the topic is under way here, and the state is fresh.
  rt::Task<Result<void>> in_turn(std::string topic, Change change, api::Outcome& outcome,
                                 MonoTime deadline);
  std::string name_of(TopicId id) const;
  bool collides(const std::string& name) const;
  /// Reads stream 0 of a topic. Returns nothing unless that stream is the one of the topic `id`.
  rt::Task<Result<std::optional<nats::StreamInfo>>> first_stream(TopicId id, MonoTime deadline);

  Change create(const api::NewTopic& topic, TopicId& id, MonoTime deadline);
  rt::Task<Result<bool>> make_streams(const api::NewTopic& topic, const Mark& mark,
                                      MonoTime deadline);
  rt::Task<Result<void>> make_stream(nats::StreamConfig config, MonoTime deadline);
  rt::Task<Result<void>> remove_unused(std::string topic, std::int32_t partition, Nonce creation,
                                       MonoTime deadline);
  rt::Task<void> remove_surplus(std::string topic, MonoTime deadline);
  /// Fails if growth would make a partition of a stream that may be another program's.
  rt::Task<Result<void>> check_way(api::TopicInfo topic, std::int32_t partitions,
                                   MonoTime deadline);
  Change grow(api::GrowTopic wanted, MonoTime deadline);

  Change alter(api::AlterConfig change, MonoTime deadline);
  /// Each stream's name leads to the values that it had.
  using Former = std::map<std::string, api::ConfigMap>;
  rt::Task<Result<void>> set_retention(api::TopicInfo topic, api::ConfigMap values, Former& former,
                                       MonoTime deadline);
  rt::Task<void> restore_retention(Former former, MonoTime deadline);

  Change remove(TopicId id, MonoTime deadline);
  rt::Task<Result<void>> remove_stream(std::string stream, MonoTime deadline);

  Parts parts_;
  /// The names of the topics that are being changed, with '_' for '.'.
  std::set<std::string> busy_;
  rt::Event released_;
  /// No refused creation is logged before this time.
  MonoTime quiet_until_;
};

}  // namespace weir::gateway

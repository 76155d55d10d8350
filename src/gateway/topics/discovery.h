// Discovery: makes the topics of the state follow the streams.
//
// Every gateway does this, and none needs to know of the others. It reads the state, then the
// streams, and then proposes. So a topic is removed only by an id that was known before its stream
// was found missing. A topic that is added from an old look is put right by the next one.
//
// Looks are caused by requests, by the server's advisories, by each reconnect and by a timer.
// Tests: gateway/topics_test.cc.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/log.h"
#include "gateway/topics/stream_requests.h"
#include "gateway/topics/topic_catalog.h"
#include "rt/scope.h"

namespace weir::engine {
class ClusterCore;
}

namespace weir::gateway {

class Discovery {
 public:
  /// All of them outlive the Discovery.
  struct Parts {
    rt::Loop& loop;
    engine::ClusterCore& core;
    nats::JetStream& jetstream;
    StreamRequests& requests;
    TopicCatalog& catalog;
    const Options& options;
    Logger& logger;
  };
  explicit Discovery(Parts parts)
      : parts_(parts), wake_(parts.loop), bounded_(parts.loop), scope_(parts.loop) {}

  /// Lists all streams, and begins to watch them and to limit those that have no limit. It may be
  /// called again after an error.
  rt::Task<Result<void>> start(MonoTime deadline);
  void stop();
  bool idle() const { return scope_.running() == 0; }
  rt::Task<void> join() { return scope_.join(); }

  /// Afterwards the state has all that happened to the streams of these topics before the call. The
  /// caller has just passed a barrier of the log.
  rt::Task<Result<void>> settle(std::vector<std::string> topics, MonoTime deadline);
  /// Has the topic looked at soon.
  void suspect(std::string topic);

  api::Status status() const;

 private:
  struct Look {
    std::string topic;
    KnownTopic known;
    Streams streams;
  };
  /// The streams of a topic have been too few since this time.
  struct Shortage {
    std::int32_t partitions = 0;
    MonoTime since;
  };
  /// The last stream of a topic has been missing since this time.
  struct Lack {
    MonoTime since;
    bool told = false;
  };
  struct Changes;

  rt::Task<void> run();
  /// Begins no further look after `until`.
  rt::Task<Result<void>> look_at_suspects(MonoTime until);
  void on_event(const nats::StreamEvent& event);
  rt::Task<Result<void>> survey(MonoTime deadline);
  rt::Task<Result<void>> survey_by_names(MonoTime deadline);
  rt::Task<Result<void>> fill(Look& look, Result<void>& trouble, MonoTime deadline);
  /// Proposes what the looks call for, and returns the topics that it was about.
  rt::Task<Result<std::vector<std::string>>> follow(std::vector<Look> looks, MonoTime deadline);
  void decide(const Look& look, Changes& changes);
  void note_lack(const Look& look, const Plan& plan);
  bool has_stayed_short(const Look& look, std::int32_t partitions);
  rt::Task<Result<void>> adopt_leftovers(const Look& look, MonoTime deadline);
  void note_oddities(const std::vector<Look>& looks);
  rt::Task<void> bound_streams(std::vector<PartitionName> streams);
  rt::Task<Result<void>> bound(const PartitionName& name);

  Parts parts_;
  std::set<std::string> suspects_;
  std::map<std::string, Shortage> shortages_;
  std::map<std::string, Lack> lacks_;
  MonoTime survey_due_;
  /// The streams without a limit are collected until the first survey has succeeded.
  std::vector<PartitionName> unbounded_;
  bool surveyed_ = false;
  bool bounding_ = false;
  std::size_t strays_ = 0;
  std::string trouble_;
  std::vector<nats::Subscription> subscriptions_;
  bool stopping_ = false;
  rt::Event wake_;
  rt::Event bounded_;
  rt::Scope scope_;
};

}  // namespace weir::gateway

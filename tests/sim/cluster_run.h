// ClusterRun: the workload on engines, or, with Kafka clients, on whole brokers.
//
// Phases: topics are made; clients work while the nemesis strikes; everything is mended, and within
// bounded time every writer must have been answered and every broker be ready and agree; then all
// brokers are killed once more, and each must serve everything from its cold start.
#pragma once

#include <memory>
#include <set>
#include <vector>

#include "tests/sim/admin.h"
#include "tests/sim/committer.h"
#include "tests/sim/consumer_member.h"
#include "tests/sim/group_member.h"
#include "tests/sim/kafka_clients.h"
#include "tests/sim/nemesis.h"
#include "tests/sim/readers.h"
#include "tests/sim/run.h"
#include "tests/sim/writer.h"

namespace weir::sim {

class Service;
struct Scene;

class ClusterRun {
 public:
  explicit ClusterRun(const RunOptions& options);
  Report run();

 private:
  void begin();
  /// Makes the first topics and starts the clients that all workloads of records have.
  void begin_work(Topics& topics);
  void struggle();
  /// Before the cluster is founded: a broker must refuse to start.
  void try_store_without_conditions();
  /// For some seeds, before any other broker or client starts.
  void found_with_late_clock();
  /// Runs one of the trials of trials.h, or none.
  void run_trial();
  void weather_storm();
  void recover();
  /// Everything is read, and once more after all brokers have started anew.
  void conclude();
  bool may_conclude() const;
  void run_gateways();
  void run_transactions();
  /// These and `expect` return whether the run is without findings so far.
  bool settle_transactions(const std::vector<Service*>& writers,
                           const std::vector<Client*>& copiers);
  bool read_transactions();
  /// Reports that the cluster is stuck, unless something has `happened`.
  bool expect(bool happened, const std::string& what);
  /// Clients end what they have begun.
  void end(const std::vector<Client*>& clients);
  /// Once the faults are over, the brokers must find back to working together in every way.
  void check_teamwork();
  void recover_group();
  void check_members();
  void await_clean_store();
  void read_everything();
  void add_writers();
  void add_writer(PartitionRef at);
  void add_kafka_writer(PartitionRef at);
  void add_readers();
  void add_committer();
  void add_group();
  void add_member(Member& member);
  bool group_converged() const;
  void start_client(rt::sim::SimNode& node, Client& client);
  KafkaClientParts kafka_parts(rt::sim::SimNode& node);
  /// Adds a topic that nobody writes to or deletes.
  std::optional<TopicId> add_lasting_topic(const std::string& name, std::int32_t partitions);
  /// Runs `task` on the clients' node; false if it has not ended within `limit`.
  bool run_task(rt::Task<void> task, Duration limit);
  /// Runs the world in small steps while `predicate` holds.
  bool run_while(const std::function<bool()>& predicate, Duration limit);
  /// Runs the world for `time`; returns false if the run ends early.
  bool run_for(Duration time);
  bool maintains() const {
    return options_.workload == Workload::maintenance || options_.workload == Workload::weather ||
           options_.workload == Workload::peers || options_.workload == Workload::jetstream;
  }
  void tend();
  Report report();

  RunOptions options_;
  rt::sim::SimWorld world_;
  Checker checker_;
  GroupChecker group_checker_{checker_};
  std::string set_up_;
  Teamwork teamwork_under_faults_;
  std::unique_ptr<Cluster> cluster_;
  std::unique_ptr<Nemesis> nemesis_;
  rt::sim::SimNode* clients_ = nullptr;
  // These belong to the clients' process, and are leaked with it like all its parts.
  Topics* topics_ = nullptr;
  Caller* admin_caller_ = nullptr;
  Admin* admin_ = nullptr;
  Committer* committer_ = nullptr;
  Scene* scene_ = nullptr;
  std::vector<rt::sim::SimNode*> kafka_nodes_;
  std::vector<Client*> clients_running_;
  std::vector<Member*> members_;
  /// Partitions that have writers.
  std::set<PartitionRef> written_;
};

}  // namespace weir::sim

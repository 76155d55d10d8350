// TransactionalProducer: one instance of an application's producer, as correct clients work.
//
// It repeats a request at any broker until it is answered, or gives records up and aborts. In the
// first protocol it takes a new epoch when a sequence is in doubt, or when a broker may still read
// a request that it gave up (KIP-360). Once fenced, it is dead. It also stalls, crashes, and is
// taken for dead while it goes on. It reports every refusal that nothing explains.
//
// After a step has failed the following ones do nothing, and `end` aborts.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "tests/sim/transactions/connections.h"
#include "tests/sim/transactions/records.h"

namespace weir::sim {

/// What the simulation knows of the instances of one transactional id, which count from 1.
struct Lineage {
  std::string id;
  std::uint32_t started = 0;
  /// This instance was told its first epoch, so all older ones are fenced.
  std::uint32_t established = 0;
  /// A broker may still read an instance's first request, which would fence whoever has the id.
  bool haunted = false;
};

enum class Speaks : std::uint8_t { first, second, both };

struct ProducerOptions {
  Speaks speaks = Speaks::second;
  Closing closing = Closing::prompt;
  Duration request_time_out{};
  Duration transaction_time_out{};
  codec::Codec codec = codec::Codec::none;
  /// This is called when somebody takes the instance for dead.
  std::function<void()> suspected = {};
};

class TransactionalProducer {
 public:
  TransactionalProducer(Scene& scene, Lineage& lineage, ProducerOptions options);

  /// Takes the transactional id over.
  rt::Task<void> start();
  bool alive() const { return alive_; }

  rt::Task<void> begin();
  TransactionNumber transaction() const { return transaction_; }
  rt::Task<void> send(std::vector<Write> writes);
  rt::Task<void> send_offset(api::MemberId from, api::OffsetToCommit offset);
  /// Commits, or now and then aborts. Returns whether it was told of a commit. If it is still alive
  /// otherwise, the transaction was aborted.
  rt::Task<bool> end();

 private:
  /// The later ones override the earlier ones.
  enum class Trouble : std::uint8_t { none, gave_up, left_group, refused };
  struct Batch {
    NamedWrites writes;
    api::ProduceItem item;
    /// The batch before this one in its partition, if both are sent together.
    const Batch* predecessor = nullptr;
    bool acknowledged = false;
  };

  api::TransactionClaim claim() const { return {lineage_.id, pair_, protocol_}; }
  bool goes_well() const { return alive_ && trouble_ == Trouble::none; }
  bool is_superseded() const { return lineage_.established > instance_; }
  bool may_be_fenced() const { return lineage_.started > instance_ || lineage_.haunted; }
  void take_pair(api::ProducerPair pair);
  /// Anything may happen to a process between two requests.
  rt::Task<void> between_steps();
  rt::Task<Reply> insist(Question question);

  Batch make_batch(NamedWrites writes);
  rt::Task<void> deliver(std::vector<Batch*> batches);
  /// `is_next` says that all before the batch had been acknowledged when it was sent.
  void take_outcome(Batch& batch, const api::ProduceOutcome& outcome, bool is_next);

  rt::Task<bool> commit();
  rt::Task<void> abort();
  rt::Task<void> renew_epoch();
  /// Notes that the transaction cannot go on, and checks that there is a reason.
  void refused(const char* what, api::Refusal refusal);
  /// Notes that the instance cannot go on, and checks that there is a reason.
  void fenced(const char* what, api::Refusal refusal);
  void report(Violation kind, const std::string& text);

  Scene& scene_;
  Lineage& lineage_;
  std::uint32_t instance_;
  ProducerOptions options_;
  Connections connections_;
  bool alive_ = true;
  api::TransactionProtocol protocol_;
  api::ProducerPair pair_;
  std::map<PartitionRef, std::int32_t> sequences_;
  /// So many requests lingered when the present epoch began.
  std::uint64_t lingering_before_ = 0;

  TransactionNumber transaction_ = 0;
  MonoTime began_;
  Trouble trouble_ = Trouble::none;
};

}  // namespace weir::sim

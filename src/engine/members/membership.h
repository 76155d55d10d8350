// Membership: this broker's registration in the cluster state, its signs of life, and the expiry of
// others.
//
// Registration is command 1 of an incarnation. A broker that is not alone vouches at a third of its
// session time-out. A peer is expired after its silence, sooner where a witness
// says that it is gone, or where its address refuses and it wrote nothing for some seconds; so a
// broker that ends vouches every second. Silence is measured on this broker's own monotonic clock
// since it folded the last sign. It begins anew whenever this broker cannot write either, so that
// an outage of the store expires nobody, and counts only after a barrier; `ExpireBroker` names the
// last sign that we folded, so a newer one defeats it.
//
// A broker that finds itself expired (it was paused) registers again as a new incarnation, and
// keeps that one until the fold has judged it, however long that takes. One that was superseded by
// a process with the same node id or address for clients stops serving.
#pragma once

#include <memory>
#include <optional>
#include <unordered_map>

#include "base/log.h"
#include "engine/log/follower.h"
#include "engine/log/outcome_wait.h"
#include "engine/log/proposer.h"
#include "engine/members/peer_watch.h"
#include "engine/options.h"
#include "rt/random.h"

namespace weir::engine {

/// Proof that a broker process is dead, where the store can give one (a file store: its lock file
/// is free).
class DeathWitness {
 public:
  virtual ~DeathWitness() = default;
  /// Says that this incarnation lives, from now until the process ends.
  virtual rt::Task<Result<void>> announce(Incarnation self) = 0;
  /// True only if `other` can never act again.
  virtual rt::Task<bool> is_dead(Incarnation other) = 0;
};

class Membership {
 public:
  struct Parts {
    rt::Loop& loop;
    rt::Random& random;
    Follower& follower;
    Proposer& proposer;
    /// Proves the death of other brokers. It may be null.
    DeathWitness* witness;
    /// Notices when the address of another broker refuses connections. It may be null.
    PeerWatch* peers;
    Logger& logger;
    DecisionRing& decisions;
  };
  Membership(Parts parts, const Options& options);

  /// Registers; returns once the registration is folded. Errors: timed_out, configuration,
  /// cancelled.
  rt::Task<Result<NodeId>> register_self(MonoTime deadline);
  /// Vouches, watches the others and registers again when needed, until stopped.
  rt::Task<void> run();
  /// From now on peers may see connections end, and are told more often that this broker lives.
  void will_leave() { hastens_ = true; }
  /// Leaves the cluster state, so that clients stop being sent here.
  rt::Task<void> deregister(MonoTime deadline);
  void stop();

  /// The follower starts anew from a snapshot, which may not know us.
  void reloaded() { check_own_registration(); }
  bool registered() const { return registered_; }
  std::optional<NodeId> node_id() const { return node_id_; }
  bool has_witness() const { return parts_.witness != nullptr; }
  bool alone() const { return parts_.follower.state().brokers().size() <= 1; }

  void on_folded(const state::EntryView& entry);

 private:
  struct Seen {
    Position sign;
    MonoTime at;
    /// When an entry that it wrote was folded last.
    MonoTime wrote;
    /// What `vouchers_folded_` was at its last sign.
    std::uint64_t own_vouchers = 0;
    std::shared_ptr<OutcomeWait> expiry = nullptr;
  };
  std::shared_ptr<OutcomeWait> send(Proposal proposal);
  rt::Task<void> keep_vouching();
  NodeId note_registered(NodeId node_id);
  Proposal registration() const;
  void check_own_registration();
  bool superseded() const;
  rt::Task<void> tick();
  Duration vouch_interval() const;
  bool stalled() const;
  rt::Task<void> expire_lost(MonoTime now);
  /// Returns why `broker` should be expired, or null if it should not.
  const char* reason_to_expire(const api::BrokerInfo& broker, MonoTime now) const;
  rt::Task<void> register_again();
  std::string why_unregistered() const;

  Parts parts_;
  const Options& options_;
  std::optional<NodeId> node_id_;
  bool registered_ = false;
  bool leaving_ = false;
  bool stopping_ = false;
  bool hastens_ = false;
  /// Shared with the proposer's queue, where they may outlast any wait.
  std::shared_ptr<OutcomeWait> registration_;
  std::shared_ptr<OutcomeWait> voucher_;
  std::uint64_t vouchers_folded_ = 0;
  MonoTime last_vouch_{};
  MonoTime last_tick_{};
  /// When this broker last found itself unable to write: the log stalled, or the process stood.
  MonoTime last_stall_{};
  std::unordered_map<Incarnation, Seen> seen_;
  rt::Event wake_;
};

}  // namespace weir::engine

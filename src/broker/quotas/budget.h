// Budget: what one group of clients has used of one quota, and how long it must wait.
//
// The delay is the time in which the quota pays for the excess. Mutations are judged by the bucket,
// and all else by the window. Produced bytes must also fit the bucket: a connection is read ahead,
// so its excess can be large, and the window alone would forget up to half of it unpaid.
// A value without a clock.
// Tests: budget_test.cc.
#pragma once

#include "auth/quota.h"
#include "base/time.h"
#include "broker/quotas/meters.h"
#include "broker/quotas/shares.h"

namespace weir::broker {

class Budget {
 public:
  Budget(auth::QuotaKind kind, WindowShape shape, MonoTime now)
      : kind_(kind), window_(shape, now), bucket_(now), now_(now) {}

  /// The other functions refer to the last time and quota that were given.
  void advance(MonoTime now);
  void set_quota(double per_second, Share share = {}) {
    quota_ = per_second;
    share_ = share;
  }

  /// A negative amount is a refund.
  void add(double amount);
  /// Counts an amount, and returns the delay.
  Duration charge(double amount);
  /// Counts an amount if it may pass, and otherwise returns the delay, which is then not zero.
  /// Mutations pass until the bucket is overdrawn. Other amounts pass if they fit or if the window
  /// is empty, so that one larger than a whole window is not refused for ever.
  Duration try_charge(double amount);
  /// Returns what fits now, but at least the worth of one sample.
  double portion() const;
  /// Compares what has been used here with the whole quota.
  auth::Load load() const;

  /// Whether a client was delayed so recently that it probably still wants more than it gets.
  bool is_throttled() const { return now_ < throttled_until_; }
  /// Whether a new budget would behave the same.
  bool is_idle() const { return window_.total() == 0 && bucket_.missing() == 0 && !is_throttled(); }

 private:
  bool is_of_mutations() const { return kind_ == auth::QuotaKind::controller_mutation_rate; }
  double rate() const { return quota_ * share_.rate; }
  double room() const;
  Duration throttle_for(double excess);

  auth::QuotaKind kind_;
  RateWindow window_;
  TokenBucket bucket_;
  MonoTime now_;
  MonoTime throttled_until_{};
  double quota_ = 0;
  Share share_;
};

}  // namespace weir::broker

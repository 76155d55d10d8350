#include "broker/quotas/budget.h"

#include <algorithm>
#include <cmath>

namespace weir::broker {
namespace {

Duration throttle_max(auth::QuotaKind kind) {
  switch (kind) {
    case auth::QuotaKind::request_percentage:
    case auth::QuotaKind::connection_creation_rate: return kShortThrottleMax;
    case auth::QuotaKind::request_rate: return kRequestRateThrottleMax;
    default: return kThrottleMax;
  }
}

}  // namespace

void Budget::advance(MonoTime now) {
  now_ = std::max(now_, now);
  window_.advance(now_);
  bucket_.refill(now_, rate());
}

void Budget::add(double amount) {
  window_.add(amount);
  if (is_of_mutations() || kind_ == auth::QuotaKind::producer_byte_rate) bucket_.take(amount);
}

Duration Budget::charge(double amount) {
  add(amount);
  return throttle_for(-room());
}

Duration Budget::try_charge(double amount) {
  const bool must_fit = !is_of_mutations() && window_.total() > 0;
  const Duration delay = throttle_for((must_fit ? amount : 0) - room());
  if (delay == 0ms) add(amount);
  return delay;
}

double Budget::portion() const {
  return std::max(room(), rate() * in_seconds(window_.shape().sample));
}

auth::Load Budget::load() const {
  const double per_second = std::max(window_.total() / in_seconds(window_.span()),
                                     bucket_.missing() / in_seconds(window_.shape().length()));
  return {per_second / quota_, is_throttled()};
}

double Budget::room() const {
  const double allowed = quota_ * share_.burst;
  const double in_bucket = allowed * in_seconds(window_.shape().length()) - bucket_.missing();
  if (is_of_mutations()) return in_bucket;
  return std::min(in_bucket, allowed * in_seconds(window_.span()) - window_.total());
}

Duration Budget::throttle_for(double excess) {
  if (excess <= 0) return 0ms;
  const double seconds = std::min(excess / rate(), in_seconds(throttle_max(kind_)));
  const Duration delay = std::max<Duration>(std::llround(seconds * 1000) * 1ms, 1ms);
  const WindowShape& shape = window_.shape();
  throttled_until_ = now_ + std::max(delay + 2 * shape.sample, shape.length());
  return delay;
}

}  // namespace weir::broker

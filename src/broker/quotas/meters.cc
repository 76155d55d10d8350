#include "broker/quotas/meters.h"

#include <algorithm>
#include <numeric>

namespace weir::broker {

void RateWindow::advance(MonoTime now) {
  now_ = std::max(now_, now);
  if (now_ - newest_began_ >= shape_.length()) *this = RateWindow(shape_, now_);
  for (; now_ - newest_began_ >= shape_.sample; newest_began_ += shape_.sample) {
    newest_ = (newest_ + 1) % shape_.samples;
    samples_[newest_] = 0;
  }
}

void RateWindow::add(double amount) {
  samples_[newest_] = std::max(samples_[newest_] + amount, 0.0);
}

double RateWindow::total() const { return std::accumulate(samples_.begin(), samples_.end(), 0.0); }

void TokenBucket::refill(MonoTime now, double per_second) {
  if (now <= now_) return;
  take(-per_second * in_seconds(now - now_));
  now_ = now;
}

void TokenBucket::take(double amount) { missing_ = std::max(missing_ + amount, 0.0); }

}  // namespace weir::broker

// LinkReport: what the links of a broker tell its operator, as metrics and as log lines.
//
// Tested in link_mesh_test.cc.
#pragma once

#include <array>
#include <map>
#include <string>

#include "base/log.h"
#include "base/metrics.h"
#include "peers/frame.h"
#include "rt/loop.h"

namespace weir::peers {

class LinkReport {
 public:
  /// Bytes of frames, by kind.
  struct Traffic {
    std::array<Counter*, kKinds> sent{};
    std::array<Counter*, kKinds> received{};
  };

  LinkReport(const rt::Clock& clock, Logger& logger, Metrics& metrics);

  const Traffic& traffic(bool other_zone) const { return other_zone ? across_ : within_; }
  void count_failed_call(Kind kind) { failed_.at(number_of(kind))->add(); }
  void count_dropped() { dropped_.add(); }
  Gauge& links_out() { return links_out_; }
  Gauge& links_in() { return links_in_; }
  Gauge& unreachable() { return unreachable_; }

  /// Counts and logs a connection that was closed for what came over it.
  void rejected(const rt::Endpoint& from, const std::string& reason);
  /// Logs that a broker of the cluster cannot be reached even at a later attempt.
  void stays_unreachable(const rt::Endpoint& at, const std::string& reason);

 private:
  bool is_news(const std::string& complaint);

  const rt::Clock& clock_;
  Logger& logger_;
  Traffic within_;
  Traffic across_;
  std::array<Counter*, kKinds> failed_{};
  Counter& dropped_;
  Counter& rejected_;
  Gauge& links_out_;
  Gauge& links_in_;
  Gauge& unreachable_;
  std::map<std::string, MonoTime> logged_;
};

}  // namespace weir::peers

// Lanes: the loops that serve connections. A single lane shares the main loop, and otherwise each
// has a thread of its own.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "rt/asio/loop_thread.h"

namespace weir::app {

class Lanes {
 public:
  Lanes(rt::Loop& main, unsigned count) {
    if (count <= 1) loops_.push_back(&main);
    while (loops_.size() < count) {
      const std::string name = "lane-" + std::to_string(loops_.size());
      loops_.push_back(
          &threads_.emplace_back(std::make_unique<rt::asio::LoopThread>(name))->loop());
    }
  }

  const std::vector<rt::Loop*>& all() const { return loops_; }
  /// The listeners belong to the first lane.
  rt::Loop& first() const { return *loops_.front(); }

 private:
  std::vector<std::unique_ptr<rt::asio::LoopThread>> threads_;
  std::vector<rt::Loop*> loops_;
};

}  // namespace weir::app

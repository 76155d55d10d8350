// ProducerIdBlock: gives out producer ids that nobody else was or will be given.
//
// Ids are allocated through the log a block at a time, so most calls cost no request. What is left
// of a block when the process ends is never used.
//
// Tests: cluster_core_test.cc.
#pragma once

#include "base/ids.h"
#include "base/result.h"
#include "engine/log/proposer.h"
#include "rt/event.h"

namespace weir::engine {

class ProducerIdBlock {
 public:
  ProducerIdBlock(rt::Loop& loop, Proposer& proposer) : proposer_(proposer), allocated_(loop) {}

  rt::Task<Result<ProducerId>> take(MonoTime deadline);
  /// From now on, a call that needs a new block fails with `cancelled`.
  void stop();

 private:
  Proposer& proposer_;
  ProducerId next_{0};
  ProducerId end_{0};
  /// One caller asks for the next block, and the others wait for `allocated_`.
  bool allocating_ = false;
  bool stopping_ = false;
  rt::Event allocated_;
};

}  // namespace weir::engine

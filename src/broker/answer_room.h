// AnswerRoom: memory of an answer that may be many times as large as its request.
//
// A few bytes can ask for all that the state knows of something. The rule for every such handler:
// what a request names several times is answered once (handlers/repeated.h), each item takes its
// bytes of the pool *out* before it is built, the bytes are held until the answer is written, and
// building lets others run now and then. An item for which there is no room is refused.
//
// An answer may wait only for its first bytes. Once it holds part of the pool it never waits for
// more, so two answers cannot wait for each other. One item may exceed the pool if the pool is
// empty. Small answers are not counted, so a full pool stops no ordinary client. The object lives
// in the frame of `serve_large` and is used on the engine's loop.
// Tests: handlers/large_answers_test.cc.
#pragma once

#include <cstddef>
#include <string>
#include <utility>

#include "broker/broker.h"
#include "broker/reply.h"
#include "broker/request_context.h"
#include "rt/task.h"

namespace weir::broker {

class AnswerRoom {
 public:
  AnswerRoom(Broker& broker, const RequestContext& context) : broker_(broker), context_(context) {}

  /// Reserves memory for an item; call it before building the item, unless that is small. After
  /// false, refuse this item and all later ones. It may suspend, which invalidates references into
  /// the catalog.
  rt::Task<bool> take(std::size_t bytes);
  /// Reserves memory without waiting, for an item that is already built.
  bool take_now(std::size_t bytes);
  /// Returns the message for a refused item. `what` names the items, in the plural.
  std::string refusal(std::string_view what) const;

  PoolHold release() { return std::exchange(hold_, PoolHold()); }

 private:
  Broker& broker_;
  const RequestContext& context_;
  PoolHold hold_;
  std::size_t uncounted_ = 0;
  std::size_t unyielded_ = 0;
  bool full_ = false;
};

}  // namespace weir::broker

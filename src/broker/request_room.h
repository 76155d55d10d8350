// Memory of a request while it is served, which may be many times its size on the wire.
//
// A request is decoded within a budget, and holds a multiple of that of the pool *work* until its
// answer is written: for its decoded form, and for what handlers build per item. Ordinary requests
// fit the first budget, which is not counted, so a full pool stops none of them. Whoever waits
// holds nothing of the pool, and the requests of a connection keep their order (docs/adr/0005).
// Tests: tests/e2e/test_memory.py.
#pragma once

#include <cstddef>
#include <functional>

#include "base/result.h"
#include "broker/broker.h"
#include "broker/request_context.h"
#include "rt/task.h"
#include "serial/reader.h"

namespace weir::broker {

/// Grows `context.work` to cover `bytes`, starting and resuming on `loop`. Errors: too_large,
/// timed_out.
rt::Task<Result<void>> take_work_room(Broker& broker, RequestContext& context, rt::Loop& loop,
                                      std::size_t bytes);

/// Calls `decode` with larger budgets until it succeeds. After a failure it must hold no memory.
rt::Task<Result<void>> decode_within_memory(Broker& broker, RequestContext& context,
                                            SharedBytes body,
                                            std::function<bool(serial::Reader&)> decode);

/// Decodes a request on the lane. Afterwards only slices in `out` keep the frame in memory.
template <class Request>
rt::Task<Result<void>> decode_request(Broker& broker, RequestContext& context, SharedBytes body,
                                      Request& out) {
  return decode_within_memory(broker, context, std::move(body),
                              [&out, version = context.version](serial::Reader& reader) {
                                if (decode(out, reader, version)) return true;
                                out = Request();
                                return false;
                              });
}

}  // namespace weir::broker

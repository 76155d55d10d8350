// serve<>: the frame of every handler: decode on the lane, handle on the engine's loop, encode on
// the lane. It also charges the request to the client's quotas.
// Tests: those of the handlers.
#pragma once

#include <string>
#include <utility>

#include "base/result.h"
#include "broker/answer_room.h"
#include "broker/broker.h"
#include "broker/quotas/throttle.h"
#include "broker/reply.h"
#include "broker/request_context.h"
#include "broker/request_room.h"
#include "rt/loop.h"
#include "rt/task.h"
#include "serial/reader.h"
#include "serial/writer.h"

namespace weir::broker {

/// Begins a response frame and writes its header; `end_response` completes it.
serial::Writer::Placeholder begin_response(serial::Writer& writer, const RequestContext& context);
Reply end_response(serial::Writer& writer, serial::Writer::Placeholder frame);

template <class Response>
Reply encode_reply(const Response& response, const RequestContext& context) {
  serial::Writer writer;
  serial::Writer::Placeholder frame = begin_response(writer, context);
  encode(response, writer, context.version);
  return end_response(writer, std::move(frame));
}

/// Encodes the answer to a request that has been charged, and tells the client how long to wait.
template <class Response>
Reply encode_charged(const Broker& broker, const RequestContext& context, Response& response) {
  if constexpr (requires { response.throttle_time_ms; })
    response.throttle_time_ms = static_cast<std::int32_t>(context.throttle / 1ms);
  const WorkTimer timer(broker, context);
  return encode_reply(response, context);
}

inline Reply undecodable(const Error& error) {
  return Reply::close("undecodable request: " + error.message);
}

/// `Handle` runs on the engine's loop from beginning to end.
template <class Request, class Response,
          rt::Task<Response> (*Handle)(Broker&, const RequestContext&, Request)>
rt::Task<Reply> serve(Broker& broker, RequestContext& context, SharedBytes body) {
  Request request;
  if (auto decoded = co_await decode_request(broker, context, std::move(body), request); !decoded)
    co_return undecodable(decoded.error());
  co_await rt::resume_on(broker.loop());
  Response response = co_await Handle(broker, context, std::move(request));
  charge_request(broker, context);
  co_await rt::resume_on(*context.connection.lane);
  co_return encode_charged(broker, context, response);
}

/// Works like `serve`, and gives the handler an AnswerRoom for an answer that may be very large.
template <class Request, class Response,
          rt::Task<Response> (*Handle)(Broker&, const RequestContext&, Request, AnswerRoom&)>
rt::Task<Reply> serve_large(Broker& broker, RequestContext& context, SharedBytes body) {
  Request request;
  if (auto decoded = co_await decode_request(broker, context, std::move(body), request); !decoded)
    co_return undecodable(decoded.error());
  AnswerRoom room(broker, context);
  co_await rt::resume_on(broker.loop());
  Response response = co_await Handle(broker, context, std::move(request), room);
  charge_request(broker, context);
  co_await rt::resume_on(*context.connection.lane);
  Reply reply = encode_charged(broker, context, response);
  reply.hold = room.release();
  co_return reply;
}

}  // namespace weir::broker

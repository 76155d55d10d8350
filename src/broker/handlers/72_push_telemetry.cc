// 72 PushTelemetry, version 0.
//
//   v0  metrics as OTLP, plain or compressed (KIP-714)
//
// Metrics are decompressed within a limit, kept in bounded number, and shown by /metrics of this
// broker. A push that comes too early is THROTTLING_QUOTA_EXCEEDED. One for an outdated
// subscription is UNKNOWN_SUBSCRIPTION_ID, and the client asks for the new one.
#include "broker/deadlines.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/telemetry_client.h"
#include "broker/limits.h"
#include "broker/memory_budget.h"
#include "broker/serve.h"
#include "codec/codec.h"
#include "rt/workers.h"
#include "wire/push_telemetry.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::PushTelemetryRequest;
using Response = wire::PushTelemetryResponse;
using telemetry::ClientMetrics;

KafkaError admit_push(Broker& broker, const Request& request,
                      const telemetry::Subscription& subscription) {
  if (request.client_instance_id.is_nil()) return KafkaError::invalid_request;
  switch (broker.client_metrics().push(request.client_instance_id, subscription.interval,
                                       request.terminating, broker.loop().now())) {
    case ClientMetrics::Ask::after_goodbye: return KafkaError::invalid_request;
    case ClientMetrics::Ask::too_early: return KafkaError::throttling_quota_exceeded;
    case ClientMetrics::Ask::accepted: break;
  }
  if (request.subscription_id != subscription.id) return KafkaError::unknown_subscription_id;
  if (request.compression_type < 0 ||
      request.compression_type > static_cast<std::int8_t>(codec::Codec::zstd))
    return KafkaError::unsupported_compression_type;
  const std::int64_t bytes_max =
      config::broker_integer(broker.config_sources(), "telemetry.max.bytes");
  if (static_cast<std::int64_t>(request.metrics.size()) > bytes_max)
    return KafkaError::telemetry_too_large;
  return KafkaError::none;
}

Result<std::vector<telemetry::Point>> read(const Request& request, std::size_t plain_bytes_max) {
  Result<Buffer> plain = codec::decompress(static_cast<codec::Codec>(request.compression_type),
                                           request.metrics.view(), plain_bytes_max);
  if (!plain) return std::unexpected(plain.error());
  return telemetry::read_metrics(plain->data(), kTelemetryPointsMax);
}

rt::Task<Result<std::vector<telemetry::Point>>> read_within_memory(Broker& broker,
                                                                   const Request& request,
                                                                   MonoTime deadline) {
  SharedPool& decode = broker.memory().decode;
  // The decompressor's output grows by doubling.
  const std::size_t bytes = std::min(2 * kTelemetryPlainBytesMax, decode.pool().bytes_max());
  if (!co_await decode.reserve(broker.loop(), bytes, deadline))
    co_return fail(ErrorCode::too_large, "no memory came free for the metrics");
  const PoolHold hold(decode.pool(), bytes);
  co_return co_await rt::run_blocking(broker.loop(), broker.workers(),
                                      [&] { return read(request, bytes / 2); });
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  Response response;
  const Uuid instance = request.client_instance_id;
  const telemetry::ClientTraits client = telemetry_client(context, instance);
  KafkaError error = admit_push(broker, request, broker.subscription_of(instance, client));
  if (error == KafkaError::none && request.metrics.size() != 0) {
    const Result<std::vector<telemetry::Point>> points =
        co_await read_within_memory(broker, request, deadline_of(context.api_key, context.arrived));
    if (points)
      broker.client_metrics().store(instance, client, *points);
    else
      error = points.error().is(ErrorCode::too_large) ? KafkaError::telemetry_too_large
                                                      : KafkaError::invalid_record;
  }
  // Only these two make a client ask for its subscription anew before its time.
  if (error == KafkaError::unknown_subscription_id ||
      error == KafkaError::unsupported_compression_type)
    broker.client_metrics().refused(instance);
  response.error_code = context.code_of(error);
  co_return response;
}

}  // namespace

rt::Task<Reply> push_telemetry(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers

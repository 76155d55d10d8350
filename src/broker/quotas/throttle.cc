#include "broker/quotas/throttle.h"

#include <algorithm>
#include <limits>

#include "broker/quotas/quotas.h"

namespace weir::broker {
namespace {

using enum auth::QuotaKind;

constexpr std::int16_t kApiVersionsKey = 18;
constexpr std::int32_t kFetchBytesMax = std::numeric_limits<std::int32_t>::max();

double as_percentage(Duration work) { return 100 * in_seconds(work); }

auth::QuotaClient client_of(const RequestContext& context) {
  const std::string_view principal = context.connection.principal;
  const std::size_t colon = principal.find(':');
  return {.user = colon == std::string_view::npos ? principal : principal.substr(colon + 1),
          .client_id = context.client_id ? *context.client_id : std::string_view()};
}

/// Returns nothing, and spares the clock and the lock, unless somebody has a quota of this kind.
std::optional<QuotaUse> use_of(const Broker& broker, const RequestContext& context,
                               auth::QuotaKind kind, double amount) {
  follow_quotas(broker);
  if (broker.quotas() == nullptr || !broker.quotas()->has(kind)) return std::nullopt;
  return QuotaUse{kind, client_of(context), amount, broker.loop().now()};
}

void charge(const Broker& broker, const RequestContext& context, auth::QuotaKind kind,
            double amount) {
  if (const auto use = use_of(broker, context, kind, amount))
    broker.quotas()->impose(kind, broker.quotas()->charge(*use), context.throttle);
}

bool admit(const Broker& broker, const RequestContext& context, auth::QuotaKind kind,
           double amount) {
  const auto use = use_of(broker, context, kind, amount);
  if (!use) return true;
  const Duration delay = broker.quotas()->try_charge(*use);
  broker.quotas()->impose(kind, delay, context.throttle);
  return delay == 0ms;
}

bool knows_quota_error(const RequestContext& context) {
  switch (context.api_key) {
    case 19: return context.version >= 6;  // CreateTopics
    case 20: return context.version >= 5;  // DeleteTopics
    case 37: return context.version >= 3;  // CreatePartitions
    default: return false;
  }
}

}  // namespace

void charge_request(const Broker& broker, const RequestContext& context) {
  charge(broker, context, request_rate, 1);
  charge(broker, context, request_percentage, as_percentage(kUnmeasuredWork));
}

WorkTimer::WorkTimer(const Broker& broker, const RequestContext& context)
    : broker_(broker), context_(context) {
  // ApiVersions comes before the sign-in, so it would be charged to the wrong user.
  if (broker.quotas() != nullptr && broker.quotas()->has(request_percentage) &&
      context.api_key != kApiVersionsKey)
    began_ = context.connection.lane->now();
}

WorkTimer::~WorkTimer() {
  if (!began_) return;
  const MonoTime now = context_.connection.lane->now();
  broker_.quotas()->add(
      {request_percentage, client_of(context_), as_percentage(now - *began_), now});
}

void charge_produced_bytes(const Broker& broker, const RequestContext& context) {
  charge(broker, context, producer_byte_rate, static_cast<double>(context.bytes));
}

std::int64_t fetch_bytes_max(const Broker& broker, const RequestContext& context) {
  const auto use = use_of(broker, context, consumer_byte_rate, 0);
  const std::optional<double> portion = use ? broker.quotas()->portion(*use) : std::nullopt;
  if (!portion) return kFetchBytesMax;
  return static_cast<std::int64_t>(std::clamp<double>(*portion, 1, kFetchBytesMax));
}

bool admit_fetched_bytes(const Broker& broker, const RequestContext& context, std::size_t bytes) {
  return admit(broker, context, consumer_byte_rate, static_cast<double>(bytes));
}

void charge_mutation(const Broker& broker, const RequestContext& context, std::int32_t partitions) {
  charge(broker, context, controller_mutation_rate, partitions);
}

bool admit_mutation(const Broker& broker, const RequestContext& context, std::int32_t partitions) {
  if (knows_quota_error(context))
    return admit(broker, context, controller_mutation_rate, partitions);
  charge_mutation(broker, context, partitions);
  return true;
}

void refund_mutation(const Broker& broker, const RequestContext& context, std::int32_t partitions) {
  if (const auto use = use_of(broker, context, controller_mutation_rate, -partitions))
    broker.quotas()->add(*use);
}

void follow_quotas(const Broker& broker) {
  if (broker.quotas() != nullptr) broker.quotas()->follow();
}

Duration charge_connection(const Broker& broker, std::string_view address, MonoTime now) {
  Quotas* quotas = broker.quotas();
  Duration throttle{};
  if (quotas == nullptr || !quotas->has(connection_creation_rate)) return throttle;
  const QuotaUse use{connection_creation_rate, {.address = address}, 1, now};
  quotas->impose(use.kind, quotas->try_charge(use), throttle);
  return throttle;
}

}  // namespace weir::broker

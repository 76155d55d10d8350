// What the server and the handlers do about quotas.
//
// A request over its quota is answered at once, and `RequestContext::throttle` says how long its
// connection is then left unread (KIP-219). The functions are called on the engine's loop unless
// they say otherwise, and do nothing in a broker without `Quotas`.
// Tests: handlers/quotas_test.cc.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/time.h"
#include "broker/broker.h"
#include "broker/request_context.h"

namespace weir::broker {

/// Charges `request_rate` and `request_percentage` for a request that has been handled.
void charge_request(const Broker& broker, const RequestContext& context);

/// Adds its own lifetime to what `charge_request` judges. It lives on the request's lane, and never
/// across a suspension, because waiting is no work.
class WorkTimer {
 public:
  WorkTimer(const Broker& broker, const RequestContext& context);
  ~WorkTimer();
  WorkTimer(const WorkTimer&) = delete;
  WorkTimer& operator=(const WorkTimer&) = delete;

 private:
  const Broker& broker_;
  const RequestContext& context_;
  std::optional<MonoTime> began_;
};

/// Charges the whole frame of a Produce.
void charge_produced_bytes(const Broker& broker, const RequestContext& context);

/// Returns how many bytes of records it is worth reading for a fetch.
std::int64_t fetch_bytes_max(const Broker& broker, const RequestContext& context);
/// Charges records that are about to be sent. After false they must not be, and are not charged.
bool admit_fetched_bytes(const Broker& broker, const RequestContext& context, std::size_t bytes);

inline constexpr const char* kMutationsExceededText =
    "The quota for creating and deleting partitions is used up; try again later.";

/// Charges partitions that were created without an API that could refuse them.
void charge_mutation(const Broker& broker, const RequestContext& context, std::int32_t partitions);
/// Charges partitions that are about to be created or deleted. After false the topic gets
/// THROTTLING_QUOTA_EXCEEDED; versions that do not know that error are only delayed (KIP-599).
bool admit_mutation(const Broker& broker, const RequestContext& context, std::int32_t partitions);
/// Takes the charge back when the engine has refused the change.
void refund_mutation(const Broker& broker, const RequestContext& context, std::int32_t partitions);

/// Makes the stored quotas count for `charge_connection`. Requests do this by themselves.
void follow_quotas(const Broker& broker);
/// Charges a new connection, on any loop. A delay means that it is to be closed after that time.
Duration charge_connection(const Broker& broker, std::string_view address, MonoTime now);

}  // namespace weir::broker

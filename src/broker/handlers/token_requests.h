// What the handlers of delegation tokens share.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "broker/access/access.h"
#include "broker/sign_in/options.h"
#include "broker/sign_in/tokens.h"

namespace weir::broker::handlers {

/// Says whether the client may ask about tokens at all, and if so brings the state up to date.
rt::Task<KafkaError> admit_to_tokens(Access access);
/// The client must have been admitted.
const TokenOptions& token_options(const Broker& broker);
/// Audits a change that needed no right.
void note_change_by_holder(const Access& access, std::string_view id, const char* what);

/// Kafka's messages have the two parts of a principal apart.
template <class Message>
std::string principal_in(const Message& message) {
  return message.principal_type + ":" + message.principal_name;
}
std::string type_of(std::string_view principal);
std::string name_of(std::string_view principal);

struct NewExpiry {
  KafkaError error = KafkaError::none;
  std::int64_t expires_ms = -1;
};
/// Serves a renewal or an expiry. The token that has this HMAC ends `period_ms` from now, or at its
/// latest time. With a negative period it is removed, even if it has expired.
rt::Task<NewExpiry> move_expiry(Access access, SharedBytes hmac, std::int64_t period_ms);

}  // namespace weir::broker::handlers

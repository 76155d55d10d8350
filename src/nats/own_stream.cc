#include "nats/own_stream.h"

#include <utility>

#include "nats/safe_purge.h"

namespace weir::nats {

namespace {

/// Says what is wrong and what would be right. The text is empty if nothing is.
std::string fault_of(const StreamConfig& found, const StreamConfig& wanted) {
  if (found.retention != "limits")
    return "has the retention policy '" + found.retention + "'; make it anew with 'limits'";
  if (found.storage == Storage::memory && wanted.storage != Storage::memory)
    return "lies in memory; make it anew with file storage";
  if (found.max_age > 0s) return "drops messages by age; set its max_age to 0";
  if (found.max_messages_per_subject > 0 &&
      found.max_messages_per_subject != wanted.max_messages_per_subject)
    return "drops messages by their number; set its max_msgs_per_subject to " +
           std::to_string(wanted.max_messages_per_subject);
  if ((found.max_bytes > 0 || found.max_messages > 0) && found.discard == Discard::oldest)
    return "drops old messages at its max_bytes or max_msgs; set its discard policy to 'new'";
  if (found.sealed) return "is sealed; use another stream";
  if (found.deny_purge) return "denies the purges that free its space; make it anew without that";
  return {};
}

}  // namespace

StreamConfig config_of(const OwnStream& stream, std::string subject) {
  return {.name = stream.name,
          .subjects = {std::move(subject)},
          .description = "Belongs to weir. Do not purge it or give it limits.",
          .storage = stream.storage,
          .discard = Discard::newest,
          .replicas = stream.replicas,
          .deny_delete = true};
}

rt::Task<Result<StreamInfo>> find_or_create(JetStream jetstream, StreamConfig config,
                                            MonoTime deadline) {
  const std::string name = config.name;
  Result<StreamInfo> info = co_await jetstream.stream_info(name, deadline);
  if (!info && info.error().is(ErrorCode::not_found)) {
    WEIR_CO_TRY(check_purges_safely(jetstream.client(), config));
    info = co_await jetstream.create_stream(std::move(config), deadline);
    // Another broker was faster, or another stream has the subject.
    if (!info && info.error().is(ErrorCode::already_exists)) {
      Result<StreamInfo> other = co_await jetstream.stream_info(name, deadline);
      if (other) co_return other;
    }
  }
  if (info) {
    WEIR_CO_TRY(check_purges_safely(jetstream.client(), info->config));
    co_return info;
  }
  if (info.error().is(ErrorCode::unsupported))
    co_return fail(ErrorCode::configuration,
                   info.error().message +
                       "; ask for fewer replicas (--replicas of a gateway, or replicas=N in "
                       "--log), or add servers");
  co_return std::unexpected(as_passing(std::move(info).error()));
}

Result<void> check_keeps_messages(const StreamConfig& found, const StreamConfig& wanted) {
  const std::string fault = fault_of(found, wanted);
  if (fault.empty()) return {};
  return fail(ErrorCode::configuration,
              "the stream " + found.name + " is not safe for weir's data: it " + fault);
}

Error as_passing(Error error) {
  if (error.is(ErrorCode::invalid_argument))
    error.code = ErrorCode::configuration;
  else if (!error.is(ErrorCode::configuration) && !error.is(ErrorCode::out_of_space))
    error.code = ErrorCode::unavailable;
  return error;
}

std::string describe_stream(const Client& client, const std::string& stream) {
  const std::string& url = client.server().url;
  return (url.empty() ? "NATS" : url) + " (stream " + stream + ")";
}

}  // namespace weir::nats

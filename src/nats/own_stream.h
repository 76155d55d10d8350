// Streams in which weir keeps its own data. The server must never drop a message of such a stream.
//
// An operator may make one beforehand, to choose its placement or a limit, so what is found is
// judged and never changed.
//
// Tests: commitlog/nats/nats_log_test.cc, objstore/nats/nats_store_test.cc.
#pragma once

#include <cstdint>
#include <string>

#include "nats/jetstream.h"

namespace weir::nats {

struct OwnStream {
  std::string name;
  /// A stream that exists keeps the number that it has.
  std::int32_t replicas = 1;
  /// A stream in memory is refused unless it is asked for.
  Storage storage = Storage::file;
  /// Nothing is created or written, and any configuration is accepted.
  bool read_only = false;
};

/// Returns the configuration of a new stream with this one subject or filter, and without limits.
StreamConfig config_of(const OwnStream& stream, std::string subject);

/// Returns the stream of that name, after creating it if there is none. Errors: `configuration` if
/// the servers refuse such a stream, `out_of_space`, and else `unavailable`.
rt::Task<Result<StreamInfo>> find_or_create(JetStream jetstream, StreamConfig config,
                                            MonoTime deadline);

/// Fails with `configuration`, naming the setting, if `found` could lose what `wanted` keeps.
Result<void> check_keeps_messages(const StreamConfig& found, const StreamConfig& wanted);

/// Turns the error of a request that changes nothing into `unavailable`, unless a person must act.
Error as_passing(Error error);

/// Names a stream and its latest server for messages, without secrets.
std::string describe_stream(const Client& client, const std::string& stream);

}  // namespace weir::nats

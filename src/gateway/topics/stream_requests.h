// StreamRequests: requests about the streams of partitions, repeated while their errors may pass.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "gateway/topics/plan.h"
#include "nats/jetstream.h"

namespace weir::gateway {

class StreamRequests {
 public:
  StreamRequests(rt::Loop& loop, nats::JetStream& jetstream) : loop_(loop), jetstream_(jetstream) {}

  /// Returns nothing if there is no such stream.
  rt::Task<Result<std::optional<nats::StreamInfo>>> info(std::string stream, MonoTime deadline);
  /// Finds the streams that `plan_for` needs, for a topic of `known` partitions.
  rt::Task<Result<Streams>> look(std::string topic, std::int32_t known, MonoTime deadline);

  /// Returns the stream that has the name afterwards, whoever has made it.
  rt::Task<Result<nats::StreamInfo>> create(nats::StreamConfig config, MonoTime deadline);
  /// Reads the stream, lets `edit` change its configuration, and writes that back if it differs. A
  /// stream that is missing is passed over.
  rt::Task<Result<void>> update(std::string stream, std::function<void(nats::StreamInfo&)> edit,
                                MonoTime deadline);
  /// Is not repeated, because the name may belong to a new stream by then. A stream that is missing
  /// counts as deleted.
  rt::Task<Result<void>> remove(std::string stream, MonoTime deadline);

  /// Pauses and returns true if the error may pass and there is time for another attempt.
  rt::Task<bool> may_repeat(Error error, MonoTime deadline);
  /// From now on nothing is repeated.
  void stop() { stopping_ = true; }

 private:
  MonoTime soon(MonoTime deadline) const;
  rt::Task<Result<void>> find(const std::string& topic, std::int32_t partition, Streams& found,
                              MonoTime deadline);
  rt::Task<Result<void>> find_all(const std::string& topic, std::vector<std::int32_t> partitions,
                                  Streams& found, MonoTime deadline);
  /// Adds the stream's name, and where there is no room, what was asked for and what is taken.
  rt::Task<Error> explain(Error error, nats::StreamConfig config, MonoTime deadline);

  rt::Loop& loop_;
  nats::JetStream& jetstream_;
  bool stopping_ = false;
};

}  // namespace weir::gateway

// JetStream: the server's API for streams, as calls with plain values.
//
// It holds nothing but the client, so it may be copied freely; tasks must not outlive the copy that
// made them. No call is repeated. Beside the errors of client.h, the server's refusals become:
//   not_found         no such stream (10059). "No responders" is never reported this way.
//   unavailable       nothing was done: no responders, no leader, JetStream is busy (10008)
//   already_exists    the name or a subject belongs to another stream (10058, 10065)
//   out_of_space      no room, or a limit of the account or stream (10002, 10023, 10027, 10028,
//                     10047, 10077, and 10005 for want of storage)
//   too_large         above the stream's `max_msg_size` (10054)
//   unsupported       more replicas than there are servers, or no place for them (10005, 10074)
//   precondition      the subject belongs to another stream than the expected one (10060)
//   configuration     the account has no JetStream, or the stream is sealed or denies this
//   invalid_argument  any other request that the server calls bad
//   unknown_outcome   any other failure of the server, or an answer that cannot be understood
// The message has the server's sentence and its number.
//
// Tests: contract_test.cc.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "nats/client.h"
#include "nats/stream.h"

namespace weir::nats {

/// The headers that an `Expect` adds take at most this many bytes, beside the stream's name.
inline constexpr std::size_t kExpectBytesMax = 160;

/// Nothing means that the stream exists and has no such message.
using Found = Result<std::optional<StoredMessage>>;

class JetStream {
 public:
  explicit JetStream(Client& client) : client_(&client) {}

  Client& client() const { return *client_; }

  rt::Task<Result<PublishAnswer>> publish(Outgoing message, Expect expect, MonoTime deadline) const;

  rt::Task<Result<StreamInfo>> stream_info(std::string stream, MonoTime deadline) const;
  /// Also fills in the subjects that `filter` covers, from as many pages as there are.
  rt::Task<Result<StreamInfo>> stream_subjects(std::string stream, std::string filter,
                                               MonoTime deadline) const;
  /// Returns all streams by name, from as many pages as there are. It is `unavailable` if a stream
  /// did not answer. A stream that exists all the while is not missed when others are deleted.
  rt::Task<Result<std::vector<StreamInfo>>> list_streams(MonoTime deadline) const;
  /// Returns the sorted names of all streams, also of those that have no leader.
  rt::Task<Result<std::vector<std::string>>> stream_names(MonoTime deadline) const;
  /// Succeeds too if the stream exists with the same configuration.
  rt::Task<Result<StreamInfo>> create_stream(StreamConfig config, MonoTime deadline) const;
  /// Takes a configuration that was read and then changed.
  rt::Task<Result<StreamInfo>> update_stream(StreamConfig config, MonoTime deadline) const;
  rt::Task<Result<void>> delete_stream(std::string stream, MonoTime deadline) const;
  /// Returns how many messages went.
  rt::Task<Result<std::uint64_t>> purge(std::string stream, Purge what, MonoTime deadline) const;
  /// Returns false if there was no such message.
  rt::Task<Result<bool>> delete_message(std::string stream, Sequence sequence,
                                        MonoTime deadline) const;

  /// A direct get of a stream that is missing or does not allow it is `unavailable`. 2.9 does not
  /// answer it at all, so give it a short deadline.
  rt::Task<Found> get(std::string stream, Query query, ReadFrom from, MonoTime deadline) const;
  /// Asks all at once, and answers in the same order.
  rt::Task<std::vector<Found>> get_all(std::string stream, std::vector<Query> queries,
                                       ReadFrom from, MonoTime deadline) const;
  /// Whether the server has `get_batch`, which came with 2.11.
  bool has_batches() const { return client_->server().version >= Version{2, 11, 0}; }
  /// Makes one direct get for many messages. It is `unsupported` unless `has_batches`.
  rt::Task<Result<std::vector<StoredMessage>>> get_batch(std::string stream, BatchQuery query,
                                                         MonoTime deadline) const;
  /// Returns a sequence below which all messages were stored before `time`, and from which on none
  /// was. It is the last sequence + 1 if all are older. A consumer exists for a moment.
  rt::Task<Result<Sequence>> sequence_at(std::string stream, UnixNanos time,
                                         MonoTime deadline) const;

  rt::Task<Result<AccountInfo>> account_info(MonoTime deadline) const;
  /// Tells of streams that anybody creates, updates or deletes. Events can get lost. The client's
  /// `unsubscribe` ends it.
  Subscription watch_streams(std::function<void(StreamEvent)> handler) const;

 private:
  Client* client_;
};

}  // namespace weir::nats

// The values of JetStream: streams, their messages, and questions about them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "nats/message.h"

namespace weir::nats {

/// Messages of a stream count from 1. Sequences rise but may have gaps, and use all 64 bits.
using Sequence = std::uint64_t;
/// The server's clock counts nanoseconds since 1970-01-01 UTC.
using UnixNanos = std::int64_t;

enum class Storage : std::uint8_t { file, memory };
/// A stream at its limit drops its oldest messages, or refuses new ones.
enum class Discard : std::uint8_t { oldest, newest };

/// Among the limits, -1 means none; for the age and the duplicate window it is zero.
struct StreamConfig {
  std::string name;
  std::vector<std::string> subjects = {};
  std::string description = {};
  /// The other policies are "interest" and "workqueue", in which consumers remove messages.
  std::string retention = "limits";
  Storage storage = Storage::file;
  Discard discard = Discard::oldest;
  std::int32_t replicas = 1;
  Duration max_age = 0s;
  std::int64_t max_bytes = -1;
  std::int64_t max_messages = -1;
  std::int64_t max_messages_per_subject = -1;
  /// Headers count towards this size.
  std::int64_t max_message_bytes = -1;
  /// Zero takes the server's default. A window above `max_age` is sent as `max_age`.
  Duration duplicate_window = 0s;
  bool allow_direct = false;
  bool allow_rollup = false;
  bool deny_delete = false;
  bool deny_purge = false;
  bool sealed = false;
  /// The fields that weir does not know, as a JSON object or empty. An update sends them back.
  std::string other_fields = {};

  friend bool operator==(const StreamConfig&, const StreamConfig&) = default;
};

/// A stream that never had a message has 0 for both sequences; an emptied one has first = last + 1.
struct StreamState {
  std::uint64_t messages = 0;
  /// The server counts subjects, headers and some 30 bytes for each message too.
  std::uint64_t bytes = 0;
  Sequence first = 0;
  Sequence last = 0;
  UnixNanos first_time = 0;
  UnixNanos last_time = 0;
};

struct StreamInfo {
  StreamConfig config;
  /// A stream that is made anew under the same name has another time. Another time proves nothing,
  /// though: a restored backup has one, and 2.9 changes it at a restart that follows an update.
  UnixNanos created = 0;
  StreamState state;
  /// The server that leads the stream is named in a cluster only.
  std::string leader;
  /// `stream_subjects` fills in the number of messages of each subject.
  std::map<std::string, std::uint64_t> subjects;
};

struct StoredMessage {
  Sequence sequence = 0;
  UnixNanos time = 0;
  std::string subject;
  /// These are the publisher's headers. Some servers keep the `Nats-Expected-…` ones among them.
  Headers headers;
  SharedBytes body;
};

/// Names one message of a stream.
struct Query {
  enum class Kind : std::uint8_t { at, next, last };
  Kind kind = Kind::at;
  Sequence sequence = 0;
  std::string filter = {};

  /// Asks for the message with this sequence, which is at least 1.
  static Query at(Sequence sequence) { return {Kind::at, sequence}; }
  /// Asks for the first message at or after `sequence` whose subject the filter covers.
  static Query next(Sequence sequence, std::string filter = ">") {
    return {Kind::next, sequence, std::move(filter)};
  }
  /// Asks for the newest message whose subject the filter covers.
  static Query last(std::string filter) { return {Kind::last, 0, std::move(filter)}; }
};

/// The leader answers in base64. A direct get needs `allow_direct` and is faster, but any replica
/// answers it, and one that lags lacks the newest messages.
enum class ReadFrom : std::uint8_t { leader, direct };

/// Asks for the messages from a sequence on. The message that crosses `bytes_max` is the last.
struct BatchQuery {
  Sequence from = 1;
  std::string filter = ">";
  std::uint32_t messages_max = 256;
  std::uint32_t bytes_max = 16 << 20;
};

/// The server stores a message only if all that is named here holds.
struct Expect {
  /// The stream's last sequence is this one; 0 means that it never had a message.
  std::optional<Sequence> last_sequence = {};
  /// The newest message of the subject has this sequence; 0 means that it has none.
  std::optional<Sequence> last_subject_sequence = {};
  /// The subject belongs to the stream of this name.
  std::string stream = {};
};

struct PublishAnswer {
  enum class Kind : std::uint8_t {
    stored,
    /// An expected sequence did not hold (10071, 10164). Nothing was stored.
    conflict,
    /// No stream takes the subject, or it has no leader. Nothing was stored.
    no_responders,
  };
  Kind kind = Kind::stored;
  /// A stored message has this sequence.
  Sequence sequence = 0;
  /// A conflict names the last sequence of the stream or the subject, whichever was expected. A
  /// replicated stream names none while another message of the subject is under way.
  std::optional<Sequence> last_sequence = {};
};

/// Removes messages; all of them if nothing is named. `below` and `keep` exclude each other.
struct Purge {
  /// Only messages below this sequence go. Never name more than the last sequence + 1.
  std::optional<Sequence> below = {};
  std::string filter = {};
  /// This many of the newest messages stay.
  std::uint64_t keep = 0;
};

/// What an account uses of one kind of storage, in bytes.
struct StorageUse {
  std::uint64_t used = 0;
  /// The sum of the streams' `max_bytes`, which 2.9 does not tell.
  std::optional<std::uint64_t> reserved;
  /// The account's limit is -1 if only the server's own applies, which it does not tell.
  std::int64_t limit = -1;
};

struct AccountInfo {
  StorageUse file;
  StorageUse memory;
  std::uint64_t streams = 0;
  std::int64_t streams_max = -1;
  /// The account refuses streams without `max_bytes`.
  bool max_bytes_required = false;
};

struct StreamEvent {
  enum class Kind : std::uint8_t { created, updated, deleted };
  Kind kind = Kind::created;
  std::string stream;
};

}  // namespace weir::nats

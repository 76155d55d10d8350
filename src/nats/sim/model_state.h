// The inside of a Model. stream.cc keeps one stream, model.cc all of them, and api.cc answers the
// API of JetStream.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "http/json_fields.h"
#include "nats/sim/model.h"

namespace weir::nats::sim {

/// An error of JetStream has an HTTP status and a number of its own.
struct Refusal {
  int status = 400;
  int code = 0;
  std::string sentence;
};

/// A stream, and the faults that it suffers.
struct Entry {
  Stream stream;
  /// These messages have their sequences, and are stored when their `time` has come.
  std::deque<StoredMessage> under_way = {};
  UnixNanos leaderless_until = 0;
  std::optional<Stream> stale = {};
  UnixNanos stale_until = 0;
  UnixNanos reopened = 0;
  bool updated = false;
  /// In 2.9, conditions miss what a purge has skipped, until a restart.
  Sequence skipped = 0;
  /// In 2.9, a replicated stream begins to answer direct gets only with its next leader.
  bool direct_awaits_leader = false;
};

std::uint64_t stored_bytes(Storage storage, const StoredMessage& message);
void store(Stream& stream, StoredMessage message);
void erase(Stream& stream, Sequence sequence);
void apply_limits(Stream& stream, UnixNanos now);
Message json_answer(std::string_view json);
std::string error_json(const Refusal& refusal);

class Model::State {
 public:
  State(const rt::Clock& clock, ModelOptions options);

 private:
  friend class Model;

  // These are in model.cc.
  UnixNanos now() const { return origin_ + clock_.now().time_since_epoch().count(); }
  bool is_new() const { return options_.version >= Version{2, 11, 0}; }
  bool has_leader(const Entry& entry) const;
  /// Returns a stream after what was due has happened to it, or null.
  Entry* find(std::string_view name);
  /// Returns a stream that exists, with nothing under way.
  Entry& settled(std::string_view name);
  Entry* owner_of(std::string_view subject);
  std::optional<Refusal> judge_config(StreamConfig& config);
  void put(StreamConfig config);
  void remove(std::string_view name);
  std::optional<Refusal> judge_publish(const Entry& entry, const Message& message);
  Reaction publish(const Message& message);
  std::uint64_t used_bytes(Storage storage);
  std::uint64_t reserved_bytes(Storage storage) const;

  // These are in api.cc.
  Reaction answer_api(std::string_view verb, std::string_view body);
  Reaction about_stream(std::string_view verb, Entry& entry, const http::JsonFields& request);
  Reaction configure(std::string_view verb, std::string_view name, std::string_view body);
  Reaction direct_get(std::string_view name, const http::JsonFields& request);
  Reaction list(std::string_view verb, const http::JsonFields& request);
  Reaction info(const Stream& stream, const http::JsonFields& request) const;
  Reaction account();
  std::string info_fields(const Stream& stream, std::string_view subjects = "") const;
  const Stream& readable(const Entry& entry) const;

  const rt::Clock& clock_;
  ModelOptions options_;
  UnixNanos origin_;
  UnixNanos last_created_ = 0;
  std::map<std::string, Entry, std::less<>> streams_;
  /// The subjects of all streams lead to the streams' names.
  std::map<std::string, std::string, std::less<>> literals_;
  std::map<std::string, std::string, std::less<>> wildcards_;
  UnixNanos leaderless_until_ = 0;
  Duration replica_lag_ = 0s;
  Duration commit_delay_ = 0s;
  bool full_ = false;
};

}  // namespace weir::nats::sim

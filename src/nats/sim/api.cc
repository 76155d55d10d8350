#include <algorithm>
#include <array>

#include "crypto/base64.h"
#include "nats/answers.h"
#include "nats/protocol.h"
#include "nats/sim/model_state.h"
#include "nats/text.h"

namespace weir::nats::sim {
namespace {

using http::json_quote;
using http::JsonFields;
using std::to_string;

constexpr std::size_t kNamesPerPage = 1024;

Reaction reply(const std::string& fields) { return {true, {json_answer("{" + fields + "}")}}; }
Reaction refuse(const Refusal& refusal) { return reply(error_json(refusal)); }
Reaction no_stream() { return refuse({404, 10059, "stream not found"}); }
Reaction no_leader() { return refuse({503, 10008, "JetStream system temporarily unavailable"}); }
Reaction bad_request() { return refuse({400, 10003, "bad request"}); }
Reaction sealed() { return refuse({400, 10109, "invalid operation on sealed stream"}); }

Reaction advising(Reaction reaction, std::string_view what, std::string_view stream) {
  Message advisory = json_answer("{\"stream\":" + json_quote(stream) + "}");
  advisory.subject = "$JS.EVENT.ADVISORY.STREAM." + std::string(what) + "." + std::string(stream);
  reaction.advisories.push_back(std::move(advisory));
  return reaction;
}

std::uint64_t number(const JsonFields& request, std::string_view name) {
  return to_number(request.text(name)).value_or(0);
}

std::string time_json(UnixNanos time) {
  return json_quote(time == 0 ? "0001-01-01T00:00:00Z" : format_time(time));
}

const StoredMessage* next_message(const Stream& stream, Sequence from, std::string_view filter) {
  for (auto at = stream.messages.lower_bound(from); at != stream.messages.end(); ++at)
    if (matches(filter, at->second.subject)) return &at->second;
  return nullptr;
}

/// Looks among the messages that were stored up to `horizon`.
const StoredMessage* look_up(const Stream& stream, const JsonFields& request, UnixNanos horizon) {
  if (const std::string_view filter = request.text("last_by_subj"); !filter.empty()) {
    Sequence end = stream.last;
    if (check_subject(filter)) {
      const auto subject = stream.subjects.find(filter);
      if (subject == stream.subjects.end()) return nullptr;
      end = subject->second.back();
    }
    for (auto at = std::reverse_iterator(stream.messages.upper_bound(end));
         at != stream.messages.rend(); ++at)
      if (at->second.time <= horizon && matches(filter, at->second.subject)) return &at->second;
    return nullptr;
  }
  const Sequence sequence = number(request, "seq");
  const bool exact = !request.has("next_by_subj");
  const StoredMessage* found =
      next_message(stream, sequence, exact ? ">" : request.text("next_by_subj"));
  if (!found || found->time > horizon || (exact && found->sequence != sequence)) return nullptr;
  return found;
}

Reaction get(const Stream& stream, const JsonFields& request) {
  const StoredMessage* message = look_up(stream, request, INT64_MAX);
  if (!message) return refuse({404, 10037, "no message found"});
  const std::string headers = encode_headers(message->headers);
  std::string json = "\"message\":{\"subject\":" + json_quote(message->subject) +
                     ",\"seq\":" + to_string(message->sequence) +
                     ",\"time\":" + time_json(message->time);
  if (!headers.empty()) json += ",\"hdrs\":\"" + crypto::base64_encode(as_bytes(headers)) + "\"";
  if (!message->body.empty())
    json += ",\"data\":\"" + crypto::base64_encode(message->body.view()) + "\"";
  return reply(json + "}");
}

Message direct_answer(const Stream& stream, const StoredMessage& message) {
  Message answer{.headers = message.headers, .body = message.body};
  answer.headers.push_back({"Nats-Stream", stream.config.name});
  answer.headers.push_back({"Nats-Subject", message.subject});
  answer.headers.push_back({"Nats-Sequence", to_string(message.sequence)});
  answer.headers.push_back({"Nats-Time-Stamp", format_time(message.time)});
  return answer;
}

Reaction purge(Stream& stream, const JsonFields& request) {
  if (stream.config.sealed) return sealed();
  if (stream.config.deny_purge) return refuse({500, 10110, "stream purge not permitted"});
  const Sequence below = number(request, "seq");
  const std::uint64_t keep = number(request, "keep");
  const std::string_view filter = request.text("filter");
  if (below != 0 && keep != 0) return bad_request();
  std::vector<Sequence> doomed;
  for (const auto& [sequence, message] : stream.messages) {
    if (below != 0 && sequence >= below) break;
    if (filter.empty() || matches(filter, message.subject)) doomed.push_back(sequence);
  }
  doomed.resize(doomed.size() - std::min<std::size_t>(doomed.size(), keep));
  for (const Sequence sequence : doomed) erase(stream, sequence);
  if (filter.empty() && below > stream.last) stream.last = below - 1;
  return reply("\"success\":true,\"purged\":" + to_string(doomed.size()));
}

Reaction delete_one(Stream& stream, Sequence sequence) {
  if (stream.config.sealed) return sealed();
  if (stream.config.deny_delete) return refuse({500, 10057, "message delete not permitted"});
  if (!stream.messages.contains(sequence)) return refuse({500, 10057, "no message found"});
  erase(stream, sequence);
  return reply("\"success\":true");
}

Reaction create_consumer(const Stream& stream, const JsonFields& request) {
  const std::optional<UnixNanos> time = parse_time(request.text("config.opt_start_time"));
  if (!time) return bad_request();
  const auto young = std::ranges::find_if(
      stream.messages, [&](const auto& message) { return message.second.time >= *time; });
  const Sequence before = young == stream.messages.end() ? stream.last : young->first - 1;
  return reply(R"("name":"by-time","delivered":{"stream_seq":)" + to_string(before) + "}");
}

}  // namespace

Message json_answer(std::string_view json) { return {.body = to_bytes(json)}; }

std::string error_json(const Refusal& refusal) {
  return "\"error\":{\"code\":" + to_string(refusal.status) +
         ",\"err_code\":" + to_string(refusal.code) +
         ",\"description\":" + json_quote(refusal.sentence) + "}";
}

const Stream& Model::State::readable(const Entry& entry) const {
  return entry.stale ? *entry.stale : entry.stream;
}

std::string Model::State::info_fields(const Stream& stream, std::string_view subjects) const {
  const StreamState state = stream.state();
  return "\"config\":" + encode_config(stream.config).value_or("null") +
         ",\"created\":" + time_json(stream.created) +
         (options_.servers > 1 ? R"(,"cluster":{"name":"model","leader":"model-1"})" : "") +
         ",\"state\":{\"messages\":" + to_string(state.messages) +
         ",\"bytes\":" + to_string(state.bytes) + ",\"first_seq\":" + to_string(state.first) +
         ",\"first_ts\":" + time_json(state.first_time) + ",\"last_seq\":" + to_string(state.last) +
         ",\"last_ts\":" + time_json(state.last_time) + ",\"consumer_count\":0,\"subjects\":{" +
         std::string(subjects) + "}}";
}

Reaction Model::State::info(const Stream& stream, const JsonFields& request) const {
  const std::string_view filter = request.text("subjects_filter");
  if (filter.empty()) return reply(info_fields(stream));
  const std::uint64_t offset = number(request, "offset");
  std::string subjects;
  std::uint64_t total = 0;
  for (const auto& [subject, sequences] : stream.subjects) {
    if (!matches(filter, subject)) continue;
    if (total >= offset && total - offset < options_.subjects_per_page)
      subjects +=
          (total == offset ? "" : ",") + json_quote(subject) + ":" + to_string(sequences.size());
    ++total;
  }
  return reply(info_fields(stream, subjects) + ",\"total\":" + to_string(total));
}

Reaction Model::State::list(std::string_view verb, const JsonFields& request) {
  const bool names = verb == "STREAM.NAMES";
  const std::size_t offset = std::min<std::size_t>(number(request, "offset"), streams_.size());
  std::size_t room = names ? kNamesPerPage : options_.streams_per_page;
  std::string items;
  std::string missing;
  for (auto at = std::next(streams_.begin(), static_cast<std::ptrdiff_t>(offset));
       at != streams_.end() && room > 0; ++at, --room) {
    const Entry& entry = *find(at->first);
    std::string& into = names || has_leader(entry) ? items : missing;
    into += into.empty() ? "" : ",";
    into += names || !has_leader(entry) ? json_quote(at->first)
                                        : "{" + info_fields(readable(entry)) + "}";
  }
  return reply("\"total\":" + to_string(streams_.size()) + ",\"streams\":[" + items +
               "],\"missing\":[" + missing + "]");
}

Reaction Model::State::account() {
  std::string json = "\"storage\":" + to_string(used_bytes(Storage::file)) +
                     ",\"memory\":" + to_string(used_bytes(Storage::memory)) +
                     ",\"streams\":" + to_string(streams_.size()) +
                     R"(,"limits":{"max_memory":-1,"max_storage":-1,"max_streams":-1})";
  if (is_new())
    json += ",\"reserved_storage\":" + to_string(reserved_bytes(Storage::file)) +
            ",\"reserved_memory\":" + to_string(reserved_bytes(Storage::memory));
  return reply(json);
}

Reaction Model::State::configure(std::string_view verb, std::string_view name,
                                 std::string_view body) {
  Result<StreamConfig> config = decode_config(body);
  if (!config) return refuse({400, 10025, "invalid JSON"});
  if (config->name != name)
    return refuse({400, 10056, "stream name in subject does not match request"});
  const bool creates = verb == "STREAM.CREATE.";
  const Entry* old = find(name);
  if (!creates && !old) return no_stream();
  if (!creates && !has_leader(*old)) return no_leader();
  const std::optional<Refusal> refusal = judge_config(*config);
  if (creates && old) {
    if (*config == old->stream.config) return reply(info_fields(old->stream));
    return refuse({400, 10058, "stream name already in use with a different configuration"});
  }
  if (refusal) return refuse(*refusal);
  put(std::move(*config));
  return advising(reply(info_fields(find(name)->stream)), creates ? "CREATED" : "UPDATED", name);
}

Reaction Model::State::direct_get(std::string_view name, const JsonFields& request) {
  const Entry* entry = find(name);
  // In 2.9 the subscription of the whole API hears the request, and drops it.
  if (!entry || !entry->stream.config.allow_direct || entry->direct_awaits_leader)
    return {.heard = !is_new()};
  if (!has_leader(*entry)) return {};
  const Stream& stream = readable(*entry);
  const UnixNanos horizon = now() - replica_lag_.count();
  const StoredMessage* message = look_up(stream, request, horizon);
  if (!message) return {true, {{.status = 404, .description = "Message Not Found"}}};
  const std::uint64_t batch = is_new() ? number(request, "batch") : 0;
  if (batch == 0) return {true, {direct_answer(stream, *message)}};

  const std::uint64_t bytes_max =
      request.has("max_bytes") ? number(request, "max_bytes") : 64 << 20;
  Reaction reaction{true};
  Sequence previous = 0;
  for (std::uint64_t bytes = 0; message && message->time <= horizon && bytes < bytes_max &&
                                reaction.answers.size() < batch;) {
    reaction.answers.push_back(direct_answer(stream, *message));
    reaction.answers.back().headers.push_back({"Nats-Last-Sequence", to_string(previous)});
    bytes += message->subject.size() + header_bytes(message->headers) + message->body.size();
    previous = message->sequence;
    message = next_message(stream, previous + 1, request.text("next_by_subj"));
  }
  reaction.answers.push_back({.status = 204,
                              .description = "EOB",
                              .headers = {{"Nats-Last-Sequence", to_string(previous)}}});
  return reaction;
}

Reaction Model::State::about_stream(std::string_view verb, Entry& entry,
                                    const JsonFields& request) {
  const std::string name = entry.stream.config.name;
  if (!has_leader(entry)) return no_leader();
  if (verb == "STREAM.INFO.") return info(readable(entry), request);
  if (verb == "STREAM.MSG.GET.") return get(readable(entry), request);
  if (verb == "CONSUMER.CREATE.") return create_consumer(entry.stream, request);
  if (verb == "STREAM.PURGE.") {
    const Sequence last = settled(name).stream.last;
    Reaction reaction = purge(entry.stream, request);
    if (!is_new()) entry.skipped += entry.stream.last - last;
    return reaction;
  }
  if (verb == "STREAM.MSG.DELETE.") return delete_one(settled(name).stream, number(request, "seq"));
  remove(name);
  return advising(reply("\"success\":true"), "DELETED", name);
}

Reaction Model::State::answer_api(std::string_view verb, std::string_view body) {
  const std::string_view name = verb.substr(verb.rfind('.') + 1);
  const std::string_view prefix = verb.substr(0, verb.size() - name.size());
  const Result<JsonFields> request = JsonFields::parse(body.empty() ? "{}" : body);
  if (!request) return refuse({400, 10025, "invalid JSON"});
  if (prefix == "DIRECT.GET.") return direct_get(name, *request);
  if (now() < leaderless_until_) return no_leader();
  if (verb == "INFO") return account();
  if (verb == "STREAM.LIST" || verb == "STREAM.NAMES") return list(verb, *request);
  if (verb.starts_with("CONSUMER.DELETE.")) return reply("\"success\":true");
  if (prefix == "STREAM.CREATE." || prefix == "STREAM.UPDATE.")
    return configure(prefix, name, body);
  constexpr std::array<std::string_view, 6> kAboutStream{"STREAM.INFO.",       "STREAM.MSG.GET.",
                                                         "CONSUMER.CREATE.",   "STREAM.PURGE.",
                                                         "STREAM.MSG.DELETE.", "STREAM.DELETE."};
  if (std::ranges::find(kAboutStream, prefix) == kAboutStream.end()) return {.heard = !is_new()};
  Entry* entry = find(name);
  return entry ? about_stream(prefix, *entry, *request) : no_stream();
}

}  // namespace weir::nats::sim

#include "tests/sim/gateway/nats_cluster.h"

#include <algorithm>

#include "tests/sim/draw.h"

namespace weir::sim {

namespace {

constexpr std::uint16_t kNatsPort = 4222;
constexpr std::string_view kCondition = "Nats-Expected-Last-Sequence";
/// The server counts at most this much for a message, beside its body.
constexpr std::uint64_t kEnvelopeBytesMax = 400;
/// So many appends of a million find that a foreign message has just taken their place.
constexpr std::uint32_t kIntrusionPpm = 20'000;

nats::sim::ModelOptions draw_servers(rt::Random& random) {
  nats::sim::ModelOptions options;
  options.version = pick(random, {nats::sim::kOldServer, nats::sim::kNewServer});
  options.servers = pick(random, {1, 3, 3});
  // The log takes no replicas on the old server, whose purges can lose messages there.
  if (options.version == nats::sim::kOldServer) options.servers = 1;
  // The log takes no server with less.
  if (random.below(3) == 0) options.max_payload = 1'000'000;
  if (random.below(2) == 0) options.streams_per_page = 5;
  return options;
}

/// Returns the stream of the partition that a subject belongs to, in either spelling, or "".
std::string stream_of(std::string subject) {
  constexpr std::string_view kData = ".data";
  if (subject.starts_with("kafka-") && subject.ends_with(kData))
    return subject.substr(0, subject.size() - kData.size());
  if (!subject.starts_with("kafka.")) return {};
  std::ranges::replace(subject, '.', '-');
  return subject;
}

bool holds(const nats::Message& request, const nats::sim::Stream* stream) {
  return stream && nats::find_header(request.headers, kCondition) == std::to_string(stream->last);
}

}  // namespace

std::string partition_stream(std::string_view topic, std::int32_t partition) {
  return "kafka-" + std::string(topic) + "-" + std::to_string(partition);
}

NatsCluster::NatsCluster(rt::sim::SimWorld& world, const ClusterOptions& options)
    : world_(world),
      random_(world.random()),
      canary_(options.canary),
      gateways_(options.backend == Backend::gateway),
      node_(world.start_node({.host = kHost})),
      model_(node_.make<nats::sim::Model>(node_.loop(), draw_servers(random_))),
      server_(node_.make<nats::sim::Server>(node_.loop(), node_.network(), model_)) {
  old_gateways_ = gateways_ && (random_.below(2) == 0 || canary_ == Canary::old_commit_ignored);
  foreigners_ = gateways_ && random_.below(2) == 0;
  commit_delay_ = pick<Duration>(random_, {300us, 3ms});
  set_lag(0s);
  ENSURE(server_.listen({kHost, kNatsPort}).has_value());
  server_.set_hook([this](const nats::sim::Request& request) { return judge(request.message); });
  for (const char* name : {"entries", "entries_refused", "log_purges"}) counts_.add(name, 0);
  if (!gateways_) {
    counts_.add("large_entries", 0);
    return;
  }
  for (const char* name : {"appends", "appends_refused", "appends_repeated", "copies", "notes",
                           "partition_purges", "snapshot_parts", "foreign_messages"})
    counts_.add(name, 0);
}

std::string NatsCluster::describe() {
  const nats::sim::ModelOptions& options = model_.options();
  std::string text = "NATS " + options.version.text() + ", " + std::to_string(replicas()) +
                     " replicas, payload " + std::to_string(options.max_payload);
  if (old_gateways_) text += ", old gateways";
  if (foreigners_) text += ", foreign messages";
  return text;
}

std::unique_ptr<nats::Client> NatsCluster::make_client(rt::sim::SimNode& node, Logger& logger) {
  const nats::ClientContext context{node.loop(), node.network(), node.random(), logger};
  nats::ClientOptions options{.servers = {{.endpoint = {kHost, kNatsPort}}}, .name = node.host()};
  return std::make_unique<nats::Client>(context, std::move(options));
}

void NatsCluster::restart(Duration downtime) {
  if (world_.now() <= down_until_) return;
  down_until_ = world_.now() + downtime;
  server_.restart(downtime);
}

void NatsCluster::cut_off_leader(const std::string& stream, Duration time) {
  model_.cut_off_leader(stream, time);
  cut_off_until_[stream] = std::max(cut_off_until_[stream], world_.now() + time);
}

bool NatsCluster::was_cut_off(const std::string& stream, MonoTime since) const {
  return std::ranges::any_of(cut_off_until_, [&](const auto& cut) {
    return (cut.first.empty() || cut.first == stream) && cut.second >= since;
  });
}

void NatsCluster::set_lag(Duration lag) {
  if (replicas() == 1) return;
  model_.set_replica_lag(commit_delay_ * 2 + lag);
  model_.set_commit_delay(commit_delay_ + lag / 10);
}

void NatsCluster::mend() {
  mended_ = true;
  weather_ = {};
  set_lag(0s);
  model_.set_full(false);
}

void NatsCluster::intrude(const std::string& name) {
  const nats::sim::Stream* stream = model_.stream(name);
  if (!stream) return;
  // Beyond this sequence the next jump might leave the range of 64 bits. The files of the new
  // server cannot return messages with huge sequences (docs/nats.md).
  constexpr nats::Sequence kJumpFromMax = 1'000'000'000'000'000'000;
  if (random_.below(8) == 0) {
    const bool far = model_.options().version == nats::sim::kOldServer &&
                     stream->last < kJumpFromMax && random_.below(4) == 0;
    model_.skip_to(name, stream->last + 2 + random_.below(far ? 7 * kJumpFromMax : 1'000));
  }
  const std::string body(pick<std::size_t>(random_, {0, 5, 200}), 'x');
  const auto stored = model_.append({.subject = stream->config.subjects.front(),
                                     .body = BytesChain(SharedBytes::copy_of(as_bytes(body)))});
  if (!stored) return;
  counts_.add("foreign_messages");
  if (random_.below(4) == 0) model_.delete_message(name, *stored);
}

std::uint64_t NatsCluster::bytes_with_one_more(const std::string& name) {
  const nats::sim::Stream* stream = model_.stream(name);
  // The stream of a deleted topic has kept nothing, and need not.
  if (!stream) return ~std::uint64_t{0};
  return stream->bytes + appends_[name].bytes_max + kEnvelopeBytesMax;
}

nats::sim::Fate NatsCluster::judge(const nats::Message& request) {
  count(request);
  return draw_fate();
}

nats::sim::Fate NatsCluster::draw_fate() {
  using Kind = nats::sim::Fate::Kind;
  nats::sim::Fate fate;
  if (happens(random_, weather_.request_lost_ppm)) fate.kind = Kind::lose_request;
  if (happens(random_, weather_.answer_lost_ppm)) fate.kind = Kind::lose_answer;
  if (happens(random_, weather_.no_responders_ppm)) fate.kind = Kind::no_responders;
  if (happens(random_, weather_.disconnect_ppm))
    fate.kind = pick(random_, {Kind::disconnect_before, Kind::disconnect_after});
  if (happens(random_, weather_.request_late_ppm))
    fate.request_delay = between(random_, 0s, weather_.late_max);
  if (happens(random_, weather_.answer_late_ppm))
    fate.answer_delay = between(random_, 0s, weather_.late_max);
  return fate;
}

void NatsCluster::count(const nats::Message& request) {
  const std::string& subject = request.subject;
  if (const std::string stream = stream_of(subject); !stream.empty()) {
    see_append(stream, request);
  } else if (subject.starts_with("weir-log")) {
    counts_.add("entries");
    if (!holds(request, model_.stream(subject.substr(0, subject.find('.')))))
      counts_.add("entries_refused");
    if (!gateways_ && request.body.size() > model_.options().max_payload / 2)
      counts_.add("large_entries");
  } else if (subject.starts_with("weir-partitions")) {
    counts_.add("notes");
  } else if (subject.starts_with("weir-objects")) {
    counts_.add("snapshot_parts");
  } else if (subject.starts_with("$JS.API.STREAM.PURGE.weir-log")) {
    counts_.add("log_purges");
  } else if (subject.starts_with("$JS.API.STREAM.PURGE.kafka-")) {
    counts_.add("partition_purges");
  }
}

void NatsCluster::see_append(const std::string& stream, const nats::Message& request) {
  Appends& appends = appends_[stream];
  appends.bytes_max = std::max<std::uint64_t>(appends.bytes_max, request.body.size());
  const auto nonce = nats::find_header(request.headers, "Weir-Nonce");
  if (!nonce) return;
  if (foreigners_ && !mended_ && happens(random_, kIntrusionPpm)) intrude(stream);
  counts_.add(appends.nonces.emplace(*nonce).second ? "appends" : "appends_repeated");
  if (!holds(request, model_.stream(stream)))
    counts_.add("appends_refused");
  else if (nats::find_header(request.headers, "Weir-Copy-Of"))
    counts_.add("copies");
  plant_canary(stream, request);
}

void NatsCluster::plant_canary(const std::string& name, const nats::Message& request) {
  const nats::sim::Stream* stream = model_.stream(name);
  if (canary_ == Canary::condition_ignored && stream && !holds(request, stream))
    std::ignore = model_.append({.subject = request.subject, .body = BytesChain(request.body)});
  if (canary_ == Canary::stream_loses_append && stream && stream->last > 1 &&
      random_.below(200) == 0)
    model_.roll_back(name, stream->last - 1);
}

}  // namespace weir::sim

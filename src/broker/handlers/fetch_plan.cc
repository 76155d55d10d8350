#include "broker/handlers/fetch_plan.h"

#include "broker/access/resolve.h"
#include "broker/error_map.h"

namespace weir::broker::handlers {
namespace {

/// A barrier of a fetch may take longer than its max_wait, which is often below a round trip.
constexpr Duration kFetchBarrierMax = 10s;

ResolvedAsk resolve_one(const TopicView& topics, const Placement& placement, const FetchAsk& ask,
                        bool by_id) {
  const Lookup found =
      topics.find(by_id ? TopicKey(ask.key.id) : TopicKey(ask.key.name), ask.key.partition);
  return {ask, found.at,
          found ? placement.check_epoch(found.at, ask.current_leader_epoch) : found.error};
}

/// A newer state may know the partition, or the leader epoch that the client names.
bool is_doubtful(const ResolvedAsk& item) {
  return item.error != KafkaError::none && item.error != KafkaError::topic_authorization_failed;
}

Names names_in(const std::vector<FetchAsk>& asks) {
  Names names;
  for (const FetchAsk& ask : asks) {
    if (names.empty() || names.back().id != ask.key.id || names.back().name != ask.key.name)
      names.push_back({.name = ask.key.name, .id = ask.key.id});
    names.back().partitions.push_back(ask.key.partition);
  }
  return names;
}

/// Neighbouring partitions of a topic get different marks.
std::size_t mark_of(api::PartitionRef at) {
  const std::size_t of_topic = std::hash<std::string_view>()(as_text(at.topic.view()));
  return (of_topic + static_cast<std::size_t>(at.partition.value)) % kRedirectMarks;
}

/// Metadata does not carry the rack, so a consumer that has only a rack is sent on from here.
void redirect_to_rack(const Broker& broker, const RequestContext& context, const TopicView& topics,
                      std::vector<ResolvedAsk>& asks) {
  const Placement placement(broker.engine(), context.connection.listener, context.zone);
  if (context.zone.source != ZoneSource::rack || !placement.is_in_wrong_zone()) return;
  Redirects::Marks& marks = context.connection.redirects.marks(broker.loop().now());
  const Redirects::Marks before = marks;
  for (ResolvedAsk& item : asks) {
    if (!item.is_read() || before.test(mark_of(item.at))) continue;
    const Lookup found = topics.find(TopicKey(item.at.topic), item.at.partition.value);
    if (!found) continue;
    // Clients believe only the leader that an offset is out of range.
    const api::PartitionInfo info = topics.partition(found);
    if (item.ask.offset < info.start.value || item.ask.offset > info.end.value) continue;
    item.redirect = {placement.leader(item.at), info};
    marks.set(mark_of(item.at));
  }
}

}  // namespace

FetchSessionRequest session_request(const wire::FetchRequest& request, std::int16_t version) {
  const bool sessions = version >= 7;
  FetchSessionRequest out;
  out.uses_topic_ids = version >= 13;
  out.session_id = sessions ? request.session_id : 0;
  out.epoch = sessions ? request.session_epoch : -1;
  for (const auto& topic : request.topics)
    for (const auto& partition : topic.partitions)
      out.asks.push_back({.key = {topic.topic, topic.topic_id, partition.partition},
                          .offset = partition.fetch_offset,
                          .bytes_max = partition.partition_max_bytes,
                          .current_leader_epoch = partition.current_leader_epoch,
                          .last_fetched_epoch = partition.last_fetched_epoch});
  for (const auto& topic : request.forgotten_topics_data)
    for (std::int32_t partition : topic.partitions)
      out.forgotten.push_back({topic.topic, topic.topic_id, partition});
  return out;
}

rt::Task<std::vector<ResolvedAsk>> resolve_asks(Broker& broker, const RequestContext& context,
                                                const std::vector<FetchAsk>& asks) {
  const bool by_id = context.version >= 13;
  std::vector<ResolvedAsk> out;
  TopicView topics(Access(broker, context, broker.loop().now() + kFetchBarrierMax),
                   Operation::read);
  bool doubtful = false;
  {
    const Placement placement(broker.engine(), context.connection.listener, context.zone);
    for (const FetchAsk& ask : asks) {
      out.push_back(resolve_one(topics, placement, ask, by_id));
      doubtful |= is_doubtful(out.back());
    }
  }
  if (doubtful) co_await topics.refresh(names_in(asks));
  const Placement placement(broker.engine(), context.connection.listener, context.zone);
  for (ResolvedAsk& item : out) {
    if (!is_doubtful(item)) continue;
    item = resolve_one(topics, placement, item.ask, by_id);
    if (is_doubtful(item) && topics.barrier_failure())
      item.error = to_kafka(ApiClass::fetch, topics.barrier_failure()->code);
  }
  redirect_to_rack(broker, context, topics, out);
  co_return out;
}

void take_rack(const Broker& broker, RequestContext& context, const std::string& rack) {
  if (rack.empty() || rack.size() > kZoneBytesMax || context.zone.source > ZoneSource::rack) return;
  if (!context.zone.name || has_broker_in(broker.live_brokers(), rack))
    context.zone = {rack, ZoneSource::rack};
}

}  // namespace weir::broker::handlers

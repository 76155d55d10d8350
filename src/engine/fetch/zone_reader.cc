#include "engine/fetch/zone_reader.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "base/hash.h"

namespace weir::engine {

namespace {

/// Commits need room in the same links.
constexpr std::size_t kCallsMax = 32;
constexpr Duration kPassedOverFor = 5s;

Counter& fallbacks(Metrics& metrics, std::string_view reason) {
  return metrics.counter("weir_zone_fallbacks_total",
                         "Regions that were read from the store instead of the zone's holder",
                         "reason=\"" + std::string(reason) + "\"");
}

Result<StoredRegion> checked_answer(SharedBytes answer, api::PartitionRef at,
                                    const state::SpanInfo& span) {
  auto region = decode_region_answer(std::move(answer));
  if (!region) return fail(ErrorCode::corrupt, region.error().message);
  if (!find_region({region->known}, span, at))
    return fail(ErrorCode::corrupt, "the answer is about another span");
  WEIR_TRY(check_checksum(region->bytes.view(), region->known));
  return region;
}

}  // namespace

ZoneReader::ZoneReader(ZoneHolder::Parts parts, Roster& roster, Logger& logger)
    : loop_(parts.loop),
      follower_(parts.follower),
      roster_(roster),
      logger_(logger),
      holder_(parts),
      call_ended_(parts.loop),
      received_(parts.metrics.counter("weir_zone_received_regions_total",
                                      "Regions that came from another broker of the zone")),
      refused_(fallbacks(parts.metrics, "refused")),
      unanswered_(fallbacks(parts.metrics, "unanswered")),
      rejected_(fallbacks(parts.metrics, "wrong")) {
  if (roster.mesh() == nullptr) return;
  roster.mesh()->serve(peers::Kind::region, [this](Incarnation, SharedBytes message) {
    return holder_.answer(std::move(message));
  });
}

std::optional<Incarnation> ZoneReader::holder_of(const state::ObjectRef& object) {
  if (follower_.state().brokers().size() < 2) return std::nullopt;
  std::erase_if(passed_over_until_, [&](const auto& one) { return one.second <= loop_.now(); });
  std::vector<const api::BrokerInfo*> brokers = roster_.neighbours();
  std::erase_if(brokers, [&](const api::BrokerInfo* broker) {
    return passed_over_until_.contains(broker->incarnation);
  });
  if (brokers.empty()) return std::nullopt;
  if (object.is_inline) return brokers.front()->incarnation;
  const std::string name = segment_name(object);
  const auto weight = [&](const api::BrokerInfo* broker) {
    return rendezvous_weight(as_bytes(name), broker->incarnation.view());
  };
  return std::ranges::max(brokers, {}, weight)->incarnation;
}

void ZoneReader::offer(const state::EntryView& entry) {
  if (entry.inline_bytes == 0) return;
  state::ObjectRef object;
  object.is_inline = true;
  if (holder_of(object) == roster_.self()) holder_.keep(entry);
}

rt::Task<std::optional<ZoneReader::Found>> ZoneReader::read(api::PartitionRef at,
                                                            state::SpanInfo span) {
  const std::optional<Incarnation> holder =
      holder_.is_shared(span) ? holder_of(span.object) : std::nullopt;
  if (!holder) co_return std::nullopt;
  const bool is_own = *holder == roster_.self();
  auto region = co_await (is_own ? holder_.region(at, span) : ask_in_turn(*holder, at, span));
  if (region) {
    if (!is_own) received_.add();
    co_return Found{std::move(*region), *holder};
  }
  const Error& error = region.error();
  if (is_own || error.is(ErrorCode::precondition)) {
    refused_.add();
  } else if (error.is(ErrorCode::corrupt)) {
    reject(*holder, error);
  } else {
    unanswered_.add();
    if (error.is(ErrorCode::timed_out)) pass_over(*holder, error);
  }
  co_return std::nullopt;
}

rt::Task<Result<StoredRegion>> ZoneReader::ask_in_turn(Incarnation holder, api::PartitionRef at,
                                                       state::SpanInfo span) {
  const MonoTime deadline = loop_.now() + kWaitMax;
  const RegionKey key = RegionKey::of(span.object, kWholeObject);
  if (const auto under_way = first_questions_.find(key); under_way != first_questions_.end()) {
    const std::shared_ptr<FirstQuestion> first = under_way->second;
    while (!first->ended) co_await first->answered.wait();  // Its deadline is earlier than ours.
    co_return co_await ask(holder, at, span, deadline);
  }
  const auto first = std::make_shared<FirstQuestion>(loop_);
  first_questions_.emplace(key, first);
  auto region = co_await ask(holder, at, span, deadline);
  first_questions_.erase(key);
  first->ended = true;
  first->answered.notify_all();
  co_return region;
}

rt::Task<Result<StoredRegion>> ZoneReader::ask(Incarnation holder, api::PartitionRef at,
                                               state::SpanInfo span, MonoTime deadline) {
  while (calls_ >= kCallsMax && loop_.now() < deadline) co_await call_ended_.wait_until(deadline);
  if (loop_.now() >= deadline || passed_over_until_.contains(holder)) {
    call_ended_.notify_one();
    co_return fail(ErrorCode::unavailable, "earlier questions were not answered");
  }
  ++calls_;
  auto answer = co_await roster_.mesh()->call(
      holder, peers::Kind::region, encode_region_question({at, span.base, follower_.next()}),
      deadline);
  --calls_;
  call_ended_.notify_one();
  if (!answer) co_return std::unexpected(answer.error());
  co_return checked_answer(std::move(*answer), at, span);
}

void ZoneReader::reject(Incarnation holder, const Error& why) {
  rejected_.add();
  pass_over(holder, why);
}

void ZoneReader::pass_over(Incarnation holder, const Error& why) {
  if (holder == roster_.self()) return;
  if (passed_over_until_.try_emplace(holder, loop_.now() + kPassedOverFor).second)
    logger_.warn("holder_passed_over", {{"broker", to_hex(holder.view())}, {"error", why.message}});
}

}  // namespace weir::engine

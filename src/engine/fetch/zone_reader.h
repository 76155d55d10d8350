// ZoneReader: gets regions of the tail from the one broker of the zone that reads their object.
//
// The holder of a segment is the reachable broker of the zone with the greatest rendezvous weight
// for its name. That of an entry is the first registered one, which in the sequencer's zone has
// written it. Brokers may disagree about a holder, which costs a request. The writer of a segment
// has no special role: clients of its zone produce and consume a partition at the same leader,
// whose cache has these records.
//
// A holder that is slow or sends wrong bytes is passed over for a few seconds.
// Used on the engine's loop; the parts outlive it.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <unordered_map>

#include "base/log.h"
#include "engine/fetch/zone_holder.h"
#include "engine/log/roster.h"

namespace weir::engine {

class ZoneReader {
 public:
  /// This also makes the mesh answer other brokers, so it must not have started.
  ZoneReader(ZoneHolder::Parts parts, Roster& roster, Logger& logger);

  struct Found {
    StoredRegion region;
    Incarnation holder;
  };
  /// Returns a region that matches the span and its checksum, in memory that others may share.
  /// Returns nothing if the caller should read the store.
  rt::Task<std::optional<Found>> read(api::PartitionRef at, state::SpanInfo span);
  /// Notes that what a holder sent is not what the log describes.
  void reject(Incarnation holder, const Error& why);
  /// Offers an entry that was just folded, with or without its records.
  void offer(const state::EntryView& entry);

  /// How long a broker waits for a holder before it reads the store.
  static constexpr Duration kWaitMax = 2s;

 private:
  /// The first question about an object waits for the store. The others wait here, not in the link.
  struct FirstQuestion {
    explicit FirstQuestion(rt::Loop& loop) : answered(loop) {}
    rt::Event answered;
    bool ended = false;
  };

  /// Returns nothing if this broker is alone in the cluster, or has no zone or no links.
  std::optional<Incarnation> holder_of(const state::ObjectRef& object);
  rt::Task<Result<StoredRegion>> ask_in_turn(Incarnation holder, api::PartitionRef at,
                                             state::SpanInfo span);
  rt::Task<Result<StoredRegion>> ask(Incarnation holder, api::PartitionRef at, state::SpanInfo span,
                                     MonoTime deadline);
  void pass_over(Incarnation holder, const Error& why);

  rt::Loop& loop_;
  Follower& follower_;
  Roster& roster_;
  Logger& logger_;
  ZoneHolder holder_;
  /// Those who wait for a question keep it alive after it has left the table.
  std::unordered_map<RegionKey, std::shared_ptr<FirstQuestion>, RegionKeyHash> first_questions_;
  std::map<Incarnation, MonoTime> passed_over_until_;
  std::size_t calls_ = 0;
  rt::Event call_ended_;
  Counter& received_;
  Counter& refused_;
  Counter& unanswered_;
  Counter& rejected_;
};

}  // namespace weir::engine

// The parts of Checker that judge compacted partitions.
#include <algorithm>

#include "tests/sim/checker.h"

namespace weir::sim {

/// What a reader of a compacted partition did not find.
void Checker::take_poll(Log& log, const Poll& poll) {
  Offset from = poll.asked;
  for (const Seen& seen : poll.records) {
    log.compacted.missing(from, seen.offset, records_sent_, poll.now_ms);
    from = std::max(from, seen.offset.next());
    if (poll.final) log.compacted.present(seen.offset);
  }
  log.compacted.missing(from, poll.next, records_sent_, poll.now_ms);
  log.committed_end = std::max(log.committed_end, poll.next);
}

void Checker::report_compacted(PartitionRef at, CompactedView::Fault fault, Offset where) {
  using Fault = CompactedView::Fault;
  std::string text = name_of(at) + ": offset " + std::to_string(where.value);
  switch (fault) {
    case Fault::value_gone:
      return report(Violation::lost, text + " held the latest value of its key and is gone");
    case Fault::tombstone_gone:
      return report(Violation::tombstone_gone, text + " held a young tombstone and is gone");
    case Fault::came_back:
      return report(Violation::resurrected, text + " was gone and is there again");
    case Fault::stale_value:
      return report(Violation::resurrected,
                    text + " is there although a later record of its key is gone");
    case Fault::twice:
      return report(Violation::uncompacted,
                    text + " is there although a later record of its key is clean, too");
  }
}

void Checker::finish_compacted(const std::vector<std::vector<std::uint32_t>>& counts) {
  for (const auto& [at, log] : logs_) {
    if (!log.compacted.drops() || !topic_exists(at.topic) || !log.end) continue;
    std::vector<KeyedRecord> elsewhere;
    for (std::size_t s = 0; s < streams_.size(); ++s)
      for (std::size_t n = 0; streams_[s].at == at && n < streams_[s].records.size(); ++n)
        // Without sequences a retry may have put it there once more, unseen.
        if (counts[s][n] == 0 || streams_[s].retries == Retries::plain)
          elsewhere.push_back(streams_[s].records[n].keyed);
    auto record = [&log, this](Offset offset) -> std::optional<KeyedRecord> {
      const auto found = log.cells.find(offset);
      if (found == log.cells.end()) return std::nullopt;
      return streams_[found->second.stream].records[found->second.number].keyed;
    };
    // A delete horizon may be set by the slowest clock, and be over by the fastest.
    log.compacted.finish(record, elsewhere, clock_most_ms_ - clock_least_ms_ + kClockGainMs,
                         [&, ref = at](CompactedView::Fault fault, Offset where) {
                           report_compacted(ref, fault, where);
                         });
  }
}

}  // namespace weir::sim

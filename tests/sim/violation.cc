#include "tests/sim/violation.h"

namespace weir::sim {

std::string_view to_string(Violation kind) {
  switch (kind) {
    case Violation::lost: return "lost";
    case Violation::duplicate: return "duplicate";
    case Violation::reordered: return "reordered";
    case Violation::altered: return "altered";
    case Violation::two_values: return "two_values";
    case Violation::hole: return "hole";
    case Violation::skipping_poll: return "skipping_poll";
    case Violation::withdrawn: return "withdrawn";
    case Violation::stale_refusal: return "stale_refusal";
    case Violation::stale_end: return "stale_end";
    case Violation::wrong_refusal: return "wrong_refusal";
    case Violation::corrupt: return "corrupt";
    case Violation::digest: return "digest";
    case Violation::halted: return "halted";
    case Violation::missing: return "missing";
    case Violation::leaked: return "leaked";
    case Violation::kept: return "kept";
    case Violation::stuck: return "stuck";
    case Violation::unloadable: return "unloadable";
    case Violation::unfit_store: return "unfit store";
    case Violation::wrong_time: return "wrong time";
    case Violation::stranger_served: return "stranger served";
    case Violation::resurrected: return "resurrected";
    case Violation::tombstone_gone: return "tombstone gone";
    case Violation::uncompacted: return "uncompacted";
    case Violation::two_owners: return "two owners";
    case Violation::offset_back: return "offset back";
    case Violation::skipped_work: return "skipped work";
    case Violation::fenced_commit: return "fenced commit";
    case Violation::committed_twice: return "committed twice";
    case Violation::expired_alive: return "expired alive";
    case Violation::torn_output: return "torn output";
    case Violation::dirty_read: return "dirty read";
    case Violation::aborted_read: return "aborted read";
    case Violation::torn_transaction: return "torn transaction";
    case Violation::wrong_last_stable: return "wrong last stable offset";
    case Violation::zombie_served: return "zombie served";
    case Violation::wrong_sum: return "wrong sum";
    case Violation::cycle: return "cycle";
  }
  return "?";
}

}  // namespace weir::sim

#include "app/ring_dump.h"

#include <unistd.h>
#include <atomic>

#include "base/ensure.h"

namespace weir::app {

namespace {

/// A dying broker prints this ring. It is global because the ENSURE hook takes no context.
std::atomic<const DecisionRing*> ring_to_dump{nullptr};

void dump_ring(const char*, const char*, int) {
  if (const DecisionRing* ring = ring_to_dump.load()) ring->dump(STDERR_FILENO);
}

}  // namespace

void set_ring_to_dump(const DecisionRing* ring) {
  ring_to_dump.store(ring);
  set_ensure_hook(ring ? dump_ring : nullptr);
}

}  // namespace weir::app

#include "engine/store_defaults.h"

namespace weir::engine {

namespace {

/// Each entry costs a request, vouchers too (docs/adr/0013-flush-policy.md).
void pay_for_requests(Options& out) {
  out.beat.on = true;
  out.flush_interval_min = 150ms;
  out.flush_interval_max = 500ms;
  out.flights_max = 64;
  out.session_timeout = 30s;
  out.poll_busy = 200ms;
  out.poll_idle = 1min;
  out.tail_check = 2min;
}

bool is_free(objstore::StoreKind kind) {
  return kind == objstore::StoreKind::local || kind == objstore::StoreKind::nats;
}

void suit_prices(objstore::StoreKind store, objstore::StoreKind log, Options& out) {
  if (is_free(store) && is_free(log)) return;
  pay_for_requests(out);
  if (log == objstore::StoreKind::s3 || log == objstore::StoreKind::gcs) {
    out.inline_bytes = 640u << 10;
  } else {
    // Such a log answers in a tenth of the time, for a fifth of the price at most.
    out.beat.inline_length = 50ms;
    out.beat.gathering = 10ms;
  }
  if (is_free(log)) {
    // Only uploads are paid for.
    out.beat.entries_cost = false;
    out.session_timeout = 9s;
    out.poll_idle.reset();
    out.poll_busy = 100ms;
  }
}

}  // namespace

void suit_stores(objstore::StoreKind store, objstore::StoreKind log, Options& out) {
  suit_prices(store, log, out);
  if (log != objstore::StoreKind::nats) return;
  // A look at the log is one small message each way.
  out.poll_busy = 10ms;
  out.poll_quiet = 250ms;
  out.tail_check = 5s;
}

}  // namespace weir::engine

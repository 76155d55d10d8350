// Certificates: the TLS of every listener, kept up with its files.
//
// The files are read again every few seconds and compared by their contents, so it does not matter
// how they are replaced. Files that cannot be used leave the old certificate in force. It lives on
// the main loop and outlives the listeners. Tests: tests/e2e/test_tls.py.
#pragma once

#include <list>
#include <string>

#include "app/tls_settings.h"
#include "base/metrics.h"
#include "broker/tls_entry.h"
#include "rt/event.h"
#include "rt/workers.h"

namespace weir::app {

class Certificates {
 public:
  struct Parts {
    rt::Loop& loop;
    rt::Workers& workers;
    Metrics& metrics;
    Logger& logger;
  };
  explicit Certificates(Parts parts) : parts_(parts), stop_wanted_(parts.loop) {}

  /// Loads the TLS of all listeners and of the admin pages. Errors say what to change.
  Result<void> load(const BrokerOptions& options, const broker::config::StaticValues& given);
  /// Returns null for a listener without TLS.
  const broker::ListenerTls* of(std::string_view listener) const;
  const rt::tls::CurrentContext* of_admin() const { return admin_; }

  /// Swaps certificates and warns of their end until `stop`.
  rt::Task<void> watch();
  void stop();

 private:
  struct Watched {
    std::string listener;
    TlsSettings settings;
    rt::tls::Material in_force;
    std::unique_ptr<broker::ListenerTls> tls;
    Gauge& days_left;
    /// What was wrong with the files at the last look, and for how many looks in a row.
    std::string problem = {};
    int problem_looks = 0;
    std::optional<MonoTime> warned_at = {};
  };
  Result<void> add(const TlsOptions& own, const broker::config::StaticValues& given,
                   const ListenOption& listener);
  rt::Task<void> refresh(Watched& watched);
  void report_expiry(Watched& watched) const;

  Parts parts_;
  std::list<Watched> watched_;
  const rt::tls::CurrentContext* admin_ = nullptr;
  bool stopping_ = false;
  rt::Event stop_wanted_;
};

}  // namespace weir::app

#include "app/issuer_access.h"

#include <algorithm>

namespace weir::app {

IssuerAccess::IssuerAccess(const broker::SignInOptions& options,
                           const cli::Environment& environment) {
  const bool needs_web = std::ranges::any_of(options.listeners, [](const auto& entry) {
    return entry.second.oauth && !entry.second.oauth->keys_file;
  });
  if (!needs_web) return;
  const auto authorities = environment.find("SSL_CERT_FILE");
  thread_ = std::make_unique<rt::asio::LoopThread>("jwks");
  web_ = std::make_unique<http::curl::CurlClient>(
      thread_->loop(), http::curl::CurlOptions{
                           .ca_file = authorities == environment.end() ? "" : authorities->second});
}

rt::Task<void> IssuerAccess::stop(rt::Loop& home) {
  if (!web_) co_return;
  co_await rt::resume_on(web_->loop());
  co_await web_->stop();
  co_await rt::resume_on(home);
}

}  // namespace weir::app

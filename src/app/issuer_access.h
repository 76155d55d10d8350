// IssuerAccess: the real files and the real HTTP client through which an issuer's keys are read.
//
// The client has a thread of its own, because a TLS handshake would hold up the engine's loop. Both
// exist only if a listener needs them. Tests: tests/e2e/test_sign_in.py.
#pragma once

#include <memory>

#include "broker/sign_in/issuer_keys.h"
#include "cli/settings.h"
#include "http/curl/curl_client.h"
#include "rt/asio/file_system.h"
#include "rt/asio/loop_thread.h"

namespace weir::app {

class IssuerAccess {
 public:
  /// The variable SSL_CERT_FILE names the authorities to trust instead of the system's.
  IssuerAccess(const broker::SignInOptions& options, const cli::Environment& environment);

  broker::KeySources sources() { return {.web = web_.get(), .files = &files_}; }
  /// Gives up a fetch that is under way, and resumes on `home`. It must end before destruction.
  rt::Task<void> stop(rt::Loop& home);

 private:
  rt::asio::PosixFileSystem files_;
  std::unique_ptr<rt::asio::LoopThread> thread_;
  std::unique_ptr<http::curl::CurlClient> web_;
};

}  // namespace weir::app

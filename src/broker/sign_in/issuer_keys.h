// IssuerKeys: the current keys of an issuer of tokens, from a file or a URL.
//
// They are fetched at an interval, and also when a token fits none of them, because that is how a
// rotation shows. Clients cannot make that happen more often than kKeyFetchGapMin. While the source
// is away, the last keys stay in force. It is used on the engine's loop. Tests: oauth_test.cc.
#pragma once

#include <memory>
#include <string>

#include "auth/key_set.h"
#include "broker/broker.h"
#include "broker/sign_in/options.h"
#include "http/client.h"
#include "rt/event.h"
#include "rt/files.h"

namespace weir::broker {

/// Each of these may be null if no listener has a URL that needs it.
struct KeySources {
  http::Client* web = nullptr;
  rt::FileSystem* files = nullptr;
};

class IssuerKeys {
 public:
  /// All that the arguments refer to outlives this object.
  IssuerKeys(const BrokerParts& parts, KeySources sources, const OAuthOptions& options);

  /// Runs until `stop` has been called and a fetch that is under way has ended.
  rt::Task<void> run();
  void stop();

  /// The set is empty before the first fetch. It is shared because a worker may still be using it
  /// when it is replaced, which happens only if the issuer's text changes.
  std::shared_ptr<const auth::KeySet> keys() const { return keys_; }
  /// Waits for a fetch that begins after this call, and says whether that succeeded in time.
  rt::Task<bool> refresh(MonoTime deadline);

 private:
  rt::Task<Result<std::string>> fetch();
  rt::Task<Result<void>> load();

  rt::Loop& loop_;
  rt::Workers& workers_;
  Logger& log_;
  Counter& failures_;
  KeySources sources_;
  const OAuthOptions& options_;
  std::string text_;
  std::shared_ptr<const auth::KeySet> keys_ = std::make_shared<auth::KeySet>();
  /// The last fetch that has ended began at this time.
  MonoTime last_began_ = MonoTime::min();
  bool failing_ = false;
  bool wanted_ = false;
  bool stopping_ = false;
  rt::Event wake_;
  rt::Event fetched_;
};

}  // namespace weir::broker

// Accounts: what a name that a client claims stands for.
//
// Every name has an account, so that no answer tells whether a user exists: that of an unknown name
// holds a decoy. Accounts hand out grants, and withdraw them when their record is deleted.
// It is used on the engine's loop. Tests: sign_in_test.cc.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>

#include "api/security.h"
#include "auth/decoys.h"
#include "broker/sign_in/identity.h"

namespace weir::broker {

struct Account {
  auth::Credential credential;
  /// Whoever knows the password has this identity. A decoy has none.
  std::optional<Identity> identity;
};

class Accounts {
 public:
  struct Keys {
    /// This key makes the decoys for as long as the cluster has none for them.
    Secret own_decoy_key;
    /// Only delegation tokens that were made with this key count.
    Secret token_key;
  };
  Accounts(const api::SecurityApi& security, Keys keys)
      : security_(security), keys_(std::move(keys)), decoys_(keys_.own_decoy_key) {}

  Account of_user(auth::CredentialName name);
  /// The name is the id of a delegation token.
  Account of_token(auth::CredentialName name, WallMillis now);
  /// Rises whenever a look-up may have another result.
  std::uint64_t version() const;
  void withdraw_lost_grants();

 private:
  /// A grant rests on the record of this kind and key, while that has this serial.
  using Ground = std::tuple<api::SecurityKind, std::string, std::uint64_t>;
  std::shared_ptr<const Grant> grant_on(Ground ground);
  bool stands(const Ground& ground) const;
  const auth::Decoys& decoys();

  const api::SecurityApi& security_;
  Keys keys_;
  auth::Decoys decoys_;
  std::uint64_t decoys_version_ = 0;
  /// There is at most one grant per record, and they are shared for the reason in identity.h.
  std::map<Ground, std::shared_ptr<Grant>> grants_;
  std::uint64_t grants_version_ = 0;
};

}  // namespace weir::broker

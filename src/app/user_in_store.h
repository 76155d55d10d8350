// `weir user create NAME --store URL`: creates a user without a broker, or gives it a new password.
//
// The process joins the cluster for a moment, as a broker that serves and maintains nothing, so
// real brokers may be running. It founds an empty store with rights on.
#pragma once

#include <optional>
#include <string>

#include "base/result.h"
#include "base/secret.h"
#include "cli/settings.h"

namespace weir::app {

struct UserInStore {
  std::string name;
  Secret password;
  std::string store_url;
  std::optional<std::string> log_url;
  /// A new cluster gets this id, and an existing one must have it.
  std::optional<std::string> cluster_id;
};

/// Blocks, and runs a loop of its own. Returns lines that tell a person what was done. The
/// environment often holds the credentials for the store.
Result<std::string> create_user_in_store(const UserInStore& user,
                                         const cli::Environment& environment);

}  // namespace weir::app

// SecurityApi: users, rights, quotas and tokens, as far as an engine knows them.
//
// An engine keeps them as records of bytes, sorted by kind and key, and orders their changes like
// all others. It does not look inside: `auth/` has the layouts (docs/formats/security.md) and the
// rules. All calls are made on the engine's loop, and references are valid until control returns to
// that loop. Values may be secret, so they are never logged or shown.
// Tests: state/security/security_golden_test.cc, engine/cluster/cluster_core_test.cc.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/outcome.h"
#include "base/time.h"
#include "rt/task.h"

namespace weir::api {

/// The numbers are stored.
enum class SecurityKind : std::uint8_t {
  /// Whether rights are checked, and who the super users are.
  rights = 1,
  credential = 2,
  acl = 3,
  quota = 4,
  token = 5,
  /// The load that brokers report in order to share the quotas of the cluster.
  load = 6,
  /// Random keys that all brokers share.
  secret = 7,
};
inline constexpr std::size_t kSecurityKinds = 7;
/// Rights are checked while a record of the kind `rights` has this key.
inline constexpr std::string_view kRightsChecked = "checked";

/// The fold applies these limits, so a change takes a new feature level. The total counts keys,
/// values and kSecurityRecordBytes for each record.
inline constexpr std::size_t kSecurityKeyBytesMax = 2'048;
inline constexpr std::size_t kSecurityValueBytesMax = 65'536;
inline constexpr std::size_t kSecurityRecordBytes = 64;
inline constexpr std::size_t kSecurityBytesMax = std::size_t{32} << 20;

using SecurityRecords = std::map<std::string, std::string, std::less<>>;

/// Changes that happen together or not at all.
struct SecurityChange {
  /// A write without a value deletes the record, which need not exist.
  struct Write {
    SecurityKind kind;
    std::string key;
    std::optional<std::string> value;
  };
  /// Nothing changes unless the kind still has this version.
  struct Guard {
    SecurityKind kind;
    std::uint64_t version = 0;
  };
  std::vector<Write> writes;
  std::vector<Guard> guards;
};

class SecurityApi {
 public:
  virtual ~SecurityApi() = default;

  virtual const SecurityRecords& records(SecurityKind kind) const = 0;
  /// Counts the writes that changed a record of this kind. It is 0 only if there never was one.
  virtual std::uint64_t version(SecurityKind kind) const = 0;
  /// Refusals: unsupported_level below feature level 2, guard_mismatch, limit_reached, malformed.
  virtual rt::Task<Outcome> change(SecurityChange change, MonoTime deadline) = 0;
};

}  // namespace weir::api

// Rights: gives the target the source's ACLs, if the source has any.
//
// If all topics are mirrored, all ACLs are copied. Otherwise it is those that bear on a copied
// topic or group. An ACL is copied once in a run, so one that is deleted on the target stays
// deleted. One that this run has created is deleted when the source loses it. The copy outlives
// this.
//
// Tests: selection_test.cc, tests/migrate.
#pragma once

#include <map>
#include <set>
#include <string>

#include "client/acl_admin.h"
#include "mirror/copy.h"

namespace weir::mirror {

/// Whether an ACL applies to one of these names, whatever its type.
bool bears_on(const auth::Acl& acl, const std::set<std::string>& names);

class Rights {
 public:
  explicit Rights(Copy& copy) : copy_(copy) {}

  /// `groups` are the copied ones. Passing faults go to the copy.
  rt::Task<void> refresh(const std::set<std::string>& groups);
  std::size_t failures() const { return failures_; }

 private:
  using Acls = std::map<std::string, auth::Acl>;
  rt::Task<Result<void>> apply(Acls fresh, std::vector<auth::Acl> revoked);

  Copy& copy_;
  /// Both are by the ACLs' keys.
  std::set<std::string> seen_;
  Acls created_;
  std::size_t failures_ = 0;
};

}  // namespace weir::mirror

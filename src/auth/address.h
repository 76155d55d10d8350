// Addresses in ACLs and quotas are text, and one IPv6 address has many spellings.
//
// Tests: acl_test.cc.
#pragma once

#include <string>
#include <string_view>

namespace weir::auth {

/// Spells an IPv6 address as Java does, with all eight groups and no zone, and an IPv4 address
/// inside one as IPv4. Any other text stays as it is.
std::string canonical_address(std::string_view text);

}  // namespace weir::auth

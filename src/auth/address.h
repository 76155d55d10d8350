// Addresses in ACLs and quotas are text, and one IPv6 address has many spellings.
//
// Tests: acl_test.cc, quota_test.cc.
#pragma once

#include <string>
#include <string_view>

namespace weir::auth {

/// Spells an IPv6 address as Java does, with all eight groups and no zone, and an IPv4 address
/// inside one as IPv4. Any other text stays as it is.
std::string canonical_address(std::string_view text);
/// Whether the text is an IPv4 or IPv6 address in that spelling.
bool is_canonical_address(std::string_view text);

}  // namespace weir::auth

// AddressRange: a block of IP addresses in CIDR notation (RFC 4632, RFC 4291).
//
// An IPv4 address is the same as its mapped IPv6 form, since a listener on both families reports
// either. A range holds addresses of one family only, so `::/0` has no IPv4 client.
// Tests: zone_map_test.cc.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/result.h"

namespace weir::broker {

struct IpAddress {
  bool is_v4 = false;
  /// The bytes are in network order; IPv4 uses the first four.
  std::array<std::uint8_t, 16> bytes{};

  static std::optional<IpAddress> parse(std::string_view text);
  friend bool operator==(const IpAddress&, const IpAddress&) = default;
};

class AddressRange {
 public:
  /// Parses `ADDRESS/BITS`, or one address. Errors: invalid_argument, with a message that continues
  /// a sentence about the text.
  static Result<AddressRange> parse(std::string_view text);

  bool contains(const IpAddress& address) const;
  std::size_t prefix_bits() const { return prefix_bits_; }
  friend bool operator==(const AddressRange&, const AddressRange&) = default;

 private:
  AddressRange(IpAddress first, std::size_t bits) : first_(first), prefix_bits_(bits) {}

  IpAddress first_;
  std::size_t prefix_bits_;
};

}  // namespace weir::broker

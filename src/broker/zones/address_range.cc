#include "broker/zones/address_range.h"

#include <algorithm>
#include <charconv>
#include <string>

#include "auth/address.h"

namespace weir::broker {
namespace {

constexpr std::size_t kV4Bits = 32;
constexpr std::size_t kV6Bits = 128;

IpAddress masked(IpAddress address, std::size_t bits) {
  for (std::uint8_t& byte : address.bytes) {
    const std::size_t kept = std::min<std::size_t>(bits, 8);
    byte &= static_cast<std::uint8_t>(0xff00U >> kept);
    bits -= kept;
  }
  return address;
}

}  // namespace

std::optional<IpAddress> IpAddress::parse(std::string_view text) {
  const std::string canonical = auth::canonical_address(text);
  if (!auth::is_canonical_address(canonical)) return std::nullopt;
  IpAddress out{.is_v4 = !canonical.contains(':')};
  std::size_t filled = 0;
  for (std::string_view rest = canonical; !rest.empty();) {
    const std::string_view digits = rest.substr(0, rest.find_first_of(".:"));
    std::uint16_t number = 0;
    std::from_chars(std::to_address(digits.begin()), std::to_address(digits.end()), number,
                    out.is_v4 ? 10 : 16);
    if (!out.is_v4) out.bytes.at(filled++) = static_cast<std::uint8_t>(number >> 8U);
    out.bytes.at(filled++) = static_cast<std::uint8_t>(number);
    rest.remove_prefix(std::min(rest.size(), digits.size() + 1));
  }
  return out;
}

Result<AddressRange> AddressRange::parse(std::string_view text) {
  const std::size_t slash = text.find('/');
  const std::optional<IpAddress> first = IpAddress::parse(text.substr(0, slash));
  if (!first) return fail(ErrorCode::invalid_argument, "has no IPv4 or IPv6 address");
  const std::size_t bits_max = first->is_v4 ? kV4Bits : kV6Bits;
  if (slash == std::string_view::npos) return AddressRange(*first, bits_max);
  const std::string_view digits = text.substr(slash + 1);
  const char* const end = std::to_address(digits.end());
  std::size_t bits = 0;
  const auto [stop, problem] = std::from_chars(std::to_address(digits.begin()), end, bits);
  if (problem != std::errc() || stop != end || bits > bits_max)
    return fail(ErrorCode::invalid_argument,
                "needs a prefix length from 0 to " + std::to_string(bits_max));
  if (masked(*first, bits) != *first)
    return fail(ErrorCode::invalid_argument,
                "has bits set beyond its prefix; write the first address of the range");
  return AddressRange(*first, bits);
}

bool AddressRange::contains(const IpAddress& address) const {
  return masked(address, prefix_bits_) == first_;
}

}  // namespace weir::broker

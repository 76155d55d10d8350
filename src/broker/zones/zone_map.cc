#include "broker/zones/zone_map.h"

#include <algorithm>

namespace weir::broker {

bool ZoneMap::add_listener(const std::string& listener, const std::string& zone) {
  return listeners_.emplace(listener, zone).first->second == zone;
}

bool ZoneMap::add_range(const AddressRange& range, const std::string& zone) {
  for (const auto& [known, its_zone] : ranges_)
    if (known == range) return its_zone == zone;
  const auto wider = std::ranges::find_if(
      ranges_, [&](const auto& known) { return known.first.prefix_bits() < range.prefix_bits(); });
  ranges_.emplace(wider, range, zone);
  return true;
}

ClientZone ZoneMap::zone_of(std::string_view listener, const rt::Endpoint& peer) const {
  if (const auto found = listeners_.find(listener); found != listeners_.end())
    return {found->second, ZoneSource::listener};
  const std::optional<IpAddress> address =
      ranges_.empty() ? std::nullopt : IpAddress::parse(peer.host);
  if (!address) return {};
  for (const auto& [range, zone] : ranges_)
    if (range.contains(*address)) return {zone, ZoneSource::address};
  return {};
}

}  // namespace weir::broker

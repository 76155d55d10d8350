// ZoneMap: the zones that an operator has given to listeners and to ranges of addresses.
//
// It serves clients that say nothing of themselves. It is filled at the start and then only read,
// once for each connection, on any thread.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/zones/address_range.h"
#include "broker/zones/hint.h"
#include "rt/stream.h"

namespace weir::broker {

class ZoneMap {
 public:
  /// These return false, and change nothing, if the listener or range has another zone already.
  bool add_listener(const std::string& listener, const std::string& zone);
  bool add_range(const AddressRange& range, const std::string& zone);

  /// A listener's zone comes before that of an address, and a narrow range before a wide one.
  ClientZone zone_of(std::string_view listener, const rt::Endpoint& peer) const;

 private:
  std::map<std::string, std::string, std::less<>> listeners_;
  /// The longest prefix is first.
  std::vector<std::pair<AddressRange, std::string>> ranges_;
};

}  // namespace weir::broker

// The zone of a client, and the hint at it that a client id may hold.
//
// Several vendors made clients put `key=value` items into `client.id`, each with its own key and
// separators. All of them are understood, so that a client needs no change. A hint never fails a
// request and never grants anything.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace weir::broker {

/// Where a client's zone comes from. A later source overrides an earlier one.
enum class ZoneSource : std::uint8_t { none, address, listener, rack, client_id };
/// Names the setting that a person would have to correct.
std::string_view to_string(ZoneSource source);

struct ClientZone {
  std::optional<std::string> name;
  ZoneSource source = ZoneSource::none;
};

/// Returns the value of the first item whose key is zone, zone_id, ws_az, warpstream_az, automq_az
/// or diskless_az, unless it is empty or too long. Blanks or any of `,;&|` separate the items.
std::optional<std::string> zone_of_client_id(std::string_view client_id);

}  // namespace weir::broker

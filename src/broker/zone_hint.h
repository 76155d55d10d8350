// The zone that a client says it is in, inside its client id.
//
// Several vendors made clients put `key=value` items into `client.id`, each with its own key and
// separators. All of them are understood, so that a client needs no change. A hint never fails a
// request and never grants anything.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace weir::broker {

/// Returns the value of the first item whose key is zone, zone_id, ws_az, warpstream_az, automq_az
/// or diskless_az, unless it is empty or too long. Blanks or any of `,;&|` separate the items.
std::optional<std::string> zone_of_client_id(std::string_view client_id);

}  // namespace weir::broker

// How an object lies in a stream: as parts, and a head that names them. Pure.
//
// docs/formats/nats-streams.md describes it. Tests: nats_store_test.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"

namespace weir::objstore::nats_layout {

/// Every part but the last has this size, which any usable server takes.
inline constexpr std::size_t kPartBytes = 512u << 10;

struct Head {
  /// This random word tells the parts of this version of the object from those of any other.
  std::string upload;
  std::uint64_t size = 0;
  std::uint32_t crc32c = 0;
};
std::string encode_head(const Head& head);
/// Fails with `corrupt`.
Result<Head> decode_head(std::string_view text);

std::string head_subject(std::string_view stream, std::string_view name);
/// `part` is a number, or `*` for all of them.
std::string part_subject(std::string_view stream, std::string_view name, std::string_view upload,
                         std::string_view part);

/// What a subject says. That of a head has no upload.
struct Owner {
  std::string name;
  std::string upload;

  friend auto operator<=>(const Owner&, const Owner&) = default;
};
/// Returns nothing for a subject that is neither a head's nor a part's.
std::optional<Owner> owner_of(std::string_view subject);

}  // namespace weir::objstore::nats_layout

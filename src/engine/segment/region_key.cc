#include "engine/segment/region_key.h"

namespace weir::engine {

RegionKey RegionKey::of(const state::ObjectRef& object, std::uint64_t first_byte) {
  if (object.is_inline) return {object.position.value, object.nonce_tag, ~0ull, first_byte};
  return {object.born.value, object.writer.low64(), object.counter, first_byte};
}

std::size_t RegionKeyHash::operator()(const RegionKey& key) const noexcept {
  std::uint64_t h = key.position * 0x9e3779b97f4a7c15u;
  h = (h ^ key.tag) * 0xd6e8feb86659fd93u;
  h = (h ^ key.counter ^ (h >> 31)) * 0x9e3779b97f4a7c15u;
  return (h ^ key.first_byte ^ (h >> 29)) * 0xd6e8feb86659fd93u;
}

}  // namespace weir::engine

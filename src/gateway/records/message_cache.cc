#include "gateway/records/message_cache.h"

namespace weir::gateway {

const Served* MessageCache::find(std::uint64_t loading, Offset offset) {
  const auto found = entries_.upper_bound({loading, offset});
  if (found == entries_.end() || found->first.first != loading ||
      found->second.message.from > offset)
    return nullptr;
  oldest_first_.splice(oldest_first_.end(), oldest_first_, found->second.age);
  return &found->second.message;
}

const Place* MessageCache::place_at(std::uint64_t loading, Offset offset) const {
  const auto found = entries_.find({loading, offset});
  return found == entries_.end() ? nullptr : &found->second.message.after;
}

void MessageCache::add(std::uint64_t loading, Served message) {
  const Key key{loading, message.after.end};
  if (const auto found = entries_.find(key); found != entries_.end()) erase(found);
  message.body.move_to(pool_);
  pool_.reserve_above_limit(kEntryBytes);
  entries_.emplace(key, Entry{std::move(message), oldest_first_.insert(oldest_first_.end(), key)});
  make_room();
}

void MessageCache::drop(std::uint64_t loading) {
  auto at = entries_.lower_bound({loading, Offset(0)});
  while (at != entries_.end() && at->first.first == loading) at = erase(at);
}

bool MessageCache::make_room() {
  while (pool_.used() > pool_.bytes_max()) {
    if (oldest_first_.empty()) return false;
    erase(entries_.find(oldest_first_.front()));
  }
  return true;
}

MessageCache::Entries::iterator MessageCache::erase(Entries::iterator entry) {
  oldest_first_.erase(entry->second.age);
  pool_.release(kEntryBytes);
  return entries_.erase(entry);
}

}  // namespace weir::gateway

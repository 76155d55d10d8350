// MessageCache: the served messages that were appended or read last, within a pool of memory.
//
// A body counts against the pool until it is freed, so also while a slow consumer's answer holds
// it.
//
// Tests: records_test.cc.
#pragma once

#include <list>
#include <map>
#include <utility>

#include "base/memory_pool.h"
#include "gateway/records/partition_fold.h"

namespace weir::gateway {

/// A served message. It is the answer for the offsets from `from` up to `after.end`.
struct Served {
  Offset from;
  SharedBytes body;
  Place after;
};

class MessageCache {
 public:
  explicit MessageCache(MemoryPool& pool) : pool_(pool) {}
  ~MessageCache() { pool_.release(entries_.size() * kEntryBytes); }
  MessageCache(const MessageCache&) = delete;
  MessageCache& operator=(const MessageCache&) = delete;

  /// `loading` is that of the partition. What is returned is valid until the cache is changed.
  const Served* find(std::uint64_t loading, Offset offset);
  /// Returns the place after a message that ends at `offset`, or null.
  const Place* place_at(std::uint64_t loading, Offset offset) const;
  void add(std::uint64_t loading, Served message);
  void drop(std::uint64_t loading);
  /// Returns false if the pool is full although the cache is empty.
  bool make_room();

 private:
  /// An entry takes about this much beside its body.
  static constexpr std::size_t kEntryBytes = 256;
  using Key = std::pair<std::uint64_t, Offset>;
  struct Entry {
    Served message;
    std::list<Key>::iterator age;
  };
  using Entries = std::map<Key, Entry>;
  Entries::iterator erase(Entries::iterator entry);

  MemoryPool& pool_;
  Entries entries_;
  std::list<Key> oldest_first_;
};

}  // namespace weir::gateway

// Reader: fetches committed records from the source, and packs them into batches for the target.
//
// Batches are made anew, because the source's may have gaps, belong to transactions, or be too
// small or too large. They keep the codec. What a round has no room for waits as it was fetched,
// and nothing more is fetched until that is used up. The copy outlives the reader.
//
// Tests: mirror_test.cc.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "client/record_cursor.h"
#include "mirror/copy.h"
#include "record/builder.h"

namespace weir::mirror {

/// What one round copies of one partition. It begins at the partition's position.
struct Chunk {
  Partition* partition = nullptr;
  /// The position after the chunk, which may have no records at all.
  Offset to;
  /// Offsets of the target count from 0 here.
  OffsetMap map = {};
  std::int64_t records = 0;
  /// These have no producer yet.
  std::vector<SharedBytes> batches = {};
  std::optional<record::BatchBuilder> open = {};
};

/// The chunks of a round, by the numbers of their partitions.
using Load = std::map<std::size_t, Chunk>;

class Reader {
 public:
  explicit Reader(Copy& copy) : copy_(copy) {}

  /// Hands out what has been gathered, without the partitions that were rewound.
  Load take();
  /// Gathers the next load until it is full, the source has no more, or `busy` is false.
  rt::Task<void> gather(const bool& busy);

 private:
  struct Waiting {
    Partition* partition;
    client::Fetched fetched;
  };

  std::vector<Partition*> choose();
  /// Returns whether anything came.
  rt::Task<bool> fetch(std::vector<Partition*> asked, Duration wait);
  rt::Task<void> find_range(std::vector<Partition*> lost);
  void skip_to(Partition& partition, Offset start);
  /// These return false if the load is full.
  bool unpack();
  bool unpack(Partition& partition);
  void add(Chunk& chunk, const record::RecordView& record);
  void seal(Chunk& chunk);
  Chunk& chunk_of(Partition& partition);

  Copy& copy_;
  Load load_;
  std::size_t load_bytes_ = 0;
  std::deque<Waiting> waiting_;
  /// This walks the first of `waiting_`.
  std::optional<client::RecordCursor> cursor_;
  std::vector<record::NewHeader> headers_;
  /// The partitions of the last fetch that have more.
  std::vector<Partition*> behind_;
  std::uint64_t fetches_ = 0;
  MonoTime ask_all_at_;
};

}  // namespace weir::mirror

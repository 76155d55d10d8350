// Writer: brings a load into the target, after announcing it in the journal.
//
// No batch is sent twice as it is. After any fault its partition is rewound, and the next round
// first finds out what has arrived. The copy and the journal outlive the writer.
//
// Tests: mirror_test.cc.
#pragma once

#include <optional>
#include <vector>

#include "mirror/journal.h"
#include "mirror/reader.h"

namespace weir::mirror {

class Writer {
 public:
  Writer(Copy& copy, Journal& journal) : copy_(copy), journal_(journal) {}

  /// Faults go to the copy.
  rt::Task<void> deliver(Load load);
  /// Writes what the journal lacks.
  rt::Task<Result<void>> save();
  /// Thins the maps that are too long, and writes the journal anew if it is too long.
  rt::Task<Result<void>> tidy();

 private:
  using Outcome = std::expected<Offset, client::PartitionFault>;
  /// A chunk under way, with the outcomes of its batches.
  struct Flight {
    Chunk* chunk;
    std::vector<std::optional<Outcome>> outcomes;
  };

  rt::Task<Result<void>> announce(const std::vector<Flight>& flights);
  rt::Task<Result<Author>> new_author();
  /// Sends the batch with this index of each chunk.
  rt::Task<void> send(std::vector<Flight>& flights, std::size_t index);
  void land(const Flight& flight);
  void handle(Partition& partition, const client::PartitionFault& fault, std::int32_t records);

  Copy& copy_;
  Journal& journal_;
};

}  // namespace weir::mirror

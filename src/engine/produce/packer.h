// Packer: lets the brokers of one zone share one upload at each beat.
//
// Small flushes go to the broker of the zone that registered first. It verifies them, uploads one
// segment for all, and tells each where its bytes lie. Each broker then proposes its own command,
// so a packer decides nothing: if it fails or is slow, the others upload by themselves, and at
// worst some dead bytes remain in its segment.
//
// Used on the engine's loop; `stop`, then `join`.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "engine/produce/flush_uploader.h"
#include "engine/sequencer/distrust.h"
#include "rt/scope.h"

namespace weir::engine {

class Packer {
 public:
  Packer(FlushParts parts, FlushUploader& uploader);

  /// Returns the broker that would upload a flush of this stored size, which may be this one.
  /// Returns nothing if the flush is to be a segment of its own.
  std::optional<Incarnation> packer_for(std::size_t stored_bytes) const;
  /// Gets the regions into a segment of `packer`. After an error the caller uploads them itself.
  rt::Task<Result<UploadedSegment>> pack(Incarnation packer, Regions regions);

  void stop();
  rt::Task<void> join() { return scope_.join(); }

 private:
  struct Pack;
  rt::Task<Result<BytesChain>> on_pack(Incarnation from, SharedBytes bytes);
  rt::Task<Result<UploadedSegment>> add(Incarnation from, Regions regions);
  rt::Task<void> upload(std::shared_ptr<Pack> pack);
  bool is_complete(const Pack& pack) const;

  FlushParts parts_;
  FlushUploader& uploader_;
  Distrust failed_;
  /// Regions that arrive join this pack, which is shared with those who wait for it.
  std::shared_ptr<Pack> open_;
  /// These brokers have brought regions lately, and are waited for.
  std::map<Incarnation, MonoTime> regulars_;
  std::size_t bytes_held_ = 0;
  bool stopping_ = false;
  rt::Scope scope_;
  Counter& packed_;
  Counter& failures_;
};

}  // namespace weir::engine

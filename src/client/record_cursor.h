// RecordCursor: the records of what was fetched from a partition, one at a time.
//
// It leaves out control batches, aborted transactions and records before `Fetched::from`, and
// verifies checksums. It keeps the fetched bytes alive, and holds one decompressed batch.
//
// Tests: client_test.cc, mirror/mirror_test.cc.
#pragma once

#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "client/consumer.h"

namespace weir::client {

class RecordCursor {
 public:
  explicit RecordCursor(Fetched fetched);

  /// Returns the next record, which is valid until the next call, or nothing at the end. Errors:
  /// corrupt, with the offset.
  Result<std::optional<record::RecordView>> next();
  /// The codec of the batch that held the last record.
  codec::Codec codec() const { return codec_; }
  const Fetched& fetched() const { return fetched_; }

 private:
  /// Returns false if no batch is left.
  Result<bool> open_next_batch();
  /// Must see every batch, in order.
  bool drops(const record::BatchView& batch);
  std::unexpected<Error> corrupt(Offset batch, std::string_view what) const;

  /// Its list of aborted transactions holds those that have not begun yet, with the next one last.
  Fetched fetched_;
  std::set<ProducerId> aborting_;
  record::BatchIterator batches_;
  std::optional<record::RecordReader> reader_;
  Offset batch_offset_;
  codec::Codec codec_ = codec::Codec::none;
};

}  // namespace weir::client

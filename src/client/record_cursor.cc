#include "client/record_cursor.h"

#include <algorithm>

namespace weir::client {

RecordCursor::RecordCursor(Fetched fetched)
    : fetched_(std::move(fetched)), batches_(fetched_.batches.view()) {
  std::ranges::sort(fetched_.aborted, std::greater(), &std::pair<ProducerId, Offset>::second);
}

std::unexpected<Error> RecordCursor::corrupt(Offset batch, std::string_view what) const {
  return fail(ErrorCode::corrupt,
              fetched_.at.topic + " partition " + std::to_string(fetched_.at.partition.value) +
                  ": batch at offset " + std::to_string(batch.value) + ": " + std::string(what));
}

bool RecordCursor::drops(const record::BatchView& batch) {
  for (auto& left = fetched_.aborted; !left.empty() && left.back().second <= batch.last_offset();
       left.pop_back())
    aborting_.insert(left.back().first);
  if (batch.control()) {
    // The marker that ends the transaction.
    aborting_.erase(batch.producer_id());
    return true;
  }
  return batch.transactional() && aborting_.contains(batch.producer_id());
}

Result<bool> RecordCursor::open_next_batch() {
  for (;;) {
    record::Checked<std::optional<record::BatchView>> batch = batches_.next();
    // Brokers may cut the last batch; it comes whole with the next fetch.
    if (!batch && batch.error() == record::BatchError::cut_off) return false;
    if (!batch) return corrupt(fetched_.from, record::describe(batch.error()));
    if (!*batch) return false;
    const record::BatchView& view = **batch;
    const bool dropped = drops(view);
    if (view.last_offset() < fetched_.from) continue;
    batch_offset_ = view.base_offset();
    if (!view.checksum_ok()) return corrupt(batch_offset_, "the checksum does not match");
    if (dropped) continue;
    record::Checked<record::RecordReader> reader = record::RecordReader::open(view);
    if (!reader) return corrupt(batch_offset_, record::describe(reader.error()));
    reader_.emplace(std::move(*reader));
    codec_ = view.codec().value_or(codec::Codec::none);
    return true;
  }
}

Result<std::optional<record::RecordView>> RecordCursor::next() {
  for (;;) {
    if (!reader_) {
      const Result<bool> opened = open_next_batch();
      if (!opened) return std::unexpected(opened.error());
      if (!*opened) return std::optional<record::RecordView>();
    }
    record::Checked<std::optional<record::RecordView>> record = reader_->next();
    if (!record) return corrupt(batch_offset_, record::describe(record.error()));
    if (!*record)
      reader_.reset();
    else if ((*record)->offset >= fetched_.from)
      return *record;
  }
}

Result<void> for_each_record(const Fetched& fetched,
                             const std::function<bool(const record::RecordView&)>& visit) {
  for (RecordCursor cursor(fetched);;) {
    const Result<std::optional<record::RecordView>> record = cursor.next();
    if (!record) return std::unexpected(record.error());
    if (!*record || !visit(**record)) return {};
  }
}

}  // namespace weir::client

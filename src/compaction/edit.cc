#include "compaction/edit.h"

#include <algorithm>
#include <cstring>
#include <memory>

#include "base/narrow.h"
#include "codec/crc32c.h"
#include "record/builder.h"
#include "record/varint.h"

namespace weir::compaction {

namespace {

namespace at = record::at;

void set_checksum(MutableBytes batch) {
  store_be<std::uint32_t>(batch, at::crc, codec::crc32c(Bytes(batch).subspan(at::attributes)));
}

/// Puts the header of `batch` in front of these records.
Buffer with_records(const record::BatchView& batch, Bytes records, std::int32_t count) {
  Buffer out = Buffer::make(record::batch_header_bytes + records.size());
  MutableBytes bytes = out.data();
  std::memcpy(bytes.data(), batch.bytes().data(), record::batch_header_bytes);
  if (!records.empty())
    std::memcpy(bytes.subspan(at::records).data(), records.data(), records.size());
  store_be<std::int32_t>(bytes, at::batch_length,
                         narrow<std::int32_t>(bytes.size() - record::batch_prefix_bytes));
  store_be<std::int32_t>(bytes, at::record_count, count);
  return out;
}

/// `batch` with `records`, which are those of `kept`, under its codec. The checksum is still to
/// set.
Result<Buffer> repacked(const record::BatchView& batch, const KeptRecords& kept, Bytes records) {
  ENSURE(kept.count > 0);
  auto codec = batch.codec();
  if (!codec) return std::unexpected(to_error(record::BatchError::unknown_codec));
  Result<Buffer> compressed;
  if (*codec != codec::Codec::none) {
    compressed = codec::compress(*codec, records);
    if (!compressed) return compressed;
    records = compressed->data();
  }
  if (record::batch_header_bytes + records.size() > record::limits::batch_bytes_max)
    return std::unexpected(to_error(record::BatchError::batch_too_large));
  Buffer out = with_records(batch, records, kept.count);
  store_be<std::int64_t>(out.data(), at::max_timestamp, kept.max_timestamp.value);
  return out;
}

/// Copies the next record, which a reader has parsed before, adding `shift` to its timestamp delta.
/// The sum wraps around, as it does in readers.
void append_shifted(record::Cursor& records, std::uint64_t shift, std::vector<std::byte>& out) {
  std::int32_t size = 0;
  Bytes body;
  ENSURE(records.read_varint(size));
  ENSURE(records.take(narrow<std::size_t>(size), body));
  record::Cursor behind_attributes(body.subspan(1));
  std::int64_t delta = 0;
  ENSURE(behind_attributes.read_varlong(delta));
  delta = static_cast<std::int64_t>(static_cast<std::uint64_t>(delta) + shift);
  const Bytes rest = body.last(behind_attributes.remaining());
  record::append_varint(out, narrow<std::int64_t>(1 + record::varint_size(delta) + rest.size()));
  out.push_back(body.front());
  record::append_varint(out, delta);
  out.insert(out.end(), rest.begin(), rest.end());
}

}  // namespace

void KeptRecords::add(const record::RecordView& record) {
  if (!runs.empty() && std::to_address(runs.back().end()) == record.encoded.data())
    runs.back() = Bytes(runs.back().data(), runs.back().size() + record.encoded.size());
  else
    runs.push_back(record.encoded);
  bytes += record.encoded.size();
  ++count;
  max_timestamp = std::max(max_timestamp, record.timestamp);
}

Result<Buffer> keep_records(const record::BatchView& batch, const KeptRecords& kept) {
  std::vector<std::byte> records;
  records.reserve(kept.bytes);
  for (const Bytes run : kept.runs) records.insert(records.end(), run.begin(), run.end());
  Result<Buffer> out = repacked(batch, kept, records);
  if (out) set_checksum(out->data());
  return out;
}

Result<Buffer> keep_records_until(const record::BatchView& batch, const KeptRecords& kept,
                                  WallMillis horizon) {
  // The horizon takes the place of the base timestamp.
  const std::uint64_t shift = static_cast<std::uint64_t>(batch.base_timestamp().value) -
                              static_cast<std::uint64_t>(horizon.value);
  constexpr std::size_t kRecordGrowthBytesMax = 10;
  std::vector<std::byte> records;
  records.reserve(kept.bytes + kRecordGrowthBytesMax * narrow<std::size_t>(kept.count));
  for (const Bytes run : kept.runs)
    for (record::Cursor cursor(run); cursor.remaining() > 0;)
      append_shifted(cursor, shift, records);
  Result<Buffer> out = repacked(batch, kept, records);
  if (!out) return out;
  store_be<std::uint16_t>(
      out->data(), at::attributes,
      narrow<std::uint16_t>(batch.attributes() | record::attribute::delete_horizon));
  store_be<std::int64_t>(out->data(), at::base_timestamp, horizon.value);
  set_checksum(out->data());
  return out;
}

Buffer empty_batch(const record::BatchView& batch) {
  Buffer out = with_records(batch, Bytes(), 0);
  unsigned attributes = batch.attributes();
  attributes &= ~unsigned{record::attribute::codec_mask | record::attribute::delete_horizon};
  store_be<std::uint16_t>(out.data(), at::attributes, narrow<std::uint16_t>(attributes));
  store_be<std::int64_t>(out.data(), at::base_timestamp, record::no_timestamp);
  set_checksum(out.data());
  return out;
}

Buffer closing_batch(const Closing& closing) {
  record::BatchBuilder builder(
      {.base_offset = closing.last, .leader_epoch = closing.epoch, .last_offset_delta_min = 0});
  Result<Buffer> batch = std::move(builder).finish();
  ENSURE(batch.has_value());
  store_be<std::int64_t>(batch->data(), at::max_timestamp, closing.timestamp.value);
  set_checksum(batch->data());
  return *batch;
}

}  // namespace weir::compaction

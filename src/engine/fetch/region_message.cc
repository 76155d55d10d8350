#include "engine/fetch/region_message.h"

#include <utility>

#include "serial/reader.h"
#include "serial/writer.h"

namespace weir::engine {

namespace {

void write_partition(serial::Writer& out, api::PartitionRef at) {
  out.uuid(at.topic);
  out.int32(at.partition.value);
}

api::PartitionRef read_partition(serial::Reader& in) {
  const TopicId topic = in.uuid("topic");
  return {topic, PartitionIndex(in.int32("partition"))};
}

/// Writing numbers cannot fail.
BytesChain finished(serial::Writer& out) {
  Result<BytesChain> message = out.finish();
  ENSURE(message.has_value());
  return std::move(*message);
}

}  // namespace

BytesChain encode_region_question(const RegionQuestion& question) {
  serial::Writer out;
  write_partition(out, question.at);
  out.int64(question.base.value);
  out.uvarint(question.folded_below.value);
  return finished(out);
}

Result<RegionQuestion> decode_region_question(SharedBytes message) {
  serial::Reader in(std::move(message));
  RegionQuestion question;
  question.at = read_partition(in);
  question.base = Offset(in.int64("base offset"));
  question.folded_below = Position(in.uvarint("position"));
  if (!in.expect_end()) return std::unexpected(in.error());
  return question;
}

BytesChain encode_region_answer(const StoredRegion& region) {
  const KnownRegion& known = region.known;
  serial::Writer out;
  write_partition(out, known.at);
  out.uint32(known.first_byte);
  out.uint32(known.bytes);
  out.uint32(known.crc32c);
  out.int64(known.records);
  out.int64(known.max_timestamp_ms);
  out.uint32(known.raw_bytes);
  out.int8(static_cast<std::int8_t>(known.transform));
  out.append_external(region.bytes);
  return finished(out);
}

Result<StoredRegion> decode_region_answer(SharedBytes message) {
  serial::Reader in(std::move(message));
  StoredRegion region;
  KnownRegion& known = region.known;
  known.at = read_partition(in);
  known.first_byte = in.uint32("first byte");
  known.bytes = in.uint32("stored bytes");
  known.crc32c = in.uint32("checksum");
  known.records = in.int64("records");
  known.max_timestamp_ms = in.int64("greatest timestamp");
  known.raw_bytes = in.uint32("raw bytes");
  known.transform = static_cast<RegionTransform>(in.int8("transform"));
  if (known.transform > RegionTransform::sealed) in.fail_value("transform");
  region.bytes = in.raw(known.bytes, "region");
  if (!in.expect_end()) return std::unexpected(in.error());
  return region;
}

}  // namespace weir::engine

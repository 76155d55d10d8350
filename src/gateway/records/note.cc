#include "gateway/records/note.h"

#include "codec/crc32c.h"
#include "gateway/records/limits.h"
#include "serial/reader.h"
#include "serial/writer.h"

namespace weir::gateway {
namespace {

constexpr std::uint32_t kMagic = 0x574e5431;  // "WNT1"
constexpr std::size_t kChecksumBytes = 4;

void put(serial::Writer& out, const Place& place) {
  out.uvarint(place.sequence);
  out.varlong(place.end.value);
  out.varlong(place.hold);
}

void put(serial::Writer& out, const ProducerMemory& producers) {
  out.varlong(producers.forgotten_id_max.value);
  out.uvarint(producers.by_id.size());
  for (const auto& [id, producer] : producers.by_id) {
    out.varlong(id.value);
    out.int16(producer.runs.epoch().value);
    out.boolean(producer.runs.resumed());
    out.varlong(producer.written.value);
    out.varlong(producer.last_timestamp_ms);
    out.uvarint(producer.runs.count());
    for (std::size_t i = 0; i < producer.runs.count(); ++i) {
      out.varlong(producer.runs.run(i).base_offset);
      out.varint(producer.runs.run(i).first_sequence);
      out.varint(producer.runs.run(i).records);
      out.uvarint(producer.runs.batches(i));
    }
  }
}

std::size_t take_count(serial::Reader& in, std::size_t most, const char* field) {
  const std::uint64_t count = in.uvarint(field);
  if (count <= most) return count;
  in.fail_value(field);
  return 0;
}

Offset take_offset(serial::Reader& in, const char* field) {
  const std::int64_t offset = in.varlong(field);
  if (offset < 0 || offset > kOffsetMax) in.fail_value(field);
  return Offset(offset);
}

Place take_place(serial::Reader& in) {
  return {in.uvarint("sequence"), take_offset(in, "end"), in.varlong("hold")};
}

void take_producers(serial::Reader& in, ProducerMemory& producers) {
  producers.forgotten_id_max = ProducerId(in.varlong("forgotten id"));
  for (std::size_t n = take_count(in, kPartitionProducersMax, "producers"); n > 0; --n) {
    RememberedProducer& producer = producers.by_id[ProducerId(in.varlong("producer id"))];
    const ProducerEpoch epoch(in.int16("epoch"));
    if (in.boolean("resumed")) producer.runs.set_resumed();
    producer.written = WallMillis(in.varlong("written"));
    producer.last_timestamp_ms = in.varlong("last timestamp");
    for (std::size_t i = take_count(in, state::RunMemory::kRunsMax, "runs"); i > 0; --i) {
      const state::RememberedRun run{in.varlong("base offset"), in.varint("first sequence"),
                                     in.varint("records")};
      const auto batches = static_cast<std::uint8_t>(take_count(in, UINT8_MAX, "batches"));
      if (!producer.runs.restore(epoch, run, batches)) in.fail_value("run");
    }
    if (producer.runs.empty()) in.fail_value("runs");
  }
}

void take_misplaced(serial::Reader& in, PartitionFold& fold) {
  nats::Sequence previous = 0;
  for (std::size_t n = take_count(in, kOwedRunsMax, "owed runs"); n > 0; --n) {
    const OwedRun run{in.uvarint("first"), in.uvarint("last")};
    if (run.first <= previous || run.last < run.first || run.last > fold.place.sequence)
      in.fail_value("owed run");
    previous = run.last;
    fold.owed.push_back(run);
  }
  previous = 0;
  for (std::size_t n = take_count(in, kZonesMax, "zones"); n > 0; --n) {
    const Zone zone{take_place(in), take_place(in)};
    if (zone.before.sequence < previous || zone.after.sequence <= zone.before.sequence ||
        zone.after.sequence > fold.place.sequence)
      in.fail_value("zone");
    previous = zone.after.sequence;
    fold.zones.push_back(zone);
  }
}

}  // namespace

Result<SharedBytes> encode_note(const Note& note) {
  const PartitionFold& fold = note.fold;
  serial::Writer out;
  out.uint32(0);
  out.uint32(kMagic);
  out.uvarint(note.cluster_id.size());
  out.raw(as_bytes(note.cluster_id));
  out.int64(note.created);
  put(out, fold.place);
  out.varlong(fold.start.value);
  out.uvarint(fold.since);
  out.varlong(fold.floor.value);
  out.uvarint(fold.floor_from);
  out.uvarint(fold.witness);
  out.varlong(fold.witness_mark);
  out.uvarint(fold.timed_since);
  out.varlong(fold.max_timestamp_ms);
  out.varlong(fold.max_timestamp_at.value);
  out.varlong(fold.lead_ms);
  out.uvarint(fold.owed.size());
  for (const OwedRun& run : fold.owed) {
    out.uvarint(run.first);
    out.uvarint(run.last);
  }
  out.uvarint(fold.zones.size());
  for (const Zone& zone : fold.zones) {
    put(out, zone.before);
    put(out, zone.after);
  }
  put(out, fold.producers);
  const Result<BytesChain> written = out.finish();
  if (!written) return std::unexpected(written.error());
  SharedBytes bytes = written->flatten();
  store_be<std::uint32_t>(bytes.mutable_view(), 0,
                          codec::crc32c(bytes.view().subspan(kChecksumBytes)));
  return bytes;
}

Result<Note> decode_note(const SharedBytes& bytes) {
  serial::Reader in(bytes);
  const std::uint32_t checksum = in.uint32("checksum");
  if (in.uint32("magic") != kMagic ||
      checksum != codec::crc32c(bytes.view().subspan(kChecksumBytes)))
    return fail(ErrorCode::corrupt, "it is not a note, or its checksum is wrong");
  Note note;
  PartitionFold& fold = note.fold;
  const std::size_t id_bytes = take_count(in, bytes.size(), "cluster id");
  note.cluster_id = as_text(in.raw(id_bytes, "cluster id").view());
  note.created = in.int64("created");
  fold.place = take_place(in);
  fold.start = take_offset(in, "start");
  fold.since = in.uvarint("since");
  fold.floor = take_offset(in, "floor");
  fold.floor_from = in.uvarint("floor from");
  fold.witness = in.uvarint("witness");
  fold.witness_mark = in.varlong("mark");
  fold.timed_since = in.uvarint("timed since");
  fold.max_timestamp_ms = in.varlong("greatest timestamp");
  fold.max_timestamp_at = Offset(in.varlong("offset of the greatest timestamp"));
  fold.lead_ms = in.varlong("lead");
  if (fold.lead_ms < 0) in.fail_value("lead");
  take_misplaced(in, fold);
  take_producers(in, fold.producers);
  if (!in.ok()) return fail(ErrorCode::corrupt, in.error().message);
  return note;
}

}  // namespace weir::gateway

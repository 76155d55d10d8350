#include "compaction/pass.h"

#include <algorithm>
#include <string>

namespace weir::compaction {

namespace {

std::unexpected<Error> at_batch(const Error& error, const record::BatchView& batch) {
  return with_context(error, "record batch at offset " + std::to_string(batch.base_offset().value));
}

std::unexpected<Error> at_batch(record::BatchError error, const record::BatchView& batch) {
  return at_batch(record::to_error(error), batch);
}

/// Whether the producer wrote the batch this way, rather than it being damaged since.
bool was_written_so(record::BatchError error, const record::BatchView& batch) {
  using record::BatchError;
  const bool unreadable =
      error == BatchError::malformed_record || error == BatchError::bad_offset_delta ||
      error == BatchError::undecodable || error == BatchError::records_too_large;
  return unreadable && batch.checksum_ok();
}

/// When tombstones that are kept now may go, or the end of time. Clocks may be behind, so it counts
/// from the records' own time if that is later, unless that is no time in milliseconds at all.
WallMillis horizon_of(const PassOptions& options, WallMillis written) {
  constexpr std::int64_t kCenturyMs = 100 * 8'760h / 1ms;
  const WallMillis now = std::max(options.now, options.now_latest);
  const WallMillis from = written > now && written.value - now.value < kCenturyMs ? written : now;
  std::int64_t sum = 0;
  return WallMillis(
      __builtin_add_overflow(from.value, options.delete_retention_ms, &sum) ? INT64_MAX : sum);
}

}  // namespace

Pass::Pass(const PassOptions& options, KeyMap& map, std::vector<AbortedTransaction> aborted,
           const std::vector<ProducerEnd>& producers)
    : options_(options), map_(map), indexed_(aborted), filtered_(aborted) {
  ENSURE(options.dirty_begin <= options.dirty_end);
  for (const ProducerEnd& producer : producers) producers_.emplace(producer.producer, producer);
  map_.reset(options.dirty_begin,
             static_cast<std::uint64_t>(options.dirty_end.value - options.dirty_begin.value));
}

Result<bool> Pass::index(const record::BatchView& batch) {
  if (full_at_ || batch.base_offset() >= options_.dirty_end) return false;
  if (batch.last_offset() < options_.dirty_begin) return true;
  if (batch.control() || indexed_.on_data(batch)) return true;
  auto reader = record::RecordReader::open(batch, options_.records_bytes_max);
  if (!reader && was_written_so(reader.error(), batch)) return true;
  if (!reader) return at_batch(reader.error(), batch);
  for (;;) {
    auto record = reader->next();
    // The keys read so far count: the batch stays, and has their newer values.
    if (!record && was_written_so(record.error(), batch)) return true;
    if (!record) return at_batch(record.error(), batch);
    if (!*record) return true;
    Offset offset = (*record)->offset;
    if (offset < options_.dirty_begin || offset >= options_.dirty_end || !(*record)->key) continue;
    if (map_.put(hash_(*(*record)->key), offset)) continue;
    full_at_ = offset;
    return false;
  }
}

Pass::Verdict Pass::verdict_on(const record::BatchView& batch) {
  Verdict verdict;
  verdict.past_horizon = batch.has_delete_horizon() && batch.base_timestamp() <= options_.now;
  if (batch.control()) {
    verdict.idle_marker = filtered_.on_control(batch);
    verdict.discard = verdict.idle_marker && verdict.past_horizon;
  } else {
    verdict.discard = filtered_.on_data(batch);
  }
  return verdict;
}

bool Pass::keeps(const record::RecordView& record, const record::BatchView& batch,
                 const Verdict& verdict) {
  if (verdict.discard || record.offset < options_.start) return false;
  if (batch.control() || record.offset >= end()) return true;
  if (!record.key) {
    ++stats_.unkeyed_dropped;
    return false;
  }
  std::optional<Offset> last = map_.find(hash_(*record.key));
  if (last && *last > record.offset) return false;
  if (record.value || !verdict.past_horizon || behind_unknown_keys_) return true;
  ++stats_.tombstones_dropped;
  return false;
}

Result<Pass::Filtered> Pass::filter(const record::BatchView& batch) {
  stats_.bytes_read += batch.size();
  Verdict verdict = verdict_on(batch);
  auto reader = record::RecordReader::open(batch, options_.records_bytes_max);
  if (!reader && was_written_so(reader.error(), batch)) {
    behind_unknown_keys_ |= reader.error() == record::BatchError::records_too_large &&
                            !verdict.discard && batch.last_offset() >= options_.start;
    return conclude_unreadable(batch, verdict);
  }
  if (!reader) return at_batch(reader.error(), batch);
  KeptRecords kept;
  WallMillis horizon = horizon_of(options_, options_.now);
  bool tombstones = false;
  for (;;) {
    auto record = reader->next();
    if (!record && was_written_so(record.error(), batch))
      return conclude_unreadable(batch, verdict);
    if (!record) return at_batch(record.error(), batch);
    if (!*record) break;
    ++stats_.records_read;
    if (!keeps(**record, batch, verdict)) continue;
    kept.add(**record);
    horizon = std::max(horizon, horizon_of(options_, (*record)->timestamp));
    if (!(*record)->value) tombstones = true;
  }
  stats_.records_kept += static_cast<std::uint64_t>(kept.count);
  // Older values of keys past the end are still there, and a reader may meet them at any time.
  bool needs_horizon = !batch.has_delete_horizon() && batch.last_offset() < end() &&
                       (verdict.idle_marker || (tombstones && !batch.control()));
  auto filtered = conclude(batch, kept, needs_horizon ? std::optional(horizon) : std::nullopt);
  if (!filtered) return at_batch(filtered.error(), batch);
  if (filtered->kind == Filtered::Kind::original) stats_.bytes_kept += batch.size();
  if (filtered->kind == Filtered::Kind::rewritten) stats_.bytes_kept += filtered->batch.size();
  return filtered;
}

Result<Pass::Filtered> Pass::conclude_unreadable(const record::BatchView& batch,
                                                 const Verdict& verdict) {
  if (verdict.discard) return conclude(batch, {}, std::nullopt);
  ++stats_.unreadable_kept;
  stats_.bytes_kept += batch.size();
  return Filtered{};
}

Result<Pass::Filtered> Pass::conclude(const record::BatchView& batch, const KeptRecords& kept,
                                      std::optional<WallMillis> horizon) {
  Filtered out;
  if (kept.count == 0) {
    if (!is_last_of_producer(batch)) {
      out.kind = Filtered::Kind::dropped;
    } else if (batch.record_count() > 0) {
      out.kind = Filtered::Kind::rewritten;
      out.batch = empty_batch(batch);
    }
    return out;
  }
  if (kept.count == batch.record_count() && !horizon) return out;
  auto batch_bytes =
      horizon ? keep_records_until(batch, kept, *horizon) : keep_records(batch, kept);
  if (!batch_bytes) return std::unexpected(batch_bytes.error());
  out.kind = Filtered::Kind::rewritten;
  out.batch = std::move(*batch_bytes);
  return out;
}

bool Pass::is_last_of_producer(const record::BatchView& batch) const {
  if (!batch.has_producer()) return false;
  auto producer = producers_.find(batch.producer_id());
  if (producer == producers_.end()) return false;
  if (producer->second.last) return batch.last_offset() == *producer->second.last;
  return batch.control() && batch.producer_epoch() == producer->second.epoch;
}

}  // namespace weir::compaction

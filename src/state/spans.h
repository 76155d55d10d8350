// Spans codec: the columns of the command AppendSpans.
//
// A flush of thousands of partitions is one command, so its size is what a commit costs: each
// property is a column of varints and deltas, at most 12 bytes for a plain span and 24 for one with
// a producer run (spans_test asserts it). docs/adr/0004-span-encoding.md weighs the choice,
// docs/formats/commands.md describes the layout.
//
// The regions lie back to back in the order of the list, so only their lengths are written. They
// have no checksum here: batches have their own, and so have segment footers and inline sections.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "api/catalog.h"
#include "base/bytes.h"
#include "base/ids.h"

namespace weir::state {

/// A write names its transaction by a number. In the second protocol the epoch says which one is
/// meant, so any is right. In the first, the number tells where the transaction began.
inline constexpr std::uint64_t kNoTransaction = 0;
inline constexpr std::uint64_t kAnyTransaction = 1;
inline std::uint64_t transaction_begun_at(Position began) { return began.value + 2; }

/// Consecutive batches of one idempotent producer in one partition. The number of sequences is the
/// number of records; sequences go on from 2^31 - 1 to 0.
struct ProducerRun {
  ProducerId producer;
  ProducerEpoch epoch;
  std::int32_t first_sequence = 0;
  /// Set, from level 2, if the broker has waited in vain for an earlier batch
  /// (producers/admission.h).
  bool resumes = false;
  /// This number travels beside the columns, from level 2.
  std::uint64_t transaction = kNoTransaction;

  friend bool operator==(const ProducerRun&, const ProducerRun&) = default;
};

struct NewSpan {
  api::PartitionRef at;
  /// A span has at least one byte, record and whole batch, and no more batches than records.
  std::uint32_t bytes = 0;
  std::int32_t records = 0;
  std::int32_t batches = 0;
  std::int64_t max_timestamp_ms = -1;
  std::optional<ProducerRun> run;

  friend bool operator==(const NewSpan&, const NewSpan&) = default;
};

/// Encodes spans as columns. They must be valid, and at most kSpansPerCommandMax.
SharedBytes encode_spans(std::span<const NewSpan> spans);
/// Decodes the columns. Returns false, leaving `spans` unspecified, if `encode_spans` cannot have
/// written them.
bool decode_spans(Bytes columns, std::vector<NewSpan>& spans);

/// Encodes the transaction of each run, or nothing if no run has one.
SharedBytes encode_transactions(std::span<const NewSpan> spans);
/// Fills in the transactions of decoded spans. Returns false unless there is one for each run.
bool decode_transactions(Bytes numbers, std::vector<NewSpan>& spans);

}  // namespace weir::state

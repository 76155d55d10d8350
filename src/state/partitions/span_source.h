// SpanSource: the object that holds the bytes of a command's new spans, back to back.
//
// It is opened for the spans in `FoldContext::spans`. Each of them is then placed or skipped, in
// order, and `close` enters the object. Nothing changes before the first span is placed.
//
// Tests: log_test.cc.
#pragma once

#include <cstdint>

#include "state/fold.h"

namespace weir::state {

class SpanSource {
 public:
  explicit SpanSource(FoldContext& context) : context_(context) {}

  api::Refusal open_segment(const command::AppendSpans& command);
  /// Returns false if the spans do not fit into the inline bytes of the command's group.
  bool open_inline(std::int64_t inline_offset);

  /// Appends the next span to a partition, and returns its base offset.
  Offset place(Slot partition, const NewSpan& fresh);
  void skip(const NewSpan& fresh) { next_byte_ += fresh.bytes; }
  void close();

 private:
  std::uint64_t total_bytes() const;
  void close_segment();
  void close_inline();

  FoldContext& context_;
  ObjectId id_;
  /// An earlier command has named the object.
  bool known_ = false;
  SegmentName segment_name_;
  std::uint64_t segment_bytes_ = 0;
  /// The next region begins at this byte of the object.
  std::uint64_t next_byte_ = 0;
  std::uint64_t placed_bytes_ = 0;
};

}  // namespace weir::state

// LineSplitter: cuts a byte stream into lines. Pieces arrive in any splits.
//
// Tests: streams_test.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/bytes.h"
#include "base/result.h"

namespace weir::cli {

class LineSplitter {
 public:
  enum class Breaks : std::uint8_t {
    line_feed,  // all other bytes stay: what somebody sends is not ours to change
    any,        // LF, CR LF or CR
  };
  explicit LineSplitter(std::size_t line_bytes_max, Breaks breaks = Breaks::line_feed)
      : line_bytes_max_(line_bytes_max), breaks_(breaks) {}

  void feed(Bytes bytes);
  /// The input has ended: what is pending is the last line.
  void end() { ended_ = true; }
  /// The next whole line without its break, if there is one. Errors: too_large, once for such a
  /// line; the lines after it follow.
  Result<std::optional<std::string>> next();

 private:
  std::size_t line_bytes_max_;
  Breaks breaks_;
  std::string pending_;
  std::size_t taken_ = 0;
  /// How many bytes have been searched for a line break already.
  std::size_t searched_ = 0;
  bool after_return_ = false;
  /// Set while the rest of a refused line is skipped.
  bool dropping_ = false;
  bool ended_ = false;
};

}  // namespace weir::cli

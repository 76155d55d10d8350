// RecordParser: from one line of the input of `weir produce` to a record. Pure.
//
// Tests: streams_test.cc.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "client/producer.h"

namespace weir::cli {

struct RecordParser {
  enum class Format : std::uint8_t {
    raw,   // every byte of every line
    text,  // without byte order marks and blank lines
    json,  // as text; each line is an object as RecordPrinter writes it
  };
  Format format = Format::raw;
  /// What separates key and value; if empty, lines have no keys.
  std::string key_separator;
  /// An empty value that has a key becomes null.
  bool tombstones = false;
  /// Whether the field "partition" of JSON input is honoured.
  bool keep_partitions = false;

  /// Parses a line; returns nothing for one that the format skips. Errors: invalid_argument.
  Result<std::optional<client::OutgoingRecord>> parse(std::string line) const;
};

/// Whether the first line of an input gives it away as UTF-16, which has no lines of bytes.
bool is_utf16(std::string_view first_line);

/// Describes what an editor may have put into a line unseen, such as "is empty"; returns "" if
/// there is nothing.
std::string_view editor_trace(std::string_view line);

}  // namespace weir::cli

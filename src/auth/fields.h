// Keys and values of security records are lists of fields, each after its length as two bytes, the
// high one first (docs/formats/security.md). Records whose first fields are equal are neighbours,
// and `join_fields` of those fields is their common prefix.
//
// Tests: records_golden_test.cc.
#pragma once

#include <array>
#include <cstddef>
#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace weir::auth {

inline constexpr std::size_t kFieldBytesMax = 65'535;

/// No field may be longer than kFieldBytesMax.
std::string join_fields(std::initializer_list<std::string_view> fields);

/// Fills `fields` with views of `text`. Returns false unless it has exactly that many.
bool split_fields(std::string_view text, std::span<std::string_view> fields);

template <std::size_t kCount>
std::optional<std::array<std::string_view, kCount>> fields_of(std::string_view text) {
  std::array<std::string_view, kCount> fields;
  if (!split_fields(text, fields)) return std::nullopt;
  return fields;
}

}  // namespace weir::auth

#include "cli/record_parser.h"

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include "base/narrow.h"
#include "crypto/base64.h"

namespace weir::cli {
namespace {

namespace json = boost::json;

constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";

std::unexpected<Error> wrong(std::string message) {
  return fail(ErrorCode::invalid_argument, std::move(message));
}

/// A misspelt field would be data that is dropped in silence.
Result<void> check_fields(const json::object& object,
                          std::initializer_list<std::string_view> known) {
  constexpr std::size_t kShownBytesMax = 64;
  for (const auto& field : object)
    if (std::ranges::find(known, std::string_view(field.key())) == known.end())
      return wrong(
          "there is no field " + json::serialize(field.key().substr(0, kShownBytesMax)) +
          " in what `weir consume --output json` writes; --input text sends whole lines as values");
  return {};
}

/// Reads bytes from `name`, a string or null, or from `name`_base64.
Result<void> read_bytes(const json::object& object, const std::string& name,
                        std::optional<std::string>& into) {
  const json::value* plain = object.if_contains(name);
  const json::value* encoded = object.if_contains(name + "_base64");
  if (plain && encoded) return wrong("it has both " + name + " and " + name + "_base64");
  const json::value* given = plain ? plain : encoded;
  if (!given || given->is_null()) return {};
  if (!given->is_string()) return wrong("its " + name + " is neither a string nor null");
  into = std::string_view(given->get_string());
  if (plain) return {};
  auto bytes = crypto::base64_decode(*into);
  if (!bytes) return with_context(bytes.error(), name + "_base64");
  into = as_text(Bytes(*bytes));
  return {};
}

Result<void> read_headers(const json::value& headers, client::OutgoingRecord& record) {
  const auto misshapen = [] { return wrong(R"(write headers as [{"key":"…","value":"…"}])"); };
  if (!headers.is_array()) return misshapen();
  for (const json::value& item : headers.get_array()) {
    const json::object* header = item.if_object();
    if (!header) return misshapen();
    WEIR_TRY(check_fields(*header, {"key", "key_base64", "value", "value_base64"}));
    std::optional<std::string> key, value;
    WEIR_TRY(read_bytes(*header, "key", key));
    WEIR_TRY(read_bytes(*header, "value", value));
    if (!key) return misshapen();
    record.headers.emplace_back(std::move(*key), std::move(value));
  }
  return {};
}

Result<void> read_json(std::string_view line, const RecordParser& parser,
                       client::OutgoingRecord& record) {
  json::error_code error;
  const json::value parsed = json::parse(line, error);
  const json::object* object = parsed.if_object();
  if (!object && line.starts_with('['))
    return wrong("it is not one JSON object but an array; `jq -c '.[]'` gives each item a line");
  if (!object)
    return wrong("it is not one JSON object in UTF-8" +
                 (error ? " (" + error.message() + ")" : "") +
                 "; each line must be a whole one, without comments or trailing commas");
  WEIR_TRY(check_fields(*object, {"topic", "partition", "offset", "timestamp", "key", "key_base64",
                                  "value", "value_base64", "headers"}));
  // A tombstone deletes, so it must be asked for.
  if (!object->contains("value") && !object->contains("value_base64"))
    return wrong(R"(it has no value; a tombstone is "value":null)");
  WEIR_TRY(read_bytes(*object, "key", record.key));
  WEIR_TRY(read_bytes(*object, "value", record.value));
  if (const json::value* headers = object->if_contains("headers"); headers && !headers->is_null())
    WEIR_TRY(read_headers(*headers, record));
  if (const json::value* time = object->if_contains("timestamp"); time && !time->is_null()) {
    if (!time->is_int64() || time->get_int64() < record::no_timestamp)
      return wrong("its timestamp is not a whole number of milliseconds since 1970");
    record.timestamp = WallMillis(time->get_int64());
  }
  if (!parser.keep_partitions) return {};
  const json::value* index = object->if_contains("partition");
  if (!index || !index->is_int64() || index->get_int64() < 0 || index->get_int64() > INT32_MAX)
    return wrong("it has no number of a partition, which --keep-partitions needs");
  record.partition = PartitionIndex(narrow<std::int32_t>(index->get_int64()));
  return {};
}

}  // namespace

Result<std::optional<client::OutgoingRecord>> RecordParser::parse(std::string line) const {
  if (format != Format::raw) {
    // In any line, for files may have been joined.
    if (line.starts_with(kByteOrderMark)) line.erase(0, kByteOrderMark.size());
    if (line.find_first_not_of(" \t") == std::string::npos) return std::nullopt;
  }
  client::OutgoingRecord record;
  if (format == Format::json) {
    WEIR_TRY(read_json(line, *this, record));
    return record;
  }
  // A line without a separator has no key, only a value.
  const std::size_t at = key_separator.empty() ? std::string::npos : line.find(key_separator);
  if (at != std::string::npos) {
    record.key = line.substr(0, at);
    line.erase(0, at + key_separator.size());
  }
  if (!tombstones || !record.key || !line.empty()) record.value = std::move(line);
  return record;
}

bool is_utf16(std::string_view first_line) {
  return first_line.starts_with("\xff\xfe") || first_line.starts_with("\xfe\xff");
}

std::string_view editor_trace(std::string_view line) {
  if (line.empty()) return "is empty";
  if (line.starts_with(kByteOrderMark)) return "begins with a byte order mark";
  if (line.contains('\r')) return "has a carriage return";
  return {};
}

}  // namespace weir::cli

// How a consumed record looks: tab-separated for people and pipes, JSON for programs.
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include "base/utf8.h"
#include "cli/stream_commands.h"
#include "crypto/base64.h"

namespace weir::cli {
namespace {

namespace json = boost::json;

/// Adds `name` as a string or null; bytes that are no text go to `name`_base64.
void add(json::object& object, std::string_view name, const std::optional<Bytes>& bytes) {
  std::string_view text = bytes ? as_text(*bytes) : std::string_view();
  if (!bytes)
    object[name] = nullptr;
  else if (is_utf8(text))
    object[name] = json::string(text.data(), text.size());
  else
    object[std::string(name) + "_base64"] = crypto::base64_encode(*bytes);
}

std::string json_line(const client::TopicPartition& at, const record::RecordView& record) {
  json::object object{{"topic", at.topic},
                      {"partition", at.partition.value},
                      {"offset", record.offset.value},
                      {"timestamp", record.timestamp.value}};
  add(object, "key", record.key);
  add(object, "value", record.value);
  json::array headers;
  record::HeadersView walk = record.headers;
  while (std::optional<record::HeaderView> header = walk.next()) {
    json::object item;
    add(item, "key", as_bytes(header->key));
    add(item, "value", header->value);
    headers.push_back(std::move(item));
  }
  object["headers"] = std::move(headers);
  return json::serialize(object) + "\n";
}

std::string headers_text(const record::RecordView& record) {
  std::string text;
  record::HeadersView walk = record.headers;
  while (std::optional<record::HeaderView> header = walk.next()) {
    if (!text.empty()) text.push_back(',');
    text.append(header->key).append("=");
    if (header->value) text.append(as_text(*header->value));
  }
  return text;
}

}  // namespace

std::string RecordPrinter::line(const client::TopicPartition& at,
                                const record::RecordView& record) const {
  if (json) return json_line(at, record);
  std::string text;
  for (Field field : fields) {
    switch (field) {
      case Field::key:
        if (record.key) text.append(as_text(*record.key));
        break;
      case Field::offset: text.append(std::to_string(record.offset.value)); break;
      case Field::timestamp: text.append(std::to_string(record.timestamp.value)); break;
      case Field::time: text.append(format_utc(record.timestamp)); break;
      case Field::headers: text.append(headers_text(record)); break;
      case Field::partition: text.append(std::to_string(at.partition.value)); break;
    }
    text.push_back('\t');
  }
  if (record.value) text.append(as_text(*record.value));
  return text.append("\n");
}

}  // namespace weir::cli

#include "gateway/topics/layout.h"

#include <algorithm>
#include <vector>

#include "api/limits.h"
#include "base/units.h"
#include "gateway/limits.h"
#include "nats/limits.h"
#include "state/limits.h"
#include "state/topics/configs.h"
#include "state/topics/names.h"

namespace weir::gateway {
namespace {

constexpr std::string_view kPrefix = "kafka-";
constexpr std::string_view kMarkPrefix = "weir/1 ";

/// Writes each character of `special` as `%` and two hexadecimal digits.
std::string escape(std::string_view text, std::string_view special) {
  constexpr std::string_view kDigits = "0123456789ABCDEF";
  std::string out;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (special.contains(c))
      out.append({'%', kDigits[byte >> 4], kDigits[byte & 15]});
    else
      out.push_back(c);
  }
  return out;
}

std::string unescape(std::string_view text, std::string_view special) {
  std::string out;
  while (!text.empty()) {
    const auto escaped = [&](char c) { return text.starts_with(escape({&c, 1}, special)); };
    const auto found = text.front() == '%' ? std::ranges::find_if(special, escaped) : special.end();
    out.push_back(found == special.end() ? text.front() : *found);
    text.remove_prefix(found == special.end() ? 1 : 3);
  }
  return out;
}

constexpr std::string_view kSpecialInMarks = "% =";

std::vector<std::string_view> words_of(std::string_view text) {
  std::vector<std::string_view> words;
  for (std::size_t space = text.find(' '); space != text.npos; space = text.find(' ')) {
    words.push_back(text.substr(0, space));
    text.remove_prefix(space + 1);
  }
  words.push_back(text);
  return words;
}

}  // namespace

std::string stream_name(std::string_view topic, std::int32_t partition) {
  return std::string(kPrefix) + escape(topic, ".") + "-" + std::to_string(partition);
}

std::optional<PartitionName> parse_stream_name(std::string_view stream) {
  const std::size_t dash = stream.rfind('-');
  if (!stream.starts_with(kPrefix) || dash < kPrefix.size()) return std::nullopt;
  const std::int64_t partition = parse_integer(stream.substr(dash + 1)).value_or(-1);
  if (partition < 0 || partition >= api::kPartitionsPerTopicMax) return std::nullopt;
  PartitionName name{unescape(stream.substr(kPrefix.size(), dash - kPrefix.size()), "."),
                     static_cast<std::int32_t>(partition)};
  if (!state::is_topic_name(name.topic) || stream_name(name.topic, name.partition) != stream)
    return std::nullopt;
  return name;
}

bool has_gateway_subject(const nats::StreamConfig& stream) {
  const std::optional<PartitionName> name = parse_stream_name(stream.name);
  if (!name || stream.subjects.size() != 1) return false;
  const std::string& subject = stream.subjects.front();
  return subject == stream.name + ".data" ||
         subject == "kafka." + name->topic + "." + std::to_string(name->partition);
}

std::string name_problem(std::string_view topic, std::int32_t partitions) {
  const std::size_t bytes = stream_name(topic, std::max(partitions, 1) - 1).size();
  if (bytes <= nats::kStreamNameBytesMax) return {};
  return "The name of the topic's last stream, kafka-{topic}-{partition}, would have " +
         std::to_string(bytes) + " bytes, with three for each dot, and JetStream allows " +
         std::to_string(nats::kStreamNameBytesMax) + "; choose a shorter name.";
}

std::string encode_mark(const Mark& mark) {
  std::string text = std::string(kMarkPrefix) + mark.creation.hex();
  if (mark.partitions == 0) return text;
  text += " " + std::to_string(mark.partitions);
  for (const auto& [key, value] : mark.configs)
    text += " " + escape(key, kSpecialInMarks) + "=" + escape(value, kSpecialInMarks);
  return text;
}

std::optional<Mark> parse_mark(std::string_view description) {
  if (!description.starts_with(kMarkPrefix)) return std::nullopt;
  const std::vector<std::string_view> words = words_of(description.substr(kMarkPrefix.size()));
  const std::optional<Nonce> creation = Nonce::from_hex(words.front());
  if (!creation) return std::nullopt;
  Mark mark{.creation = *creation};
  if (words.size() == 1) return mark;
  const std::int64_t partitions = parse_integer(words[1]).value_or(0);
  if (partitions < 1 || partitions > kStreamsPerTopicMax) return std::nullopt;
  mark.partitions = static_cast<std::int32_t>(partitions);
  for (std::size_t i = 2; i < words.size(); ++i) {
    const std::size_t equals = words[i].find('=');
    if (equals == std::string_view::npos) return std::nullopt;
    const std::string key = unescape(words[i].substr(0, equals), kSpecialInMarks);
    const std::string value = unescape(words[i].substr(equals + 1), kSpecialInMarks);
    if (!state::is_config(key, value)) return std::nullopt;
    state::apply_config(mark.configs, key, value);
  }
  if (mark.configs.size() >= state::kConfigsPerResourceMax) return std::nullopt;
  return mark;
}

void apply_retention(nats::StreamConfig& stream, std::string_view key, const std::string& value) {
  const std::int64_t number = parse_integer(value).value_or(-1);
  if (key == kRetentionBytes) stream.max_bytes = number > 0 ? number : -1;
  if (key != kRetentionMs) return;
  // The server adds the age to its clock in 64 bits of nanoseconds.
  constexpr std::int64_t kLongestMs = 200LL * 365 * 24 * 3'600'000;
  stream.max_age = number < 0 || number > kLongestMs
                       ? Duration(0)
                       : std::max<Duration>(number * 1ms, kStreamAgeMin);
}

std::string retention_of(const nats::StreamConfig& stream, std::string_view key) {
  if (key == kRetentionBytes) return std::to_string(stream.max_bytes > 0 ? stream.max_bytes : -1);
  return stream.max_age > 0s ? std::to_string(stream.max_age / 1ms) : "-1";
}

bool has_no_limit(const nats::StreamConfig& stream) {
  return stream.max_age <= 0s && stream.max_bytes <= 0 && stream.max_messages <= 0 &&
         stream.max_messages_per_subject <= 0;
}

std::string value_problem(std::string_view key, const std::string& value) {
  if (key == kCleanupPolicy && value.contains("compact"))
    return "A gateway has no compacted topics, because JetStream streams hold batches, not keys; "
           "use weir on a bucket.";
  if (key == kCleanupPolicy && !value.contains("delete"))
    return "The only cleanup policy of a gateway is delete; to keep all records, set retention.ms "
           "and retention.bytes to -1.";
  const std::int64_t number = parse_integer(value).value_or(-1);
  if (key == kRetentionMs && number >= 0 && number < kStreamAgeMin / 1ms)
    return "JetStream keeps messages for at least " + format_duration(kStreamAgeMin) +
           "; raise retention.ms, or use DeleteRecords.";
  if (key == kRetentionBytes && number == 0)
    return "A JetStream stream cannot be limited to 0 bytes; set retention.bytes to a size, or to "
           "-1 for no limit.";
  return {};
}

}  // namespace weir::gateway

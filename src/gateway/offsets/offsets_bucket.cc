#include "gateway/offsets/offsets_bucket.h"

#include <algorithm>
#include <tuple>

#include "base/units.h"
#include "gateway/limits.h"

namespace weir::gateway {
namespace {

constexpr std::string_view kSubjectPrefix = "$KV.kafka-consumer-offsets.";
constexpr std::string_view kOperationHeader = "KV-Operation";
constexpr std::string_view kEntryHeader = "Weir-Entry";
constexpr std::string_view kTopicHeader = "Weir-Topic";
constexpr std::string_view kContext = "the bucket kafka-consumer-offsets";
/// With the longest topic, a key still fits a subject.
constexpr std::size_t kGroupBytesMax = 2'048;

std::string subject_of(std::string_view key) { return std::string(kSubjectPrefix).append(key); }

BucketValue value_of(const nats::StoredMessage& message) {
  BucketValue value{.sequence = message.sequence};
  if (!nats::find_header(message.headers, kOperationHeader)) {
    const std::int64_t offset = parse_integer(as_text(message.body.view())).value_or(-1);
    value.garbled = offset < 0;
    if (!value.garbled) value.offset = offset;
  }
  const std::int64_t entry =
      parse_integer(nats::find_header(message.headers, kEntryHeader).value_or("")).value_or(-1);
  if (entry >= 0) value.entry = Position(static_cast<std::uint64_t>(entry));
  value.topic = TopicId::from_hex(nats::find_header(message.headers, kTopicHeader).value_or(""))
                    .value_or(TopicId());
  return value;
}

}  // namespace

bool fits_a_key(std::string_view group) {
  // These are the characters that NATS clients accept in a key.
  const auto allowed = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           std::string_view("-/_=.").contains(c);
  };
  return !group.empty() && group.size() <= kGroupBytesMax && std::ranges::all_of(group, allowed) &&
         !group.starts_with('.') && !group.ends_with('.') && !group.contains("..");
}

std::string offset_key(std::string_view group, std::string_view topic, PartitionIndex partition) {
  return std::string(group).append(".").append(topic) + "." + std::to_string(partition.value);
}

rt::Task<Result<void>> OffsetsBucket::ensure(MonoTime deadline) {
  auto stream = co_await jetstream_.stream_info(std::string(kOffsetsStream), deadline);
  if (!stream && stream.error().is(ErrorCode::not_found)) {
    nats::StreamConfig config{.name = std::string(kOffsetsStream),
                              .subjects = {subject_of(">")},
                              .storage = options_.storage,
                              .discard = nats::Discard::newest,
                              .replicas = options_.replicas,
                              .max_messages_per_subject = 1,
                              .allow_direct = true,
                              .allow_rollup = true,
                              .deny_delete = true};
    stream = co_await jetstream_.create_stream(std::move(config), deadline);
    if (!stream && stream.error().is(ErrorCode::already_exists))
      stream = co_await jetstream_.stream_info(std::string(kOffsetsStream), deadline);
  }
  if (!stream) co_return with_context(stream.error(), kContext);
  co_return Result<void>{};
}

rt::Task<Result<std::vector<std::string>>> OffsetsBucket::keys(std::string group,
                                                               MonoTime deadline) {
  const auto stream = co_await jetstream_.stream_subjects(
      std::string(kOffsetsStream), subject_of(group.empty() ? ">" : group + ".>"), deadline);
  std::vector<std::string> keys;
  if (!stream && stream.error().is(ErrorCode::not_found)) co_return keys;
  if (!stream) co_return with_context(stream.error(), kContext);
  for (const auto& [subject, count] : stream->subjects)
    if (subject.starts_with(kSubjectPrefix)) keys.push_back(subject.substr(kSubjectPrefix.size()));
  co_return keys;
}

rt::Task<Result<std::vector<BucketValue>>> OffsetsBucket::read(std::vector<std::string> keys,
                                                               MonoTime deadline) {
  std::vector<BucketValue> values;
  values.reserve(keys.size());
  while (values.size() < keys.size()) {
    std::vector<nats::Query> queries;
    for (std::size_t i = values.size(); i < keys.size() && queries.size() < kKeysAtOnce; ++i)
      queries.push_back(nats::Query::last(subject_of(keys[i])));
    // A replica that lags would hand a consumer an old offset.
    const std::vector<nats::Found> answers = co_await jetstream_.get_all(
        std::string(kOffsetsStream), std::move(queries), nats::ReadFrom::leader, deadline);
    for (const nats::Found& found : answers) {
      if (!found && !found.error().is(ErrorCode::not_found))
        co_return with_context(found.error(), kContext);
      values.push_back(found && *found ? value_of(**found) : BucketValue());
    }
  }
  co_return values;
}

rt::Task<Result<void>> OffsetsBucket::write(std::string key, BucketValue value, MonoTime deadline) {
  nats::Outgoing message{.subject = subject_of(key)};
  if (value.entry)
    message.headers.push_back({std::string(kEntryHeader), std::to_string(value.entry->value)});
  message.headers.push_back({std::string(kTopicHeader), value.topic.hex()});
  if (value.offset)
    message.body = SharedBytes::copy_of(as_bytes(std::to_string(*value.offset)));
  else
    message.headers.push_back({std::string(kOperationHeader), "DEL"});
  nats::Expect expect;
  if (value.sequence != 0) expect.last_subject_sequence = value.sequence;
  const auto answer = co_await jetstream_.publish(std::move(message), std::move(expect), deadline);
  if (!answer) co_return with_context(answer.error(), kContext);
  if (answer->kind != nats::PublishAnswer::Kind::no_responders) co_return Result<void>{};
  // Somebody may have deleted the bucket.
  if (!std::exchange(ensuring_, true)) {
    std::ignore = co_await ensure(deadline);
    ensuring_ = false;
  }
  co_return fail(ErrorCode::unavailable, std::string(kContext) + " has no leader, or was missing");
}

}  // namespace weir::gateway

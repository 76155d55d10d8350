// How a topic is spelled in JetStream: the names, descriptions and limits of its streams. Pure.
//
// The layout is described in docs/formats/gateway-topics.md. Tests: gateway/topics_test.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "api/engine.h"
#include "nats/stream.h"

namespace weir::gateway {

/// Returns `kafka-{topic}-{partition}`. A stream's name cannot have a dot, so that becomes `%2E`.
std::string stream_name(std::string_view topic, std::int32_t partition);

struct PartitionName {
  std::string topic;
  std::int32_t partition = 0;

  friend bool operator==(const PartitionName&, const PartitionName&) = default;
};
/// Returns nothing for a name that `stream_name` gives to no valid topic.
std::optional<PartitionName> parse_stream_name(std::string_view stream);

/// Whether the stream has a partition's name, and one of the two subjects that gateways give it.
/// Any other stream may be another program's, so it is neither limited nor taken unasked.
bool has_gateway_subject(const nats::StreamConfig& stream);

/// Says why the streams of such a topic cannot be named, or is empty.
std::string name_problem(std::string_view topic, std::int32_t partitions);

/// What weir writes into the description of a stream that it makes.
///
/// The stream of partition 0 is made last and carries the whole request. So one request to the
/// server creates the topic, and any gateway can enter it into the state.
struct Mark {
  /// Tells the streams of one creation from those of another. It is nil for the streams that were
  /// added to a topic which weir has not created.
  Nonce creation;
  /// Only partition 0 has these two.
  std::int32_t partitions = 0;
  api::ConfigMap configs = {};

  friend bool operator==(const Mark&, const Mark&) = default;
};
std::string encode_mark(const Mark& mark);
std::optional<Mark> parse_mark(std::string_view description);

/// The state keeps the `creation` of a topic under this config, which clients never see.
inline constexpr std::string_view kCreationConfig = "weir.gateway.creation";
inline constexpr std::string_view kRetentionMs = "retention.ms";
inline constexpr std::string_view kRetentionBytes = "retention.bytes";
inline constexpr std::string_view kMessageBytes = "max.message.bytes";
inline constexpr std::string_view kCleanupPolicy = "cleanup.policy";

/// Sets the limit that a retention config stands for. Other keys change nothing.
void apply_retention(nats::StreamConfig& stream, std::string_view key, const std::string& value);
/// Returns the value of a retention config that the stream's limits stand for.
std::string retention_of(const nats::StreamConfig& stream, std::string_view key);
bool has_no_limit(const nats::StreamConfig& stream);

/// Says why no stream can do what a config of a topic asks for, or is empty.
std::string value_problem(std::string_view key, const std::string& value);

}  // namespace weir::gateway

// Side: one of the two clusters, with the word by which messages name it.
//
// The cluster outlives the side. An error that a cluster caused begins with "the source: " or "the
// target: ", so that a command can tell whose options to suggest.
//
// Tests: mirror_test.cc.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "client/admin_client.h"
#include "client/partition_calls.h"
#include "mirror/limits.h"
#include "mirror/selection.h"

namespace weir::mirror {

inline constexpr std::string_view kSource = "the source";
inline constexpr std::string_view kTarget = "the target";

struct TopicShape {
  /// This is a part of the topic's id, or 0 if the cluster has no ids.
  std::uint64_t id = 0;
  std::int32_t partitions = 0;
};
using TopicShapes = std::map<std::string, TopicShape>;

/// These are the configs that are set on a topic, and the few defaults that matter to a copy.
using TopicConfigs = std::map<std::string, client::ConfigEntry>;

struct Side {
  client::Cluster& cluster;
  std::string_view name;

  /// When a question that is asked now is given up.
  MonoTime deadline() const { return cluster.loop().now() + kAskTimeout; }
  std::unexpected<Error> blame(const Error& error) const { return with_context(error, name); }
  /// The error is retriable if and only if the fault is a passing one.
  std::unexpected<Error> blame(const client::TopicPartition& at,
                               const client::PartitionFault& fault) const;
  /// Makes the retriable error for a record that should be there, and does not come.
  Error does_not_serve(const client::TopicPartition& at, Offset offset) const;

  /// Lists the topics, without those that the cluster calls internal. It is an error if the cluster
  /// cannot describe one that is `needed`, which would otherwise be left out without a word.
  rt::Task<Result<TopicShapes>> topics(const Selection& needed) const;
  /// Describes the configs of topics, in their order. Errors: passing ones and `cancelled`; what
  /// cannot be described for another reason has that error in its place.
  rt::Task<Result<std::vector<Result<TopicConfigs>>>> configs(
      std::vector<std::string> topics) const;
};

/// Whether an error says nothing about the thing that was asked for, only about the moment.
inline bool is_momentary(const Error& error) {
  return client::is_retriable(error) || error.is(ErrorCode::cancelled);
}

/// Returns the value of a config, or "" if there is none.
std::string value_of(const TopicConfigs& configs, const std::string& name);

}  // namespace weir::mirror

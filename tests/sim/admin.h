// Admin: the simulated client that creates, grows and deletes topics, deletes records, and raises
// the feature level.
#pragma once

#include <string>

#include "tests/sim/calls.h"
#include "tests/sim/topics.h"

namespace weir::sim {

/// Creates a topic, retrying until it succeeds, and tells nobody of it.
rt::Task<TopicId> create_topic(Caller& caller, api::NewTopic topic);

/// Asks for a topic until a broker knows it.
rt::Task<TopicId> await_topic(Caller& caller, std::string name);

class Admin {
 public:
  Admin(Caller& caller, Topics& topics) : caller_(caller), topics_(topics) {}
  /// Gives some of the topics made from now on a short retention.
  void use_retention() { use_retention_ = true; }

  /// Creates a topic, retrying until it succeeds.
  rt::Task<void> create(std::string name, std::int32_t partitions);
  /// Deletes a topic and creates one of the same name.
  rt::Task<void> make_one_anew();
  /// Makes some change every few seconds, until `finish`.
  rt::Task<void> run();
  void finish() { finishing_ = true; }
  bool done() const { return done_; }
  std::uint64_t changes() const { return changes_; }

  static constexpr std::int64_t kRetentionMs = 20'000;
  static constexpr std::int64_t kRetentionBytes = 3'000;
  /// For a stream the limit is an upper bound, so most messages should fit below it.
  static constexpr std::int64_t kStreamRetentionBytes = 20'000;
  static constexpr std::int64_t kDeleteRetentionMs = 15'000;

 private:
  Checker::Retention draw_retention();
  api::ConfigMap draw_policy();
  rt::Task<void> change_policy();
  rt::Task<void> remove_topic();
  rt::Task<void> remove(KnownTopic& topic);
  rt::Task<void> grow_topic();
  rt::Task<void> remove_records();
  KnownTopic* any_live();
  rt::Task<void> raise_level();

  Caller& caller_;
  Topics& topics_;
  std::uint64_t next_name_ = 0;
  std::uint64_t changes_ = 0;
  bool use_retention_ = false;
  bool finishing_ = false;
  bool done_ = false;
};

}  // namespace weir::sim

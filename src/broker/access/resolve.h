// resolve: from the names in a request to topics, or to the error that the request's API says.
//
// Two rules hold for every API because they are kept here. A topic or partition is called unknown
// only after a barrier, for another broker may just have made it. A forbidden name looks the same
// whether its topic exists or not.
//
//   const TopicView topics = co_await resolve(access, names, Operation::read);
//   const Lookup found = topics.find(name, partition);
//
// A view reads the live state, so it may be kept across a suspension; a `Lookup` may not. Produce
// and Fetch begin with a bare view, which allocates nothing, and refresh it only on a miss.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/access/access.h"
#include "broker/access/names.h"

namespace weir::broker {

enum class Finding : std::uint8_t {
  found,
  forbidden,
  /// A barrier has proved that it does not exist.
  unknown,
  /// It is not in the state, and no barrier has run. The error makes clients try again.
  needs_barrier,
  /// Nothing can be said, and the error makes clients try again.
  barrier_failed,
};

struct Lookup {
  Finding finding = Finding::found;
  KafkaError error = KafkaError::none;
  /// The error as a sentence, for answers that have a place for one.
  const char* message = "";
  /// The topic is null unless everything that was asked for is found.
  const api::TopicInfo* topic = nullptr;
  /// The partition is set if one was asked for and found.
  api::PartitionRef at;

  explicit operator bool() const { return finding == Finding::found; }
};

/// The topics of the cluster as far as one request has a right to them.
class TopicView {
 public:
  TopicView(const Access& access, TopicRight right) : access_(access), right_(right) {}

  Lookup find(TopicKey key, std::optional<std::int32_t> partition = std::nullopt) const;
  /// Does not check the right again, so `find` must have found the topic for this request.
  Lookup find_again(TopicId id, std::int32_t partition) const;
  /// Visits the allowed topics in name order, beginning at `from`, until `visitor` returns false.
  void visit(std::string_view from,
             const std::function<bool(const api::TopicInfo&)>& visitor) const;
  /// Whether the topic exists and a list must leave it out.
  bool hides(TopicId id) const;
  /// Returns the name of a topic that differs from `name` only in '.' and '_', or an empty string.
  std::string colliding_with(std::string_view name) const;

  /// These two require a look-up that has found a partition.
  api::PartitionInfo partition(const Lookup& found) const;
  std::vector<api::ProducerInfo> producers(const Lookup& found) const;

  /// Runs the one barrier of this view, about those of `names` that are not forbidden.
  rt::Task<void> refresh(Names names);
  bool barrier_has_run() const { return barrier_.has_value(); }
  /// Returns why the barrier failed; null if it succeeded or has not run.
  const Error* barrier_failure() const {
    return barrier_ && !*barrier_ ? &barrier_->error() : nullptr;
  }

 private:
  friend rt::Task<TopicView> resolve_fresh(Access access, Names names, TopicRight right);

  const api::Catalog& catalog() const { return access_.broker().catalog(); }
  Lookup find_in(const api::TopicInfo* topic, bool has_name,
                 std::optional<std::int32_t> partition) const;
  Lookup unproved() const;

  Access access_;
  TopicRight right_;
  std::optional<Result<void>> barrier_;
  /// If this is set, not even a known topic is found without a successful barrier.
  bool must_be_fresh_ = false;
};

/// Runs a barrier only if something in `names` is missing, and does not suspend otherwise. The
/// caller keeps `names` alive.
rt::Task<TopicView> resolve(Access access, const Names& names, TopicRight right);

/// Always runs a barrier, and finds nothing if that fails. It is for requests that decide or answer
/// by what the state says about a topic, and not only by its existence.
rt::Task<TopicView> resolve_fresh(Access access, Names names, TopicRight right);

}  // namespace weir::broker

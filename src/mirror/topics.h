// Topics: finds the selected topics, and gives the target their partitions and configs.
//
// A config that the target's topic has set differently is left alone, unless the source changes it
// while the mirror runs. Nothing is ever deleted. The copy outlives this.
//
// Tests: mirror_test.cc.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "mirror/copy.h"

namespace weir::mirror {

class Topics {
 public:
  explicit Topics(Copy& copy) : copy_(copy) {}

  /// Sets `Partition::present`, and holds the copy up while the target lacks what it was given.
  rt::Task<Result<void>> refresh();
  /// Counts the topics that the target refuses to create or to grow.
  std::size_t failures() const { return refused_.size(); }
  /// Whether the target compacts a topic, and deletes nothing else of it.
  bool is_only_compacted(const std::string& topic) const { return only_compacted_.contains(topic); }

 private:
  using Settings = std::map<std::string, std::string>;
  struct Topic {
    std::string name;
    std::int32_t partitions = 0;
    TopicConfigs configs = {};
    Settings wanted = {};
  };

  rt::Task<Result<std::vector<Topic>>> describe(const TopicShapes& source);
  rt::Task<Result<void>> create(std::vector<Topic*> missing);
  rt::Task<Result<void>> grow(const Topic& topic);
  rt::Task<Result<void>> configure(std::vector<const Topic*> changed);
  rt::Task<Result<void>> configure(const Topic& topic, TopicConfigs theirs);
  /// Returns whether the target has taken the change.
  rt::Task<Result<bool>> alter(const Topic& topic, client::ConfigChange change);
  void compare_defaults(const Topic& topic, const TopicConfigs& theirs);
  void admit(const TopicShapes& source, const TopicShapes& target);

  Copy& copy_;
  /// The configs that each topic had on the source when they were last copied.
  std::map<std::string, Settings> copied_;
  std::map<std::string, std::size_t> batch_bytes_max_;
  /// The target did not take these topics with their configs, so each config is tried alone.
  std::set<std::string> bare_;
  std::set<std::string> refused_;
  std::set<std::string> only_compacted_;
};

}  // namespace weir::mirror

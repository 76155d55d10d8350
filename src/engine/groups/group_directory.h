// GroupDirectory: lists, describes and deletes groups. It keeps nothing of its own.
//
// Tests: committed_offsets_test.cc.
#pragma once

#include <string>
#include <vector>

#include "api/group_directory.h"
#include "engine/groups/group_parts.h"

namespace weir::engine {

/// Returns Kafka's name for the state of a group of either kind.
std::string state_name(const state::Group& group);

class GroupDirectory final : public api::GroupDirectoryApi {
 public:
  explicit GroupDirectory(GroupParts parts) : parts_(parts) {}

  rt::Task<std::vector<api::Outcome>> delete_groups(std::vector<std::string> groups,
                                                    MonoTime deadline) override;
  rt::Task<std::vector<api::DescribedGroup>> describe_groups(std::vector<std::string> groups,
                                                             MonoTime deadline) override;
  rt::Task<Result<std::vector<api::GroupListing>>> list_groups(MonoTime deadline) override;

 private:
  GroupParts parts_;
};

}  // namespace weir::engine

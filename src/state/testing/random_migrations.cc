#include "state/testing/random_migrations.h"

#include "state/commands/assign_consumer_group.h"
#include "state/commands/consumer_group_heartbeat.h"
#include "state/commands/create_topics.h"
#include "state/commands/downgrade_consumer_group.h"
#include "state/commands/join_group.h"
#include "state/commands/leave_group.h"
#include "state/commands/sync_group.h"
#include "state/consumer_groups/consumer_group.h"
#include "state/consumer_groups/embedded.h"
#include "state/groups/group_table.h"
#include "state/testing/log_builder.h"

namespace weir::state::testing {
namespace {

constexpr const char* kGroup = "mixed";

EncodedCommand join(const std::string& member, bool known) {
  command::JoinGroup command;
  command.group_id = kGroup;
  command.new_member_id = member;
  if (known) command.member_id = member;
  command.session_timeout_ms = command.rebalance_timeout_ms = 10'000;
  command.protocol_type = "consumer";
  command.protocols.push_back({"range", SharedBytes::copy_of(weir::as_bytes(kReadsT))});
  command.group_size_max = 10;
  return encoded(command);
}

EncodedCommand heartbeat(const std::string& member, std::mt19937_64& random) {
  command::ConsumerGroupHeartbeat command;
  command.group_id = kGroup;
  command.member_id = member;
  if (random() % 3 == 0) command.instance_id = std::string(random() % 2, 'i');
  if (random() % 3 == 0) command.regex = "t.*";
  command.topics = std::vector<std::string>(random() % 3, "t");
  command.session_timeout_ms = 10'000;
  command.members_max = 10;
  command.may_upgrade = true;
  return encoded(command);
}

EncodedCommand assign(const Group& group, const std::string& member, std::int32_t partition) {
  if (group.consumer() == nullptr) {
    command::SyncGroup command;
    command.group_id = kGroup;
    command.member_id = group->leader;
    command.generation = group->generation;
    command.assignments.push_back({member, encode_assignment(0, {{"t", {partition, -1}}})});
    return encoded(command);
  }
  command::AssignConsumerGroup command;
  command.group_id = kGroup;
  command.group_epoch = group.consumer()->epoch();
  command.target_epoch = group.consumer()->target_epoch();
  command.bump = true;
  command.targets.push_back({member, {{topic_id("t"), {partition}}}});
  command.regexes.emplace().push_back({"t.*", {"t", "", "t"}});
  command.advance = {member};
  return encoded(command);
}

}  // namespace

EncodedCommand random_migration_step(const State& state, std::mt19937_64& random) {
  if (state.topic("t") == nullptr)
    return encoded(command::CreateTopics{.topics = {{"t", topic_id("t"), 3, 1, {}}}});
  const std::string member = std::to_string(random() % 2);
  const Group* group = state.groups().find(kGroup);
  const std::uint64_t what = random() % 10;
  if (group == nullptr || what < 3) return join(member, random() % 2 == 0);
  if (what < 5) return heartbeat(member, random);
  if (what < 7) return assign(*group, member, static_cast<std::int32_t>(random() % 4));
  if (what < 8 || group->consumer() == nullptr)
    return encoded(command::LeaveGroup{.group_id = kGroup, .members = {{member, std::nullopt}}});
  return encoded(command::DowngradeConsumerGroup{.group_id = kGroup,
                                                 .group_epoch = group->consumer()->epoch()});
}

}  // namespace weir::state::testing

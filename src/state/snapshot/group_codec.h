// How groups, their members and their offsets are written in a snapshot, and read again.
//
// Private to snapshot/; rules as in unit_codec.h.
//
// Tests: groups/groups_golden_test.cc and loader_test.cc.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "serial/reader.h"
#include "serial/writer.h"
#include "state/consumer_groups/consumer_group.h"
#include "state/tables.h"

namespace weir::state {

void write_unit(serial::Writer& out, const Group& group);
/// These write a member or an offset together with the id of its group.
void write_unit(serial::Writer& out, const std::string& group, const GroupMember& member);
void write_group_offset(serial::Writer& out, const std::string& group, const api::PartitionRef& at,
                        const OffsetValues& values);

struct ReadGroup {
  GroupValues values;
  /// This part is present exactly if the group is a consumer group.
  std::unique_ptr<ConsumerGroup> consumer;
};
ReadGroup read_group(serial::Reader& in);

struct ReadMember {
  std::string group;
  GroupMemberValues values;
  Position last_sign;
  bool joined = false;
  bool synced = false;
};
ReadMember read_group_member(serial::Reader& in);

struct ReadOffset {
  std::string group;
  api::PartitionRef at;
  OffsetValues values;
};
ReadOffset read_group_offset(serial::Reader& in);

}  // namespace weir::state

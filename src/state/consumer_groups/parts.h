// What the folds of consumer groups share. Private to this layer.
//
// Tests: consumer_groups_test.cc and random_groups_test.cc.
#pragma once

#include "state/consumer_groups/heartbeat.h"
#include "state/fold.h"
#include "state/groups/group_table.h"

namespace weir::state {

/// Returns a look-up of topic names that is valid until the tables change.
TopicNameOf topic_names(const Tables& tables);

/// Whether the limits of the state leave room for the effect of a heartbeat.
bool fits(const FoldContext& context, const ConsumerGroup& group, const HeartbeatEffect& effect);
/// Writes the effect, which must have a member, into the group.
void apply_effect(FoldContext& context, Slot group, HeartbeatEffect effect);
/// Takes the member out: the group needs a new assignment for the others.
void drop_consumer(FoldContext& context, Slot group, const std::string& id);
/// Records a sign of life of the member at the entry's position.
void set_consumer_last_sign(FoldContext& context, Slot group, std::string_view id);

/// Turns a classic group of consumers, which has members, into one of the consumer protocol: their
/// generation becomes the epoch, their assignments what they hold. Refused where a member does not
/// speak the embedded protocol.
api::Refusal upgrade_group(FoldContext& context, Slot group);

}  // namespace weir::state

// A group of the consumer protocol in a snapshot, inside of its group's unit
// (docs/formats/snapshot.md).
//
// Tests: consumer_groups/random_groups_test.cc.
#pragma once

namespace weir::serial {
class Reader;
class Writer;
}  // namespace weir::serial

namespace weir::state {

class ConsumerGroup;

void write_consumer_group(serial::Writer& out, const ConsumerGroup& group);
/// Reads into an empty group. Returns false if the bytes describe no possible group.
bool read_consumer_group(serial::Reader& in, ConsumerGroup& group);

}  // namespace weir::state

// StreamReader: gets many messages of a stream in one round trip, without a consumer.
//
// It uses direct gets where the stream allows them, in a batch where the server can. A replica may
// lag, so the leader is asked for what must exist and was not found.
//
// Tests: records_test.cc.
#pragma once

#include "gateway/records/partition.h"
#include "rt/pool_gate.h"

namespace weir::gateway {

struct ReadAsk {
  nats::Sequence after = 0;
  /// The stream is known to reach this far, unless it is 0. Nothing beyond it is returned.
  nats::Sequence last = 0;
  std::size_t messages_max = kReadMessagesMax;
  std::size_t bytes_max = kReadBytesMax;
};

struct Read {
  /// These are the next messages that exist. None is left out between them.
  std::vector<StreamMessage> messages;
  /// The server that answered has no further message.
  bool at_end = false;
};

class StreamReader {
 public:
  explicit StreamReader(Context& context);

  rt::Task<Result<Read>> read(Partition& partition, ReadAsk ask, MonoTime deadline);
  /// Switches direct gets on. A stream that cannot be updated is read from its leader.
  rt::Task<void> allow_direct(Partition& partition, MonoTime deadline);

 private:
  bool can_use_direct(const Partition& partition) const;
  rt::Task<Result<Read>> read_batch(Partition& partition, ReadAsk ask, MonoTime deadline);
  rt::Task<Result<Read>> read_each(Partition& partition, ReadAsk ask, nats::ReadFrom from,
                                   MonoTime deadline);
  rt::Task<Result<Read>> read_anywhere(Partition& partition, ReadAsk ask, MonoTime deadline);

  Context& context_;
  MemoryPool under_way_{"NATS reads", kReadBytesAtOnceMax};
  rt::PoolGate gate_;
  Counter& round_trips_;
  Counter& messages_;
};

}  // namespace weir::gateway

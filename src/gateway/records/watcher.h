// Watcher: hears what other gateways announce, and does what is due for the open partitions.
//
// Announcements can get lost, so the partitions that consumers wait for are compared with their
// streams in turn. Notes are written when they are due, and idle partitions are closed.
//
// Tests: records_test.cc.
#pragma once

#include "gateway/records/appender.h"

namespace weir::gateway {

class Watcher {
 public:
  Watcher(Context& context, Partitions& partitions, Tracker& tracker, Appender& appender,
          MessageCache& cache)
      : context_(context),
        partitions_(partitions),
        tracker_(tracker),
        appender_(appender),
        cache_(cache),
        stopping_(context.loop) {}

  Result<void> start();
  /// Requires that the context has its time to stop.
  void stop();
  /// Writes the notes that are not due yet.
  rt::Task<void> write_last_notes();
  /// Somebody has changed the stream or its note.
  void suspect(Partition& partition);

 private:
  using Handler = void (Watcher::*)(Partition&, const nats::Message&);
  Result<void> listen(std::string_view prefix, Handler handler);
  void on_tail(Partition& partition, const nats::Message& message);
  void on_start(Partition& partition, const nats::Message& message);
  void on_turn(Partition& partition, const nats::Message& message);
  bool is_wanted(const Partition& partition) const;
  rt::Task<void> run();
  void compare_some();
  void write_notes_and_close();
  rt::Task<void> write_note(std::shared_ptr<Partition> partition);

  Context& context_;
  Partitions& partitions_;
  Tracker& tracker_;
  Appender& appender_;
  MessageCache& cache_;
  std::vector<nats::Subscription> subscriptions_;
  rt::Event stopping_;
  /// The comparisons go on after this partition.
  api::PartitionRef compared_;
  std::size_t noting_ = 0;
  MonoTime next_warning_ = MonoTime::min();
};

}  // namespace weir::gateway

// Copy: what the parts of one running mirror share.
//
// The reader and the writer run side by side; everything else runs between their rounds. The reader
// moves `Partition::read`, and the writer `Partition::progress`. Partitions are never erased, so
// pointers to them stay valid.
//
// Tests: mirror_test.cc.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "mirror/mirror.h"
#include "mirror/progress.h"
#include "mirror/side.h"

namespace weir::mirror {

struct Partition {
  client::TopicPartition at;
  /// This orders the partitions in requests.
  std::size_t number = 0;
  std::optional<Progress> progress = {};
  /// The journal lacks the present progress, and the runs from this offset of the target on.
  std::optional<Offset> unsaved_from = {};

  /// These are the ids that the topics have now.
  std::uint64_t source_topic = 0;
  std::uint64_t target_topic = 0;
  /// Both clusters have the partition, and it is selected.
  bool present = false;
  /// The progress has been held against the clusters in this run.
  bool begun = false;
  /// The end of the target has been accounted for at least once in this run.
  bool reconciled = false;
  bool stopped = false;
  /// Since then the target has told too early an end, and refused the next sequence.
  std::optional<MonoTime> doubted_since = {};
  std::optional<MonoTime> refused_since = {};
  std::size_t batch_bytes_max = kBatchBytesMax;

  /// The reader goes on here. If `rewind` is set, it first drops what it has read ahead.
  Offset read{0};
  bool rewind = false;
  /// The number of the last fetch that brought something.
  std::uint64_t served = 0;
  Offset source_end{0};
  Offset stable_end{0};
  /// This is where the source ended when the partition was first seen.
  std::optional<Offset> goal = {};
  /// The offsets that groups have committed in the source.
  std::vector<Offset> pins = {};

  bool is_running() const { return present && begun && !stopped; }
};

struct Copy {
  Side source;
  Side target;
  MirrorOptions options;
  MirrorObserver& observer;

  std::map<client::TopicPartition, Partition> partitions = {};
  /// These have `unsaved_from` set.
  std::vector<Partition*> unsaved = {};
  /// These have `rewind` set.
  std::vector<Partition*> rewound = {};
  MirrorStatus status = {};
  /// The last fault of this round, or the first that does not pass.
  std::optional<Error> trouble = {};
  std::set<std::uint64_t> noted = {};

  rt::Loop& loop() const { return source.cluster.loop(); }
  Partition& partition(const client::TopicPartition& at);

  /// Tells the observer, unless it has been told the same before.
  void note(const std::string& sentence);
  void hold_up(const Error& error);
  /// A fault that concerns only this partition and does not pass stops it; any other holds up.
  void suffer(Partition& partition, const Side& side, const client::PartitionFault& fault);
  void stop(Partition& partition, const std::string& reason);
  void rewind(Partition& partition);
  void mark_unsaved(Partition& partition, Offset from);

  /// Asks a side for an edge of each partition. An edge is absent if there was a fault.
  rt::Task<std::vector<std::optional<Offset>>> edges(Side side, std::vector<Partition*> asked,
                                                     client::Edge edge);
};

}  // namespace weir::mirror

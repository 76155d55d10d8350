// Journal: the topic on the target in which a mirror writes down its progress and its plans.
//
// It needs only Produce and Fetch. A mirror begins with a claim, and from there on readers ignore
// what earlier mirrors append. These learn of the claim because their next record does not get the
// offset that they expect. docs/formats/mirror-journal.md has the layout.
//
// After any error but `precondition`, which means that another mirror has taken over, a call may be
// repeated. Calls do not overlap. The side's cluster outlives the journal.
//
// Tests: mirror_test.cc, progress_test.cc.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "mirror/progress.h"
#include "mirror/side.h"

namespace weir::mirror {

/// The key of a record of the journal.
struct JournalKey {
  /// A random number that names one run of a mirror.
  std::int64_t owner = 0;
  /// The owner's records count from 1, and its claim has 0.
  std::int64_t serial = 0;

  std::vector<std::byte> encode() const;
  /// Errors: corrupt, unsupported (a newer format).
  static Result<JournalKey> decode(Bytes bytes);
};

/// Decides which records count, and folds them. It is pure.
class JournalFold {
 public:
  Result<void> add(const JournalKey& key, Bytes entries);
  ProgressTable take() { return std::move(table_); }

 private:
  std::optional<JournalKey> last_;
  ProgressTable table_;
};

class Journal {
 public:
  Journal(Side side, const std::string& name, std::int64_t owner);

  const std::string& topic() const { return at_.topic; }
  /// Creates the topic, which must not be known to exist.
  rt::Task<Result<void>> create();
  /// Reads the journal without changing it.
  rt::Task<Result<ProgressTable>> read();
  /// Takes the journal over, and returns what it held at that moment.
  rt::Task<Result<ProgressTable>> claim();
  /// Finds out whether the journal is still ours, without writing.
  rt::Task<Result<void>> check();

  /// Each item is the value of one record.
  using Values = std::vector<std::vector<std::byte>>;
  rt::Task<Result<void>> append(Values values);
  /// Whether the journal has grown so much that `replace` is worth it.
  bool is_long() const { return bytes_ > kJournalSlackBytes + 3 * full_bytes_; }
  /// Appends values that say everything, and then deletes what came before, if the target can.
  rt::Task<Result<void>> replace(Values values);

 private:
  using Visit = std::function<Result<void>(const JournalKey&, Bytes)>;
  rt::Task<Result<void>> scan(Offset from, Offset to, Visit visit);
  rt::Task<Result<ProgressTable>> fold(Offset to);
  rt::Task<Result<Offset>> edge(client::Edge which);
  rt::Task<Result<Offset>> put(JournalKey key, Bytes value);
  /// Reads what stands between our last record and `to`.
  rt::Task<Result<void>> catch_up(Offset to);

  Side side_;
  client::TopicPartition at_;
  JournalKey last_;
  /// Up to this offset the journal holds no claim that came after ours.
  Offset next_{0};
  std::size_t bytes_ = 0;
  std::size_t full_bytes_ = 0;
};

}  // namespace weir::mirror

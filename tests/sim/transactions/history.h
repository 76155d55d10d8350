// History: what transactional producers did and were told, and what read_committed consumers got.
// It decides whether the two agree. Like the Checker that it reports to, it is pure.
//
// Every record names its transaction and its place in it. A transaction counts as committed if its
// producer was told so, or if any consumer got one of its records. README.md lists the checks.
//
// Tests: history_test.cc.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tests/sim/checker.h"

namespace weir::sim {

using TransactionNumber = std::uint32_t;

struct RecordName {
  TransactionNumber transaction = 0;
  std::uint32_t index = 0;

  friend auto operator<=>(const RecordName&, const RecordName&) = default;
};

/// One record, as an application sees it.
struct Write {
  PartitionRef at;
  std::uint32_t key = 0;
  std::int64_t value = 0;

  friend bool operator==(const Write&, const Write&) = default;
};

/// What a consumer makes of one partition of an answer: the offsets from `asked` up to `next`.
struct CommittedPoll {
  struct Record : Write {
    Offset offset;
    ProducerId producer;
    RecordName name;
  };
  struct Commit {
    Offset offset;
    ProducerId producer;
  };
  PartitionRef at;
  Offset asked;
  Offset next;
  Offset last_stable;
  std::vector<Record> records;
  std::vector<Commit> commits;
};

/// Where all partitions stand in one answer of one broker, and so at one position of the log.
struct Cut {
  struct Partition {
    Offset end;
    Offset last_stable;
    /// The partition's copier has committed this offset, and a transaction may hold a newer one.
    Offset copied{-1};
    bool unstable = false;
  };
  std::map<PartitionRef, Partition> partitions;
  /// The broker ran a barrier that began after this moment (History::now); 0 if it ran none.
  std::uint64_t after = 0;
};

struct Transaction {
  enum class Stage : std::uint8_t { open, commit_asked, committed, aborted };
  struct Record : Write {
    /// This is -1 until an answer or a consumer tells it.
    Offset offset{-1};
    bool delivered = false;
  };
  /// The list of a key, as the application had it at some moment of the transaction.
  struct Read {
    std::uint32_t key = 0;
    std::vector<RecordName> list;
  };

  /// The transactional id is empty for a plain record, which stands alone.
  std::string id;
  ProducerId producer{-1};
  Stage stage = Stage::open;
  std::uint64_t told_at = 0;
  std::vector<Record> records;
  std::vector<Read> reads;

  // History::finish sets the fields below.
  bool committed = false;
  /// The offsets of the commit markers, in the partitions that are not compacted.
  std::map<PartitionRef, Offset> markers;

  bool is_plain() const { return id.empty(); }
  /// Whether the transaction's marker in the partition lies before the cut.
  bool ended_before(const Cut& cut, PartitionRef at) const;
};

class History {
 public:
  explicit History(Checker& checker) : checker_(checker) {}

  void set_compacted(TopicId topic) { compacted_ = topic; }
  /// Returns a number that is greater with each call.
  std::uint64_t now() { return ++clock_; }

  // Producers report through the functions below. They ask for a commit only after all records of
  // the transaction have been acknowledged.
  TransactionNumber began(std::string id, ProducerId producer);
  RecordName wrote(TransactionNumber number, const Write& write);
  RecordName wrote_plain(const Write& write);
  void read(TransactionNumber number, Transaction::Read read);
  void acknowledged(RecordName name, Offset offset);
  void commit_asked(TransactionNumber number);
  /// `outcome` is `committed` or `aborted`.
  void told(TransactionNumber number, Transaction::Stage outcome);

  // Consumers report through the functions below.
  void polled(const CommittedPoll& poll);
  void cut(Cut cut) { cuts_.push_back(std::move(cut)); }

  /// Judges everything, after all partitions have been read to their ends.
  void finish();

  const std::vector<Transaction>& transactions() const { return transactions_; }
  const std::vector<Cut>& cuts() const { return cuts_; }
  std::string name_of(TransactionNumber number) const;
  static std::string name_of(PartitionRef at, Offset offset);

 private:
  /// What consumers found at one offset. One record or marker at most can be there.
  struct Cell {
    std::optional<RecordName> record;
    std::optional<ProducerId> commit;
    /// Some consumer went past the offset and got nothing.
    bool passed = false;
  };
  Cell& cell(PartitionRef at, Offset offset);
  void place(RecordName name, Offset offset);
  void delivered(const CommittedPoll::Record& got);
  void find_markers(TransactionNumber number);
  void check_records(TransactionNumber number);
  bool is_superseded(const Transaction::Record& record) const;
  void check_cut(const Cut& cut, TransactionNumber number);

  Checker& checker_;
  std::optional<TopicId> compacted_;
  std::uint64_t clock_ = 0;
  std::vector<Transaction> transactions_;
  std::map<PartitionRef, std::vector<Cell>> logs_;
  std::vector<Cut> cuts_;
  /// The offset of the newest committed record of each key of the compacted topic.
  std::map<std::uint32_t, Offset> newest_;
};

}  // namespace weir::sim

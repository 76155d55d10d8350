#include "tests/sim/transactions/history.h"

#include <algorithm>

#include "base/narrow.h"

namespace weir::sim {

using Stage = Transaction::Stage;

bool Transaction::ended_before(const Cut& cut, PartitionRef at) const {
  const auto marker = markers.find(at);
  return marker != markers.end() && marker->second < cut.partitions.at(at).end;
}

std::string History::name_of(TransactionNumber number) const {
  const Transaction& transaction = transactions_[number];
  if (transaction.is_plain()) return "plain record " + std::to_string(number);
  return "transaction " + std::to_string(number) + " of " + transaction.id;
}

std::string History::name_of(PartitionRef at, Offset offset) {
  return "offset " + std::to_string(offset.value) + " of " + at.topic.hex().substr(0, 8) + "-" +
         std::to_string(at.partition.value);
}

TransactionNumber History::began(std::string id, ProducerId producer) {
  Transaction& transaction = transactions_.emplace_back();
  transaction.id = std::move(id);
  transaction.producer = producer;
  return narrow<TransactionNumber>(transactions_.size() - 1);
}

RecordName History::wrote(TransactionNumber number, const Write& write) {
  std::vector<Transaction::Record>& records = transactions_[number].records;
  records.push_back({write});
  return {number, narrow<std::uint32_t>(records.size() - 1)};
}

RecordName History::wrote_plain(const Write& write) {
  const TransactionNumber number = began("", ProducerId(-1));
  commit_asked(number);
  return wrote(number, write);
}

void History::read(TransactionNumber number, Transaction::Read read) {
  transactions_[number].reads.push_back(std::move(read));
}

void History::acknowledged(RecordName name, Offset offset) {
  place(name, offset);
  if (transactions_[name.transaction].is_plain()) told(name.transaction, Stage::committed);
}

void History::commit_asked(TransactionNumber number) {
  transactions_[number].stage = Stage::commit_asked;
}

void History::told(TransactionNumber number, Stage outcome) {
  transactions_[number].stage = outcome;
  transactions_[number].told_at = now();
}

History::Cell& History::cell(PartitionRef at, Offset offset) {
  std::vector<Cell>& log = logs_[at];
  const auto index = narrow<std::size_t>(offset.value);
  if (index >= log.size()) log.resize(index + 1);
  return log[index];
}

void History::place(RecordName name, Offset offset) {
  Transaction::Record& record = transactions_[name.transaction].records[name.index];
  if (record.offset.value >= 0 && record.offset != offset)
    return checker_.report(Violation::duplicate, "a record of " + name_of(name.transaction) +
                                                     " is at " + name_of(record.at, offset) +
                                                     " and " + std::to_string(record.offset.value));
  record.offset = offset;
  Cell& there = cell(record.at, offset);
  if (there.commit || there.record.value_or(name) != name)
    checker_.report(Violation::two_values, name_of(record.at, offset) + " holds a record of " +
                                               name_of(name.transaction) + " and something else");
  there.record = name;
}

void History::delivered(const CommittedPoll::Record& got) {
  const auto [number, index] = got.name;
  if (number >= transactions_.size() || index >= transactions_[number].records.size() ||
      static_cast<const Write&>(got) != transactions_[number].records[index])
    return checker_.report(Violation::altered, name_of(got.at, got.offset) + " was never sent");
  Transaction& transaction = transactions_[number];
  if (transaction.stage == Stage::open)
    return checker_.report(Violation::dirty_read, name_of(got.at, got.offset) +
                                                      " was read, but nobody has asked to commit " +
                                                      name_of(number));
  place(got.name, got.offset);
  transaction.records[index].delivered = true;
}

void History::polled(const CommittedPoll& poll) {
  if (poll.next > std::max(poll.asked, poll.last_stable))
    checker_.report(Violation::dirty_read, "an answer goes beyond its last stable offset, " +
                                               name_of(poll.at, poll.last_stable));
  auto record = poll.records.begin();
  auto commit = poll.commits.begin();
  for (Offset offset = poll.asked; offset < poll.next; offset = offset.next()) {
    Cell& there = cell(poll.at, offset);
    if (record != poll.records.end() && record->offset == offset) {
      delivered(*record++);
    } else if (commit != poll.commits.end() && commit->offset == offset) {
      const ProducerId producer = commit++->producer;
      if (there.record || there.commit.value_or(producer) != producer)
        checker_.report(Violation::two_values,
                        name_of(poll.at, offset) + " holds a marker and something else");
      there.commit = producer;
    } else {
      there.passed = true;
    }
  }
  if (record != poll.records.end() || commit != poll.commits.end())
    checker_.report(Violation::reordered,
                    "offsets do not rise in the answer from " + name_of(poll.at, poll.asked));
}

/// A producer's first commit marker behind a record ends the transaction of that record.
void History::find_markers(TransactionNumber number) {
  Transaction& transaction = transactions_[number];
  for (const Transaction::Record& record : transaction.records) {
    if (record.at.topic == compacted_ || record.offset.value < 0) continue;
    const std::vector<Cell>& log = logs_[record.at];
    const auto found =
        std::find_if(log.begin() + record.offset.value, log.end(),
                     [&](const Cell& there) { return there.commit == transaction.producer; });
    const Offset marker(found - log.begin());
    if (found == log.end() || found->passed)
      checker_.report(Violation::lost, name_of(number) + " lacks a marker behind " +
                                           name_of(record.at, record.offset));
    else if (transaction.markers.try_emplace(record.at, marker).first->second != marker)
      checker_.report(Violation::torn_transaction,
                      name_of(number) + " has a second marker at " + name_of(record.at, marker));
  }
}

bool History::is_superseded(const Transaction::Record& record) const {
  return record.at.topic == compacted_ && record.offset < newest_.at(record.key);
}

void History::check_records(TransactionNumber number) {
  const Transaction& transaction = transactions_[number];
  if (transaction.stage == Stage::aborted)
    return checker_.report(Violation::aborted_read,
                           name_of(number) + " was aborted, and its records were read");
  const bool told = transaction.stage == Stage::committed;
  for (const Transaction::Record& record : transaction.records) {
    if (is_superseded(record) || (record.delivered && !cell(record.at, record.offset).passed))
      continue;
    checker_.report(told ? Violation::lost : Violation::torn_transaction,
                    name_of(number) + (told ? " was committed" : " was read") +
                        ", but a consumer did not get " + name_of(record.at, record.offset));
  }
}

void History::check_cut(const Cut& cut, TransactionNumber number) {
  const Transaction& transaction = transactions_[number];
  const auto markers =
      static_cast<std::size_t>(std::ranges::count_if(transaction.markers, [&](const auto& at) {
        return transaction.ended_before(cut, at.first);
      }));
  if (markers > 0 && markers < transaction.markers.size())
    return checker_.report(Violation::torn_transaction,
                           "a broker showed only some markers of " + name_of(number));
  const bool told = transaction.told_at > 0 && transaction.told_at < cut.after;
  const bool open = !transaction.markers.empty() && markers == 0;
  if (told && open)
    return checker_.report(Violation::stale_end,
                           name_of(number) + " was committed before a barrier, and open after it");
  for (const Transaction::Record& record : transaction.records) {
    const Cut::Partition& partition = cut.partitions.at(record.at);
    if (record.offset.value < 0 || record.offset >= partition.end) continue;
    if (open && record.offset < partition.last_stable)
      checker_.report(
          Violation::wrong_last_stable,
          name_of(record.at, record.offset) + " was stable while " + name_of(number) + " was open");
    if ((told || markers > 0 || transaction.is_plain()) && record.offset == partition.last_stable)
      checker_.report(Violation::wrong_last_stable, name_of(record.at, record.offset) +
                                                        " held readers up after the end of " +
                                                        name_of(number));
  }
}

void History::finish() {
  for (Transaction& transaction : transactions_) {
    transaction.committed =
        transaction.stage == Stage::committed ||
        std::ranges::any_of(transaction.records, &Transaction::Record::delivered);
    for (const Transaction::Record& record : transaction.records)
      if (transaction.committed && record.at.topic == compacted_)
        newest_[record.key] = std::max(newest_[record.key], record.offset);
  }
  for (TransactionNumber number = 0; number < transactions_.size(); ++number) {
    if (transactions_[number].committed) {
      check_records(number);
      if (!transactions_[number].is_plain()) find_markers(number);
    }
    for (const Cut& cut : cuts_) check_cut(cut, number);
  }
}

}  // namespace weir::sim

#include "tests/sim/transactions/verdicts.h"

#include <algorithm>
#include <iterator>
#include <set>

namespace weir::sim {

namespace {

/// A committed record with its transaction.
struct Element {
  const Transaction* transaction = nullptr;
  const Transaction::Record* record = nullptr;
  RecordName name;
};

std::vector<Element> committed_in(const History& history, TopicId topic) {
  std::vector<Element> elements;
  for (TransactionNumber number = 0; number < history.transactions().size(); ++number) {
    const Transaction& transaction = history.transactions()[number];
    for (std::uint32_t i = 0; transaction.committed && i < transaction.records.size(); ++i)
      if (transaction.records[i].at.topic == topic)
        elements.push_back({&transaction, &transaction.records[i], {number, i}});
  }
  std::ranges::stable_sort(elements, {}, [](const Element& one) { return one.record->offset; });
  return elements;
}

/// Says which transactions must come after which.
class Dependencies {
 public:
  void add(TransactionNumber earlier, TransactionNumber later) { edges_[earlier].insert(later); }
  /// Returns the transactions of one cycle in its order, or none.
  std::vector<TransactionNumber> cycle() const {
    std::set<TransactionNumber> cleared;
    std::vector<TransactionNumber> path;
    for (const auto& [from, to] : edges_)
      if (closes_cycle(from, path, cleared)) break;
    return path;
  }

 private:
  bool closes_cycle(TransactionNumber at, std::vector<TransactionNumber>& path,
                    std::set<TransactionNumber>& cleared) const {
    if (cleared.contains(at) || !edges_.contains(at)) return false;
    if (const auto met = std::ranges::find(path, at); met != path.end()) {
      path.erase(path.begin(), met);
      return true;
    }
    path.push_back(at);
    for (const TransactionNumber next : edges_.at(at))
      if (closes_cycle(next, path, cleared)) return true;
    path.pop_back();
    cleared.insert(at);
    return false;
  }

  std::map<TransactionNumber, std::set<TransactionNumber>> edges_;
};

using Lists = std::map<std::uint32_t, std::vector<RecordName>>;

/// A transaction's appends take effect together, at its marker.
Lists final_lists(std::vector<Element> appends) {
  std::erase_if(appends, [](const Element& append) {
    return !append.transaction->markers.contains(append.record->at);
  });
  std::ranges::stable_sort(appends, {}, [](const Element& append) {
    return append.transaction->markers.at(append.record->at);
  });
  Lists lists;
  for (const Element& append : appends) lists[append.record->key].push_back(append.name);
  return lists;
}

void check_read(const History& history, const std::string& reader,
                const std::vector<RecordName>& got, const std::vector<RecordName>& whole,
                Checker& checker) {
  for (const RecordName& name : got)
    if (name.transaction >= history.transactions().size() ||
        !history.transactions()[name.transaction].committed)
      return checker.report(Violation::aborted_read, "G1a: " + reader + " read transaction " +
                                                         std::to_string(name.transaction));
  if (std::ranges::mismatch(got, whole).in1 != got.end())
    return checker.report(Violation::reordered, reader + " read no prefix of the final list");
  if (!got.empty() && got.size() < whole.size() &&
      whole[got.size()].transaction == got.back().transaction)
    checker.report(Violation::torn_transaction, "G1b: " + reader + " read only some appends of " +
                                                    history.name_of(got.back().transaction));
}

bool report_cycle(const Dependencies& dependencies, std::string kind, Checker& checker) {
  const std::vector<TransactionNumber> cycle = dependencies.cycle();
  if (cycle.empty()) return false;
  for (const TransactionNumber number : cycle) kind += " " + std::to_string(number);
  checker.report(Violation::cycle, std::move(kind));
  return true;
}

void check_copies_of(const History& history, PartitionRef input, const std::vector<Offset>& inputs,
                     const std::vector<Element>& copies, Checker& checker) {
  for (const Cut& cut : history.cuts()) {
    const Offset copied = cut.partitions.at(input).copied;
    const auto made = std::ranges::count_if(copies, [&](const Element& copy) {
      return copy.transaction->ended_before(cut, copy.record->at);
    });
    if (made == std::ranges::lower_bound(inputs, copied) - inputs.begin()) continue;
    checker.report(Violation::torn_output, "a broker showed " + std::to_string(made) +
                                               " copies with the committed " +
                                               History::name_of(input, copied));
    break;
  }
  std::map<Offset, int> counts;
  for (const Element& copy : copies) ++counts[Offset(copy.record->value)];
  for (const Offset offset : inputs) {
    const int count = counts[offset];
    counts.erase(offset);
    if (count != 1)
      checker.report(count == 0 ? Violation::skipped_work : Violation::committed_twice,
                     History::name_of(input, offset) + " has " + std::to_string(count) + " copies");
  }
  for (const auto& [offset, count] : counts)
    checker.report(Violation::aborted_read,
                   History::name_of(input, offset) + " was copied, but never committed");
}

}  // namespace

void check_transfers(const History& history, const ApplicationTopics& topics, Checker& checker) {
  const std::vector<Element> ledger = committed_in(history, topics.ledger);
  for (const Cut& cut : history.cuts()) {
    std::int64_t sum = 0;
    for (const Element& line : ledger)
      if (line.transaction->ended_before(cut, line.record->at)) sum += line.record->value;
    if (sum == 0) continue;
    checker.report(Violation::wrong_sum,
                   "a broker showed a ledger that adds up to " + std::to_string(sum));
    break;
  }
  std::map<std::uint32_t, std::int64_t> differences;
  for (const Element& balance : committed_in(history, topics.balances))
    differences[balance.record->key] = balance.record->value;
  for (const Element& line : ledger) differences[line.record->key] -= line.record->value;
  for (const auto& [account, difference] : differences)
    if (difference != 0)
      checker.report(Violation::wrong_sum, "the balance of account " + std::to_string(account) +
                                               " differs from the ledger by " +
                                               std::to_string(difference));
}

void check_lists(const History& history, const ApplicationTopics& topics, Checker& checker) {
  Lists lists = final_lists(committed_in(history, topics.lists));
  Dependencies dependencies;
  for (const auto& [key, list] : lists)
    for (std::size_t i = 1; i < list.size(); ++i)
      if (list[i - 1].transaction != list[i].transaction)
        dependencies.add(list[i - 1].transaction, list[i].transaction);
  const bool writes_cycle = report_cycle(dependencies, "G0:", checker);
  std::map<std::string, TransactionNumber> last_of_id;
  for (TransactionNumber number = 0; number < history.transactions().size(); ++number) {
    const Transaction& transaction = history.transactions()[number];
    for (const Transaction::Read& read : transaction.reads) {
      check_read(history, history.name_of(number), read.list, lists[read.key], checker);
      if (transaction.committed && !read.list.empty())
        dependencies.add(read.list.back().transaction, number);
    }
    if (!transaction.committed || transaction.is_plain()) continue;
    const auto [last, is_first] = last_of_id.try_emplace(transaction.id, number);
    if (!is_first) dependencies.add(std::exchange(last->second, number), number);
  }
  if (!writes_cycle) report_cycle(dependencies, "G1c:", checker);
}

void check_copies(const History& history, const ApplicationTopics& topics, Checker& checker) {
  std::map<PartitionRef, std::vector<Offset>> inputs;
  for (const Element& line : committed_in(history, topics.ledger))
    inputs[line.record->at].push_back(line.record->offset);
  std::map<PartitionRef, std::vector<Element>> copies;
  for (const Element& copy : committed_in(history, topics.copies)) {
    const PartitionRef input{topics.ledger,
                             PartitionIndex(static_cast<std::int32_t>(copy.record->key))};
    copies[input].push_back(copy);
    inputs.try_emplace(input);
  }
  for (const auto& [input, offsets] : inputs)
    check_copies_of(history, input, offsets, copies[input], checker);
}

}  // namespace weir::sim

// weir txn blockers: who holds up the read_committed readers of a topic, and how to free them.
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "cli/json_line.h"
#include "cli/printable.h"
#include "cli/table.h"
#include "cli/txn_commands.h"
#include "cli/txn_text.h"
#include "client/blockers.h"

namespace weir::cli {
namespace {

namespace json = boost::json;

/// The oldest ones hold the readers up, so people are shown no more than these.
constexpr std::ptrdiff_t kBlockersInTextMax = 20;

json::object blocker_json(const Session& session, const client::Blocker& blocker) {
  const WallMillis now = session.cluster.loop().wall_now();
  json::object object =
      transaction_json(blocker.transaction.value_or(client::TransactionDescription()), now);
  // Without a transaction the fields are the same, and null.
  if (!blocker.transaction)
    for (auto& field : object) field.value() = nullptr;
  json::array partitions;
  for (const client::HeldPartition& each : blocker.partitions)
    partitions.push_back(json::object{{"partition", each.index.value},
                                      {"first", each.first.value},
                                      {"end", each.end.value},
                                      {"records", each.records()}});
  object["producer_id"] = blocker.producer.value;
  object["topic"] = json_text(session.names.front());
  object["records"] = blocker.records();
  object["partitions"] = std::move(partitions);
  object["command"] = nullptr;
  if (blocker.transaction)
    object["command"] = json_text(abort_command(*blocker.transaction, session.settings));
  return object;
}

std::string blocker_text(const Session& session, const client::Blocker& blocker) {
  Table table({"  PARTITION", "FIRST", "END", "RECORDS"});
  for (const client::HeldPartition& each : blocker.partitions)
    table.add({"  " + std::to_string(each.index.value), std::to_string(each.first.value),
               std::to_string(each.end.value), std::to_string(each.records())});
  const std::string holds = " holds up " +
                            counted(static_cast<std::uint64_t>(blocker.records()), "record") +
                            " in " + counted(blocker.partitions.size(), "partition") + "\n";
  if (!blocker.transaction)
    return "producer " + std::to_string(blocker.producer.value) + holds + table.text() +
           "  No transactional id that you may describe has this transaction open.\n"
           "  On Apache Kafka it may hang, which `kafka-transactions.sh abort` ends.\n";
  const client::TransactionDescription& transaction = *blocker.transaction;
  return short_id(transaction.id) + holds +
         transaction_lines(transaction, session.cluster.loop().wall_now()) + table.text() +
         "  to abort it: " + abort_command(transaction, session.settings) + "\n";
}

}  // namespace

rt::Task<ExitStatus> show_blockers(Session& session) {
  const std::string& topic = session.names.front();
  auto offered = co_await client::newest_transaction_protocol(session.cluster, session.deadline());
  if (!offered) co_return session.fail(offered.error());
  auto blockers = co_await client::find_blockers(session.cluster, topic, session.deadline());
  if (!blockers) co_return session.fail(blockers.error());
  if (blockers->empty() && !session.json())
    (void)session.console.out("no transaction holds up the readers of " + printable(topic) + "\n");
  for (const client::Blocker& blocker : *blockers) {
    const std::ptrdiff_t index = &blocker - blockers->data();
    if (session.json())
      (void)print_json(session, blocker_json(session, blocker));
    else if (index < kBlockersInTextMax)
      (void)session.console.out((index == 0 ? "" : "\n") + blocker_text(session, blocker));
    else if (index == kBlockersInTextMax)
      (void)session.console.out("\n" + std::to_string(std::ssize(*blockers) - index) +
                                " younger ones follow; -o json lists all\n");
  }
  co_return ExitStatus::success;
}

}  // namespace weir::cli

// weir txn list, describe and abort; blockers is in txn_blockers.cc.
#include "cli/txn_commands.h"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "base/units.h"
#include "cli/json_line.h"
#include "cli/printable.h"
#include "cli/table.h"
#include "cli/txn_text.h"

namespace weir::cli {
namespace {

namespace json = boost::json;
using client::TransactionDescription;

constexpr Advice kAdvice = {.not_found = "`weir txn list` shows what there is"};
/// Kafka's strings are no longer.
constexpr std::size_t kIdBytesMax = INT16_MAX;

/// One transactional id, as the command line names it.
struct Choice {
  std::string id;
  std::optional<ProducerId> producer = {};

  std::string name() const {
    return producer ? "producer id " + std::to_string(producer->value) : short_id(id);
  }
};

Result<std::vector<Choice>> choices_of(const Session& session) {
  std::vector<Choice> all;
  for (const std::string& id : session.names) {
    if (id.empty() || id.size() > kIdBytesMax)
      return fail(ErrorCode::invalid_argument, "a transactional id has 1 to 32,767 bytes");
    all.push_back({.id = id});
  }
  for (const Setting& setting : session.settings.all("producer-id"))
    all.push_back({.id = {}, .producer = ProducerId(parse_integer(setting.text).value())});
  return all;
}

rt::Task<Result<TransactionDescription>> look_up(Session& session, Choice choice) {
  client::TransactionAdmin admin(session.cluster);
  if (choice.producer) {
    auto listed = co_await admin.list({.producers = {*choice.producer}}, session.deadline());
    if (!listed) co_return std::unexpected(listed.error());
    if (listed->empty())
      co_return fail(ErrorCode::not_found, "no transactional id that you may describe has it");
    choice.id = listed->front().id;
  }
  co_return co_await admin.describe(std::move(choice.id), session.deadline());
}

void print_transaction(Session& session, const TransactionDescription& transaction) {
  const WallMillis now = session.cluster.loop().wall_now();
  if (session.json()) {
    json::array partitions;
    for (const client::TopicPartition& at : transaction.partitions)
      partitions.push_back(
          json::object{{"topic", json_text(at.topic)}, {"partition", at.partition.value}});
    json::object object = transaction_json(transaction, now);
    object["partitions"] = std::move(partitions);
    (void)print_json(session, object);
    return;
  }
  std::string text = printable(transaction.id) + "\n" + transaction_lines(transaction, now);
  if (!transaction.partitions.empty())
    text += "  partitions: " + printable(partitions_text(transaction.partitions)) + "\n";
  (void)session.console.out(text);
}

rt::Task<ExitStatus> describe_open(Session& session) {
  client::TransactionAdmin admin(session.cluster);
  auto listed = co_await admin.list({.open = true}, session.deadline());
  if (!listed) co_return session.fail(listed.error());
  auto all = co_await admin.describe_listed(std::move(*listed), session.deadline());
  if (!all) co_return session.fail(all.error());
  if (all->empty() && !session.json()) session.note("no transaction is open");
  for (const TransactionDescription& each : *all) print_transaction(session, each);
  co_return ExitStatus::success;
}

rt::Task<Result<void>> describe_one(Session& session, Choice choice) {
  Result<TransactionDescription> found = co_await look_up(session, std::move(choice));
  if (!found) co_return std::unexpected(found.error());
  print_transaction(session, *found);
  co_return Result<void>();
}

rt::Task<Result<void>> abort_one(Session& session, Choice choice) {
  Result<TransactionDescription> found = co_await look_up(session, std::move(choice));
  if (!found) co_return std::unexpected(found.error());
  client::TransactionAdmin admin(session.cluster);
  if (found->is_ongoing()) WEIR_CO_TRY(co_await admin.fence(*found, session.deadline()));
  const std::string id = short_id(found->id);
  if (session.json())
    (void)print_json(session, {{"id", json_text(found->id)},
                               {"producer_id", found->pair.id.value},
                               {"state_before", json_text(found->state)},
                               {"aborted", found->is_ongoing()},
                               {"fenced", found->is_ongoing()}});
  else if (found->is_ongoing())
    (void)session.console.out(
        "aborted the transaction of " + id +
        "; its producer is fenced, so the application must start a new one\n");
  else
    (void)session.console.out(id + " has no transaction to abort (" + printable(found->state) +
                              "); nothing has changed\n");
  co_return Result<void>();
}

using Action = rt::Task<Result<void>> (*)(Session& session, Choice choice);

rt::Task<ExitStatus> for_each_choice(Session& session, Action action) {
  const Result<std::vector<Choice>> choices = choices_of(session);
  if (!choices) co_return session.refuse(choices.error());
  auto offered = co_await client::newest_transaction_protocol(session.cluster, session.deadline());
  if (!offered) co_return session.fail(offered.error());
  if (choices->empty()) co_return co_await describe_open(session);
  ExitStatus status = ExitStatus::success;
  for (const Choice& choice : *choices) {
    const Result<void> done = co_await action(session, choice);
    if (done) continue;
    status = session.fail(with_context(done.error(), choice.name()).error(), kAdvice);
    if (client::is_retriable(done.error())) break;
  }
  co_return status;
}

}  // namespace

rt::Task<ExitStatus> list_transactions(Session& session) {
  auto offered = co_await client::newest_transaction_protocol(session.cluster, session.deadline());
  if (!offered) co_return session.fail(offered.error());
  client::TransactionAdmin admin(session.cluster);
  auto listed = co_await admin.list({.open = session.settings.flag("open")}, session.deadline());
  if (!listed) co_return session.fail(listed.error());
  Table table({"ID", "STATE", "PRODUCER"});
  for (const client::TransactionListing& each : *listed) {
    if (session.json())
      (void)print_json(session, {{"id", json_text(each.id)},
                                 {"state", json_text(each.state)},
                                 {"producer_id", each.producer.value}});
    else
      table.add({short_id(each.id), each.state, std::to_string(each.producer.value)});
  }
  if (!session.json()) (void)session.console.out(table.text());
  co_return ExitStatus::success;
}

rt::Task<ExitStatus> describe_transactions(Session& session) {
  return for_each_choice(session, &describe_one);
}

rt::Task<ExitStatus> abort_transactions(Session& session) {
  if (session.names.empty() && !session.settings.has("producer-id"))
    co_return session.refuse(
        {ErrorCode::invalid_argument,
         "it needs an ID or --producer-id; `weir txn list --open` shows what is open"});
  co_return co_await for_each_choice(session, &abort_one);
}

}  // namespace weir::cli

// The tables of `weir txn …`.
#include "cli/command_tables.h"
#include "cli/txn_commands.h"

namespace weir::cli {
namespace {

constexpr OptionSpec kListOptions[] = {
    {.name = "open", .kind = OptionKind::flag, .help = "Only ids with an open transaction."}};
constexpr OptionSpec kChoiceOptions[] = {
    {.name = "producer-id",
     .kind = OptionKind::integer,
     .value_name = "N",
     .help = "The transactional id that has this producer id, for ids that are hard to type.",
     .repeat = Repeat::list,
     .least = 0}};

constexpr CommandSpec kList = {
    .path = "txn list",
    .summary = "List the transactional ids.",
    .description = "The table cuts long ids short. `weir txn describe` and JSON show them whole.",
    .options = kListOptions,
    .examples = "weir txn list --open\nweir txn list --output json | jq -r .id"};
constexpr CommandSpec kDescribe = {
    .path = "txn describe",
    .summary = "Show the transactions of some ids, or all open ones.",
    .description = "Shows when each began, when it times out, and its partitions.",
    .positionals = "[ID…]",
    .positionals_max = kNamesMax,
    .options = kChoiceOptions,
    .examples = "weir txn describe\nweir txn describe checkout-7"};
constexpr CommandSpec kBlockers = with_one(
    "TOPIC",
    {.path = "txn blockers",
     .summary = "Show who holds up the read_committed readers of a topic.",
     .description =
         "Such readers stop at the first record of an open transaction, and wait for all that\n"
         "follows it in the partition, whoever wrote it. The oldest transaction comes first, with\n"
         "the command that aborts it.",
     .examples = "weir txn blockers orders\n"
                 "weir txn blockers orders --output json | jq 'select(.age_ms > 60000)'"});
constexpr CommandSpec kAbort = {
    .path = "txn abort",
    .summary = "Abort open transactions, and fence their producers.",
    .description =
        "The records and offsets of the transaction are discarded. Its producer gets errors until\n"
        "the application starts a new one. An id without an open transaction is left alone.\n\n"
        "An application that has recorded the transaction as done and means to commit it later, "
        "as\n"
        "Flink does at a checkpoint, loses these records. Restart such an application instead.",
    .positionals = "[ID…]",
    .positionals_max = kNamesMax,
    .options = kChoiceOptions,
    .examples = "weir txn abort checkout-7\nweir txn abort --producer-id 4017"};

}  // namespace

std::vector<Command> txn_table() {
  return {command(kList, &list_transactions), command(kDescribe, &describe_transactions),
          command(kBlockers, &show_blockers), command(kAbort, &abort_transactions)};
}

}  // namespace weir::cli

// The tables of `weir quota …`. An option is named after Kafka's key, with dashes.
#include "cli/command_tables.h"
#include "cli/security/commands.h"

namespace weir::cli {
namespace {

constexpr OptionSpec kSetOptions[] = {
    {.name = "producer-byte-rate",
     .kind = OptionKind::size,
     .value_name = "SIZE",
     .help = "Bytes written per second, as 10MiB."},
    {.name = "consumer-byte-rate",
     .kind = OptionKind::size,
     .value_name = "SIZE",
     .help = "Bytes read per second."},
    {.name = "request-rate", .value_name = "N", .help = "Requests per second. Only weir has this."},
    {.name = "request-percentage", .value_name = "N", .help = "Percent of the time of one thread."},
    {.name = "controller-mutation-rate",
     .value_name = "N",
     .help = "Partitions created or deleted per second."},
    {.name = "connection-creation-rate",
     .value_name = "N",
     .help = "New connections per second; for addresses only."},
};
constexpr OptionSpec kDeleteOptions[] = {
    {.name = "key",
     .value_name = "KEY",
     .help = "Delete only this quota, as producer-byte-rate.",
     .fallback_note = "all",
     .repeat = Repeat::list,
     .least = 1},
    {.name = "if-exists", .kind = OptionKind::flag, .help = "Succeed when there is no such quota."},
};

/// A user and a client id together are the longest entity.
constexpr std::size_t kEntityWordsMax = 2;

constexpr CommandSpec kSet = {
    .path = "quota set",
    .summary = "Limit the rates of a user, a client id or an address.",
    .description =
        "WHO is user/NAME, client-id/NAME, both of them, or ip/ADDRESS. default-user,\n"
        "default-client-id and default-ip stand for each one that has no quota of its own. A\n"
        "client above its quota is slowed down. Quotas that are not named stay as they are.",
    .positionals = "WHO…",
    .positionals_min = 1,
    .positionals_max = kEntityWordsMax,
    .options = kSetOptions,
    .examples =
        "weir quota set default-user --producer-byte-rate 10MiB --request-rate 200\n"
        "weir quota set user/billing client-id/backfill --consumer-byte-rate 50MiB\n"
        "weir quota set default-ip --connection-creation-rate 100"};
constexpr CommandSpec kList = {.path = "quota list",
                               .summary = "List quotas.",
                               .description = "WHO is written as for `weir quota set`.",
                               .positionals = "[WHO…]",
                               .positionals_max = kEntityWordsMax,
                               .examples = "weir quota list\nweir quota list user/billing"};
constexpr CommandSpec kDelete = {.path = "quota delete",
                                 .summary = "Delete quotas.",
                                 .description = "WHO is written as for `weir quota set`.",
                                 .positionals = "WHO…",
                                 .positionals_min = 1,
                                 .positionals_max = kEntityWordsMax,
                                 .options = kDeleteOptions,
                                 .examples =
                                     "weir quota delete user/billing client-id/backfill\n"
                                     "weir quota delete default-user --key request-rate"};

}  // namespace

std::vector<Command> quota_table() {
  return {command(kSet, &set_quotas), command(kList, &list_quotas),
          command(kDelete, &delete_quotas)};
}

}  // namespace weir::cli

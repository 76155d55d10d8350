// The tables of `weir user …`.
#include "auth/sign_in_limits.h"
#include "cli/command_tables.h"
#include "cli/security/commands.h"

namespace weir::cli {
namespace {

constexpr OptionSpec kNewPasswordFile = {
    .name = "new-password-file",
    .kind = OptionKind::file,
    .value_name = "FILE",
    .help = "Read the user's password from this file. Without --user, --password-file does too.",
    .fallback_note = "ask, or read a line of standard input"};
constexpr OptionSpec kIterations = {.name = "iterations",
                                    .kind = OptionKind::integer,
                                    .value_name = "N",
                                    .help = "Rounds of hashing, which each sign-in costs a client.",
                                    .fallback_note = "as before, or 4096",
                                    .least = auth::kIterationsMin,
                                    .most = auth::kIterationsMax};

constexpr OptionSpec kCreateOptions[] = {
    kNewPasswordFile,
    {.name = "mechanism",
     .kind = OptionKind::choice,
     .value_name = "NAME",
     .help = "Only SCRAM-SHA-256 or only SCRAM-SHA-512. PLAIN works with either.",
     .fallback_note = "both",
     .choices = "SCRAM-SHA-256|SCRAM-SHA-512"},
    kIterations,
    {.name = "if-not-exists",
     .kind = OptionKind::flag,
     .help = "Succeed when the user is there already, and leave its password."},
    {.name = "store",
     .kind = OptionKind::url,
     .value_name = "URL",
     .help = "Write to this store or directory itself, without a broker."},
    {.name = "log",
     .kind = OptionKind::url,
     .value_name = "URL",
     .help = "With --store: where the commit log lives, if not in the store.",
     .from_environment = true},
    {.name = "cluster-id",
     .value_name = "ID",
     .help = "With --store: refuse a store of another cluster; names a new one.",
     .least = 1,
     .from_environment = true},
};
constexpr OptionSpec kPasswordOptions[] = {kNewPasswordFile, kIterations};
constexpr OptionSpec kDeleteOptions[] = {kIfExistsOption};

constexpr CommandSpec kCreate = with_one(
    "NAME",
    {.path = "user create",
     .summary = "Create a user who signs in with a password.",
     .description =
         "The password is hashed here and never sent. Where rights are checked, a new user\n"
         "may do nothing until `weir acl create` allows it.\n\n"
         "With --store it needs no broker. The first user that a cluster gets in this way is a\n"
         "super user, and a user who exists gets the new password.",
     .options = kCreateOptions,
     .examples = "weir user create alice\n"
                 "weir user create admin --store s3://bucket\n"
                 "weir user create billing --new-password-file billing.password\n"
                 "printenv APP_PASSWORD | weir user create app --if-not-exists"});
constexpr CommandSpec kList = {.path = "user list",
                               .summary = "List the users who have a password.",
                               .examples = "weir user list"};
constexpr CommandSpec kPassword = with_one(
    "NAME",
    {.path = "user password",
     .summary = "Give a user a new password.",
     .description =
         "Open connections stay until they sign in again. To end them, delete the user and\n"
         "create it anew.",
     .options = kPasswordOptions,
     .examples = "weir user password alice"});
constexpr CommandSpec kDelete = with_names(
    {.path = "user delete",
     .summary = "Delete users, and end their connections.",
     .description = "Their ACLs and quotas stay, and would apply to a new user of that name.",
     .options = kDeleteOptions,
     .examples = "weir user delete alice && weir acl delete alice"});

}  // namespace

std::vector<Command> user_table() {
  return {command(kCreate, &create_user), command(kList, &list_users),
          command(kPassword, &change_password), command(kDelete, &delete_users)};
}

}  // namespace weir::cli

// The tables of `weir acl …`.
#include <array>

#include "cli/command_tables.h"
#include "cli/security/commands.h"

namespace weir::cli {
namespace {

constexpr OptionSpec names(std::string_view name, std::string_view value, std::string_view help) {
  return {.name = name, .value_name = value, .help = help, .repeat = Repeat::list, .least = 1};
}
constexpr OptionSpec flag(std::string_view name, std::string_view help) {
  return {.name = name, .kind = OptionKind::flag, .help = help};
}

/// The three commands describe ACLs with the same words; `own` follows them.
template <class... Own>
constexpr auto acl_options(Own... own) {
  return std::array{
      names("topic", "NAME", "A topic; '*' means all."),
      names("group", "NAME", "A consumer group; '*' means all."),
      flag("cluster", "The cluster: its configuration, users, ACLs and quotas."),
      names("transactional-id", "ID", "A transactional id; '*' means all."),
      names("delegation-token", "ID", "A delegation token; '*' means all."),
      names("token-owner", "USER", "A user, for create-tokens and describe-tokens."),
      flag("prefix", "The names of the resources are prefixes."),
      names("operation", "NAME[,…]",
            "all, read, write, create, delete, alter, describe, describe-configs, alter-configs, "
            "cluster-action, idempotent-write, create-tokens, describe-tokens, two-phase-commit."),
      flag("producer", "Write, describe and create the topics, and use the transactional ids."),
      flag("consumer", "Read and describe the topics, and be a member of the groups."),
      names("host", "ADDRESS", "Only for clients at this IP address."),
      flag("deny", "Rules that deny, which win over all that allow."),
      own...};
}

constexpr OptionSpec kDryRun = flag("dry-run", "Show the ACLs, and change nothing.");
constexpr auto kCreateOptions = acl_options(kDryRun);
constexpr auto kListOptions = acl_options();
constexpr auto kDeleteOptions =
    acl_options(kDryRun, flag("yes", "Do not ask, however much the filter finds."),
                flag("if-exists", "Succeed when the filter finds nothing."));
constexpr OptionSpec kEnableOptions[] = {
    names("super-user", "USER", "Make this user a super user in the same step.")};

constexpr CommandSpec for_users(CommandSpec spec) {
  spec = with_names(spec);
  spec.positionals = "USER…";
  return spec;
}
constexpr CommandSpec for_users_or_all(CommandSpec spec) {
  spec = with_names_or_all(spec);
  spec.positionals = "[USER…]";
  return spec;
}

constexpr CommandSpec kCreate = for_users(
    {.path = "acl create",
     .summary = "Allow or deny operations to users.",
     .description = "A bare NAME means User:NAME, and '*' means everybody. There is one ACL for\n"
                    "each user, resource, operation and host.",
     .options = kCreateOptions,
     .examples = "weir acl create shop --producer --topic orders\n"
                 "weir acl create billing --consumer --topic orders --group billing\n"
                 "weir acl create team-a --operation all --topic a. --group a. --prefix\n"
                 "weir acl create '*' --deny --operation delete --topic orders"});
constexpr CommandSpec kList = for_users_or_all(
    {.path = "acl list",
     .summary = "List ACLs.",
     .description = "For a user or a resource it shows all that bear on it, including those for\n"
                    "'*' and for a prefix.",
     .options = kListOptions,
     .examples = "weir acl list\nweir acl list billing\nweir acl list --topic orders"});
constexpr CommandSpec kDelete = for_users_or_all(
    {.path = "acl delete",
     .summary = "Delete ACLs.",
     .description =
         "The words of `weir acl create` delete what they created. What is left out matches\n"
         "everything; then the ACLs are shown first, and deleted only after a yes. Names match\n"
         "exactly: --topic orders leaves the ACLs for '*' and for prefixes.",
     .options = kDeleteOptions,
     .examples = "weir acl delete shop --producer --topic orders\n"
                 "weir acl delete billing\n"
                 "weir acl delete --topic old --yes"});
constexpr CommandSpec kEnable = {
    .path = "acl enable",
    .summary = "Check rights on all brokers.",
    .description =
        "From then on a client may do only what an ACL allows, unless it is a super user. The\n"
        "cluster refuses while it has none. Clients that do not sign in are the user ANONYMOUS.",
    .options = kEnableOptions,
    .examples = "weir acl enable --super-user admin"};
constexpr CommandSpec kDisable = {
    .path = "acl disable",
    .summary = "Stop checking rights: every client may do everything.",
    .description = "ACLs and super users are kept for `weir acl enable`.",
    .examples = "weir acl disable"};
constexpr CommandSpec kStatus = {.path = "acl status",
                                 .summary = "Show whether rights are checked, and the super users.",
                                 .examples = "weir acl status"};
constexpr CommandSpec kAddSuperUser = for_users({.path = "acl add-super-user",
                                                 .summary = "Let users do everything.",
                                                 .examples = "weir acl add-super-user alice"});
constexpr CommandSpec kRemoveSuperUser =
    for_users({.path = "acl remove-super-user",
               .summary = "Leave users with what their ACLs allow.",
               .description = "While rights are checked, the last super user stays.",
               .examples = "weir acl remove-super-user alice"});

}  // namespace

std::vector<Command> acl_table() {
  return {command(kCreate, &create_acls),           command(kList, &list_acls),
          command(kDelete, &delete_acls),           command(kEnable, &enable_rights),
          command(kDisable, &disable_rights),       command(kStatus, &show_rights),
          command(kAddSuperUser, &add_super_users), command(kRemoveSuperUser, &remove_super_users)};
}

}  // namespace weir::cli

// `weir user …`, `weir acl …` and `weir quota …`. They work on Apache Kafka too, except for those
// that turn rights on or name super users.
//
// Tests: tests/e2e/test_security_commands.py.
#pragma once

#include <vector>

#include "cli/session.h"

namespace weir::cli {

std::vector<Command> user_table();
std::vector<Command> acl_table();
std::vector<Command> quota_table();

/// Errors: invalid_argument, with a sentence for whoever chose the name.
Result<void> check_new_name(std::string_view user);

rt::Task<ExitStatus> create_user(Session& session);
rt::Task<ExitStatus> list_users(Session& session);
rt::Task<ExitStatus> change_password(Session& session);
rt::Task<ExitStatus> delete_users(Session& session);

rt::Task<ExitStatus> create_acls(Session& session);
rt::Task<ExitStatus> list_acls(Session& session);
rt::Task<ExitStatus> delete_acls(Session& session);

rt::Task<ExitStatus> enable_rights(Session& session);
rt::Task<ExitStatus> disable_rights(Session& session);
rt::Task<ExitStatus> show_rights(Session& session);
rt::Task<ExitStatus> add_super_users(Session& session);
rt::Task<ExitStatus> remove_super_users(Session& session);

rt::Task<ExitStatus> set_quotas(Session& session);
rt::Task<ExitStatus> list_quotas(Session& session);
rt::Task<ExitStatus> delete_quotas(Session& session);

}  // namespace weir::cli

#include "client/acl_admin.h"

#include <utility>

#include "client/retried_call.h"

namespace weir::client {
namespace {

constexpr std::int8_t kAny = 1;

template <class Enum>
std::int8_t number_of(Enum value) {
  return static_cast<std::int8_t>(std::to_underlying(value));
}

/// Takes as many ACLs off the end as fit into one request.
std::vector<auth::Acl> take_portion(std::vector<auth::Acl>& acls) {
  const auto begin = acls.end() - std::min(std::ssize(acls), kAclsPerRequestMax);
  std::vector<auth::Acl> portion(std::make_move_iterator(begin),
                                 std::make_move_iterator(acls.end()));
  acls.erase(begin, acls.end());
  return portion;
}

}  // namespace

rt::Task<Result<std::vector<auth::Acl>>> describe_acls(Cluster& cluster, MonoTime deadline) {
  wire::DescribeAclsRequest request{.resource_type_filter = kAny,
                                    .resource_name_filter = std::nullopt,
                                    .pattern_type_filter = kAny,
                                    .principal_filter = std::nullopt,
                                    .host_filter = std::nullopt,
                                    .operation = kAny,
                                    .permission_type = kAny};
  const auto answer = co_await ask(cluster, std::move(request), deadline);
  if (!answer) co_return std::unexpected(answer.error());
  std::vector<auth::Acl> acls;
  for (const auto& found : answer->resources)
    for (const auto& rule : found.acls)
      if (auto acl =
              auth::make_acl({found.resource_type, found.pattern_type, found.resource_name,
                              rule.principal, rule.host, rule.operation, rule.permission_type}))
        acls.push_back(std::move(*acl));
  co_return acls;
}

rt::Task<Result<void>> create_acls(Cluster& cluster, std::vector<auth::Acl> acls,
                                   MonoTime deadline) {
  while (!acls.empty()) {
    wire::CreateAclsRequest request;
    for (auth::Acl& acl : take_portion(acls))
      request.creations.push_back({.resource_type = number_of(acl.type),
                                   .resource_name = std::move(acl.name),
                                   .resource_pattern_type = number_of(acl.pattern),
                                   .principal = std::move(acl.principal),
                                   .host = std::move(acl.host),
                                   .operation = number_of(acl.operation),
                                   .permission_type = number_of(acl.permission)});
    const auto answer = co_await ask(cluster, std::move(request), deadline);
    if (!answer) co_return std::unexpected(answer.error());
    for (const auto& row : answer->results) WEIR_CO_TRY(outcome_in(row));
  }
  co_return Result<void>();
}

rt::Task<Result<void>> delete_acls(Cluster& cluster, std::vector<auth::Acl> acls,
                                   MonoTime deadline) {
  while (!acls.empty()) {
    wire::DeleteAclsRequest request;
    for (auth::Acl& acl : take_portion(acls))
      request.filters.push_back({.resource_type_filter = number_of(acl.type),
                                 .resource_name_filter = std::move(acl.name),
                                 .pattern_type_filter = number_of(acl.pattern),
                                 .principal_filter = std::move(acl.principal),
                                 .host_filter = std::move(acl.host),
                                 .operation = number_of(acl.operation),
                                 .permission_type = number_of(acl.permission)});
    const auto answer = co_await ask(cluster, std::move(request), deadline);
    if (!answer) co_return std::unexpected(answer.error());
    for (const auto& row : answer->filter_results) {
      WEIR_CO_TRY(outcome_in(row));
      for (const auto& match : row.matching_acls) WEIR_CO_TRY(outcome_in(match));
    }
  }
  co_return Result<void>();
}

rt::Task<Result<Rights>> manage_rights(Cluster& cluster, RightsChange change, MonoTime deadline) {
  wire::ManageRightsRequest request;
  if (change.check) request.check = *change.check ? 1 : 0;
  request.add_super_users = std::move(change.add_super_users);
  request.remove_super_users = std::move(change.remove_super_users);
  auto answer = co_await ask(cluster, std::move(request), deadline);
  if (!answer) co_return std::unexpected(answer.error());
  co_return Rights{answer->checked, std::move(answer->super_users),
                   std::move(answer->broker_super_users)};
}

}  // namespace weir::client

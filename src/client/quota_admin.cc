#include "client/quota_admin.h"

#include <utility>

#include "client/retried_call.h"

namespace weir::client {
namespace {

constexpr std::int8_t kMatchName = 0;
constexpr std::int8_t kMatchDefault = 1;

}  // namespace

rt::Task<Result<std::map<QuotaEntity, QuotaValues>>> describe_quotas(Cluster& cluster,
                                                                     QuotaEntity filter,
                                                                     MonoTime deadline) {
  wire::DescribeClientQuotasRequest request;
  request.components.reserve(filter.size());
  for (const auto& [type, name] : filter)
    request.components.push_back(
        {.entity_type = type, .match_type = name ? kMatchName : kMatchDefault, .match = name});
  const auto answer = co_await ask(cluster, std::move(request), deadline);
  if (!answer) co_return std::unexpected(answer.error());
  std::map<QuotaEntity, QuotaValues> quotas;
  if (!answer->entries) co_return quotas;
  for (const auto& entry : *answer->entries) {
    QuotaEntity entity;
    for (const auto& part : entry.entity) entity[part.entity_type] = part.entity_name;
    for (const auto& value : entry.values) quotas[entity][value.key] = value.value;
  }
  co_return quotas;
}

rt::Task<Result<void>> alter_quotas(Cluster& cluster, QuotaEntity entity, QuotaChanges changes,
                                    MonoTime deadline) {
  wire::AlterClientQuotasRequest request;
  auto& entry = request.entries.emplace_back();
  entry.entity.reserve(entity.size());
  for (const auto& [type, name] : entity)
    entry.entity.push_back({.entity_type = type, .entity_name = name});
  entry.ops.reserve(changes.size());
  for (const auto& [key, value] : changes)
    entry.ops.push_back({.key = key, .value = value.value_or(0), .remove = !value});
  const auto answer = co_await ask(cluster, std::move(request), deadline);
  if (!answer) co_return std::unexpected(answer.error());
  for (const auto& row : answer->entries) WEIR_CO_TRY(outcome_in(row));
  co_return Result<void>();
}

}  // namespace weir::client

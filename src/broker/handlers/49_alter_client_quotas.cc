// 49 AlterClientQuotas, versions 0-1.
//
//   v0  quotas are set and removed by entity (KIP-546); `validate_only`
//   v1  flexible encoding
//
// An entity is changed as a whole or not at all, and the valid ones of a request share a commit.
// Whatever is wrong with one is INVALID_REQUEST. Removing a quota that is not set is no error.
#include <map>
#include <set>
#include <utility>

#include "auth/quota.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/security_requests.h"
#include "broker/serve.h"
#include "wire/alter_client_quotas.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::AlterClientQuotasRequest;
using Response = wire::AlterClientQuotasResponse;

struct Edit {
  auth::QuotaEntity entity;
  /// A quota without a value is removed.
  std::map<auth::QuotaKind, std::optional<std::string>> values;
};

Result<Edit> edit_of(const Request::EntryData& asked) {
  std::vector<auth::EntityField> fields;
  fields.reserve(asked.entity.size());
  for (const auto& part : asked.entity) fields.push_back({part.entity_type, part.entity_name});
  Result<auth::QuotaEntity> entity = auth::make_entity(fields);
  if (!entity) return std::unexpected(entity.error());
  Edit edit{.entity = std::move(*entity)};
  std::set<std::string_view> keys;
  for (const Request::OpData& op : asked.ops) {
    if (!keys.insert(op.key).second)
      return fail(ErrorCode::invalid_argument, "A quota is named more than once.");
    const std::optional<auth::QuotaKind> kind = auth::quota_kind_of(op.key);
    if (op.remove) {
      if (kind) edit.values[*kind] = std::nullopt;
      continue;
    }
    if (!kind)
      return fail(ErrorCode::invalid_argument, "There is no quota '" + op.key.substr(0, 64) + "'.");
    WEIR_TRY(auth::check_quota({edit.entity, *kind}, op.value));
    edit.values[*kind] = auth::quota_value_text(op.value);
  }
  return edit;
}

/// Returns one result for each entry of the request.
std::vector<Result<Edit>> edits_of(const Request& request) {
  std::vector<Result<Edit>> edits;
  edits.reserve(request.entries.size());
  std::map<auth::QuotaEntity, int> times;
  for (const Request::EntryData& asked : request.entries)
    if (const Result<Edit>& edit = edits.emplace_back(edit_of(asked))) ++times[edit->entity];
  for (Result<Edit>& edit : edits)
    if (edit && times[edit->entity] > 1)
      edit = fail(ErrorCode::invalid_argument, "The entity is named more than once.");
  return edits;
}

std::string in_words(const Edit& edit) {
  std::string text = "quotas of " + to_string(edit.entity) + ":";
  for (const auto& [kind, value] : edit.values)
    text += " " + std::string(to_string(kind)) + (value ? "=" + *value : " removed");
  return text;
}

rt::Task<SecurityProblem> store(Access access, const std::vector<Result<Edit>>& edits) {
  api::SecurityChange change;
  for (const Result<Edit>& edit : edits) {
    if (!edit) continue;
    for (const auto& [kind, value] : edit->values)
      change.writes.push_back(
          {api::SecurityKind::quota, key_of(auth::QuotaId{edit->entity, kind}), value});
  }
  if (change.writes.empty()) co_return SecurityProblem();
  const api::Outcome outcome = co_await change_security(access, std::move(change));
  if (!outcome.ok()) co_return problem_of_change(outcome);
  for (const Result<Edit>& edit : edits)
    if (edit && !edit->values.empty())
      access.note_change({Operation::alter_configs, Resource::cluster(), in_words(*edit)});
  co_return SecurityProblem();
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  const Access access(broker, context);
  SecurityProblem of_all = co_await admit_to_cluster(access, Operation::alter_configs);
  const std::vector<Result<Edit>> edits = of_all ? std::vector<Result<Edit>>() : edits_of(request);
  if (!of_all && !request.validate_only) of_all = co_await store(access, edits);
  Response response;
  response.entries.resize(request.entries.size());
  for (std::size_t i = 0; i < request.entries.size(); ++i) {
    Response::EntryData& row = response.entries[i];
    row.entity.reserve(request.entries[i].entity.size());
    for (auto& part : request.entries[i].entity)
      row.entity.push_back({std::move(part.entity_type), std::move(part.entity_name)});
    if (i < edits.size() && !edits[i])
      SecurityProblem{KafkaError::invalid_request, edits[i].error().message}.put_into(row, context);
    else
      of_all.put_into(row, context);
  }
  co_return response;
}

}  // namespace

rt::Task<Reply> alter_client_quotas(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers

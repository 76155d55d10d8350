// 48 DescribeClientQuotas, versions 0-1.
//
//   v0  a filter on the parts of entities (KIP-546)
//   v1  flexible encoding
//
// The answer follows a barrier. With an error its list is null.
#include <utility>

#include "auth/quota.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/security_requests.h"
#include "broker/serve.h"
#include "wire/describe_client_quotas.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::DescribeClientQuotasRequest;
using Response = wire::DescribeClientQuotasResponse;

/// A quota takes this much memory besides its names.
constexpr std::size_t kRowBytes = 512;

auth::QuotaFilter filter_of(const Request& request) {
  auth::QuotaFilter filter{.strict = request.strict};
  filter.conditions.reserve(request.components.size());
  for (const auto& asked : request.components)
    filter.conditions.push_back({{asked.entity_type, asked.match}, asked.match_type});
  return filter;
}

/// The quotas of one entity come one after the other.
std::vector<Response::EntryData> entries_of(const std::vector<auth::Quota>& quotas) {
  std::vector<Response::EntryData> entries;
  const auth::QuotaEntity* last = nullptr;
  for (const auto& [id, value] : quotas) {
    if (last == nullptr || *last != id.entity) {
      auto& entry = entries.emplace_back();
      for (auth::EntityField& field : fields_of(id.entity))
        entry.entity.push_back({std::move(field.type), std::move(field.name)});
    }
    entries.back().values.push_back({std::string(to_string(id.kind)), value});
    last = &id.entity;
  }
  return entries;
}

rt::Task<SecurityProblem> describe(Access access, const Request& request, AnswerRoom& room,
                                   Response& response) {
  if (SecurityProblem problem = co_await admit_to_cluster(access, Operation::describe_configs))
    co_return problem;
  const auth::QuotaFilter filter = filter_of(request);
  if (const Result<void> valid = check_filter(filter); !valid)
    co_return SecurityProblem{valid.error().is(ErrorCode::unsupported)
                                  ? KafkaError::unsupported_version
                                  : KafkaError::invalid_request,
                              valid.error().message};
  std::vector<auth::Quota> found;
  std::size_t bytes = 0;
  for (const auto& [key, value] :
       access.broker().engine().security().records(api::SecurityKind::quota)) {
    std::optional<auth::Quota> quota = auth::quota_of_record(key, value);
    if (!quota || !matches(filter, quota->id.entity)) continue;
    found.push_back(std::move(*quota));
    bytes += kRowBytes + key.size();
  }
  if (!co_await room.take(bytes))
    co_return SecurityProblem{KafkaError::request_timed_out, room.refusal("quotas")};
  response.entries = entries_of(found);
  co_return SecurityProblem();
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request,
                          AnswerRoom& room) {
  Response response{.entries = std::nullopt};
  const SecurityProblem problem =
      co_await describe(Access(broker, context), request, room, response);
  problem.put_into(response, context);
  co_return response;
}

}  // namespace

rt::Task<Reply> describe_client_quotas(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve_large<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers

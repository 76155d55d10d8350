// 41 DescribeDelegationToken, versions 1-3.
//
//   v1  the tokens that the named principals hold, or all if the list is null (KIP-48)
//   v3  the requester of each token (KIP-373)
//
// A client sees the tokens that it holds, those that it may DESCRIBE, and those of owners on which
// it has DESCRIBE_TOKENS. As in Kafka, each comes with its HMAC, so to see a token is to have it.
#include <algorithm>
#include <set>

#include "broker/handlers/handlers.h"
#include "broker/handlers/token_requests.h"
#include "broker/serve.h"
#include "wire/describe_delegation_token.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::DescribeDelegationTokenRequest;
using Response = wire::DescribeDelegationTokenResponse;
using Row = Response::DescribedDelegationToken;
using auth::DelegationToken;

std::vector<std::string> ids_to_show(const Access& access, const Request& request) {
  std::set<std::string, std::less<>> named;
  if (request.owners)
    for (const auto& owner : *request.owners) named.insert(principal_in(owner));
  const auto is_named = [&](std::string_view principal) { return named.contains(principal); };
  const auto is_shown = [&](const DelegationToken& token) {
    if (request.owners && !is_named(token.owner) && !is_named(token.requester) &&
        std::ranges::none_of(token.renewer_list(), is_named))
      return false;
    return token.is_held_by(access.context().connection.principal) ||
           access.allows(Operation::describe, Resource::delegation_token(token.id)) ||
           access.allows(Operation::describe_tokens, Resource::user(token.owner));
  };
  const auto tokens = find_tokens(access.broker().engine().security(), is_shown);
  std::vector<std::string> ids;
  ids.reserve(tokens.size());
  for (const DelegationToken& token : tokens) ids.emplace_back(token.id);
  return ids;
}

Row row_of(const DelegationToken& token, const TokenOptions& options, std::int16_t version) {
  const Secret hmac = auth::token_hmac(options.secret_key, token.id);
  Row row{.principal_type = type_of(token.owner),
          .principal_name = name_of(token.owner),
          .issue_timestamp = token.issued_ms,
          .expiry_timestamp = token.expires_ms,
          .max_timestamp = token.expires_ms_max,
          .token_id = std::string(token.id),
          .hmac = SharedBytes::copy_of(as_bytes(hmac.reveal()))};
  if (version >= 3) {
    row.token_requester_principal_type = type_of(token.requester);
    row.token_requester_principal_name = name_of(token.requester);
  }
  for (const std::string_view renewer : token.renewer_list())
    row.renewers.push_back({type_of(renewer), name_of(renewer)});
  return row;
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request,
                          AnswerRoom& room) {
  const Access access(broker, context);
  if (const KafkaError refused = co_await admit_to_tokens(access); refused != KafkaError::none)
    co_return Response{.error_code = context.code_of(refused)};
  Response response;
  for (const std::string& id : ids_to_show(access, request)) {
    const std::optional<DelegationToken> token = find_token(broker.engine().security(), id);
    if (!token) continue;
    const std::size_t name_bytes =
        token->owner.size() + token->requester.size() + token->renewers.size();
    const Row& row =
        response.tokens.emplace_back(row_of(*token, token_options(broker), context.version));
    const std::size_t bytes =
        sizeof row + row.renewers.size() * sizeof row.renewers[0] + name_bytes;
    // The row is in memory twice: as it is built, and as it is sent.
    if (!co_await room.take(2 * bytes))
      co_return Response{.error_code = context.code_of(KafkaError::request_timed_out)};
  }
  co_return response;
}

}  // namespace

rt::Task<Reply> describe_delegation_token(Broker& broker, RequestContext& context,
                                          SharedBytes body) {
  return serve_large<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers

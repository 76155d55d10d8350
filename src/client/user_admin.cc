#include "client/user_admin.h"

#include <utility>

#include "base/narrow.h"
#include "client/admin_client.h"
#include "client/retried_call.h"

namespace weir::client {
namespace {

rt::Task<Result<void>> alter(Cluster& cluster, wire::AlterUserScramCredentialsRequest request,
                             MonoTime deadline) {
  const auto answer = co_await ask(cluster, std::move(request), deadline);
  if (!answer) co_return std::unexpected(answer.error());
  if (answer->results.size() != 1)
    co_return fail(ErrorCode::corrupt, "the broker did not answer for the user that was named");
  co_return outcome_in(answer->results.front());
}

/// Only weir takes the second form of a password that `auth::salt_password` may add.
rt::Task<Result<std::string>> salted_for(Cluster& cluster, const NewCredential& credential,
                                         MonoTime deadline) {
  const Result<Secret> salted = auth::salt_password(credential.salting, credential.password);
  if (!salted) co_return std::unexpected(salted.error());
  const std::size_t one_form = auth::digest_bytes(credential.salting.mechanism);
  if (salted->reveal().size() == one_form) co_return salted->reveal();
  AdminClient admin(cluster);
  const auto features = co_await admin.describe_features(std::nullopt, deadline);
  if (!features) co_return std::unexpected(features.error());
  const bool is_weir = std::ranges::count(*features, "weir.version", &Feature::name) != 0;
  co_return is_weir ? salted->reveal() : salted->reveal().substr(0, one_form);
}

}  // namespace

rt::Task<Result<std::map<std::string, UserMechanisms>>> describe_users(Cluster& cluster,
                                                                       MonoTime deadline) {
  const auto answer = co_await ask(cluster, wire::DescribeUserScramCredentialsRequest(), deadline);
  if (!answer) co_return std::unexpected(answer.error());
  std::map<std::string, UserMechanisms> users;
  for (const auto& row : answer->results) {
    WEIR_CO_TRY(outcome_in(row));
    for (const auto& credential : row.credential_infos)
      if (const auto mechanism = auth::scram_mechanism_of(credential.mechanism))
        users[row.user][*mechanism] = credential.iterations;
  }
  co_return users;
}

rt::Task<Result<void>> set_credential(Cluster& cluster, NewCredential credential,
                                      MonoTime deadline) {
  const Result<std::string> salted = co_await salted_for(cluster, credential, deadline);
  if (!salted) co_return std::unexpected(salted.error());
  const auth::Salting& salting = credential.salting;
  wire::AlterUserScramCredentialsRequest request;
  request.upsertions.push_back(
      {.name = credential.user,
       .mechanism = narrow<std::int8_t>(std::to_underlying(salting.mechanism)),
       .iterations = narrow<std::int32_t>(salting.iterations),
       .salt = SharedBytes::copy_of(as_bytes(salting.salt)),
       .salted_password = SharedBytes::copy_of(as_bytes(*salted))});
  co_return co_await alter(cluster, std::move(request), deadline);
}

rt::Task<Result<void>> delete_credential(Cluster& cluster, std::string user,
                                         auth::ScramMechanism mechanism, MonoTime deadline) {
  wire::AlterUserScramCredentialsRequest request;
  request.deletions.push_back(
      {.name = std::move(user), .mechanism = narrow<std::int8_t>(std::to_underlying(mechanism))});
  Result<void> deleted = co_await alter(cluster, std::move(request), deadline);
  if (!deleted && deleted.error().is(ErrorCode::not_found)) co_return Result<void>();
  co_return deleted;
}

}  // namespace weir::client

// The verbs of S3Store that concern many objects: list, remove, what a start and a cleaner need.
#include <algorithm>

#include "crypto/base64.h"
#include "crypto/md5.h"
#include "objstore/aws/sigv4.h"
#include "objstore/object_name.h"
#include "objstore/s3/answers.h"
#include "objstore/s3/limits.h"
#include "objstore/s3/multipart.h"
#include "objstore/s3/object_fields.h"
#include "objstore/s3/s3_store.h"
#include "rt/scope.h"

namespace weir::objstore::s3 {

rt::Task<Result<ObjectStore::Page>> S3Store::list(std::string prefix, std::string continuation) {
  return list_in({.prefix = std::move(prefix),
                  .continuation = std::move(continuation),
                  .timeout = kRequestTimeout});
}

rt::Task<Result<ObjectStore::Page>> S3Store::list_in(Listing listing) {
  AnswerHints hints;
  co_return co_await on_client_loop(send_list(std::move(listing), hints), hints);
}

rt::Task<Result<ObjectStore::Page>> S3Store::send_list(Listing listing, AnswerHints& hints) {
  std::string wanted = key_of(listing.prefix);
  std::string asked = wanted;
  // A directory bucket lists whole directories only; the rest is left out here.
  if (options_.is_directory_bucket()) asked.resize(asked.rfind('/') + 1);
  std::string query = "list-type=2&max-keys=" + std::to_string(kListPageObjectsMax);
  if (!asked.empty()) query += "&prefix=" + aws::uri_escape(asked);
  if (!listing.continuation.empty())
    query += "&continuation-token=" + aws::uri_escape(listing.continuation);
  Result<http::ClientResponse> answer =
      co_await connection_.send({.call = Call::list,
                                 .key = "",
                                 .query = std::move(query),
                                 .answer_bytes_max = kAnswerBytesMax,
                                 .timeout = listing.timeout},
                                hints);
  if (!answer) co_return std::unexpected(answer.error());
  Result<ListAnswer> listed = parse_list(answer->text());
  if (!listed) {
    bool of_s3 = answer->text().contains("<ListBucketResult") || answer->text().contains("<Error");
    co_return fail(of_s3 ? ErrorCode::unavailable : listing.nonsense,
                   "ListObjectsV2 on " + describe() + ": " + listed.error().message +
                       "; check that the endpoint is an S3 server");
  }
  Page page;
  for (ListedObject& object : listed->objects) {
    if (!object.key.starts_with(wanted)) continue;
    std::string name = object.key.substr(key_prefix_.size());
    if (!check_name(name)) continue;
    page.objects.push_back({std::move(name), object.size, std::move(object.etag)});
  }
  page.next = std::move(listed->next);
  co_return page;
}

rt::Task<Result<ObjectStore::RemoveFailures>> S3Store::remove(std::vector<std::string> names) {
  if (names.empty()) co_return RemoveFailures{};
  AnswerHints hints;
  co_return co_await on_client_loop(send_remove(std::move(names), hints), hints);
}

rt::Task<Result<ObjectStore::RemoveFailures>> S3Store::send_remove(std::vector<std::string> names,
                                                                   AnswerHints& hints) {
  RemoveFailures failures;
  std::vector<std::string> keys;
  for (std::string& name : names) {
    if (Result<void> good = check(name); !good) {
      failures.emplace_back(std::move(name), good.error());
      continue;
    }
    keys.push_back(key_of(name));
    if (keys.size() < kRemoveNamesPerCallMax) continue;
    WEIR_CO_TRY(co_await remove_some(std::exchange(keys, {}), failures, hints));
  }
  if (!keys.empty()) WEIR_CO_TRY(co_await remove_some(std::move(keys), failures, hints));
  co_return failures;
}

rt::Task<Result<void>> S3Store::remove_some(std::vector<std::string> keys, RemoveFailures& failures,
                                            AnswerHints& hints) {
  RequestSpec spec{.call = Call::remove,
                   .method = http::Method::post,
                   .key = "",
                   .query = "delete=",
                   .headers = {{"content-type", "application/xml"}},
                   .body = BytesChain(SharedBytes::copy_of(as_bytes(delete_request(keys)))),
                   .answer_bytes_max = kAnswerBytesMax,
                   .timeout = kRequestTimeout};
  // Here every store insists on a checksum, and many know no other than MD5.
  if (std::optional<crypto::Md5> md5 = crypto::md5(spec.body.flatten().view()))
    spec.headers.emplace_back("content-md5", crypto::base64_encode(*md5));
  if (options_.checksum) spec.headers.emplace_back(kChecksumField, checksum_of(spec.body));
  Result<http::ClientResponse> answer = co_await connection_.send(std::move(spec), hints);
  if (!answer && answer.error().is(ErrorCode::unsupported)) {
    rt::Scope scope(connection_.client().loop());
    for (std::size_t i = 0; i < kRemovesInFlightMax; ++i)
      scope.spawn(remove_singly(keys, failures, hints));
    co_await scope.join();
    co_return Result<void>{};
  }
  if (!answer) co_return std::unexpected(answer.error());
  auto failed = parse_delete(answer->text());
  if (!failed) co_return fail(ErrorCode::unknown_outcome, failed.error().message);
  for (const DeleteFailure& failure : *failed) {
    if (failure.code == "NoSuchKey" || !failure.key.starts_with(key_prefix_)) continue;
    failures.emplace_back(
        failure.key.substr(key_prefix_.size()),
        connection_.error_inside(Call::remove, failure.code, failure.message, hints));
  }
  co_return Result<void>{};
}

rt::Task<void> S3Store::remove_singly(std::vector<std::string>& keys, RemoveFailures& failures,
                                      AnswerHints& hints) {
  while (!keys.empty()) {
    std::string key = std::move(keys.back());
    keys.pop_back();
    auto answer = co_await connection_.send({.call = Call::remove_one,
                                             .method = http::Method::remove,
                                             .key = key,
                                             .answer_bytes_max = kAnswerBytesMax,
                                             .timeout = kRequestTimeout},
                                            hints);
    if (!answer && !answer.error().is(ErrorCode::not_found))
      failures.emplace_back(key.substr(key_prefix_.size()), std::move(answer).error());
  }
}

rt::Task<Result<void>> S3Store::reach(MonoTime deadline) {
  for (;;) {
    const MonoTime begin = loop_.now();
    Result<Page> page = co_await list_in({.prefix = "",
                                          .continuation = "",
                                          .timeout = reach_timeout_,
                                          .nonsense = ErrorCode::configuration});
    if (page) co_return Result<void>{};
    // A store that is always this slow would otherwise keep the broker from ever starting.
    if (loop_.now() - begin >= reach_timeout_ - kReachPause)
      reach_timeout_ = std::min(2 * reach_timeout_, kRequestTimeout);
    bool passing = page.error().is(ErrorCode::unavailable) || page.error().is(ErrorCode::timed_out);
    if (!passing || loop_.now() + kReachPause >= deadline) co_return std::unexpected(page.error());
    co_await rt::sleep_for(loop_, kReachPause);
  }
}

rt::Task<Result<std::size_t>> S3Store::abort_stale_uploads(NameTest is_ours) {
  AnswerHints hints;
  co_return co_await on_client_loop(
      s3::abort_stale_uploads(connection_, key_prefix_, is_ours, hints), hints);
}

}  // namespace weir::objstore::s3

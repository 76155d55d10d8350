#include "objstore/s3/s3_store.h"

#include <algorithm>

#include "base/narrow.h"
#include "objstore/aws/sigv4.h"
#include "objstore/foreign_page.h"
#include "objstore/object_name.h"
#include "objstore/s3/answers.h"
#include "objstore/s3/limits.h"
#include "objstore/s3/multipart.h"
#include "objstore/s3/object_fields.h"

namespace weir::objstore::s3 {
namespace {

Connection::Signer signer_of(const S3Options& options) {
  if (!options.is_directory_bucket()) return {};
  return {.service = "s3express", .token_header = "x-amz-s3session-token"};
}

std::string etag_of_answer(const http::ClientResponse& answer) {
  const std::string* etag = answer.header("etag");
  return etag ? bare_etag(*etag) : "";
}

}  // namespace

S3Store::S3Store(Parts parts, S3Options options)
    : loop_(parts.loop),
      pressure_(parts.pressure),
      logger_(parts.logger),
      options_(std::move(options)),
      key_prefix_(options_.prefix.empty() ? "" : options_.prefix + "/"),
      session_(options_.is_directory_bucket()
                   ? std::make_unique<ExpressSession>(parts.client, parts.credentials, options_)
                   : nullptr),
      connection_(parts.client,
                  session_ ? static_cast<aws::CredentialsProvider&>(*session_) : parts.credentials,
                  options_, signer_of(options_)) {}

void S3Store::report(const AnswerHints& hints) {
  if (hints.throttled) pressure_.throttled(hints.retry_after);
  if (hints.clock_offset && logger_)
    logger_->warn("store_clock_differs", {{"store", describe()},
                                          {"store_ahead_s", *hints.clock_offset / 1s},
                                          {"advice",
                                           "requests are dated by the store's clock for now; set "
                                           "this machine's, with NTP for instance"}});
}

void S3Store::warn_of_bucket(const AnswerHints& hints) {
  if (std::exchange(has_written_, true) || !logger_) return;
  if (hints.versioned)
    logger_->warn("store_keeps_deleted_objects",
                  {{"store", describe()},
                   {"advice",
                    "objects get versions here, and old versions are billed; suspend versioning, "
                    "or let a lifecycle rule expire noncurrent versions and delete markers"}});
  if (options_.is_directory_bucket())
    logger_->warn("store_in_one_zone", {{"store", describe()},
                                        {"zone", options_.zone},
                                        {"advice",
                                         "the loss of this zone loses what was acknowledged; if "
                                         "the commit log is here, it loses the whole cluster"}});
}

std::string S3Store::key_of(std::string_view name) const { return key_prefix_ + std::string(name); }

Result<void> S3Store::check(std::string_view name) const {
  WEIR_TRY(check_name(name));
  if (key_prefix_.size() + name.size() > kNameBytesMax)
    return fail(ErrorCode::invalid_argument, "object name and prefix have more than " +
                                                 std::to_string(kNameBytesMax) + " bytes");
  return {};
}

rt::Task<Result<std::string>> S3Store::put(std::string name, BytesChain body) {
  return write({.call = Call::put, .name = std::move(name), .body = std::move(body)});
}

rt::Task<Result<std::string>> S3Store::put_if_absent(std::string name, BytesChain body) {
  return write({.call = Call::put_if_absent, .name = std::move(name), .body = std::move(body)});
}

rt::Task<Result<std::string>> S3Store::put_if_match(std::string name, BytesChain body,
                                                    std::string etag) {
  return write({.call = Call::put_if_match,
                .name = std::move(name),
                .body = std::move(body),
                .etag = std::move(etag)});
}

rt::Task<Result<std::string>> S3Store::write(Write write) {
  WEIR_CO_TRY(check(write.name));
  if (write.body.size() > kObjectBytesMax)
    co_return fail(ErrorCode::too_large, "object of " + std::to_string(write.body.size()) +
                                             " bytes, allowed are " +
                                             std::to_string(kObjectBytesMax));
  AnswerHints hints;
  Result<std::string> etag = co_await on_client_loop(send_write(std::move(write), hints), hints);
  if (etag) warn_of_bucket(hints);
  co_return etag;
}

rt::Task<Result<std::string>> S3Store::send_write(Write write, AnswerHints& hints) {
  if (write.call == Call::put && write.body.size() >= kMultipartBytesMin) {
    MultipartUpload upload(connection_, key_of(write.name), std::move(write.body), hints);
    co_return co_await upload.run();
  }
  RequestSpec spec{.call = write.call,
                   .method = http::Method::put,
                   .key = key_of(write.name),
                   .body = std::move(write.body),
                   .answer_bytes_max = kAnswerBytesMax,
                   .timeout = kRequestTimeout};
  spec.timeout += timeout_for(spec.body.size());
  add_object_fields(spec.headers, options_);
  if (options_.checksum) spec.headers.emplace_back(kChecksumField, checksum_of(spec.body));
  if (write.call == Call::put_if_absent) spec.headers.emplace_back("if-none-match", "*");
  if (write.call == Call::put_if_match)
    spec.headers.emplace_back("if-match", "\"" + write.etag + "\"");
  Result<http::ClientResponse> answer = co_await connection_.send(std::move(spec), hints);
  if (!answer) co_return std::unexpected(answer.error());
  std::string etag = etag_of_answer(*answer);
  // A server may send its status before it knows, and a proxy may say 200 to anything.
  if (etag.empty() || answer->text().contains("<Error"))
    co_return fail(
        ErrorCode::unknown_outcome,
        "PutObject on " + describe() +
            ": the answer has no ETag, or holds an error; a proxy on the way must pass ETags on");
  const std::string* version = answer->header("x-amz-version-id");
  hints.versioned = version && !version->empty() && *version != "null";
  co_return etag;
}

rt::Task<Result<SharedBytes>> S3Store::get(std::string name) {
  WEIR_CO_TRY(check(name));
  AnswerHints hints;
  co_return co_await on_client_loop(send_get(std::move(name), hints), hints);
}

rt::Task<Result<SharedBytes>> S3Store::send_get(std::string name, AnswerHints& hints) {
  RequestSpec spec{.call = Call::get,
                   .key = key_of(name),
                   .answer_bytes_max = kObjectBytesMax,
                   .timeout = kWholeObjectTimeout};
  if (options_.checksum) spec.headers.emplace_back("x-amz-checksum-mode", "ENABLED");
  Result<http::ClientResponse> answer = co_await connection_.send(std::move(spec), hints);
  if (!answer) co_return std::unexpected(answer.error());
  WEIR_CO_TRY(refuse_foreign_page(*answer, name));
  // "…-3" is a checksum of checksums, of an object that went up in parts.
  const std::string* checksum = answer->header(kChecksumField);
  if (checksum && checksum->find('-') == std::string::npos &&
      *checksum != checksum_of(answer->body.view()))
    co_return fail(ErrorCode::corrupt, "object " + name + " does not have its checksum");
  co_return std::move(answer->body);
}

rt::Task<Result<SharedBytes>> S3Store::get_range(std::string name, std::uint64_t offset,
                                                 std::uint64_t length) {
  WEIR_CO_TRY(check(name));
  if (length > kObjectBytesMax || offset > kObjectBytesMax)
    co_return fail(ErrorCode::invalid_argument, "range past the end of object " + name);
  if (length == 0) {
    // HTTP cannot ask for an empty range.
    Result<ObjectInfo> info = co_await head(name);
    if (!info) co_return std::unexpected(info.error());
    if (offset <= info->size) co_return SharedBytes();
    co_return fail(ErrorCode::invalid_argument, "range past the end of object " + name);
  }
  AnswerHints hints;
  co_return co_await on_client_loop(
      send_get_range({.name = std::move(name), .offset = offset, .length = length}, hints), hints);
}

rt::Task<Result<SharedBytes>> S3Store::send_get_range(Range range, AnswerHints& hints) {
  std::uint64_t end = range.offset + range.length;
  RequestSpec spec{.call = Call::get_range,
                   .key = key_of(range.name),
                   .headers = {{"range", "bytes=" + std::to_string(range.offset) + "-" +
                                             std::to_string(end - 1)}},
                   // A refusal has to fit, too.
                   .answer_bytes_max = std::max(narrow<std::size_t>(range.length), kAnswerBytesMax),
                   .timeout = kRequestTimeout + timeout_for(range.length)};
  Result<http::ClientResponse> answer = co_await connection_.send(std::move(spec), hints);
  if (!answer) co_return std::unexpected(answer.error());
  WEIR_CO_TRY(refuse_foreign_page(*answer, range.name));
  SharedBytes body = std::move(answer->body);
  // A server that does not support ranges sends the whole object.
  std::uint64_t skip = answer->status == 206 ? 0 : range.offset;
  if (body.size() < skip + range.length)
    co_return fail(ErrorCode::invalid_argument, "range past the end of object " + range.name);
  co_return body.slice(narrow<std::size_t>(skip), narrow<std::size_t>(range.length));
}

rt::Task<Result<ObjectInfo>> S3Store::head(std::string name) {
  WEIR_CO_TRY(check(name));
  AnswerHints hints;
  Result<ObjectInfo> info = co_await on_client_loop(send_head(name, hints), hints);
  if (hints.status != 400 && hints.status != 403 && hints.status != 404) co_return info;
  // The answer to a HEAD has no body to say who refuses, or why. That to a GET has.
  Result<SharedBytes> first =
      co_await on_client_loop(send_get_range({.name = name, .length = 1}, hints), hints);
  if (!first && !first.error().is(ErrorCode::invalid_argument))
    co_return std::unexpected(std::move(first).error());
  // The object is there by now.
  co_return co_await on_client_loop(send_head(std::move(name), hints), hints);
}

rt::Task<Result<ObjectInfo>> S3Store::send_head(std::string name, AnswerHints& hints) {
  Result<http::ClientResponse> answer =
      co_await connection_.send({.call = Call::head,
                                 .method = http::Method::head,
                                 .key = key_of(name),
                                 .answer_bytes_max = kAnswerBytesMax,
                                 .timeout = kRequestTimeout},
                                hints);
  if (!answer) co_return std::unexpected(answer.error());
  WEIR_CO_TRY(refuse_foreign_page(*answer, name));
  std::optional<std::uint64_t> size;
  if (const std::string* text = answer->header("content-length")) size = parse_size(*text);
  if (!size) co_return fail(ErrorCode::unavailable, "HeadObject of " + name + " tells no length");
  co_return ObjectInfo{std::move(name), *size, etag_of_answer(*answer)};
}

}  // namespace weir::objstore::s3

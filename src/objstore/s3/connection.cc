#include "objstore/s3/connection.h"

#include "objstore/aws/sigv4.h"
#include "objstore/s3/limits.h"

namespace weir::objstore::s3 {

Connection::Connection(http::Client& client, aws::CredentialsProvider& credentials,
                       const S3Options& options, Signer signer)
    : client_(client),
      credentials_(credentials),
      options_(options),
      signer_(signer),
      where_(options.describe()),
      base_url_(options.base_url()) {}

RequestFacts Connection::request_facts(Call call) const {
  return {.call = call,
          .where = where_,
          .region = options_.region,
          .credentials_source = {},
          .credentials_renewable = false,
          .now = client_.loop().wall_now(),
          .options = &options_};
}

namespace {

/// Whoever could change bytes on the way to a server of this machine could do so anywhere here.
bool is_on_this_machine(std::string_view endpoint) {
  std::size_t scheme = endpoint.find("://");
  if (scheme != std::string_view::npos) endpoint.remove_prefix(scheme + 3);
  return endpoint.starts_with("127.") || endpoint.starts_with("[::1]") || endpoint == "localhost" ||
         endpoint.starts_with("localhost:");
}

}  // namespace

std::string Connection::payload_of(const BytesChain& body) const {
  bool covered = options_.payload == PayloadSigning::always ||
                 (options_.payload == PayloadSigning::automatic && !options_.over_tls() &&
                  !(options_.checksum && is_on_this_machine(options_.endpoint)));
  if (body.empty() || covered) return aws::payload_hash(body);
  return std::string(aws::kUnsignedPayload);
}

http::ClientRequest Connection::request_of(RequestSpec& spec) const {
  http::ClientRequest request;
  request.method = spec.method;
  request.url = base_url_ + "/" + aws::uri_escape(spec.key, aws::Slash::keep);
  if (!spec.query.empty()) request.url += "?" + spec.query;
  request.headers = std::move(spec.headers);
  request.body = std::move(spec.body);
  request.response_bytes_max = spec.answer_bytes_max;
  request.timeout = spec.timeout;
  request.connect_timeout = kConnectTimeout;
  return request;
}

rt::Task<Result<http::ClientResponse>> Connection::send(RequestSpec spec, AnswerHints& hints) {
  Result<aws::Credentials> credentials =
      co_await credentials_.credentials(client_.loop().now() + kCredentialsTimeout);
  if (!credentials)
    co_return with_context(credentials.error(),
                           std::string(to_string(spec.call)) + " on " + where_);

  // Only after the fetch is it known which source of the chain had credentials.
  std::string source = credentials_.describe();
  RequestFacts facts = request_facts(spec.call);
  facts.credentials_source = source;
  facts.credentials_renewable = credentials->expires_at.has_value();
  http::ClientRequest request = request_of(spec);
  std::string payload = payload_of(request.body);
  Duration offset = clock_offset_;
  aws::sign(request, {.credentials = *credentials,
                      .region = options_.region,
                      .service = signer_.service,
                      .now = WallMillis(facts.now.value + offset / 1ms),
                      .payload = payload,
                      .token_header = signer_.token_header});
  Result<http::ClientResponse> answer = co_await client_.send(std::move(request));
  if (!answer) co_return std::unexpected(without_answer(facts, answer.error()));
  hints.status = answer->status;
  if (answer->status == 200 || answer->status == 204 || answer->status == 206) {
    accepted_once_ = true;
    co_return answer;
  }

  facts.now = client_.loop().wall_now();
  Refusal refusal = refusal_of(facts, *answer);
  if (refusal.credentials_refused) credentials_.refused(*credentials);
  hints.throttled = hints.throttled || refusal.throttled;
  if (refusal.retry_after) hints.retry_after = refusal.retry_after;
  if (refusal.store_time && follow_clock(*refusal.store_time, offset)) {
    hints.clock_offset = clock_offset_;
    refusal.error.code = ErrorCode::unavailable;
  }
  co_return std::unexpected(std::move(refusal.error));
}

bool Connection::follow_clock(WallMillis store_time, Duration offset_used) {
  std::chrono::milliseconds offset(store_time.value - client_.loop().wall_now().value);
  // A clock that is wrong from the start is left for the operator to correct.
  if (!accepted_once_ || std::chrono::abs(offset).count() > kClockDriftMax / 1ms) return false;
  if (std::chrono::abs(offset - offset_used) < kClockDriftMin) return false;
  clock_offset_ = offset;
  return true;
}

Error Connection::error_inside(Call call, std::string_view code, std::string_view message,
                               AnswerHints& hints) const {
  RequestFacts facts = request_facts(call);
  std::string source = credentials_.describe();
  facts.credentials_source = source;
  Refusal refusal = refusal_of_code(facts, code, message);
  if (refusal.throttled) hints.throttled = true;
  return std::move(refusal.error);
}

}  // namespace weir::objstore::s3

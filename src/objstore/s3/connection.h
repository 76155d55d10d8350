// Connection: one signed request to one bucket, and what came of it.
//
// Lives on the client's loop. It never retries: what an answer means is in the error's code, and
// who repeats what is decided above the driver.
//
// Tests: s3_store_test.cc.
#pragma once

#include <optional>
#include <string>

#include "http/client.h"
#include "objstore/aws/credentials.h"
#include "objstore/s3/answer_error.h"
#include "objstore/s3/s3_options.h"

namespace weir::objstore::s3 {

/// What the store's answers reveal besides the result; acted on back on the caller's loop.
struct AnswerHints {
  bool throttled = false;
  std::optional<Duration> retry_after;
  /// The HTTP status of the last answer.
  int status = 0;
  /// The store gave a version to what was written.
  bool versioned = false;
  /// Set if signatures are from now on dated this much later than our clock.
  std::optional<Duration> clock_offset;
};

struct RequestSpec {
  Call call = Call::get;
  http::Method method = http::Method::get;
  /// The object's key; empty for a request about the bucket itself.
  std::string key;
  /// The query string, escaped, without '?'.
  std::string query = {};
  http::HeaderFields headers = {};
  BytesChain body = {};
  std::size_t answer_bytes_max;
  Duration timeout;
};

class Connection {
 public:
  struct Signer {
    std::string_view service = "s3";
    std::string_view token_header = "x-amz-security-token";
  };
  /// The arguments outlive the connection.
  Connection(http::Client& client, aws::CredentialsProvider& credentials, const S3Options& options,
             Signer signer);

  /// Returns an answer of status 200, 204 or 206, or the error that the answer stands for.
  rt::Task<Result<http::ClientResponse>> send(RequestSpec spec, AnswerHints& hints);
  /// The error that a code inside a 200 stands for.
  Error error_inside(Call call, std::string_view code, std::string_view message,
                     AnswerHints& hints) const;

  http::Client& client() { return client_; }
  const S3Options& options() const { return options_; }

 private:
  RequestFacts request_facts(Call call) const;
  http::ClientRequest request_of(RequestSpec& spec) const;
  std::string payload_of(const BytesChain& body) const;
  /// Whether the next request, dated by the store's clock, can do better.
  bool follow_clock(WallMillis store_time, Duration offset_used);

  http::Client& client_;
  aws::CredentialsProvider& credentials_;
  const S3Options& options_;
  Signer signer_;
  std::string where_;
  std::string base_url_;
  Duration clock_offset_{};
  bool accepted_once_ = false;
};

}  // namespace weir::objstore::s3

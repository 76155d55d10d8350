#include "objstore/s3/answer_error.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdlib>

#include "http/xml.h"
#include "objstore/s3/http_date.h"
#include "objstore/s3/limits.h"

namespace weir::objstore::s3 {
namespace {

/// What the answer says about itself.
struct AnswerFacts {
  int status = 0;
  std::string code;
  std::string message;
  /// Where the bucket really is.
  std::string region;
  std::string endpoint;
  std::optional<WallMillis> store_time;
};

AnswerFacts facts_of(const http::ClientResponse& answer) {
  AnswerFacts facts;
  facts.status = answer.status;
  if (auto root = http::parse_xml(answer.text()); root && root->name == "Error") {
    facts.code = root->child_text("Code");
    facts.message = root->child_text("Message");
    facts.region = root->child_text("Region");
    facts.endpoint = root->child_text("Endpoint");
  }
  if (const std::string* region = answer.header("x-amz-bucket-region")) facts.region = *region;
  if (const std::string* date = answer.header("date")) facts.store_time = parse_http_date(*date);
  return facts;
}

bool is_one_of(std::string_view code, std::initializer_list<std::string_view> codes) {
  return std::ranges::find(codes, code) != codes.end();
}

/// Whether the request needs no object to be there, so that what is not found is the bucket.
bool concerns_bucket(Call call) {
  return call == Call::list || call == Call::remove || call == Call::create_upload ||
         call == Call::list_uploads || call == Call::create_session || call == Call::put ||
         call == Call::put_if_absent;
}

bool carries_object_fields(Call call) {
  return call == Call::put || call == Call::put_if_absent || call == Call::put_if_match ||
         call == Call::create_upload;
}

/// What a policy must allow beside the call itself, because of options.
std::string further_permissions(const RequestFacts& request) {
  if (!request.options) return "";
  std::string text;
  if (carries_object_fields(request.call) && !request.options->tags.empty())
    text += ", s3:PutObjectTagging (for tags)";
  if (request.options->sse.starts_with("aws:kms"))
    text += ", kms:GenerateDataKey and kms:Decrypt on the key (for sse)";
  return text;
}

/// How to leave out the fields of the request that not every store knows.
std::string plainer_request(const RequestFacts& request) {
  if (!request.options) return "";
  std::string text;
  auto offer = [&](bool sent, std::string_view change) {
    if (sent) text.append(text.empty() ? "; try the URL " : ", or ").append(change);
  };
  bool object = carries_object_fields(request.call);
  bool summed = object || request.call == Call::get || request.call == Call::remove ||
                request.call == Call::upload_part || request.call == Call::complete_upload;
  offer(object && !request.options->storage_class.empty(), "without storage_class");
  offer(object && !request.options->tags.empty(), "without tags");
  offer((object || request.call == Call::create_session) && !request.options->sse.empty(),
        "without sse");
  offer(summed && request.options->checksum, "with checksum=none");
  return text;
}

class Classifier {
 public:
  Classifier(const RequestFacts& request, AnswerFacts facts)
      : request_(request), answer_(std::move(facts)) {}

  Refusal classify() {
    if (classify_credentials() || classify_bucket() || classify_throttling() || classify_object() ||
        classify_request())
      return out_;
    conclude(passing_fault(), "the store could not; try again");
    return out_;
  }

 private:
  /// Sets the answer. `advice` says what to do; the store's own message is for those who look it
  /// up.
  bool conclude(ErrorCode code, std::string_view advice) {
    std::string text(to_string(request_.call));
    text.append(" on ").append(request_.where).append(": ");
    if (answer_.status != 0) text += std::to_string(answer_.status) + " ";
    text += answer_.code.empty() ? "(no code)" : answer_.code;
    if (!advice.empty()) text.append(": ").append(advice);
    if (!answer_.message.empty()) text += " [" + answer_.message.substr(0, kMessageCharsMax) + "]";
    // One line, whatever the peer sends.
    for (char& c : text)
      if (static_cast<unsigned char>(c) < 0x20) c = ' ';
    out_.error = {code, std::move(text)};
    return true;
  }

  bool classify_credentials() {
    std::string from(request_.credentials_source);
    if (is_one_of(answer_.code, {"ExpiredToken", "ExpiredTokenException", "TokenRefreshRequired",
                                 "InvalidToken", "InvalidAccessKeyId", "XAdminUserNotFound"})) {
      out_.credentials_refused = true;
      return conclude(
          request_.credentials_renewable ? ErrorCode::unavailable : ErrorCode::configuration,
          "the credentials from " + from + " are unknown or expired there; renew or correct them");
    }
    if (answer_.code == "SignatureDoesNotMatch") {
      out_.credentials_refused = true;
      return conclude(ErrorCode::configuration,
                      "the secret key from " + from + " does not belong to its access key");
    }
    if (answer_.code == "RequestTimeTooSkewed" || answer_.code == "RequestExpired") {
      out_.store_time = answer_.store_time;
      return conclude(ErrorCode::configuration, skew_advice());
    }
    return false;
  }

  std::string skew_advice() const {
    std::string off = "too far";
    if (answer_.store_time) {
      std::int64_t seconds = (request_.now.value - answer_.store_time->value) / 1000;
      off = std::to_string(std::abs(seconds)) + " s " + (seconds < 0 ? "behind" : "ahead of");
    }
    return "this machine's clock is " + off + " the store's; set it, with NTP for instance";
  }

  /// Handles answers about whether the bucket exists, and where.
  bool classify_bucket() {
    if (answer_.code == "NoSuchBucket")
      return conclude(ErrorCode::configuration,
                      "there is no such bucket; create it, or correct the URL");
    if (is_one_of(answer_.code, {"AuthorizationHeaderMalformed", "PermanentRedirect",
                                 "IllegalLocationConstraintException"}) ||
        answer_.status == 301) {
      if (!answer_.region.empty() && answer_.region != request_.region)
        return conclude(ErrorCode::configuration, "the bucket is in region " + answer_.region +
                                                      ", not in " + std::string(request_.region) +
                                                      "; write region=" + answer_.region);
      if (!answer_.endpoint.empty())
        return conclude(ErrorCode::configuration, "the bucket is reached at " + answer_.endpoint +
                                                      "; correct region or endpoint");
      return conclude(ErrorCode::configuration,
                      "the bucket is elsewhere; correct region or endpoint");
    }
    if (answer_.status == 307 || answer_.status == 302)
      return conclude(ErrorCode::unavailable,
                      "the store redirects for now, as for a new bucket; try again in a while");
    if (answer_.code == "InvalidBucketName")
      return conclude(ErrorCode::configuration, "no bucket can have this name; correct the URL");
    return false;
  }

  /// Handles answers about an object.
  bool classify_object() {
    if (answer_.status == 412 || answer_.code == "PreconditionFailed" ||
        (answer_.status == 304 && request_.call == Call::put_if_absent)) {
      if (request_.call == Call::put_if_absent)
        return conclude(ErrorCode::already_exists, "there is one already");
      if (request_.call == Call::put_if_match)
        return conclude(ErrorCode::precondition, "it has another version");
      return conclude(ErrorCode::configuration, "the bucket's policy demands what we do not send");
    }
    if (answer_.status == 409 || answer_.code == "ConditionalRequestConflict") {
      if (is_one_of(answer_.code, {"ConditionalRequestConflict", "OperationAborted", ""}))
        return conclude(ErrorCode::unavailable, "another request was under way; try again");
      return conclude(ErrorCode::configuration, "the store cannot hold an object of this name");
    }
    if (is_one_of(answer_.code, {"NoSuchKey", "NoSuchVersion", "NoSuchUpload"})) {
      if (request_.call == Call::put_if_match)
        return conclude(ErrorCode::precondition, "there is none");
      if (answer_.code == "NoSuchUpload" && request_.call == Call::complete_upload)
        return conclude(ErrorCode::unknown_outcome, "somebody ended the upload");
      if (concerns_bucket(request_.call) && answer_.code != "NoSuchUpload")
        return conclude(ErrorCode::configuration,
                        "there is no such bucket, or the endpoint is no S3 server; check both");
      return conclude(ErrorCode::not_found, "there is none");
    }
    if (answer_.status == 404)
      return conclude(passing_fault(),
                      "this is not how an S3 server says that something is absent; check the "
                      "endpoint, and any proxy on the way");
    if (answer_.status == 416 || answer_.code == "InvalidRange")
      return conclude(ErrorCode::invalid_argument, "the object ends before the range does");
    if (answer_.code == "InvalidObjectState")
      return conclude(
          ErrorCode::configuration,
          "the object was moved to an archive; exempt the prefix from that lifecycle rule");
    return false;
  }

  /// Handles requests that the store rejected or did not understand.
  bool classify_request() {
    if (answer_.status == 403 || is_one_of(answer_.code, {"AccessDenied", "AllAccessDisabled"})) {
      std::string advice = "the credentials from " + std::string(request_.credentials_source) +
                           " may not do this; allow them " +
                           std::string(permission_of(request_.call)) +
                           further_permissions(request_);
      if (request_.call == Call::get || request_.call == Call::get_range ||
          request_.call == Call::head)
        advice += ", and s3:ListBucket, without which absent objects look forbidden";
      return conclude(ErrorCode::configuration, advice);
    }
    if (is_one_of(answer_.code, {"RequestTimeout", "BadDigest", "XAmzContentSHA256Mismatch",
                                 "XAmzContentChecksumMismatch", "IncompleteBody"}))
      return conclude(ErrorCode::unavailable, "the body did not arrive whole; try again");
    if (answer_.status == 507 ||
        is_one_of(answer_.code, {"QuotaExceeded", "InsufficientStorage", "XMinioStorageFull"}))
      return conclude(ErrorCode::out_of_space, "the store is full");
    if (answer_.status == 413 || answer_.code == "EntityTooLarge")
      return conclude(ErrorCode::too_large, "the store takes no object of this size");
    if (answer_.code == "KeyTooLongError")
      return conclude(ErrorCode::invalid_argument, "the store takes no name of this length");
    if (answer_.status == 405 || answer_.status == 501 || answer_.code == "NotImplemented")
      return conclude(ErrorCode::unsupported,
                      "the store does not offer this" + plainer_request(request_));
    if (is_one_of(answer_.code, {"KMS.DisabledException", "KMS.NotFoundException",
                                 "KMS.KMSInvalidStateException"}))
      return conclude(ErrorCode::configuration,
                      "the encryption key cannot be used; check it in KMS");
    if (answer_.status >= 400 && answer_.status < 500 && answer_.status != 408 &&
        answer_.status != 499)
      return conclude(ErrorCode::configuration,
                      "the store refuses the request as it is" + plainer_request(request_));
    return false;
  }

  /// The store wants fewer requests, in all or for one name.
  bool classify_throttling() {
    bool too_many =
        answer_.status == 429 || (answer_.status == 503 && answer_.code != "QuotaExceeded") ||
        is_one_of(answer_.code, {"SlowDown", "TooManyRequests", "RequestLimitExceeded",
                                 "Throttling", "ThrottlingException", "KMS.ThrottlingException",
                                 "RequestThrottled", "ServiceUnavailable"});
    if (!too_many) return false;
    // Cloudflare and Google tell the two apart by these words alone.
    if (answer_.message.contains("same object") || answer_.message.contains("object mutation"))
      return conclude(passing_fault(), "another request for this object came just before");
    out_.throttled = true;
    return conclude(passing_fault(), "the store asks for fewer requests");
  }

  ErrorCode passing_fault() const {
    return changes_objects(request_.call) ? ErrorCode::unknown_outcome : ErrorCode::unavailable;
  }

  const RequestFacts& request_;
  AnswerFacts answer_;
  Refusal out_;
};

std::optional<Duration> retry_after_of(const http::ClientResponse& answer) {
  const std::string* text = answer.header("retry-after");
  if (!text) return std::nullopt;
  int seconds = 0;
  auto [end, error] = std::from_chars(text->data(), text->data() + text->size(), seconds);
  if (error != std::errc() || seconds < 0 || seconds > 3600) return std::nullopt;
  return std::chrono::seconds(seconds);
}

}  // namespace

Refusal refusal_of(const RequestFacts& request, const http::ClientResponse& answer) {
  Refusal refusal = Classifier(request, facts_of(answer)).classify();
  if (refusal.throttled) refusal.retry_after = retry_after_of(answer);
  return refusal;
}

Refusal refusal_of_code(const RequestFacts& request, std::string_view code,
                        std::string_view message) {
  AnswerFacts facts;
  facts.code = code;
  facts.message = message;
  return Classifier(request, std::move(facts)).classify();
}

Error without_answer(const RequestFacts& request, const Error& error) {
  Error out = error;
  out.message = std::string(to_string(request.call)) + " on " + std::string(request.where) + ": " +
                error.message;
  if (changes_objects(request.call)) {
    // What could not be read of an answer may have been a success.
    if (error.is(ErrorCode::too_large) || error.is(ErrorCode::corrupt) ||
        error.is(ErrorCode::cancelled))
      out.code = ErrorCode::unknown_outcome;
  } else if (error.is(ErrorCode::unknown_outcome) || error.is(ErrorCode::corrupt)) {
    out.code = ErrorCode::unavailable;
  }
  return out;
}

}  // namespace weir::objstore::s3

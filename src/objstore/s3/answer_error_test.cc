#include "objstore/s3/answer_error.h"

#include <gtest/gtest.h>

#include "http/fake_client_for_test.h"
#include "objstore/s3/http_date.h"

namespace weir::objstore::s3 {
namespace {

using http::FakeClient;

std::string error_body(const std::string& code, const std::string& more = "") {
  return "<?xml version=\"1.0\"?><Error><Code>" + code + "</Code><Message>said so</Message>" +
         more + "</Error>";
}

RequestFacts request_facts(Call call) {
  return {.call = call,
          .where = "s3://bucket/p",
          .region = "eu-west-1",
          .credentials_source = "environment",
          .credentials_renewable = false,
          .now = WallMillis(1'369'353'600'000)};
}

Refusal refusal(Call call, int status, const std::string& code = "",
                http::HeaderFields headers = {}) {
  return refusal_of(
      request_facts(call),
      FakeClient::response(status, code.empty() ? "" : error_body(code), std::move(headers)));
}

ErrorCode code(Call call, int status, const std::string& name = "") {
  return refusal(call, status, name).error.code;
}

TEST(S3AnswerError, a_precondition_is_an_answer_about_the_object) {
  EXPECT_EQ(code(Call::put_if_absent, 412, "PreconditionFailed"), ErrorCode::already_exists);
  EXPECT_EQ(code(Call::put_if_match, 412, "PreconditionFailed"), ErrorCode::precondition);
  EXPECT_EQ(code(Call::put_if_match, 404, "NoSuchKey"), ErrorCode::precondition);
  EXPECT_EQ(code(Call::put_if_absent, 304), ErrorCode::already_exists);
}

TEST(S3AnswerError, a_conflict_says_nothing_and_is_tried_again) {
  for (Call call : {Call::put_if_absent, Call::put_if_match, Call::put})
    EXPECT_EQ(code(call, 409, "ConditionalRequestConflict"), ErrorCode::unavailable);
  EXPECT_EQ(code(Call::put, 409, "OperationAborted"), ErrorCode::unavailable);
  EXPECT_EQ(code(Call::put, 409, "ObjectParentIsFile"), ErrorCode::configuration);
}

TEST(S3AnswerError, an_absent_object_is_not_found_and_an_absent_bucket_is_a_mistake) {
  EXPECT_EQ(code(Call::get, 404, "NoSuchKey"), ErrorCode::not_found);
  for (Call call : {Call::get, Call::put, Call::put_if_absent, Call::put_if_match, Call::list})
    EXPECT_EQ(code(call, 404, "NoSuchBucket"), ErrorCode::configuration);
  EXPECT_EQ(code(Call::list, 404, "NoSuchKey"), ErrorCode::configuration);
}

TEST(S3AnswerError, the_404_of_a_proxy_says_nothing_about_the_object) {
  for (const char* page : {"", "404 page not found\n", "<html><title>Not Found</title></html>"}) {
    auto answer = FakeClient::response(404, page);
    for (Call call : {Call::get, Call::get_range, Call::head, Call::list, Call::create_session})
      EXPECT_EQ(refusal_of(request_facts(call), answer).error.code, ErrorCode::unavailable);
    for (Call call :
         {Call::put, Call::put_if_absent, Call::put_if_match, Call::remove, Call::complete_upload})
      EXPECT_EQ(refusal_of(request_facts(call), answer).error.code, ErrorCode::unknown_outcome);
  }
}

TEST(S3AnswerError, a_limit_on_one_name_slows_nothing_else_down) {
  for (std::string words : {"too many for the same object", "rate of object mutation"}) {
    auto answer = FakeClient::response(
        429, "<Error><Code>ServiceUnavailable</Code><Message>" + words + "</Message></Error>");
    Refusal busy = refusal_of(request_facts(Call::put_if_absent), answer);
    EXPECT_EQ(busy.error.code, ErrorCode::unknown_outcome);
    EXPECT_FALSE(busy.throttled);
  }
}

TEST(S3AnswerError, a_code_of_throttling_counts_with_any_status) {
  for (int status : {400, 403}) {
    EXPECT_TRUE(refusal(Call::get, status, "ThrottlingException").throttled);
    EXPECT_EQ(code(Call::get, status, "RequestLimitExceeded"), ErrorCode::unavailable);
  }
}

TEST(S3AnswerError, trouble_of_the_server_leaves_the_outcome_of_a_write_unknown) {
  for (int status : {500, 502, 503, 504, 429, 408}) {
    for (Call call :
         {Call::put, Call::put_if_absent, Call::put_if_match, Call::remove, Call::complete_upload})
      EXPECT_EQ(code(call, status), ErrorCode::unknown_outcome) << status;
    for (Call call : {Call::get, Call::get_range, Call::head, Call::list, Call::upload_part})
      EXPECT_EQ(code(call, status), ErrorCode::unavailable) << status;
  }
}

TEST(S3AnswerError, throttling_is_told_with_what_the_store_asked_for) {
  EXPECT_TRUE(refusal(Call::put, 503, "SlowDown").throttled);
  EXPECT_TRUE(refusal(Call::get, 429).throttled);
  EXPECT_FALSE(refusal(Call::get, 500, "InternalError").throttled);
  EXPECT_FALSE(refusal(Call::put_if_absent, 412).throttled);
  EXPECT_EQ(refusal(Call::put, 503, "SlowDown", {{"retry-after", "7"}}).retry_after, Duration(7s));
  for (const char* text : {"", "soon", "-1", "99999999"})
    EXPECT_EQ(refusal(Call::put, 503, "SlowDown", {{"retry-after", text}}).retry_after,
              std::nullopt);
}

TEST(S3AnswerError, credentials_are_renewed_where_they_can_be) {
  for (const char* name :
       {"ExpiredToken", "InvalidToken", "InvalidAccessKeyId", "TokenRefreshRequired"}) {
    RequestFacts facts = request_facts(Call::put_if_absent);
    auto answer = FakeClient::response(name == std::string("InvalidAccessKeyId") ? 403 : 400,
                                       error_body(name));
    Refusal fixed = refusal_of(facts, answer);
    EXPECT_EQ(fixed.error.code, ErrorCode::configuration) << name;
    EXPECT_TRUE(fixed.credentials_refused);
    facts.credentials_renewable = true;
    EXPECT_EQ(refusal_of(facts, answer).error.code, ErrorCode::unavailable) << name;
  }
  Refusal wrong_key = refusal(Call::put, 403, "SignatureDoesNotMatch");
  EXPECT_EQ(wrong_key.error.code, ErrorCode::configuration);
  EXPECT_NE(wrong_key.error.message.find("secret key from environment"), std::string::npos);
}

TEST(S3AnswerError, a_missing_permission_is_named) {
  Refusal denied = refusal(Call::put, 403, "AccessDenied");
  EXPECT_EQ(denied.error.code, ErrorCode::configuration);
  EXPECT_NE(denied.error.message.find("s3:PutObject"), std::string::npos);
  EXPECT_NE(refusal(Call::get, 403).error.message.find("s3:ListBucket"), std::string::npos);
  EXPECT_NE(refusal(Call::remove, 403).error.message.find("s3:DeleteObject"), std::string::npos);
}

TEST(S3AnswerError, a_bucket_elsewhere_is_named_with_its_region) {
  Refusal moved =
      refusal(Call::list, 301, "PermanentRedirect", {{"x-amz-bucket-region", "us-west-2"}});
  EXPECT_EQ(moved.error.code, ErrorCode::configuration);
  EXPECT_NE(
      moved.error.message.find("in region us-west-2, not in eu-west-1; write region=us-west-2"),
      std::string::npos)
      << moved.error.message;
  auto body = FakeClient::response(
      400, error_body("AuthorizationHeaderMalformed", "<Region>us-east-2</Region>"));
  EXPECT_NE(refusal_of(request_facts(Call::get), body).error.message.find("region=us-east-2"),
            std::string::npos);
  EXPECT_NE(refusal(Call::head, 301).error.message.find("correct region or endpoint"),
            std::string::npos);
  EXPECT_EQ(code(Call::put, 307, "TemporaryRedirect"), ErrorCode::unavailable);
}

TEST(S3AnswerError, a_wrong_clock_is_told_by_seconds) {
  Refusal behind =
      refusal(Call::put, 403, "RequestTimeTooSkewed", {{"date", "Fri, 24 May 2013 01:00:00 GMT"}});
  EXPECT_EQ(behind.error.code, ErrorCode::configuration);
  EXPECT_NE(behind.error.message.find("clock is 3600 s behind the store's"), std::string::npos)
      << behind.error.message;
  Refusal ahead =
      refusal(Call::put, 403, "RequestTimeTooSkewed", {{"date", "Thu, 23 May 2013 23:59:00 GMT"}});
  EXPECT_NE(ahead.error.message.find("clock is 60 s ahead of the store's"), std::string::npos);
  EXPECT_EQ(code(Call::put, 403, "RequestTimeTooSkewed"), ErrorCode::configuration);
}

TEST(S3AnswerError, what_the_store_does_not_take_was_not_applied) {
  EXPECT_EQ(code(Call::get_range, 416, "InvalidRange"), ErrorCode::invalid_argument);
  EXPECT_EQ(code(Call::put, 400, "EntityTooLarge"), ErrorCode::too_large);
  EXPECT_EQ(code(Call::put, 413), ErrorCode::too_large);
  EXPECT_EQ(code(Call::put, 400, "KeyTooLongError"), ErrorCode::invalid_argument);
  EXPECT_EQ(code(Call::put, 507), ErrorCode::out_of_space);
  EXPECT_EQ(code(Call::put_if_absent, 501, "NotImplemented"), ErrorCode::unsupported);
  EXPECT_EQ(code(Call::put, 405), ErrorCode::unsupported);
  EXPECT_EQ(code(Call::put, 400, "InvalidArgument"), ErrorCode::configuration);
  EXPECT_EQ(code(Call::put, 400, "RequestTimeout"), ErrorCode::unavailable);
  EXPECT_EQ(code(Call::put, 400, "BadDigest"), ErrorCode::unavailable);
  EXPECT_EQ(code(Call::get, 403, "InvalidObjectState"), ErrorCode::configuration);
}

TEST(S3AnswerError, a_message_is_one_line_with_the_stores_words) {
  auto answer = FakeClient::response(400, "<Error><Code>Odd</Code><Message>two\nlines " +
                                              std::string(5'000, 'x') + "</Message></Error>");
  std::string message = refusal_of(request_facts(Call::put), answer).error.message;
  EXPECT_TRUE(message.starts_with("PutObject on s3://bucket/p: 400 Odd: ")) << message;
  EXPECT_EQ(message.find('\n'), std::string::npos);
  EXPECT_LT(message.size(), 600u);
}

TEST(S3AnswerError, an_answer_that_is_no_xml_is_judged_by_its_status) {
  auto answer = FakeClient::response(503, "<html><body>oops");
  EXPECT_EQ(refusal_of(request_facts(Call::put), answer).error.code, ErrorCode::unknown_outcome);
  EXPECT_EQ(refusal_of(request_facts(Call::get), answer).error.code, ErrorCode::unavailable);
}

TEST(S3AnswerError, a_request_without_an_answer_keeps_what_may_be_concluded) {
  auto code_of = [](Call call, ErrorCode from) {
    return without_answer(request_facts(call), {from, "m"}).code;
  };
  for (Call call : {Call::put, Call::put_if_absent, Call::remove, Call::complete_upload}) {
    for (ErrorCode from : {ErrorCode::unknown_outcome, ErrorCode::corrupt, ErrorCode::too_large,
                           ErrorCode::cancelled})
      EXPECT_EQ(code_of(call, from), ErrorCode::unknown_outcome);
    EXPECT_EQ(code_of(call, ErrorCode::timed_out), ErrorCode::timed_out);
    EXPECT_EQ(code_of(call, ErrorCode::unavailable), ErrorCode::unavailable);
    EXPECT_EQ(code_of(call, ErrorCode::configuration), ErrorCode::configuration);
  }
  for (Call call : {Call::get, Call::list, Call::upload_part}) {
    EXPECT_EQ(code_of(call, ErrorCode::unknown_outcome), ErrorCode::unavailable);
    EXPECT_EQ(code_of(call, ErrorCode::corrupt), ErrorCode::unavailable);
    EXPECT_EQ(code_of(call, ErrorCode::too_large), ErrorCode::too_large);
  }
  EXPECT_EQ(
      without_answer(request_facts(Call::put), {ErrorCode::unavailable, "h: refused"}).message,
      "PutObject on s3://bucket/p: h: refused");
}

TEST(S3AnswerError, codes_inside_a_success_are_judged_too) {
  EXPECT_EQ(refusal_of_code(request_facts(Call::remove), "AccessDenied", "no").error.code,
            ErrorCode::configuration);
  EXPECT_EQ(refusal_of_code(request_facts(Call::remove), "InternalError", "no").error.code,
            ErrorCode::unknown_outcome);
  EXPECT_TRUE(refusal_of_code(request_facts(Call::remove), "SlowDown", "no").throttled);
  EXPECT_EQ(refusal_of_code(request_facts(Call::complete_upload), "InternalError", "").error.code,
            ErrorCode::unknown_outcome);
}

TEST(S3HttpDate, reads_one_form_only) {
  EXPECT_EQ(parse_http_date("Fri, 24 May 2013 00:00:00 GMT"), WallMillis(1'369'353'600'000));
  for (const char* text : {"", "Fri, 24 May 2013 00:00:00 UTC", "Fri, 24 Mai 2013 00:00:00 GMT",
                           "Fri, 32 May 2013 00:00:00 GMT", "Fri, 24 May 2013 25:00:00 GMT",
                           "Friday, 24-May-13 00:00:00 GMT"})
    EXPECT_EQ(parse_http_date(text), std::nullopt) << text;
}

}  // namespace
}  // namespace weir::objstore::s3

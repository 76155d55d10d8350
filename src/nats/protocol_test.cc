#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "nats/answers.h"
#include "nats/protocol_for_test.h"
#include "nats/text.h"

namespace weir::nats {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::StartsWith;

TEST(Protocol, frames_may_be_cut_anywhere) {
  const std::string input =
      "INFO {\"a\":1} \r\nMSG a.b 7 10\r\nPING\r\nPONG\r\nMSG a\t7  to 0\r\n\r\n"
      "HMSG a 8 18 20\r\nNATS/1.0\r\nK: v\r\n\r\nhi\r\nHMSG a 1 16 16\r\nNATS/1.0 503\r\n\r\n\r\n"
      "-ERR 'Stale Connection'\r\n";
  for (std::size_t piece = 1; piece <= input.size(); ++piece)
    ASSERT_THAT(parse_in_pieces(input, piece),
                ElementsAre("{\"a\":1}|0|||0||", "|7|a.b||0||PING\r\nPONG", "|7|a|to|0||",
                            "|8|a||0|K=v;|hi", "|1|a||503||", "Stale Connection|0|||0||"));
}

TEST(Protocol, large_messages_arrive_whole_between_small_ones) {
  std::string body;
  for (int i = 0; body.size() < 200'000; ++i) body += std::to_string(i);
  const std::string one =
      encode_head("MSG", "a 1", "", body.size()) + body + "\r\nMSG b 2 1\r\nx\r\n";
  const std::string large = "|1|a||0||" + body;
  for (const std::size_t piece : {7u, 16'383u, 16'385u, 65'536u, 1'000'000u})
    EXPECT_TRUE(parse_in_pieces(one + one, piece) ==
                (std::vector<std::string>{large, "|2|b||0||x", large, "|2|b||0||x"}))
        << piece;
}

TEST(Protocol, refuses_what_no_server_sends) {
  for (const std::string& input : std::vector<std::string>{
           "HTTP/1.1 400 Bad Request\r\n", "\r\n", "MSG a 1\r\n", "MSG a 1 b c 0\r\n",
           "MSG a 1 -1\r\n", "MSG a x 0\r\n", "MSG a 1 18446744073709551615\r\n",
           "MSG a 1 99999999999999999999\r\n", "MSG a 1 200000000\r\n", "HMSG a 1 5 4\r\n",
           "HMSG a 1 b 1 2 3\r\n", "MSG a 1 1\r\nxy\r\n", std::string(70'000, 'I')})
    EXPECT_THAT(parse_in_pieces(input, 999), ElementsAre(StartsWith("error: ")))
        << input.substr(0, 40);
}

TEST(Protocol, a_publishers_broken_headers_do_not_end_the_connection) {
  EXPECT_THAT(parse_in_pieces("HMSG a 1 7 8\r\nx\ny\nk:vb\r\nMSG a 1 0\r\n\r\n", 3),
              ElementsAre("|1|a||0|k=v;|b", "|1|a||0||"));
}

TEST(Protocol, a_stored_message_cannot_pass_for_a_missing_one) {
  Message answer;
  decode_headers(
      "NATS/1.0 404 No\r\nNats-Sequence: 4\r\nNats-Time-Stamp: 2026-01-01T00:00:00Z\r\n\r\n",
      answer);
  EXPECT_EQ(decode_direct_get(answer).value().value().sequence, 4u);
}

TEST(Protocol, foreign_text_cannot_become_protocol) {
  for (const char* subject :
       {"", "a b", "a\r\nPUB x 0", "a\tb", ".a", "a.", "a..b", "a.*", ">", "\xff"})
    EXPECT_FALSE(check_subject(subject)) << subject;
  EXPECT_FALSE(check_subject(std::string(4'000, 'a')));
  EXPECT_TRUE(check_subject("$KV.grüße.a*b.%2E"));
  EXPECT_TRUE(check_filter("a.*.>"));
  EXPECT_FALSE(check_filter("a.>.b"));
  for (const char* name : {"", "a.b", "a*", "a/b", "a\\b", "a b"})
    EXPECT_FALSE(check_stream_name(name)) << name;
  EXPECT_TRUE(check_stream_name(std::string(255, 'a')));
  EXPECT_FALSE(check_stream_name(std::string(256, 'a')));
  for (const Header& header : Headers{{"", "v"},
                                      {"a:b", "v"},
                                      {"a b", "v"},
                                      {"a", "v\r\nb: c"},
                                      {"a", " v"},
                                      {"a", std::string(70'000, 'v')}})
    EXPECT_FALSE(check_headers({header})) << header.name;
  EXPECT_THAT(check_subject("a\nb").error().message, HasSubstr("\"a?b\""));
}

TEST(Protocol, filters_cover_whole_tokens) {
  EXPECT_TRUE(matches("a.*.c", "a.b.c"));
  EXPECT_TRUE(matches("a.>", "a.b.c"));
  EXPECT_FALSE(matches("a.>", "a"));
  EXPECT_FALSE(matches("a.*", "a.b.c"));
  EXPECT_FALSE(matches("a", "ab"));
}

TEST(Protocol, times_keep_their_nanoseconds) {
  EXPECT_EQ(parse_time("2026-01-01T01:30:00.25+01:30"), 1'767'225'600'250'000'000);
  EXPECT_EQ(format_time(1'767'225'600'000'000'007), "2026-01-01T00:00:00.000000007Z");
  EXPECT_EQ(parse_time("0001-01-01T00:00:00Z"), 0);
  EXPECT_EQ(parse_time("9999-01-01T00:00:00Z"), INT64_MAX);
  for (const char* text :
       {"", "2026-13-01T00:00:00Z", "2026-01-01T00:00:00.5", "2026-01-01Txx:00:00Z"})
    EXPECT_EQ(parse_time(text), std::nullopt) << text;
}

TEST(Answers, only_a_sequence_without_an_error_means_stored) {
  for (const char* text : {"", "+OK", "[]", "{}", R"({"seq":0})", R"({"seq":-1})", R"({"seq":1.5})",
                           R"({"seq":"1"})", R"({"error":7,"seq":1})",
                           R"({"error":{"code":503,"err_code":10077,"description":"I/O error"}})"})
    EXPECT_EQ(decode_publish(text).error().code, ErrorCode::unknown_outcome) << text;
  EXPECT_EQ(decode_publish(R"({"seq":18446744073709551615})").value().sequence, UINT64_MAX);
}

TEST(Answers, an_answer_that_lacks_its_parts_is_not_an_empty_stream) {
  for (const char* text : {"null", "{}", R"({"config":{"name":"s"},"state":{},"message":{}})"}) {
    EXPECT_FALSE(decode_info(text)) << text;
    EXPECT_FALSE(decode_list(text)) << text;
    EXPECT_FALSE(decode_get(text)) << text;
    EXPECT_FALSE(decode_success(text)) << text;
    EXPECT_FALSE(decode_consumer(text)) << text;
  }
  EXPECT_FALSE(decode_info(std::string(100'000, '[')));
  EXPECT_FALSE(decode_direct_get({}));
}

}  // namespace
}  // namespace weir::nats

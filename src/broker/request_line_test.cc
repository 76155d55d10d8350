#include "broker/request_line.h"

#include <gtest/gtest.h>

#include <array>
#include <string_view>

#include "broker/limits.h"

namespace weir::broker {
namespace {

using Place = RequestLine::Place;
using Request = RequestLine::Request;

constexpr Request kProduce{.api_key = 0, .order = Order::appends};
constexpr Request kFetch{.api_key = 1, .order = Order::reads};
constexpr Request kCreate{.api_key = 19, .order = Order::pipelined_writes};
constexpr Request kDelete{.api_key = 20, .order = Order::writes};

void serve(RequestLine& line, Request request, std::size_t answer_bytes) {
  const Place place = line.add(request);
  ASSERT_TRUE(line.may_begin(place));
  line.begin(place);
  EXPECT_FALSE(line.is_finished(place));
  line.finish(place, answer_bytes);
  EXPECT_TRUE(line.is_finished(place));
}

/// Returns the step of the first request that the second one waits for.
std::string_view awaited(const std::array<Request, 2>& requests) {
  RequestLine line;
  const Place first = line.add(requests[0]);
  const Place second = line.add(requests[1]);
  EXPECT_TRUE(line.may_begin(first));
  if (line.may_begin(second)) return "nothing";
  line.begin(first);
  if (line.may_begin(second)) return "begin";
  line.finish(first, 0);
  return line.may_begin(second) ? "finish" : "answer";
}

TEST(RequestLine, nothing_waits_for_a_read) {
  for (const Request& later : {kFetch, kProduce, kCreate})
    EXPECT_EQ(awaited({kFetch, later}), "nothing");
}

TEST(RequestLine, other_apis_wait_until_a_write_has_finished) {
  for (const Request& later : {kFetch, kProduce, kDelete})
    EXPECT_EQ(awaited({kCreate, later}), "finish");
}

TEST(RequestLine, writes_wait_for_an_append_and_reads_do_not) {
  EXPECT_EQ(awaited({kProduce, kCreate}), "finish");
  EXPECT_EQ(awaited({kProduce, kFetch}), "nothing");
}

TEST(RequestLine, plain_writes_overlap_with_nothing_behind_them) {
  for (const Request& later : {kFetch, kProduce, kCreate, kDelete})
    EXPECT_EQ(awaited({kDelete, later}), "finish");
}

TEST(RequestLine, pipelined_changes_of_one_api_overlap_and_begin_in_order) {
  EXPECT_EQ(awaited({kProduce, kProduce}), "begin");
  EXPECT_EQ(awaited({kCreate, kCreate}), "begin");
}

TEST(RequestLine, offsets_of_a_transaction_overlap_only_with_earlier_appends) {
  const Request offsets{.api_key = 28, .order = Order::writes_beside_appends};
  EXPECT_EQ(awaited({kProduce, offsets}), "begin");
  EXPECT_EQ(awaited({kDelete, offsets}), "finish");
  for (const Request& later : {kFetch, kProduce, kDelete, offsets})
    EXPECT_EQ(awaited({offsets, later}), "finish");
}

TEST(RequestLine, a_slow_write_holds_back_requests_behind_finished_ones) {
  RequestLine line;
  const Place slow = line.add(kCreate);
  line.begin(slow);
  serve(line, kCreate, 0);
  const Place read = line.add(kFetch);
  EXPECT_FALSE(line.may_begin(read));
  line.finish(slow, 0);
  EXPECT_TRUE(line.may_begin(read));
}

TEST(RequestLine, only_a_few_reads_are_served_before_the_first_is_answered) {
  RequestLine line;
  for (std::size_t i = 0; i < kServedAheadMax; ++i) serve(line, kFetch, 1);
  const Place next = line.add(kFetch);
  EXPECT_FALSE(line.may_begin(next));
  line.pop_answered();
  EXPECT_TRUE(line.may_begin(next));
}

TEST(RequestLine, a_large_unwritten_answer_holds_back_only_reads) {
  RequestLine line;
  serve(line, kFetch, 2 * kUnwrittenBytesMax);
  const Place read = line.add(kFetch);
  EXPECT_FALSE(line.may_begin(read));
  EXPECT_TRUE(line.may_begin(line.add(kProduce)));
  line.pop_answered();
  EXPECT_TRUE(line.may_begin(read)) << "one answer alone may exceed the limit";
}

TEST(RequestLine, answers_are_expected_to_be_as_large_as_that_of_the_last_served_read) {
  RequestLine line;
  serve(line, kFetch, kUnwrittenBytesMax / 2);
  serve(line, kProduce, 1);
  line.add_refused(kFetch, 1);
  for (int i = 0; i < 3; ++i) line.pop_answered();
  EXPECT_TRUE(line.may_begin(line.add(kFetch)));
  EXPECT_TRUE(line.may_begin(line.add(kFetch)));
  EXPECT_FALSE(line.may_begin(line.add(kFetch)));
}

TEST(RequestLine, admits_a_bounded_number_of_requests) {
  RequestLine line;
  for (std::size_t i = 0; i < kInFlightRequestsMax; ++i) serve(line, kProduce, 0);
  EXPECT_FALSE(line.admits(1));
  line.pop_answered();
  EXPECT_TRUE(line.admits(1));
}

TEST(RequestLine, admits_a_bounded_number_of_bytes_but_any_first_request) {
  RequestLine line;
  EXPECT_TRUE(line.admits(2 * kInFlightBytesMax));
  serve(line, {.bytes = kInFlightBytesMax - 10}, 0);
  serve(line, {.bytes = 4}, 0);
  EXPECT_TRUE(line.admits(6));
  EXPECT_FALSE(line.admits(7));
  line.pop_answered();
  EXPECT_TRUE(line.admits(kInFlightBytesMax - 4));
}

}  // namespace
}  // namespace weir::broker

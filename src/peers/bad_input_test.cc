// What a mesh does with callers, and with called sides, that are not what they should be.
#include <gmock/gmock.h>

#include <tuple>

#include "peers/hello.h"
#include "peers/link_mesh_for_test.h"

namespace weir::peers {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

std::string frame_of(Header header, const BytesChain& body = {}) {
  return std::string(as_text(encode_frame(header, body).flatten().view()));
}

/// Writes `bytes`, and closes after `hold`.
rt::Task<void> speak(rt::Loop& loop, rt::Task<Result<std::unique_ptr<rt::Stream>>> connection,
                     std::string bytes, Duration hold) {
  const auto stream = co_await std::move(connection);
  const std::array parts{as_bytes(bytes)};
  std::ignore = co_await stream.value()->write(parts);
  co_await rt::sleep_for(loop, hold);
}

class BadInputTest : public MeshFixture {
 protected:
  void send(const std::string& bytes, Duration hold = 100ms) {
    rt::Loop& loop = a_.node.loop();
    a_.node.spawn(speak(loop,
                        a_.node.network().connect(loop, b_.links.address().at, loop.now() + 1s),
                        bytes, hold));
  }
  std::string greeting(const std::string& key) const {
    return key + "\n" + frame_of({}, encode_hello(hello_));
  }
  std::string greeting() const { return greeting(a_.links.address().key); }
  /// Sends the bytes twice, which must be rejected twice and logged once.
  void expect_rejected(const std::string& bytes, const std::string& reason) {
    for (int i = 0; i < 2; ++i) {
      send(bytes, 500ms);
      world_.run_for(1s);
    }
    EXPECT_THAT(b_.warnings, ElementsAre(HasSubstr(reason)));
    EXPECT_EQ(b_.metrics.counter("weir_peer_connections_rejected_total", "").value(), 2u);
    EXPECT_THAT(b_.heard, ElementsAre());
    EXPECT_EQ(call(a_, b_), "hi");
  }

  TestBroker& b_ = add("b");
  TestBroker& a_ = add("a");
  Hello hello_{.cluster_tag = b_.tag, .from = a_.id, .to = b_.id};
  const std::string offer_ = frame_of({1, Kind::offer}, text("evil"));
};

TEST_F(BadInputTest, rejects_a_broker_of_another_cluster) {
  ++hello_.cluster_tag.high;
  expect_rejected(greeting() + offer_, "another cluster");
}

TEST_F(BadInputTest, rejects_another_version) {
  hello_.version_min = hello_.version_max = 2;
  expect_rejected(greeting() + offer_, "does not speak version 1");
}

TEST_F(BadInputTest, rejects_a_wrong_key) {
  expect_rejected(greeting("other") + offer_, "lacks the key");
}

TEST_F(BadInputTest, rejects_an_unknown_broker) {
  hello_.from = {};
  expect_rejected(greeting() + offer_, "not a registered broker");
}

TEST_F(BadInputTest, rejects_a_message_before_the_hello) {
  expect_rejected("key\n" + offer_, "did not begin with a hello");
}

TEST_F(BadInputTest, rejects_an_answer_from_a_caller) {
  expect_rejected(greeting() + frame_of({1, Kind::offer, Role::answer}), "may not send");
}

TEST_F(BadInputTest, survives_a_stream_that_is_cut_anywhere) {
  const std::string bytes = greeting() + offer_;
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    send(bytes.substr(0, size));
    world_.run_for(200ms);
  }
  EXPECT_THAT(b_.warnings, ElementsAre(HasSubstr("in the middle of a frame")));
  EXPECT_THAT(b_.heard, ElementsAre());
  EXPECT_EQ(b_.links.pool().used(), 0u);
}

TEST_F(BadInputTest, a_kind_of_a_later_version_does_not_end_the_link) {
  send(greeting() + frame_of({2, Kind{99}}) + offer_);
  world_.run_for(1s);
  EXPECT_THAT(b_.heard, ElementsAre("evil"));
}

TEST_F(BadInputTest, a_caller_cannot_exceed_the_limit_of_calls) {
  std::string bytes = greeting();
  for (std::uint32_t call = 1; call <= 2 * kCallsPerKindMax; ++call)
    bytes += frame_of({call, Kind::beat}, text("park"));
  send(bytes);
  world_.run_for(1s);
  EXPECT_EQ(b_.heard.size(), kCallsPerKindMax);
}

TEST_F(BadInputTest, unknown_callers_share_their_refreshes) {
  hello_.from = {};
  for (int i = 0; i < 50; ++i) {
    send(greeting());
    world_.run_for(kRefreshGap / 10);
  }
  EXPECT_LE(b_.refreshes, 6);
}

TEST_F(BadInputTest, idle_strangers_are_bounded_and_keep_no_broker_out) {
  for (std::size_t i = 0; i < 2 * kStrangersMax; ++i) {
    send("key\n" + frame_of({}, filler(100)).substr(0, kHeaderBytes), 1min);
    world_.run_for(1ms);
  }
  world_.run_for(100ms);
  EXPECT_EQ(b_.links.pool().used(), kStrangersMax * 100);
  EXPECT_EQ(call(a_, b_), "hi");
  world_.run_for(kStrangerWait + 1s);
  EXPECT_EQ(b_.links.pool().used(), 0u);
  EXPECT_THAT(b_.warnings, ElementsAre(HasSubstr("did not say in time")));
}

TEST_F(BadInputTest, sends_nothing_to_a_process_with_another_key) {
  a_.known[b_.id].key = "other";
  EXPECT_EQ(call(a_, b_), "unavailable");
  EXPECT_EQ(a_.sent("hello"), 0u);
}

TEST_F(BadInputTest, gives_up_a_broker_that_answers_no_call) {
  rt::sim::SimNode& node = world_.start_node({.host = "c"});
  using Listener = std::unique_ptr<rt::Listener>;
  const Listener& listener = node.make<Listener>(node.network().listen(node.loop(), {}).value());
  a_.known[b_.id] = {{"c", listener->local().port}, "key"};
  node.spawn(speak(node.loop(), listener->accept(node.loop()),
                   "key\n" + frame_of({.role = Role::answer}, encode_welcome()) +
                       frame_of({1, Kind::region, Role::answer}, text("wrong kind")),
                   1min));
  EXPECT_EQ(call(a_, b_), "unavailable");
  EXPECT_FALSE(a_.mesh().reachable(b_.id));
}

}  // namespace
}  // namespace weir::peers

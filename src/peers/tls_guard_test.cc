#include "peers/tls_guard.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <tuple>

#include "rt/sim/node.h"

namespace weir::peers {
namespace {

using ::testing::HasSubstr;

/// Notes the other side's key, or why there is none.
rt::Task<void> secure(rt::Loop& loop, rt::Task<Result<std::unique_ptr<rt::Stream>>> connection,
                      Guard& guard, std::pair<Side, std::string*> end) {
  auto stream = co_await std::move(connection);
  Guard::Secured secured = guard.secure(loop, std::move(stream.value()), end.first);
  const Result<std::string> key = co_await std::move(secured.handshake);
  *end.second = key ? *key : key.error().message;
  co_await rt::sleep_for(loop, 100ms);
}

rt::Task<void> say(rt::Task<Result<std::unique_ptr<rt::Stream>>> connection, std::string bytes) {
  const auto stream = co_await std::move(connection);
  const std::array parts{as_bytes(bytes)};
  std::ignore = co_await stream.value()->write(parts);
}

class TlsGuardTest : public ::testing::Test {
 protected:
  rt::Task<Result<std::unique_ptr<rt::Stream>>> connect() {
    return node_.network().connect(loop_, listener_->local(), loop_.now() + 1s);
  }
  /// Returns what the called side makes of `caller`.
  std::string called_by(rt::Task<void> caller) {
    std::string seen;
    node_.spawn(secure(loop_, listener_->accept(loop_), called_, {Side::called, &seen}));
    node_.spawn(std::move(caller));
    world_.run_for(1s);
    return seen;
  }

  TlsGuard called_{rt::tls::Context::with_fresh_key().value()};
  rt::sim::SimWorld world_{1};
  rt::sim::SimNode& node_ = world_.start_node({.host = "a"});
  rt::Loop& loop_ = node_.loop();
  std::unique_ptr<rt::Listener> listener_ = node_.network().listen(loop_, {}).value();
};

TEST_F(TlsGuardTest, each_side_learns_the_key_of_the_other) {
  TlsGuard caller(rt::tls::Context::with_fresh_key().value());
  std::string seen;
  EXPECT_EQ(called_by(secure(loop_, connect(), caller, {Side::caller, &seen})), caller.key());
  EXPECT_EQ(seen, called_.key());
  EXPECT_NE(caller.key(), called_.key());
  EXPECT_THAT(caller.key(), ::testing::MatchesRegex("[A-Za-z0-9_-]{43}"));
}

TEST_F(TlsGuardTest, tells_clients_of_other_protocols_apart) {
  EXPECT_THAT(called_by(say(connect(), "GET /metrics HTTP/1.1\r\n\r\n")), HasSubstr("HTTP client"));
  EXPECT_THAT(called_by(say(connect(), std::string("\0\0\0\x0a\0\x12\0\0\0\0\0\1\0\0", 14))),
              HasSubstr("Kafka client"));
  EXPECT_THAT(called_by(say(connect(), "\xff nonsense")), HasSubstr("does not speak TLS"));
}

}  // namespace
}  // namespace weir::peers

#include "rt/tls/stream.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "rt/sim/node.h"
#include "rt/sim/world.h"
#include "rt/tls/certificates_for_test.h"
#include "rt/tls/network.h"

namespace weir::rt::tls {
namespace {

using ::testing::HasSubstr;

template <class T>
Task<void> keep(Task<T> task, std::optional<T>& result) {
  result.emplace(co_await std::move(task));
}

Task<Result<std::string>> read_all(rt::Stream& stream, std::size_t size, std::size_t piece) {
  std::string text(size, '\0');
  for (MutableBytes rest = std::as_writable_bytes(std::span(text)); !rest.empty();) {
    const auto got = co_await stream.read_some(rest.first(std::min(piece, rest.size())));
    if (!got) co_return std::unexpected(got.error());
    if (*got == 0) co_return fail(ErrorCode::closed, "the stream ended");
    rest = rest.subspan(*got);
  }
  co_return text;
}

std::string problem(const std::optional<Result<void>>& result) {
  return result.value() ? "" : result->error().message;
}

class Streams : public ::testing::Test {
 protected:
  template <class T>
  T get(Task<T> task) {
    std::optional<T> result;
    node_.spawn(keep(std::move(task), result));
    world_.run_while([&] { return !result; }, 60s);
    return std::move(result.value());
  }
  MonoTime soon() { return node_.loop().now() + 10s; }
  std::unique_ptr<rt::Stream> connect_plain() {
    return get(node_.network().connect(node_.loop(), {"broker", 9}, soon())).value();
  }
  void accept(const ServerRules& rules = {}) {
    server_ = std::make_unique<Stream>(
        node_.loop(), get(listener_->accept(node_.loop())).value(),
        Context::for_server({own_.identity(), {}, authority_.trusted()}, rules).value());
  }
  /// Connects both ends and runs their handshakes.
  void meet(const ServerRules& rules, const Material& of_client, const std::string& host = "broker",
            ClientRules client_rules = {}) {
    client_ = std::make_unique<Stream>(node_.loop(), connect_plain(),
                                       Context::for_client(of_client, client_rules).value(), host);
    accept(rules);
    of_server_.reset();
    node_.spawn(keep(server_->handshake(soon()), of_server_));
    of_client_ = get(client_->handshake(soon()));
    world_.run_while([&] { return !of_server_; }, 60s);
  }

  TestCertificate authority_{"ca"};
  TestCertificate own_{"broker", &authority_};
  Material trusting_{.trusted = authority_.trusted()};
  sim::SimWorld world_{7};
  sim::SimNode& node_ = world_.start_node({.host = "broker"});
  std::unique_ptr<Listener> listener_ = node_.network().listen(node_.loop(), {"", 9}).value();
  std::unique_ptr<Stream> client_, server_;
  std::optional<Result<void>> of_client_, of_server_;
};

TEST_F(Streams, carry_parts_of_any_size_both_ways_at_once) {
  std::string text(1'500'000, '\0');
  for (std::size_t i = 0; i < text.size(); ++i) text[i] = static_cast<char>(i * 7 + i / 251);
  std::vector<Bytes> parts;
  Bytes rest = as_bytes(text);
  for (const std::size_t size : {0, 1, 16'383, 16'384, 0, 16'385, 5, 300'000, 131'072, 3}) {
    parts.push_back(rest.first(size));
    rest = rest.subspan(size);
  }
  parts.insert(parts.end(), {rest, Bytes()});
  for (const char* version : {"TLSv1.2", "TLSv1.3"}) {
    meet({.versions = {version}}, trusting_);
    ASSERT_EQ(problem(of_client_) + problem(of_server_), "");
    std::optional<Result<std::string>> at_server;
    node_.spawn(keep(client_->write(parts), of_client_));
    node_.spawn(keep(server_->write(parts), of_server_));
    node_.spawn(keep(read_all(*server_, text.size(), 999), at_server));
    EXPECT_TRUE(get(read_all(*client_, text.size(), text.size())) == text);
    world_.run_for(10s);
    EXPECT_TRUE(at_server.value() == text);
  }
}

TEST_F(Streams, end_when_the_peer_closes_and_may_die_while_they_are_read) {
  meet({}, trusting_);
  std::optional<Result<std::string>> pending;
  node_.spawn(keep(read_all(*client_, 1, 1), pending));
  world_.run_for(1s);
  client_.reset();
  EXPECT_EQ(get(read_all(*server_, 1, 1)).error().code, ErrorCode::closed);
  EXPECT_EQ(pending.value().error().code, ErrorCode::closed);
}

TEST_F(Streams, refuse_a_server_of_another_authority_or_name) {
  meet({}, {.trusted = TestCertificate("other").trusted()});
  EXPECT_THAT(problem(of_client_), HasSubstr("certificate is not accepted"));
  for (const char* host : {"other", "10.0.0.1"}) {
    meet({}, trusting_, host);
    EXPECT_THAT(problem(of_client_), HasSubstr("mismatch"));
    meet({}, trusting_, host, {.check_host_name = false});
    EXPECT_EQ(problem(of_client_), "");
  }
}

TEST_F(Streams, tell_the_subject_of_a_client_that_has_a_certificate) {
  meet({ClientAuth::requested}, trusting_);
  EXPECT_EQ(problem(of_server_), "");
  EXPECT_EQ(server_->peer_subject(), std::nullopt);
  trusting_.certificates = TestCertificate("alice", &authority_).identity();
  meet({ClientAuth::requested}, trusting_);
  EXPECT_EQ(server_->peer_subject(), "CN=alice,O=Müller\\, Inc");
  meet({ClientAuth::none}, trusting_);
  EXPECT_EQ(server_->peer_subject(), std::nullopt);
}

TEST_F(Streams, refuse_a_client_whose_certificate_is_missing_foreign_or_expired) {
  meet({ClientAuth::required}, trusting_);
  EXPECT_THAT(problem(of_server_), HasSubstr("did not return a certificate"));
  EXPECT_EQ(get(read_all(*client_, 1, 1)).error().code, ErrorCode::configuration);
  trusting_.certificates = TestCertificate("alice").identity();
  meet({ClientAuth::requested}, trusting_);
  EXPECT_THAT(problem(of_server_), HasSubstr("self-signed"));
  trusting_.certificates = TestCertificate("alice", &authority_, -1).identity();
  meet({ClientAuth::requested}, trusting_);
  EXPECT_THAT(problem(of_server_), HasSubstr("expired"));
}

TEST_F(Streams, say_that_a_client_speaks_plaintext) {
  const auto plain = connect_plain();
  const Bytes request = as_bytes({"\0\0\0\12\0\22\0\0\0\0\0\1\0\0", 14});
  ASSERT_TRUE(get(plain->write({&request, 1})).has_value());
  accept();
  EXPECT_THAT(problem(get(server_->handshake(soon()))), HasSubstr("security.protocol"));
  EXPECT_EQ(get(read_all(*plain, 3, 3)), "\x15\x03\x03");
}

TEST_F(Streams, give_up_on_a_silent_peer) {
  const auto plain = connect_plain();
  accept();
  EXPECT_EQ(get(server_->handshake(soon())).error().code, ErrorCode::timed_out);
}

Task<Result<std::string>> first_letter(Listener& listener, Loop& loop) {
  const auto stream = co_await listener.accept(loop);
  co_return co_await read_all(**stream, 1, 1);
}

TEST_F(Streams, of_a_listener_take_the_context_of_their_day) {
  CurrentContext current(Context::for_server({TestCertificate("broker").identity()}, {}).value());
  listener_ = with_tls(std::move(listener_), current);
  ClientNetwork network(node_.network(), Context::for_client(trusting_).value());
  std::optional<Result<std::string>> read;
  node_.spawn(keep(first_letter(*listener_, node_.loop()), read));
  EXPECT_FALSE(get(network.connect(node_.loop(), {"broker", 9}, soon())).has_value());
  current.set(Context::for_server({own_.identity()}, {}).value());
  node_.spawn(keep(first_letter(*listener_, node_.loop()), read));
  const auto stream = get(network.connect(node_.loop(), {"broker", 9}, soon())).value();
  const Bytes letter = as_bytes("x");
  ASSERT_TRUE(get(stream->write({&letter, 1})).has_value());
  world_.run_for(1s);
  EXPECT_EQ(read.value(), "x");
}

}  // namespace
}  // namespace weir::rt::tls

// Signing in, against a listener that keeps Kafka's rules: any other request before or during a
// sign-in, or after the end of the session, closes the connection.
#include <gtest/gtest.h>

#include <numeric>

#include "auth/plain.h"
#include "auth/scram_server.h"
#include "base/endian.h"
#include "base/narrow.h"
#include "client/cluster.h"
#include "client/kafka_error.h"
#include "rt/sim/node.h"
#include "rt/sim/world.h"

namespace weir::client {
namespace {

using auth::ScramMechanism;

class Gate {
 public:
  explicit Gate(rt::sim::SimNode& node) : node_(node) { node.spawn(accept_all()); }

  std::int64_t lifetime_ms = 0;
  Secret password{"right"};
  std::string salt = "salt";
  bool forges_its_proof = false;
  int connections = 0;
  int sign_ins = 0;
  /// Each heartbeat that is served leaves its generation here.
  std::vector<std::int32_t> served;

 private:
  struct Peer {
    std::optional<ScramMechanism> mechanism;
    std::optional<auth::ScramServer> scram;
    std::optional<MonoTime> served_until;
  };

  rt::Task<void> accept_all() {
    auto listener = node_.network().listen(node_.loop(), {"broker", 9092});
    while (auto stream = co_await (*listener)->accept(node_.loop())) {
      ++connections;
      node_.spawn(serve(std::move(*stream)));
    }
  }

  static rt::Task<bool> read_fully(rt::Stream& stream, MutableBytes into) {
    while (!into.empty()) {
      const std::size_t size = (co_await stream.read_some(into)).value_or(0);
      if (size == 0) co_return false;
      into = into.subspan(size);
    }
    co_return true;
  }

  rt::Task<void> serve(std::unique_ptr<rt::Stream> stream) {
    Peer peer;
    for (std::array<std::byte, 4> word{}; co_await read_fully(*stream, word);) {
      Buffer frame = Buffer::make(narrow<std::size_t>(load_be<std::int32_t>(word, 0)));
      if (!co_await read_fully(*stream, frame.data())) break;
      serial::Reader reader{SharedBytes(frame)};
      const wire::RequestStart start = *wire::decode_request_start(reader);
      std::optional<BytesChain> out;
      switch (start.api->key) {
        case 18: out = answer<wire::ApiVersionsRequest>(peer, start, reader); break;
        case 17: out = answer<wire::SaslHandshakeRequest>(peer, start, reader); break;
        case 36: out = answer<wire::SaslAuthenticateRequest>(peer, start, reader); break;
        default:
          if (peer.served_until > node_.loop().now())
            out = answer<wire::HeartbeatRequest>(peer, start, reader);
      }
      if (!out || !co_await stream->write(out->views())) break;
    }
    stream->close();
  }

  template <class Request>
  BytesChain answer(Peer& peer, const wire::RequestStart& start, serial::Reader& reader) {
    const std::int16_t version = start.header.request_api_version;
    Request request;
    EXPECT_TRUE(decode(request, reader, version));
    serial::Writer writer;
    auto frame = writer.begin_frame();
    wire::encode_response_header(*start.api, version, start.header.correlation_id, writer);
    encode(handle(peer, request), writer, version);
    writer.end_frame(frame);
    return *writer.finish();
  }

  static wire::ApiVersionsResponse handle(Peer&, const wire::ApiVersionsRequest&) {
    wire::ApiVersionsResponse response;
    response.api_keys = {{.api_key = 12, .min_version = 0, .max_version = 1},
                         {.api_key = 17, .min_version = 0, .max_version = 1},
                         {.api_key = 36, .min_version = 0, .max_version = 2}};
    return response;
  }

  wire::HeartbeatResponse handle(Peer&, const wire::HeartbeatRequest& request) {
    served.push_back(request.generation_id);
    return {};
  }

  static wire::SaslHandshakeResponse handle(Peer& peer, const wire::SaslHandshakeRequest& request) {
    peer = {.mechanism = auth::scram_mechanism_of(request.mechanism)};
    if (request.mechanism == "PLAIN" || request.mechanism == "SCRAM-SHA-256") return {};
    return {.error_code = wire::code(KafkaError::unsupported_sasl_mechanism),
            .mechanisms = {"PLAIN", "SCRAM-SHA-256"}};
  }

  wire::SaslAuthenticateResponse handle(Peer& peer, const wire::SaslAuthenticateRequest& request) {
    const std::string_view message = as_text(request.auth_bytes.view());
    const auto saying = [this](std::string_view text) {
      return wire::SaslAuthenticateResponse{.auth_bytes = SharedBytes::copy_of(as_bytes(text)),
                                            .session_lifetime_ms = lifetime_ms};
    };
    if (peer.mechanism && !peer.scram) {
      peer.scram = *auth::ScramServer::begin(message);
      return saying(peer.scram->challenge(
          *auth::credential_of_password({*peer.mechanism, salt}, password), "nonce"));
    }
    const Result<std::string> last = peer.scram ? peer.scram->finish(message) : "";
    if (!last || (!peer.scram && auth::parse_plain(message)->password != password))
      return {.error_code = wire::code(KafkaError::sasl_authentication_failed)};
    ++sign_ins;
    peer.served_until = lifetime_ms == 0 ? MonoTime::max() : node_.loop().now() + lifetime_ms * 1ms;
    return saying(forges_its_proof ? "v=AAAA" : *last);
  }

  rt::sim::SimNode& node_;
};

class SignIn : public ::testing::Test {
 protected:
  ~SignIn() override {
    if (cluster_) client_.spawn(cluster_->close());
    world_.run_for(60s);
  }
  void connect(std::optional<Credentials> credentials) {
    cluster_ =
        std::make_unique<Cluster>(client_.loop(), client_.network(), client_.random(),
                                  ClusterOptions{.bootstrap = {{"broker", 9092}, {"broker", 9092}},
                                                 .credentials = std::move(credentials)});
  }
  rt::Task<void> beat(std::int32_t number) {
    const auto answer =
        co_await cluster_->call(std::nullopt, wire::HeartbeatRequest{.generation_id = number},
                                {.deadline = client_.loop().now() + 30s});
    if (!answer) errors_.push_back(answer.error());
  }
  void call(std::int32_t number = 0, Duration wait = 1s) {
    client_.spawn(beat(number));
    world_.run_for(wait);
  }
  void expect_refusal(std::string_view words) {
    ASSERT_FALSE(errors_.empty());
    EXPECT_TRUE(is_sign_in_failure(errors_.back()));
    EXPECT_TRUE(errors_.back().message.contains(words)) << errors_.back().message;
  }

  rt::sim::SimWorld world_{5};
  rt::sim::SimNode& broker_ = world_.start_node({.host = "broker"});
  rt::sim::SimNode& client_ = world_.start_node({.host = "client"});
  Gate& gate_ = broker_.make<Gate>(broker_);
  std::unique_ptr<Cluster> cluster_;
  std::vector<Error> errors_;
};

TEST_F(SignIn, a_session_without_an_end_is_never_renewed) {
  connect(Credentials{"alice", Secret("right")});
  call(1, 100 * 3600s);
  call(2);
  EXPECT_EQ(gate_.served, (std::vector{1, 2}));
  EXPECT_EQ(gate_.sign_ins, 1);
}

TEST_F(SignIn, requests_pass_renewals_in_their_order_on_one_connection) {
  gate_.lifetime_ms = 2'000;
  connect(Credentials{"alice", Secret("right")});
  std::vector<std::int32_t> numbers(20'000);
  std::iota(numbers.begin(), numbers.end(), 0);
  for (const std::int32_t number : numbers) call(number, number == 0 ? Duration(1s) : 250us);
  world_.run_for(1s);
  EXPECT_TRUE(gate_.served == numbers);
  EXPECT_EQ(gate_.connections, 1);
  EXPECT_GE(gate_.sign_ins, 4);
}

TEST_F(SignIn, a_renewal_follows_a_new_salt) {
  gate_.lifetime_ms = 5'000;
  connect(Credentials{"alice", Secret("right")});
  call(1);
  gate_.salt = "pepper";
  world_.run_for(5s);
  call(2);
  EXPECT_EQ(gate_.served, (std::vector{1, 2}));
}

TEST_F(SignIn, a_wrong_password_is_tried_once_and_at_one_address) {
  connect(Credentials{"alice", Secret("wrong")});
  call();
  expect_refusal("SASL_AUTHENTICATION_FAILED");
  EXPECT_EQ(gate_.connections, 1);
}

TEST_F(SignIn, a_password_that_changes_is_refused_at_the_renewal) {
  gate_.lifetime_ms = 5'000;
  connect(Credentials{"alice", Secret("right"), std::nullopt});
  call(1);
  gate_.password = Secret("newer");
  world_.run_for(5s);
  call(2);
  EXPECT_EQ(gate_.served, std::vector{1});
  expect_refusal("SASL_AUTHENTICATION_FAILED");
}

TEST_F(SignIn, a_broker_that_does_not_know_the_password_gets_no_request) {
  gate_.forges_its_proof = true;
  connect(Credentials{"alice", Secret("right")});
  call();
  expect_refusal("does not prove");
  EXPECT_TRUE(gate_.served.empty());
}

TEST_F(SignIn, a_missing_mechanism_is_answered_with_those_that_there_are) {
  connect(Credentials{"alice", Secret("right"), ScramMechanism::sha512});
  call();
  expect_refusal("no SCRAM-SHA-512, only PLAIN, SCRAM-SHA-256");
}

TEST_F(SignIn, a_client_without_a_user_learns_at_its_second_attempt_that_it_needs_one) {
  connect(std::nullopt);
  call();
  call();
  expect_refusal("no user is given");
}

}  // namespace
}  // namespace weir::client

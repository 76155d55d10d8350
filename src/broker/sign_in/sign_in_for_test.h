// For tests: a broker whose one listener needs SASL, and the client's side of each mechanism.
//
// It shares the world, the fake engine and the memory of a Rig, whose own listener has no SASL.
#pragma once

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <utility>

#include "auth/scram_client.h"
#include "broker/access/audit_log.h"
#include "broker/sign_in/sign_in.h"
#include "broker/sign_in/users.h"
#include "broker/testing/rig.h"
#include "http/fake_client_for_test.h"
#include "wire/sasl_authenticate.h"
#include "wire/sasl_handshake.h"

namespace weir::broker::testing {

using TokenAnswer = wire::SaslAuthenticateResponse;

class SaslRig {
 public:
  explicit SaslRig(const HandlerTable& table, RigOptions options = {})
      : rig(table, options),
        web(rig.node.loop()),
        audit(rig.log, metrics),
        sign_in(parts(), sign_in_options(rig.given, {"SASL"}).value(), {.web = &web}),
        broker(parts(&sign_in, options.authorizer), table),
        lane_(rig.node.make_loop()) {
    web.handler = [](const http::ClientRequest&) { return http::FakeClient::response(404); };
    rig.engine.level = FeatureLevel(2);
    auto bound = bind_listeners(rig.node.network(), lane_, {{"SASL", {"", 0}}}).value();
    port_ = bound.front().listener->local().port;
    server_.emplace(broker, ServerOptions(), std::vector{&lane_}, std::move(bound));
    run(start());
  }
  ~SaslRig() { run(stop()); }

  RawClient connect(std::string host = "client") { return {rig, std::move(host), port_}; }
  void wait(Duration time) {
    rig.run_while([] { return true; }, time);
  }
  /// Runs a task on the engine's loop.
  template <class T>
  T run(rt::Task<T> task) {
    std::optional<T> result;
    rig.node.spawn(keep(std::move(task), &result));
    rig.run_while([&] { return !result; });
    return std::move(result).value();
  }

  void set_password(const std::string& user, const std::string& password,
                    auth::ScramMechanism mechanism = auth::ScramMechanism::sha256) {
    const auth::Salting salting{.mechanism = mechanism, .salt = "salt of " + user + password};
    stored().write(
        write_of(stored(), user, auth::credential_of_password(salting, Secret(password)).value()));
  }
  void delete_user(const std::string& user) {
    for (const auth::ScramMechanism mechanism : auth::kScramMechanisms)
      stored().write({api::SecurityKind::credential, auth::credential_key({user, mechanism}), {}});
  }
  FakeSecurity& stored() { return rig.engine.security_state; }

  Rig rig;
  /// The issuer of tokens has no keys until a test gives it a handler.
  http::FakeClient web;
  Metrics metrics;
  AuditLog audit;
  SignIn sign_in;
  Broker broker;

 private:
  BrokerParts parts(SignIn* with = nullptr, const Authorizer* authorizer = nullptr) {
    return {rig.engine, rig.node.workers(), rig.node.random(), rig.memory, metrics,
            rig.log,    rig.given,          authorizer,        &audit,     with};
  }
  template <class T>
  static rt::Task<void> keep(rt::Task<T> task, std::optional<T>* result) {
    result->emplace(co_await std::move(task));
  }
  rt::Task<bool> start() {
    sign_in.start();
    co_await rt::resume_on(lane_);
    server_->start();
    co_await rt::resume_on(rig.node.loop());
    co_return true;
  }
  rt::Task<bool> stop() {
    co_await rt::resume_on(lane_);
    co_await server_->drain(lane_.now());
    co_await rt::resume_on(rig.node.loop());
    sign_in.stop();
    co_await sign_in.join();
    co_return true;
  }

  rt::Loop& lane_;
  std::uint16_t port_ = 0;
  std::optional<Server> server_;
};

inline KafkaError error_of(const auto& answer) { return KafkaError(answer.error_code); }

inline KafkaError handshake(RawClient& client, std::string mechanism, std::int16_t version = 1) {
  return error_of(client.call<wire::SaslHandshakeResponse>(
      wire::SaslHandshakeRequest{std::move(mechanism)}, version));
}

inline wire::SaslAuthenticateRequest token_request(std::string_view token) {
  return {SharedBytes::copy_of(as_bytes(token))};
}

inline TokenAnswer send_token(RawClient& client, std::string_view token) {
  return client.call<TokenAnswer>(token_request(token), 2);
}

inline TokenAnswer by_plain(RawClient& client, std::string user, std::string password) {
  EXPECT_EQ(handshake(client, "PLAIN"), KafkaError::none);
  return send_token(client, auth::plain_message({std::move(user), Secret(std::move(password))}));
}

inline TokenAnswer by_scram(RawClient& client, auth::ScramClient::Options options) {
  EXPECT_EQ(handshake(client, std::string(to_string(options.mechanism))), KafkaError::none);
  options.nonce = "nonce";
  auth::ScramClient scram(std::move(options));
  TokenAnswer answer = send_token(client, scram.first());
  if (answer.error_code != 0) return answer;
  answer = send_token(client, scram.prove(as_text(answer.auth_bytes.view())).value());
  if (answer.error_code == 0) EXPECT_TRUE(scram.verify(as_text(answer.auth_bytes.view())));
  return answer;
}

inline TokenAnswer by_scram(RawClient& client, std::string user, std::string password) {
  return by_scram(client, {.user = std::move(user), .password = Secret(std::move(password))});
}

}  // namespace weir::broker::testing

#include "admin/door.h"

#include <gtest/gtest.h>

#include "crypto/base64.h"
#include "rt/sim/node.h"
#include "rt/sim/world.h"

namespace weir::admin {
namespace {

using Headers = decltype(http::Request::headers);

rt::Task<void> knock(const Door& door, http::Request request, int& status) {
  status = (co_await door.refusal(request)).value_or(http::Response()).status;
}

int status_of(const Door& door, std::string path, Headers headers = {}) {
  rt::sim::SimWorld world(1);
  int status = 0;
  world.start_node({.host = "broker"})
      .spawn(knock(door, {.path = std::move(path), .headers = std::move(headers)}, status));
  world.run_for(1s);
  return status;
}

rt::Task<Verdict> judge(Visitor visitor) {
  if (visitor.password.reveal() != "a:b") co_return Verdict::wrong_password;
  const bool may = visitor.user == "admin" || (visitor.user == "viewer" && !visitor.must_alter);
  co_return may ? Verdict::admitted : Verdict::no_right;
}

TEST(Door, the_pages_that_name_topics_need_more_than_the_others) {
  const Door door{.access = PageAccess::users, .judge = judge};
  const std::string viewer = "Basic dmlld2VyOmE6Yg==";
  EXPECT_EQ(status_of(door, "/debug/state", {{"authorization", viewer}}), 200);
  EXPECT_EQ(status_of(door, "/v1/stream/status", {{"authorization", viewer}}), 200);
  for (const char* path : {"/debug/transactions", "/v1/stream/topics", "/v1/stream/groups"})
    EXPECT_EQ(status_of(door, path, {{"authorization", viewer}}), 403) << path;
}

TEST(Door, on_loopback_answers_only_to_its_own_names) {
  const Door door{.hosts = {"broker-1"}};
  for (const char* own : {"localhost:9093", "LOCALHOST.", "127.0.0.1:1", "[::1]:1", "Broker-1:1"})
    EXPECT_EQ(status_of(door, "/debug/state", {{"host", own}}), 200) << own;
  for (const char* foreign : {"evil.example:9093", "localhost.evil.example", "127.0.0.1.example"})
    for (const char* path : {"/debug/state", "/metrics"})
      EXPECT_EQ(status_of(door, path, {{"host", foreign}}), 403) << foreign;
}

TEST(Door, refuses_other_origins_on_every_page) {
  const auto from = [](const char* origin) {
    return status_of({.on_loopback = false}, "/metrics",
                     {{"host", "localhost:9093"}, {"origin", origin}});
  };
  EXPECT_EQ(from("http://localhost:9093"), 200);
  for (const char* foreign : {"http://localhost:8080", "https://evil.example", "null", ""})
    EXPECT_EQ(from(foreign), 403) << foreign;
}

TEST(Door, on_a_public_address_serves_only_probes_and_scrapers_by_default) {
  const Door door{.on_loopback = false};
  for (const char* path : {"/healthz", "/readyz", "/metrics"})
    EXPECT_EQ(status_of(door, path, {{"host", "any.service"}}), 200);
  for (const char* path :
       {"/", "/debug/state", "/debug/decisions", "/debug/transactions", "/metrics/"})
    EXPECT_EQ(status_of(door, path), 403);
}

TEST(Door, admits_users_by_password_and_right) {
  const Door door{.access = PageAccess::users, .judge = judge};
  const auto with = [&](std::string_view credentials) {
    return status_of(door, "/",
                     {{"authorization", "basic " + crypto::base64_encode(as_bytes(credentials))}});
  };
  EXPECT_EQ(with("admin:a:b"), 200);
  EXPECT_EQ(with("bob:a:b"), 403);
  EXPECT_EQ(with("admin:a"), 401);
  EXPECT_EQ(with("admin"), 401);
  EXPECT_EQ(status_of(door, "/", {{"authorization", "Basic"}}), 401);
  EXPECT_EQ(status_of(door, "/"), 401);
  EXPECT_EQ(status_of(door, "/metrics"), 200);
}

}  // namespace
}  // namespace weir::admin

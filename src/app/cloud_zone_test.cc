#include "app/cloud_zone.h"

#include <gtest/gtest.h>

#include "http/fake_client_for_test.h"
#include "rt/sim/node.h"
#include "rt/sim/world.h"

namespace weir::app {
namespace {

class CloudZoneTest : public testing::Test {
 protected:
  static rt::Task<void> ask_into(http::Client* client, std::string* out) {
    const Result<CloudZone> found = co_await ask_for_zone(*client, "http://service");
    *out = found ? std::string(found->cloud) + " " + found->zone : found.error().message;
  }
  std::string ask() {
    std::string out;
    node_.spawn(ask_into(&client_, &out));
    world_.run_while([&] { return out.empty(); }, 60s);
    return out;
  }

  rt::sim::SimWorld world_{1};
  rt::sim::SimNode& node_ = world_.start_node({.host = "broker"});
  http::FakeClient client_{node_.loop()};
};

TEST_F(CloudZoneTest, aws_is_asked_with_a_token_and_past_any_proxy) {
  client_.answer(200, "secret");
  client_.answer(200, "eu-west-1a\n");
  EXPECT_EQ(ask(), "AWS eu-west-1a");
  EXPECT_EQ(client_.sent_header(1, "x-aws-ec2-metadata-token"), "secret");
  for (const http::ClientRequest& request : client_.requests) EXPECT_FALSE(request.use_proxy);
}

TEST_F(CloudZoneTest, a_question_that_times_out_does_not_end_the_search) {
  client_.answer_error(ErrorCode::timed_out);
  client_.answer(200, "projects/1/zones/us-central1-f");
  EXPECT_EQ(ask(), "Google Cloud us-central1-f");
}

TEST_F(CloudZoneTest, an_azure_machine_without_a_zone_is_told_so) {
  client_.answer(400);
  client_.answer(400);
  client_.answer(200, R"({"location": "westus", "zone": ""})");
  EXPECT_TRUE(ask().contains("Azure: this machine is in no availability zone"));
}

TEST_F(CloudZoneTest, a_page_is_neither_a_token_nor_a_zone) {
  for (const std::string_view page : {"<html>\r\nhello</html>", "<a href=/zones/>", ""}) {
    client_.handler = [&](const auto&) { return http::FakeClient::response(200, page); };
    const std::string said = ask();
    EXPECT_TRUE(said.contains("named no zone")) << said;
    EXPECT_FALSE(said.contains('<')) << said;
  }
}

}  // namespace
}  // namespace weir::app

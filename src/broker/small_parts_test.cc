// Deadlines and options of the server.
#include <gtest/gtest.h>

#include "broker/deadlines.h"
#include "broker/server_options.h"

namespace weir::broker {
namespace {

TEST(Deadlines, are_taken_within_bounds) {
  const MonoTime now{};
  EXPECT_EQ(deadline_of(0, now, 5000) - now, 5s);
  EXPECT_EQ(deadline_of(0, now, 0) - now, 100ms) << "zero means soon";
  EXPECT_EQ(deadline_of(0, now, INT32_MAX) - now, 300s) << "nothing waits for ever";
  EXPECT_EQ(deadline_of(1, now, 0) - now, 0s) << "a fetch with max_wait 0 answers at once";
  EXPECT_EQ(deadline_of(3, now) - now, 10s);
  EXPECT_EQ(deadline_of(999, now) - now, 20s);
}

TEST(Deadlines, each_expiry_is_one_that_its_clients_retry) {
  for (const ApiDeadline& row : kDeadlines) {
    EXPECT_LE(row.at_least, row.at_most);
    const KafkaError expired = to_kafka(api_class(row.key), ErrorCode::timed_out);
    EXPECT_NE(expired, KafkaError::unknown_server_error) << row.key;
    EXPECT_NE(expired, KafkaError::none) << row.key;
  }
}

TEST(ServerOptions, have_kafkas_defaults_and_names) {
  ServerOptions plain = server_options({}).value();
  EXPECT_EQ(plain.frame_bytes_max, 104'857'600u);
  EXPECT_EQ(plain.idle_max, 600s);
  ServerOptions given = server_options({{"socket.request.max.bytes", "1000"},
                                        {"connections.max.idle.ms", "-1"},
                                        {"max.connections.per.ip.overrides", "::1:5,10.0.0.1:2"}})
                            .value();
  EXPECT_EQ(given.frame_bytes_max, 1000u);
  EXPECT_GT(given.idle_max, 24h * 365 * 100);
  EXPECT_EQ(given.per_ip_overrides.at("::1"), 5u);
  EXPECT_EQ(given.per_ip_overrides.at("10.0.0.1"), 2u);
}

TEST(ServerOptions, bad_values_name_the_key) {
  for (const auto& [key, value] : config::StaticValues{{"max.connections", "many"},
                                                       {"socket.request.max.bytes", "0"},
                                                       {"max.connections.per.ip.overrides", "x"}}) {
    auto options = server_options({{key, value}});
    ASSERT_FALSE(options.has_value());
    EXPECT_NE(options.error().message.find(key), std::string::npos);
  }
}

}  // namespace
}  // namespace weir::broker

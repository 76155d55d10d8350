#include "app/peer_address.h"

#include <gtest/gtest.h>

namespace weir::app {
namespace {

std::optional<std::string> on_a_bucket(std::vector<std::string> client_hosts, std::string toward) {
  return default_peer_host({LogPlace::bucket, std::move(client_hosts), std::move(toward)});
}

TEST(PeerAddress, a_log_in_memory_has_no_port_and_one_in_a_directory_a_local_one) {
  EXPECT_EQ(default_peer_host({LogPlace::memory, {"::"}}), std::nullopt);
  EXPECT_EQ(default_peer_host({LogPlace::directory, {"::"}}), "127.0.0.1");
}

TEST(PeerAddress, is_the_address_toward_the_bucket) {
  EXPECT_EQ(on_a_bucket({"::"}, "10.0.0.5"), "10.0.0.5");
  EXPECT_EQ(on_a_bucket({"192.0.2.1", "10.0.0.5"}, "10.0.0.5"), "10.0.0.5");
}

TEST(PeerAddress, is_on_no_interface_that_is_closed_to_clients) {
  EXPECT_EQ(on_a_bucket({"127.0.0.1", "::1"}, "192.0.2.1"), "127.0.0.1");
  EXPECT_EQ(on_a_bucket({"127.0.0.1", "10.0.0.5"}, "192.0.2.1"), "10.0.0.5");
}

TEST(PeerAddress, follows_the_clients_behind_a_local_proxy) {
  EXPECT_EQ(on_a_bucket({"::"}, "127.0.0.1"), "::");
  const Whereabouts where{LogPlace::bucket, {"::"}, "127.0.0.1", "machine"};
  EXPECT_EQ(advertised_peer_address({}, {"::", 4000}, where).text(), "machine:4000");
}

TEST(PeerAddress, is_advertised_as_given_with_the_gaps_filled) {
  const Whereabouts where{LogPlace::bucket, {"::"}, "10.0.0.5", "machine"};
  PeerOptions options{.at = rt::Endpoint{"", 0}};
  EXPECT_EQ(advertised_peer_address(options, {"::", 4000}, where).text(), "10.0.0.5:4000");
  options.advertised = rt::Endpoint{"outside", 0};
  EXPECT_EQ(advertised_peer_address(options, {"::", 4000}, where).text(), "outside:4000");
  options.advertised->port = 5;
  EXPECT_EQ(advertised_peer_address(options, {"::", 4000}, where).text(), "outside:5");
}

}  // namespace
}  // namespace weir::app

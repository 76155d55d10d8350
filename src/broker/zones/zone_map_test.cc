#include "broker/zones/zone_map.h"

#include <gtest/gtest.h>

namespace weir::broker {
namespace {

AddressRange range(std::string_view text) { return AddressRange::parse(text).value(); }

std::string zone_at(const ZoneMap& map, std::string host) {
  return map.zone_of("plain", {std::move(host), 1}).name.value_or("none");
}

TEST(ZoneMap, the_longest_prefix_wins_in_any_order) {
  ZoneMap map;
  map.add_range(range("10.1.0.0/16"), "middle");
  map.add_range(range("10.0.0.0/8"), "wide");
  map.add_range(range("10.1.32.0/19"), "narrow");
  map.add_range(range("10.1.32.7"), "one");
  EXPECT_EQ(zone_at(map, "10.2.0.0"), "wide");
  EXPECT_EQ(zone_at(map, "10.1.31.255"), "middle");
  EXPECT_EQ(zone_at(map, "10.1.32.0"), "narrow");
  EXPECT_EQ(zone_at(map, "10.1.63.255"), "narrow");
  EXPECT_EQ(zone_at(map, "10.1.64.0"), "middle");
  EXPECT_EQ(zone_at(map, "10.1.32.7"), "one");
  EXPECT_EQ(zone_at(map, "11.0.0.0"), "none");
  EXPECT_EQ(zone_at(map, "a-name"), "none");
}

TEST(ZoneMap, each_family_has_its_own_ranges) {
  ZoneMap map;
  map.add_range(range("::/0"), "six");
  map.add_range(range("2001:DB8:0:80::/57"), "subnet");
  EXPECT_EQ(zone_at(map, "2001:db8:0:ff::1%eth0"), "subnet");
  EXPECT_EQ(zone_at(map, "2001:db8:0:7f::1"), "six");
  EXPECT_EQ(zone_at(map, "10.0.0.1"), "none");
  map.add_range(range("0.0.0.0/0"), "four");
  EXPECT_EQ(zone_at(map, "::ffff:10.0.0.1"), "four");
}

TEST(ZoneMap, a_listener_comes_before_an_address) {
  ZoneMap map;
  map.add_range(range("10.0.0.1"), "a");
  map.add_listener("EAST", "b");
  const ClientZone zone = map.zone_of("EAST", {"10.0.0.1", 1});
  EXPECT_EQ(zone.name, "b");
  EXPECT_EQ(zone.source, ZoneSource::listener);
}

TEST(ZoneMap, refuses_a_second_zone_but_not_a_repetition) {
  ZoneMap map;
  EXPECT_TRUE(map.add_range(range("10.0.0.0/8"), "a"));
  EXPECT_TRUE(map.add_range(range("10.0.0.0/8"), "a"));
  EXPECT_FALSE(map.add_range(range("10.0.0.0/8"), "b"));
  EXPECT_TRUE(map.add_listener("EAST", "a"));
  EXPECT_FALSE(map.add_listener("EAST", "b"));
}

TEST(AddressRange, refuses_what_is_no_range) {
  for (const std::string_view text :
       {"", "/8", "10.0.0/8", "10.0.0.256/32", "10.0.0.0/", "10.0.0.0/-1", "10.0.0.0/33",
        "10.0.0.0/8x", "10.0.0.1/8", "010.0.0.0/8", "::/129", "1::2::3/128", "fd00::1/64",
        "12345::/16", "host/8"})
    EXPECT_FALSE(AddressRange::parse(text).has_value()) << text;
}

}  // namespace
}  // namespace weir::broker

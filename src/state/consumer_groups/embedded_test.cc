// Clients choose these bytes and the fold acts on them, so what a malformed subscription yields
// may change only with a new feature level.
#include "state/consumer_groups/embedded.h"

#include <gtest/gtest.h>

namespace weir::state {
namespace {

using std::string_literals::operator""s;
using Topics = std::vector<std::string>;

SharedBytes shared(const std::string& text) { return SharedBytes::copy_of(weir::as_bytes(text)); }

SharedBytes subscription(std::int16_t version) {
  return shared(std::string{static_cast<char>(version >> 8), static_cast<char>(version)} +
                "\0\0\0\2\0\1t\0\1u"             // topics
                "\xff\xff\xff\xff"               // no user data
                "\0\0\0\1\0\1t\0\0\0\1\0\0\0\7"  // from version 1: owned partitions
                "\0\0\0\5"                       // from version 2: generation
                "\0\1r"s);                       // from version 3: rack
}

TEST(Subscription, has_the_fields_of_its_version_or_of_the_newest_known_one) {
  for (std::int16_t version = 0; version <= kEmbeddedVersionMax + 1; ++version) {
    SCOPED_TRACE(version);
    const EmbeddedSubscription parsed = parse_subscription(subscription(version)).value();
    EXPECT_EQ(parsed.topics, (Topics{"t", "u"}));
    EXPECT_EQ(parsed.owned, (version >= 1 ? NamedPartitions{{"t", {7}}} : NamedPartitions{}));
    EXPECT_EQ(parsed.rack.value_or("none"), version >= 3 ? "r" : "none");
  }
}

TEST(Subscription, that_is_cut_short_is_refused_but_names_the_topics_before_the_cut) {
  const SharedBytes whole = subscription(3);
  for (std::size_t size = 0; size < whole.size(); ++size) {
    Topics expected;
    if (size >= 9) expected.emplace_back("t");
    if (size >= 12) expected.emplace_back("u");
    EXPECT_FALSE(parse_subscription(whole.slice(0, size))) << size;
    EXPECT_EQ(subscribed_topics(whole.slice(0, size)), expected) << size;
  }
}

TEST(Subscription, with_a_negative_version_is_refused_but_names_its_topics) {
  EXPECT_FALSE(parse_subscription(subscription(-1)));
  EXPECT_EQ(subscribed_topics(subscription(-1)), (Topics{"t", "u"}));
}

TEST(Subscription, with_an_overlong_name_is_refused_but_names_its_topics) {
  const std::string name(0x8000, 'n');
  const SharedBytes bytes = shared("\0\0\0\0\0\2\x80\0"s + name + "\0\1t\xff\xff\xff\xff"s);
  EXPECT_FALSE(parse_subscription(bytes));
  EXPECT_EQ(subscribed_topics(bytes), (Topics{name, "t"}));
}

TEST(Subscription, names_nothing_if_it_claims_more_topics_than_half_its_bytes) {
  EXPECT_EQ(subscribed_topics(shared("\0\0\0\0\0\4\0\1t"s)), Topics{"t"});
  EXPECT_EQ(subscribed_topics(shared("\0\0\0\0\0\5\0\1t"s)), Topics{});
}

TEST(EmbeddedAssignment, is_parsed_as_it_was_encoded) {
  const NamedPartitions partitions{{"t", {0, 7}}, {"u", {}}};
  EXPECT_EQ(parse_assignment(encode_assignment(kEmbeddedVersionMax, partitions)), partitions);
}

}  // namespace
}  // namespace weir::state

#include "auth/acl_index.h"

#include <gtest/gtest.h>

#include <cstdio>
#include <random>

namespace weir::auth {
namespace {

using enum Operation;
using enum Pattern;
using enum Permission;

Acl on_topic(Permission permission, Operation operation, Pattern pattern, std::string name) {
  return {ResourceType::topic, pattern, std::move(name), "User:a", "*", operation, permission};
}

bool allowed(const std::vector<Acl>& acls, Operation operation, Resource resource,
             std::string_view host = "10.0.0.1") {
  AclRecords records;
  for (const Acl& acl : acls) records[key_of(acl)];
  AclIndex index;
  index.update(records);
  return index.decide({"User:a", host, operation, resource}).allowed();
}

TEST(AclIndex, some_operations_imply_describing_and_no_denial_does) {
  const Resource t = Resource::topic("t");
  for (const Operation implying : {read, write, remove, alter})
    EXPECT_TRUE(allowed({on_topic(allow, implying, literal, "t")}, describe, t));
  EXPECT_FALSE(allowed({on_topic(allow, create, literal, "t")}, describe, t));
  EXPECT_FALSE(allowed({on_topic(allow, alter, literal, "t")}, describe_configs, t));
  EXPECT_TRUE(allowed({on_topic(allow, alter_configs, literal, "t")}, describe_configs, t));
  EXPECT_TRUE(allowed({on_topic(allow, all, literal, "t"), on_topic(deny, read, literal, "t")},
                      describe, t));
}

TEST(AclIndex, a_prefixed_star_is_no_wildcard) {
  EXPECT_FALSE(allowed({on_topic(allow, read, prefixed, "*")}, read, Resource::topic("t")));
}

TEST(AclIndex, a_denial_holds_however_the_address_is_spelt) {
  Acl denial = on_topic(deny, read, literal, "t");
  denial.host = "0:0:0:0:0:0:0:1";
  const std::vector<Acl> acls = {on_topic(allow, read, literal, "t"), denial};
  EXPECT_FALSE(allowed(acls, read, Resource::topic("t"), "::1"));
  EXPECT_TRUE(allowed(acls, read, Resource::topic("t"), "::2"));
}

TEST(AclIndex, any_topic_is_allowed_if_an_allowance_reaches_beyond_the_denials) {
  const auto any = [](const Acl& first, const Acl& second) {
    return allowed({first, second}, write, Resource::any_topic());
  };
  EXPECT_TRUE(any(on_topic(allow, write, prefixed, "a"), on_topic(deny, write, literal, "a")));
  EXPECT_TRUE(any(on_topic(allow, write, prefixed, "a"), on_topic(deny, write, prefixed, "ab")));
  EXPECT_TRUE(any(on_topic(allow, write, literal, "*"), on_topic(deny, write, prefixed, "a")));
  EXPECT_FALSE(any(on_topic(allow, write, prefixed, "ab"), on_topic(deny, write, prefixed, "a")));
  EXPECT_FALSE(any(on_topic(allow, write, literal, "a"), on_topic(deny, all, literal, "*")));
  EXPECT_FALSE(any(on_topic(allow, read, literal, "a"), on_topic(deny, write, literal, "b")));
}

TEST(AclIndex, agrees_with_a_look_at_every_acl_while_they_come_and_go) {
  const unsigned seed = std::random_device()();
  std::printf("seed %u\n", seed);
  std::mt19937 random(seed);
  const auto one_of = [&]<class T>(std::initializer_list<T> all) {
    return all.begin()[random() % all.size()];
  };
  AclRecords records;
  AclIndex index;
  for (int step = 0; step < 2'000; ++step) {
    const Acl acl{ResourceType::topic,
                  one_of({literal, prefixed}),
                  one_of({"a", "aa", "ab", "aba", "abc", "b", "*"}),
                  one_of({"User:a", "User:b", "User:*"}),
                  one_of({"*", "h", "i"}),
                  one_of({read, write, all}),
                  one_of({allow, allow, deny})};
    records[key_of(acl)];
    while (records.size() > random() % 30)
      records.erase(std::next(records.begin(), random() % records.size()));
    index.update(records);
    const std::string_view name = one_of({"a", "ab", "abb", "abc", "abcd", "ac", "b", "c"});
    const std::vector<Acl> bearing = find_acls(records, {.pattern = 2, .name = name});
    std::set<Permission> said;
    for (const Acl& each : bearing)
      if (each.principal != "User:b" && each.host != "i" && each.operation != write)
        said.insert(each.permission);
    const Answer answer = index.decide({"User:a", "h", read, Resource::topic(name)});
    ASSERT_EQ(answer.allowed(), said == std::set{allow}) << step;
    ASSERT_EQ(answer.resource_has_acls, !bearing.empty()) << step;
  }
}

}  // namespace
}  // namespace weir::auth

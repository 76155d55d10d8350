#include "cli/security/acl_selection.h"

#include <gtest/gtest.h>

#include "cli/security/settings_for_test.h"

namespace weir::cli {
namespace {

using Words = std::vector<std::string>;

Result<AclSelection> selection(Words words) {
  words.insert(words.begin(), {"acl", "list"});
  const Typed typed(words);
  return read_selection(typed.settings(), typed.names());
}

/// Gives the ACLs that the words create, one per line, or the error.
std::string created(const Words& words) {
  const Result<AclSelection> selected = selection(words);
  if (!selected) return selected.error().message;
  const auto acls = acls_of(*selected);
  if (!acls) return acls.error().message;
  std::string lines;
  for (const auth::Acl& acl : *acls) lines += to_string(acl) + "\n";
  return lines;
}

auth::Acl one(const Words& words) { return acls_of(*selection(words))->front(); }

TEST(AclSelection, a_producer_gets_what_kafka_gives_it) {
  EXPECT_EQ(created({"shop", "--producer", "--topic=t", "--transactional-id=x"}),
            "allow User:shop from * to write topic t\n"
            "allow User:shop from * to create topic t\n"
            "allow User:shop from * to describe topic t\n"
            "allow User:shop from * to write transactional-id x\n"
            "allow User:shop from * to describe transactional-id x\n");
}

TEST(AclSelection, a_consumer_gets_what_kafka_gives_it) {
  EXPECT_EQ(created({"User:b", "--consumer", "--topic=t", "--group=g"}),
            "allow User:b from * to read topic t\n"
            "allow User:b from * to describe topic t\n"
            "allow User:b from * to read group g\n");
}

TEST(AclSelection, a_prefix_leaves_the_wildcard_and_the_cluster_literal) {
  EXPECT_EQ(created({"*", "--deny", "--operation=DescribeConfigs", "--topic=a.", "--group=*",
                     "--cluster", "--prefix", "--host=::1"}),
            "deny User:* from ::1 to describe-configs topic a.*\n"
            "deny User:* from ::1 to describe-configs group *\n"
            "deny User:* from ::1 to describe-configs cluster kafka-cluster\n");
}

TEST(AclSelection, words_that_would_not_do_what_they_seem_to_are_refused) {
  const std::pair<Words, const char*> cases[] = {
      {{"a", "--consumer", "--topic=t"}, "needs --group"},
      {{"a", "--producer", "--topic=t", "--group=g"}, "nothing about the group g"},
      {{"a", "--topic=t"}, "--operation"},
      {{"a", "--operation=read"}, "name a resource"},
      {{"a", "--operation=read,rite", "--topic=t"}, "'rite' is none of all, read"},
      {{"a", "--operation=read", "--topic=t*"}, "add --prefix"},
      {{"a", "--operation=read", "--topic=t", "--host=10.0.0.0/8"}, "no IP address"},
      {{"", "--operation=read", "--topic=t"}, "empty"}};
  for (const auto& [words, part] : cases)
    EXPECT_TRUE(created(words).contains(part)) << created(words);
}

TEST(AclSelection, wildcards_and_prefixes_are_listed_for_a_name_but_not_deleted_with_it) {
  const AclSelection asked = *selection({"a", "--topic=orders", "--operation=read"});
  for (const Words& wider : {Words{"*", "--topic=orders", "--operation=read"},
                             {"a", "--topic=*", "--operation=read"},
                             {"a", "--topic=ord", "--prefix", "--operation=read"},
                             {"a", "--topic=orders", "--operation=all"}}) {
    EXPECT_TRUE(bears_on(one(wider), asked));
    EXPECT_FALSE(names(asked, one(wider)));
  }
  for (const Words& other : {Words{"b", "--topic=orders", "--operation=read"},
                             {"a", "--group=orders", "--operation=read"},
                             {"a", "--topic=ord", "--operation=read"},
                             {"a", "--topic=orders", "--operation=write"}})
    EXPECT_FALSE(bears_on(one(other), asked));
}

}  // namespace
}  // namespace weir::cli

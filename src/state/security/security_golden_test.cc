// Security records against digests that were committed when they were new
// (docs/formats/security.md). Rules: state/golden_test.cc.
#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <iterator>
#include <sstream>

#include "state/commands/change_security.h"
#include "state/testing/log_builder.h"

namespace weir::state {
namespace {

using api::Refusal;
using api::SecurityKind;
using command::ChangeSecurity;
using testing::Cluster;

const std::string kPath = WEIR_GOLDEN_LOGS "/level-2/security.txt";

ChangeSecurity::Write write(int kind, std::string_view key, std::optional<std::string> value) {
  ChangeSecurity::Write out;
  out.kind = static_cast<std::int8_t>(kind);
  out.key = SharedBytes::copy_of(as_bytes(key));
  if (value) out.value = SharedBytes::copy_of(as_bytes(*value));
  return out;
}

class Security : public ::testing::Test {
 protected:
  Refusal change(std::vector<ChangeSecurity::Write> writes,
                 std::vector<ChangeSecurity::Guard> guards = {}) {
    ChangeSecurity command;
    command.writes = std::move(writes);
    command.guards = std::move(guards);
    return cluster_.propose(command).refusal;
  }
  const api::SecurityRecords& acls() { return state().security_records(SecurityKind::acl); }
  State& state() { return cluster_.state(); }
  void expect_it_loads() {
    Result<State> loaded = testing::through_snapshot(state());
    ASSERT_TRUE(loaded.has_value()) << describe(loaded.error());
    EXPECT_EQ(loaded->digest(), state().digest());
    EXPECT_EQ(loaded->security_records(SecurityKind::acl), acls());
  }

  Cluster cluster_{kLevel2};
};

TEST_F(Security, records_fold_to_the_recorded_digests_and_load_at_each_step) {
  std::ostringstream lines;
  for (int i = 0; i < 60; ++i) {
    std::optional<std::string> value;
    if (i % 7 < 4) value = std::string(i % 3, '\xff');
    ChangeSecurity command;
    command.writes = {write(1 + i % 3, std::string(i % 4, '\0'), value)};
    EXPECT_EQ(cluster_.propose(command).refusal, Refusal::none);
    lines << to_hex(testing::encoded(command).body.view()) << ' ' << std::hex
          << state().digest().high << ' ' << state().digest().low << '\n';
    expect_it_loads();
  }
  if (std::getenv("WEIR_WRITE_GOLDEN_LOGS") != nullptr)
    std::ofstream(kPath, std::ios::binary) << lines.str();
  std::ifstream file(kPath, std::ios::binary);
  EXPECT_EQ(lines.str(), std::string(std::istreambuf_iterator<char>(file), {})) << kPath;
}

TEST_F(Security, a_kind_that_is_empty_again_keeps_its_version) {
  ASSERT_EQ(change({write(3, "k", "v")}, {{3, 0}}), Refusal::none);
  ASSERT_EQ(change({write(3, "k", std::nullopt), write(3, "absent", std::nullopt)}), Refusal::none);
  EXPECT_EQ(state().security_version(SecurityKind::acl), 2u);
  EXPECT_EQ(change({write(3, "k", "v")}, {{3, 0}}), Refusal::guard_mismatch);
  EXPECT_TRUE(acls().empty());
}

TEST_F(Security, one_bad_write_refuses_all) {
  const std::string long_key(api::kSecurityKeyBytesMax + 1, 'k');
  const std::string long_value(api::kSecurityValueBytesMax + 1, 'v');
  for (const auto& bad :
       {write(0, "k", "v"), write(8, "k", "v"), write(3, long_key, "v"), write(3, "k", long_value)})
    EXPECT_EQ(change({write(3, "good", "v"), bad}), Refusal::malformed);
  EXPECT_EQ(change({write(3, "good", "v")}, {{-1, 0}}), Refusal::malformed);
  EXPECT_TRUE(acls().empty());
}

TEST_F(Security, a_full_table_loads_and_takes_only_what_makes_room) {
  const std::string value(api::kSecurityValueBytesMax, 'v');
  int count = 0;
  while (change({write(3, std::to_string(count), value)}) == Refusal::none) ASSERT_LT(++count, 600);
  EXPECT_EQ(change({write(2, "more", value)}), Refusal::limit_reached);
  expect_it_loads();
  EXPECT_EQ(change({write(2, "x", value), write(3, "0", std::nullopt)}), Refusal::none);
}

TEST(SecurityAtLevel1, the_command_is_as_unknown_as_to_an_older_program) {
  Cluster cluster{FeatureLevel(1)};
  ChangeSecurity command;
  command.writes = {write(3, "k", "v")};
  EXPECT_EQ(cluster.propose(command).refusal, Refusal::unsupported_level);
  EXPECT_EQ(cluster.state().security_version(SecurityKind::acl), 0u);
}

}  // namespace
}  // namespace weir::state

#include "broker/access/audit_log.h"

#include <gtest/gtest.h>

#include <vector>

namespace weir::broker {
namespace {

struct Lines final : Logger {
  void write(LogLevel, std::string_view event, std::initializer_list<LogField> fields) override {
    all.push_back(format_log_line(event, fields));
  }
  std::vector<std::string> all;
};

TEST(AuditLog, counts_a_flood_and_says_how_much_of_it_was_left_out) {
  Lines lines;
  Metrics metrics;
  AuditLog audit(lines, metrics);
  const MonoTime now = MonoTime() + 1h;
  for (int i = 0; i < 1'000; ++i) audit.sign_in_failed(now, {.user = "mallory"});
  EXPECT_EQ(lines.all.size(), 100u);
  audit.sign_in_failed(now + 1s, {.user = "mallory"});
  EXPECT_TRUE(lines.all.back().ends_with("more_not_logged=900")) << lines.all.back();
  EXPECT_TRUE(metrics.render().contains("weir_sign_in_failures_total 1001"));
}

TEST(AuditLog, keeps_a_clients_text_short_and_on_one_line) {
  Lines lines;
  Metrics metrics;
  const std::string user = "a\nchanged principal=User:admin " + std::string(100'000, 'x');
  AuditLog(lines, metrics).sign_in_failed(MonoTime(), {.user = user});
  EXPECT_LT(lines.all.at(0).size(), 1'000u);
  EXPECT_FALSE(lines.all[0].contains('\n'));
}

}  // namespace
}  // namespace weir::broker

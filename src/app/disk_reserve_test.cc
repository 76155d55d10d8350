#include "app/disk_reserve.h"

#include <gtest/gtest.h>

#include <vector>

#include "rt/asio/loop.h"
#include "rt/asio/workers.h"
#include "rt/scope.h"

namespace weir::app {
namespace {

rt::Task<std::uint64_t> first_room(rt::Loop& loop, std::vector<Disk> disks) {
  rt::asio::ThreadWorkers workers("worker", 1);
  Metrics metrics;
  NullLogger logger;
  DiskReserve reserve({loop, workers, metrics, logger}, std::move(disks));
  std::uint64_t room = UINT64_MAX;
  rt::Scope scope(loop);
  scope.spawn(reserve.watch([&](const DiskReserve::Report& report) { room = report.room_bytes; }));
  reserve.stop();
  co_await scope.join();
  co_return room;
}

TEST(DiskReserve, leaves_records_no_room_when_any_disk_is_down_to_it) {
  const Disk roomy{testing::TempDir(), 0}, full{testing::TempDir() + "/not/made/yet", UINT64_MAX};
  rt::asio::AsioLoop loop;
  EXPECT_GT(rt::asio::block_on(loop, first_room(loop, {roomy})), 0u);
  EXPECT_EQ(rt::asio::block_on(loop, first_room(loop, {roomy, full})), 0u);
  EXPECT_EQ(rt::asio::block_on(loop, first_room(loop, {full, roomy})), 0u);
}

TEST(DiskReserve, takes_a_file_system_without_a_size_for_unlimited) {
  EXPECT_FALSE(Disk{.directory = "/proc"}.read());
}

}  // namespace
}  // namespace weir::app

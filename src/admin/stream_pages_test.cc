#include "admin/stream_pages.h"

#include <gtest/gtest.h>

#include <boost/json/parse.hpp>

#include "admin/fake_engine_for_test.h"
#include "http/limits.h"
#include "rt/sim/node.h"
#include "rt/sim/world.h"

namespace weir::admin {
namespace {

namespace json = boost::json;

rt::Task<void> fetch(api::Engine& engine, http::Request request, http::Response& response) {
  const auto page = request.path == kStreamTopicsPath ? topics_page : groups_page;
  response = co_await page(engine, request);
}

class StreamPagesTest : public testing::Test {
 protected:
  http::Response get(const std::string& address) {
    EXPECT_LT(address.size(), http::ServerLimits().header_bytes_max / 2);
    const std::size_t mark = address.find('?');
    http::Request request{.path = address.substr(0, mark)};
    if (mark != std::string::npos) request.query = address.substr(mark + 1);
    http::Response response{.status = 0};
    node_.spawn(fetch(engine_, std::move(request), response));
    world_.run_for(1s);
    return response;
  }

  /// Follows `next` to the end, and returns how many items were listed for each name.
  std::map<std::string, std::size_t> walk(std::string address, const char* list,
                                          const char* items) {
    std::map<std::string, std::size_t> counts;
    for (int pages = 0; pages < 200; ++pages) {
      const json::value page = json::parse(get(address).body);
      std::size_t shown = 0;
      for (const json::value& row : page.at(list).as_array()) {
        std::size_t& count = counts[std::string(row.at("name").as_string())];
        for (const json::value& item : row.at(items).as_array()) {
          EXPECT_EQ(item.at("partition"), count++);
          EXPECT_EQ(item.at("end"), 10);
          ++shown;
        }
      }
      EXPECT_LE(shown, kPagePartitionsMax);
      EXPECT_LE(page.at(list).as_array().size(), kPageNamesMax);
      if (page.at("next").is_null()) return counts;
      address = std::string(page.at("next").as_string());
    }
    ADD_FAILURE() << "the pages do not end";
    return counts;
  }

  void commit(const std::string& group, TopicId topic, std::int32_t partitions) {
    std::vector<api::CommittedOffset>& offsets = engine_.directory.committed[group];
    for (std::int32_t i = 0; i < partitions; ++i)
      offsets.push_back({.at = {topic, PartitionIndex(i)}, .offset = 7});
  }

  rt::sim::SimWorld world_{7};
  rt::sim::SimNode& node_ = world_.start_node({.host = "broker"});
  FakeEngine engine_{node_.loop()};
};

TEST_F(StreamPagesTest, a_topic_has_its_offsets_and_a_group_its_lag) {
  commit("g", engine_.state.add("t", 1), 1);
  EXPECT_EQ(get("/v1/stream/groups").body,
            R"({"groups":[{"name":"g","name_bytes":1,"type":"classic","state":"Empty","offsets":)"
            R"([{"topic":"t","partition":0,"offset":7,"end":10,"lag":3}]}],"next":null})"
            "\n");
  EXPECT_EQ(get("/v1/stream/topics").body,
            R"({"topics":[{"name":"t","partition_count":1,"replication_factor":1,"partitions":)"
            R"([{"partition":0,"start":2,"end":10,"bytes":800}]}],"next":null})"
            "\n");
}

TEST_F(StreamPagesTest, a_page_brings_only_its_own_partitions_up_to_date) {
  for (int i = 0; i < 10'000; ++i) engine_.state.add("t" + std::to_string(i), 2);
  EXPECT_EQ(get("/v1/stream/topics").status, 200);
  EXPECT_EQ(engine_.state.current.size(), 2 * kPageNamesDefault);
}

TEST_F(StreamPagesTest, the_pages_hold_every_partition_once) {
  std::map<std::string, std::size_t> wanted{{"a", 1000}, {"t5-wide", 2500}};
  for (int i = 0; i < 10'000; ++i) wanted["t" + std::to_string(i)] = 1;
  for (const auto& [name, count] : wanted)
    engine_.state.add(name, static_cast<std::int32_t>(count));
  EXPECT_EQ(walk("/v1/stream/topics?limit=999999", "topics", "partitions"), wanted);
}

TEST_F(StreamPagesTest, the_pages_hold_every_offset_once_whatever_the_names_are) {
  const TopicId topic = engine_.state.add("t", 2500);
  const std::map<std::string, std::size_t> wanted{
      {"", 1}, {"a b+c&skip=9", 2500}, {"empty", 0}, {"q\"\r\n%", 1000}, {"ü", 3}};
  for (const auto& [name, count] : wanted) commit(name, topic, static_cast<std::int32_t>(count));
  EXPECT_EQ(walk("/v1/stream/groups", "groups", "offsets"), wanted);
  EXPECT_EQ(walk("/v1/stream/groups?limit=1", "groups", "offsets"), wanted);
}

TEST_F(StreamPagesTest, long_names_that_are_no_text_are_cut_and_still_told_apart) {
  for (std::size_t i = 0; i < 3; ++i) commit(std::string(30'000 + i, '\xff'), TopicId(), 0);
  json::value next = "/v1/stream/groups?limit=1";
  for (std::size_t i = 0; i < 3; ++i) {
    const http::Response response = get(std::string(next.as_string()));
    EXPECT_LT(response.body.size(), 2000u);
    const json::value page = json::parse(response.body);
    EXPECT_EQ(page.at("groups").at(0).at("name_bytes"), 30'000 + i);
    next = page.at("next");
  }
  EXPECT_TRUE(next.is_null());
}

TEST_F(StreamPagesTest, a_name_that_is_gone_takes_nothing_from_the_next) {
  commit("n", engine_.state.add("n", 2), 2);
  const std::map<std::string, std::size_t> wanted{{"n", 2}};
  EXPECT_EQ(walk("/v1/stream/topics?from=gone&item=1000", "topics", "partitions"), wanted);
  EXPECT_EQ(walk("/v1/stream/groups?from=gone&item=1000", "groups", "offsets"), wanted);
}

TEST_F(StreamPagesTest, offsets_that_would_take_too_much_memory_are_not_read) {
  commit("g", engine_.state.add("t", 1), 1);
  engine_.directory.huge = "g";
  EXPECT_TRUE(get("/v1/stream/groups").body.contains(R"("offsets":null)"));
}

TEST_F(StreamPagesTest, a_wrong_query_and_an_engine_that_cannot_catch_up_are_named) {
  for (const std::string path : {"/v1/stream/topics", "/v1/stream/groups"}) {
    for (const char* query : {"?limit=0", "?limit=x", "?skip=-1", "?from=%4", "?from=%zz"})
      EXPECT_EQ(get(path + query).status, 400) << query;
    EXPECT_EQ(get(path + "?skip=9223372036854775807&item=9223372036854775807").status, 200);
    engine_.not_ready = "no leader";
    EXPECT_EQ(get(path).status, 503);
    EXPECT_EQ(get(path).body, "no leader\n");
    engine_.not_ready.reset();
  }
}

}  // namespace
}  // namespace weir::admin

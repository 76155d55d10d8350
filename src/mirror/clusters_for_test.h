// TwoClusters: a source and a target in a simulated world, with ways to fill and to read them.
#pragma once

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "client/broker_for_test.h"
#include "mirror/mirror.h"
#include "record/builder.h"
#include "record/marker.h"
#include "rt/sim/fabric.h"

namespace weir::mirror {

using client::TestBroker;
using client::TestPartition;
using Values = std::vector<std::string>;

/// A process with a client for each cluster. It may be killed at any moment.
struct Process {
  Process(rt::sim::SimNode& on, const std::string& from, const std::string& to)
      : node(on),
        source(on.loop(), on.network(), on.random(), {.bootstrap = {{from, 9092}}}),
        target(on.loop(), on.network(), on.random(), {.bootstrap = {{to, 9092}}}) {}

  template <class T>
  rt::Task<void> run(rt::Task<T> task, std::optional<T>& result) {
    T outcome = co_await std::move(task);
    co_await source.close();
    co_await target.close();
    result = std::move(outcome);
  }

  rt::sim::SimNode& node;
  client::Cluster source;
  client::Cluster target;
};

class TwoClusters : public testing::Test {
 protected:
  TwoClusters() {
    for (TestBroker* broker : {&a_, &b_})
      broker->lacks.insert(
          {wire::DescribeAclsRequest::kApiKey, wire::DeleteRecordsRequest::kApiKey});
    add_topic(a_, "t", 1);
  }

  void add_topic(TestBroker& broker, const std::string& name, std::size_t partitions) {
    broker.add_topic(name, partitions);
    broker.topics[name].id.bytes[1] = ++topics_made_;
  }
  static TestPartition& at(TestBroker& broker, std::size_t index = 0, const char* topic = "t") {
    return broker.topics.at(topic).partitions.at(index);
  }

  /// Appends one batch. The value "" takes an offset, as a record does that compaction has removed.
  static void write(TestPartition& partition, const Values& values,
                    record::BatchOptions options = {}) {
    options.base_offset = Offset(partition.end);
    options.last_offset_delta_min = narrow<std::int32_t>(values.size() - 1);
    record::BatchBuilder builder(options);
    for (const std::string& value : values) {
      if (!value.empty())
        builder.append_at(Offset(partition.end), {WallMillis(1000), {}, as_bytes(value), {}});
      ++partition.end;
    }
    partition.batches.emplace_back(*std::move(builder).finish());
  }
  static void transact(TestPartition& partition, const Values& values, record::MarkerType type) {
    const ProducerId id(5000 + partition.end);
    if (type == record::MarkerType::abort) partition.aborted.push_back({id.value, partition.end});
    write(partition, values, {.producer_id = id, .transactional = true});
    partition.batches.emplace_back(
        record::build_marker({.type = type, .offset = Offset(partition.end++), .producer_id = id}));
  }

  template <class Visit>
  static void visit(const TestPartition& partition, Visit each) {
    for (const SharedBytes& batch : partition.batches)
      EXPECT_TRUE(
          client::for_each_record({.batches = batch}, [&](const record::RecordView& record) {
            each(record);
            return true;
          }));
  }
  static Values values(const TestPartition& partition) {
    Values all;
    visit(partition,
          [&](const record::RecordView& each) { all.emplace_back(as_text(*each.value)); });
    return all;
  }

  Process& start_process(const std::string& from = "a", const std::string& to = "b") {
    rt::sim::SimNode& node = world_.start_node({.host = "client" + std::to_string(++processes_)});
    return node.make<Process>(node, from, to);
  }
  template <class T>
  T wait_for(std::optional<T>& result) {
    EXPECT_TRUE(world_.run_while([&] { return !result.has_value(); }, 600s));
    return result.value_or(fail(ErrorCode::internal, "it did not end"));
  }

  rt::sim::SimWorld world_{5};
  rt::sim::SimNode& a_node_ = world_.start_node({.host = "a"});
  rt::sim::SimNode& b_node_ = world_.start_node({.host = "b"});
  TestBroker& a_ = a_node_.make<TestBroker>(a_node_, "a");
  TestBroker& b_ = b_node_.make<TestBroker>(b_node_, "b");
  std::uint8_t topics_made_ = 0;
  int processes_ = 0;
};

}  // namespace weir::mirror

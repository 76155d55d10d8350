// Objects in a stream: the contract, what broken writes leave behind, and the layout of
// docs/formats/nats-streams.md.
#include "objstore/nats/nats_store.h"

#include <gmock/gmock.h>

#include "nats/own_stream_for_test.h"
#include "objstore/conformance_disk.h"
#include "objstore/conformance_suite.h"
#include "objstore/get_by_size.h"

namespace weir::objstore {
namespace {

using nats::sim::Fate;
using nats::sim::kNewServer;
using nats::sim::kOldServer;
using nats_layout::kPartBytes;
using OnModel = nats::sim::OnModel<TaskRunner, NatsStore>;

class ModelHarness final : public StoreHarness {
 public:
  explicit ModelHarness(nats::Version version) : on_({.version = version}) {
    for (NatsStore*& store : stores_) store = &on_.start({"weir-objects"});
  }
  TaskRunner& runner() override { return on_; }
  ObjectStore& client(std::size_t i) override { return *stores_[i]; }

 private:
  OnModel on_;
  std::array<NatsStore*, kClients> stores_{};
};

class RealHarness final : public StoreHarness {
 public:
  TaskRunner& runner() override { return on_.thread; }
  ObjectStore& client(std::size_t i) override { return on_.drivers[i]; }

 private:
  nats::sim::OnServers<DiskRunner, NatsStore> on_{kClients};
};

template <bool kNew>
std::unique_ptr<StoreHarness> on_model() {
  return std::make_unique<ModelHarness>(kNew ? kNewServer : kOldServer);
}
std::vector<StoreHarnessMaker> on_servers() {
  if (nats::sim::real_servers().empty()) return {};
  return {[]() -> std::unique_ptr<StoreHarness> { return std::make_unique<RealHarness>(); }};
}

INSTANTIATE_TEST_SUITE_P(Model, ObjectStoreConformance,
                         testing::Values(&on_model<false>, &on_model<true>));
INSTANTIATE_TEST_SUITE_P(Real, ObjectStoreConformance, testing::ValuesIn(on_servers()));

class NatsStoreTest : public testing::Test {
 protected:
  template <class T>
  T run(rt::Task<T> task) {
    return on_.fixture.run(std::move(task));
  }
  template <class T>
  ErrorCode code(rt::Task<Result<T>> task) {
    const Result<T> result = run(std::move(task));
    return result ? ErrorCode::internal : result.error().code;
  }
  bool put(const std::string& name, std::string_view body) {
    return run(store_.put(name, chain_of(body))).has_value();
  }
  std::string get(const std::string& name) {
    const auto body = run(store_.get(name));
    return std::string(body ? as_text(body->view()) : to_string(body.error().code));
  }
  const nats::sim::Stream& stream() { return *model_.stream("weir-objects"); }
  void treat_heads(Fate fate) {
    on_.fixture.server.set_hook([fate](const nats::sim::Request& request) {
      return request.message.subject.starts_with("weir-objects.head.") ? fate : Fate{};
    });
  }
  /// Lets the time pass and the server's clock show it, and has a new broker put an object.
  void sweep_after(Duration time) {
    on_.fixture.server.set_hook({});
    on_.fixture.world.run_for(time);
    ASSERT_TRUE(put("note", ""));
    ASSERT_TRUE(run(on_.start({"weir-objects"}).put("note", {})));
  }

  OnModel on_{{}};
  nats::sim::Model& model_ = on_.fixture.model;
  NatsStore& store_ = on_.start({"weir-objects"});
  const std::string three_parts_ = pattern_bytes(2 * kPartBytes + 1, 1);
};

TEST_F(NatsStoreTest, reads_the_documented_layout) {
  const auto append = [&](std::string subject, std::string_view body) {
    ASSERT_TRUE(model_.append({.subject = std::move(subject), .body = chain_of(body)}));
  };
  append("weir-objects.part.612f62.00ff.0", "123456789");
  append("weir-objects.head.612f62", "weir-object 1 00ff 9 3808858755");
  EXPECT_EQ(get("a/b"), "123456789");
  EXPECT_EQ(nats_layout::encode_head({"00ff", 9, 3808858755}), "weir-object 1 00ff 9 3808858755");
  EXPECT_EQ(kPartBytes, 524'288u);
}

TEST_F(NatsStoreTest, replacing_losing_and_removing_leave_no_parts) {
  ASSERT_TRUE(put("a", three_parts_));
  EXPECT_EQ(stream().messages.size(), 4u);
  ASSERT_TRUE(put("a", "short"));
  EXPECT_EQ(code(store_.put_if_absent("a", chain_of(three_parts_))), ErrorCode::already_exists);
  EXPECT_EQ(stream().messages.size(), 2u);
  ASSERT_TRUE(run(store_.remove({"a"})));
  EXPECT_EQ(stream().messages.size(), 0u);
}

TEST_F(NatsStoreTest, a_half_written_object_is_unseen_and_swept_only_after_an_hour) {
  ASSERT_TRUE(put("a", "old"));
  treat_heads({.kind = Fate::Kind::lose_request});
  EXPECT_FALSE(put("a", three_parts_));
  EXPECT_EQ(get("a"), "old");
  sweep_after(30min);
  EXPECT_EQ(stream().messages.size(), 6u);
  sweep_after(31min);
  EXPECT_EQ(stream().messages.size(), 3u);
  EXPECT_EQ(get("a"), "old");
}

TEST_F(NatsStoreTest, a_head_that_lands_late_finds_its_parts) {
  treat_heads({.request_delay = 1min});
  EXPECT_EQ(code(store_.put("a", chain_of(three_parts_))), ErrorCode::timed_out);
  sweep_after(2h);
  EXPECT_TRUE(get("a") == three_parts_);
}

TEST_F(NatsStoreTest, an_object_that_lost_a_part_is_not_found) {
  ASSERT_TRUE(put("a", three_parts_));
  model_.delete_message("weir-objects", 2);
  EXPECT_EQ(get("a"), "not_found");
}

TEST_F(NatsStoreTest, changed_bytes_fail_the_checksum_but_can_be_read_as_a_range) {
  ASSERT_TRUE(put("a", "right"));
  ASSERT_TRUE(model_.append({stream().messages.at(1).subject, {}, chain_of("wrong")}));
  EXPECT_EQ(get("a"), "corrupt");
  EXPECT_EQ(as_text(run(get_even_if_damaged(store_, "a")).value().view()), "wrong");
}

TEST_F(NatsStoreTest, foreign_messages_harm_no_listing_and_a_bad_head_can_be_removed) {
  for (const char* subject :
       {"weir-objects.head.xyz", "weir-objects.part.61", "weir-objects.head.61"})
    ASSERT_TRUE(model_.append({subject, {}, chain_of("weir-object 1 00 99999999999 0")}));
  EXPECT_EQ(get("a"), "corrupt");
  EXPECT_EQ(run(store_.list("", "")).value().objects.size(), 1u);
  ASSERT_TRUE(run(store_.remove({"a"})));
  EXPECT_EQ(get("a"), "not_found");
}

TEST_F(NatsStoreTest, a_missing_stream_is_no_absent_object_and_is_made_anew) {
  ASSERT_TRUE(put("a", "x"));
  model_.delete_stream("weir-objects");
  EXPECT_EQ(get("a"), "unavailable");
  EXPECT_TRUE(put("b", "y"));
}

TEST_F(NatsStoreTest, a_full_server_is_out_of_space) {
  model_.set_full(true);
  EXPECT_EQ(code(store_.put("a", chain_of("x"))), ErrorCode::out_of_space);
}

TEST_F(NatsStoreTest, refuses_a_stream_that_drops_objects) {
  ASSERT_TRUE(model_.create({.name = "aged", .subjects = {"aged.>"}, .max_age = 1h}));
  NatsStore& store = on_.make({"aged"});
  EXPECT_EQ(code(store.start(on_.fixture.soon())), ErrorCode::configuration);
}

}  // namespace
}  // namespace weir::objstore

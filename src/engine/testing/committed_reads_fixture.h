// CommittedReadsFixture: transactional writers, and a consumer that treats answers as Kafka's does.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "engine/testing/maintenance_fixture.h"
#include "engine/testing/transaction_client.h"
#include "record/marker.h"

namespace weir::engine::testing {

class CommittedReadsFixture : public MaintenanceFixture {
 protected:
  using Writer = TransactionClient;
  Writer writer(std::string id,
                api::TransactionProtocol protocol = api::TransactionProtocol::second) {
    Writer made(std::move(id), protocol);
    EXPECT_TRUE(get(node("a"), made.init(*a(), 10h)).ok());
    return made;
  }
  void send(Writer& from, api::PartitionRef at, const Record& one) {
    if (from.claim.protocol == api::TransactionProtocol::first)
      EXPECT_TRUE(get(node("a"), from.begin(*a())).ok());
    from.timestamp = WallMillis(one.timestamp.value_or(true_time()));
    EXPECT_TRUE(get(node("a"), from.send(*a(), at, one.value, one.key)).ok());
  }
  void commit(Writer& from) { EXPECT_TRUE(get(node("a"), from.commit(*a())).ok()); }
  void abort(Writer& from) { EXPECT_TRUE(get(node("a"), from.abort(*a())).ok()); }

  static rt::Task<std::vector<api::FetchedPartition>> ask(EngineNode& broker, api::FetchItem item,
                                                          Duration wait = 0ms) {
    const api::FetchOptions options{.bytes_max = item.bytes_max,
                                    .isolation = api::Isolation::read_committed,
                                    .deadline = broker->loop().now() + wait};
    return broker->fetch({item}, options, nullptr);
  }
  api::FetchedPartition fetch_committed(api::PartitionRef at, std::int64_t from,
                                        std::uint32_t bytes = 1u << 20) {
    return get(node("a"), ask(a(), {at, Offset(from), bytes})).front();
  }
  static std::vector<record::BatchView> batches_of(const BytesChain& records) {
    std::vector<record::BatchView> out;
    for (const SharedBytes& part : records.parts()) {
      record::BatchIterator batches(part.view());
      for (auto next = batches.next(); next && *next; next = batches.next()) out.push_back(**next);
    }
    return out;
  }
  using Texts = std::vector<std::string>;
  /// Returns "key=value" for each record of the answer that the application gets.
  static Texts delivered(const api::FetchedPartition& answer) {
    Texts out;
    std::set<ProducerId> aborting;
    auto listed = answer.aborted.begin();
    for (const record::BatchView& batch : batches_of(answer.records)) {
      for (; listed != answer.aborted.end() && listed->first_offset <= batch.last_offset();
           ++listed)
        aborting.insert(listed->producer);
      const auto marker = record::read_marker(batch).value();
      if (marker && marker->type == record::MarkerType::abort) aborting.erase(batch.producer_id());
      if (batch.control() || (batch.transactional() && aborting.contains(batch.producer_id())))
        continue;
      auto reader = record::RecordReader::open(batch).value();
      for (auto one = reader.next(); one && *one; one = reader.next())
        out.push_back(std::string(as_text((*one)->key.value_or(Bytes()))) + "=" +
                      std::string(as_text((*one)->value.value_or(Bytes()))));
    }
    return out;
  }
  /// Reads from the start to the last stable offset, in answers of at most `bytes`.
  Texts consume(api::PartitionRef at, std::uint32_t bytes = 1u << 20) {
    Texts out;
    for (Offset next = info(at).start; next < info(at).last_stable;) {
      const api::FetchedPartition answer = fetch_committed(at, next.value, bytes);
      if (answer.records.empty()) {
        ADD_FAILURE() << "a reader is stuck at offset " << next.value;
        break;
      }
      for (std::string& text : delivered(answer)) out.push_back(std::move(text));
      next = batches_of(answer.records).back().last_offset().next();
      EXPECT_LE(next, answer.info.last_stable);
    }
    return out;
  }
  api::PartitionInfo info(api::PartitionRef at) { return state().partition(at).value(); }
  void delete_before(api::PartitionRef at, std::int64_t offset) {
    EXPECT_TRUE(
        get(node("a"), a()->delete_records({{at, Offset(offset)}}, soon("a"))).front().ok());
  }
  void start_compacting(const std::string& topic) {
    api::AlterConfig change;
    change.name = topic;
    change.changes = {{"cleanup.policy", "compact"}, {"min.cleanable.dirty.ratio", "0"}};
    EXPECT_TRUE(get(node("a"), a()->alter_configs({change}, soon("a"))).front().ok());
  }
};

}  // namespace weir::engine::testing

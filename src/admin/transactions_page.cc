#include "admin/transactions_page.h"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include "base/utf8.h"

namespace weir::admin {
namespace {

namespace json = boost::json;

OpenTransaction row_of(const api::TransactionInfo& info, const api::Catalog& catalog,
                       const TransactionsQuery& query) {
  OpenTransaction row{.summary = {.id = info.id.substr(0, kShownIdBytesMax),
                                  .pair = info.pair,
                                  .state = info.state,
                                  .timeout_ms = info.timeout_ms,
                                  .began_ms = info.began_ms},
                      .id_bytes = info.id.size()};
  for (const auto& [at, first] : info.partitions) {
    if (query.topic && at.topic != *query.topic) continue;
    const api::TopicInfo* topic = catalog.topic(at.topic);
    const std::optional<api::PartitionInfo> partition = catalog.partition(at);
    if (!topic || !partition) continue;
    const Offset held_from = std::max(first, partition->start);
    ++row.partition_count;
    row.records += partition->end.value - held_from.value;
    if (row.partitions.size() < kShownPartitionsMax)
      row.partitions.push_back({topic->name, at.partition, held_from, partition->end});
  }
  return row;
}

json::object transaction_json(const OpenTransaction& row, WallMillis now) {
  json::array partitions;
  for (const HeldPartition& each : row.partitions)
    partitions.push_back(json::object{{"topic", each.topic},
                                      {"partition", each.index.value},
                                      {"first", each.first.value},
                                      {"end", each.end.value},
                                      {"records", each.end.value - each.first.value}});
  const api::TransactionSummary& summary = row.summary;
  return {{"id", to_utf8(summary.id)},
          {"id_bytes", row.id_bytes},
          {"producer_id", summary.pair.id.value},
          {"epoch", summary.pair.epoch.value},
          {"timeout_ms", summary.timeout_ms},
          {"began_ms", summary.began_ms},
          {"age_ms", std::max<std::int64_t>(now.value - summary.began_ms, 0)},
          {"times_out_ms", summary.began_ms + summary.timeout_ms},
          {"records", row.records},
          {"partition_count", row.partition_count},
          {"partitions", std::move(partitions)},
          {"command", "weir txn abort --producer-id " + std::to_string(summary.pair.id.value)}};
}

}  // namespace

OpenTransactions gather_open_transactions(const api::TransactionApi& transactions,
                                          const api::Catalog& catalog,
                                          const TransactionsQuery& query) {
  OpenTransactions open;
  transactions.visit_open([&](const api::TransactionSummary& summary) {
    const std::optional<api::TransactionInfo> info = transactions.describe(summary.id);
    if (!info) return true;
    OpenTransaction row = row_of(*info, catalog, query);
    if (query.topic && row.partition_count == 0) return true;
    open.more = open.shown.size() == std::min(query.count_max, kShownTransactionsMax);
    if (!open.more) open.shown.push_back(std::move(row));
    return !open.more;
  });
  return open;
}

std::string transactions_page(const OpenTransactions& open, WallMillis now) {
  json::array rows;
  for (const OpenTransaction& row : open.shown) rows.push_back(transaction_json(row, now));
  return json::serialize(json::object{{"transactions", std::move(rows)}, {"more", open.more}}) +
         "\n";
}

}  // namespace weir::admin

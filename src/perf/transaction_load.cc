#include "perf/transaction_load.h"

#include "perf/limits.h"
#include "perf/stamp.h"
#include "rt/scope.h"

namespace weir::perf {
namespace {

client::ProducerOptions producer_options(const ProduceOptions& options, std::size_t number) {
  const TransactionPlan& plan = options.transactions.value();
  return {.codec = options.codec,
          .batch_bytes_max = options.batch_bytes,
          .linger = options.linger,
          .delivery_timeout = options.timeout,
          .in_flight_max = options.window,
          .transactions = client::TransactionOptions{
              .id = plan.id_prefix + "-" + std::to_string(number), .protocol = plan.protocol}};
}

}  // namespace

TransactionLoad::Sender::Sender(TransactionLoad& load, std::size_t number)
    : cluster(load.loop_, load.world_.network, load.random_, load.world_.cluster.options()),
      producer(cluster, load.random_, producer_options(load.options_, number), &load) {}

TransactionLoad::TransactionLoad(World world, const ProduceOptions& options)
    : world_(world),
      options_(options),
      plan_(options.transactions.value()),
      loop_(world.cluster.loop()),
      payload_(options.payload, options.seed),
      random_(options.seed + 1) {}

rt::Task<Result<Outcome>> TransactionLoad::run() {
  rt::Scope opening(loop_), working(loop_);
  for (std::size_t i = 0; i < kOpeningMax; ++i) opening.spawn(prepare());
  co_await opening.join();
  begun_ = loop_.now();
  for (Sender& sender : senders_) working.spawn(work(sender.producer));
  co_await working.join();
  outcome_.took = loop_.now() - begun_;
  for (Sender& sender : senders_) {
    co_await sender.producer.close();
    co_await sender.cluster.close();
  }
  if (failure_) co_return std::unexpected(*failure_);
  if (senders_.empty()) co_return fail(ErrorCode::cancelled, "stopped");
  outcome_.commits = {senders_.front().producer.transactor()->protocol(), std::move(commits_)};
  co_return std::move(outcome_);
}

rt::Task<void> TransactionLoad::prepare() {
  while (goes_on() && senders_.size() < plan_.producers) {
    Sender& sender = senders_.emplace_back(*this, senders_.size());
    Result<void> ready = co_await sender.producer.init();
    if (ready) {
      auto topic = co_await sender.cluster.topic(options_.topic, loop_.now() + options_.timeout);
      if (!topic) ready = std::unexpected(topic.error());
    }
    if (!ready && !failure_) failure_ = ready.error();
  }
}

rt::Task<void> TransactionLoad::work(client::Producer& producer) {
  const std::uint64_t bytes = plan_.records * options_.payload.value_bytes;
  const Schedule schedule(
      begun_, static_cast<double>(options_.bytes_per_second) / static_cast<double>(bytes));
  while (goes_on()) {
    const std::uint64_t number = transactions_begun_++;
    const MonoTime due = schedule.paced() ? schedule.due(number) : loop_.now();
    if (options_.amount.time && due - begun_ >= *options_.amount.time) break;
    if (options_.amount.bytes && number * bytes >= *options_.amount.bytes) break;
    while (goes_on() && due > loop_.now())
      co_await rt::sleep_until(loop_, std::min(due, loop_.now() + kStopCheckInterval));
    if (!goes_on()) break;
    const Result<void> done = co_await transact(producer, due);
    if (done) continue;
    if (!failure_) failure_ = done.error();
    // A cluster that does not answer aborts the transaction when it times out.
    if (!client::is_retriable(done.error())) (void)co_await producer.abort_transaction();
  }
}

rt::Task<Result<void>> TransactionLoad::transact(client::Producer& producer, MonoTime due) {
  for (std::uint64_t sent = 1; sent <= plan_.records; ++sent) {
    WEIR_CO_TRY(co_await producer.send(options_.topic, next_record(due)));
    if (sent % kRecordsPerTurn == 0) co_await rt::yield(loop_);
  }
  WEIR_CO_TRY(co_await producer.flush());
  const MonoTime acknowledged = loop_.now();
  WEIR_CO_TRY(co_await producer.commit_transaction());
  const MonoTime committed = loop_.now();
  commits_.record(committed - acknowledged);
  outcome_.latency.record(committed - due);
  outcome_.records += plan_.records;
  co_return Result<void>();
}

client::OutgoingRecord TransactionLoad::next_record(MonoTime due) {
  std::string value(as_text(payload_.value()));
  if (options_.stamps) put_stamp(std::as_writable_bytes(std::span(value)), due);
  const std::optional<std::string_view> key = payload_.key();
  outcome_.payload_bytes += value.size() + key.value_or("").size();
  return {.key = std::optional<std::string>(key), .value = std::move(value)};
}

void TransactionLoad::on_delivery(const Delivery& delivery) {
  outcome_.batch_bytes += delivery.bytes;
  ++outcome_.requests;
}

}  // namespace weir::perf

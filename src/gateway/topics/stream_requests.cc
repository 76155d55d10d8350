#include "gateway/topics/stream_requests.h"

#include <algorithm>
#include <numeric>

#include "api/limits.h"
#include "base/units.h"
#include "gateway/limits.h"
#include "gateway/side_by_side.h"

namespace weir::gateway {
namespace {

std::vector<std::int32_t> range(std::int32_t from, std::int32_t to) {
  std::vector<std::int32_t> numbers(static_cast<std::size_t>(std::max(to - from, 0)));
  std::iota(numbers.begin(), numbers.end(), from);
  return numbers;
}

}  // namespace

MonoTime StreamRequests::soon(MonoTime deadline) const {
  return std::min(deadline, loop_.now() + kStreamRequestWait);
}

rt::Task<bool> StreamRequests::may_repeat(Error error, MonoTime deadline) {
  const bool passes = error.is(ErrorCode::unavailable) || error.is(ErrorCode::timed_out) ||
                      error.is(ErrorCode::unknown_outcome);
  if (!passes || stopping_ || loop_.now() + kStreamRetryPause >= deadline) co_return false;
  co_await rt::sleep_for(loop_, kStreamRetryPause);
  co_return !stopping_;
}

rt::Task<Result<std::optional<nats::StreamInfo>>> StreamRequests::info(std::string stream,
                                                                       MonoTime deadline) {
  if (!nats::check_stream_name(stream)) co_return std::nullopt;
  for (;;) {
    if (stopping_) co_return fail(ErrorCode::cancelled, "the gateway is stopping");
    auto found = co_await jetstream_.stream_info(stream, soon(deadline));
    if (found) co_return std::move(*found);
    if (found.error().is(ErrorCode::not_found)) co_return std::nullopt;
    if (!co_await may_repeat(found.error(), deadline))
      co_return with_context(found.error(), "asking for the stream " + stream);
  }
}

rt::Task<Result<void>> StreamRequests::find(const std::string& topic, std::int32_t partition,
                                            Streams& found, MonoTime deadline) {
  if (found.contains(partition) || partition >= api::kPartitionsPerTopicMax)
    co_return Result<void>{};
  auto stream = co_await info(stream_name(topic, partition), deadline);
  if (!stream) co_return std::unexpected(stream.error());
  if (*stream) found.emplace(partition, std::move(**stream));
  co_return Result<void>{};
}

rt::Task<Result<void>> StreamRequests::find_all(const std::string& topic,
                                                std::vector<std::int32_t> partitions,
                                                Streams& found, MonoTime deadline) {
  const auto work = [&](std::size_t i) { return find(topic, partitions[i], found, deadline); };
  co_return co_await side_by_side(loop_, {partitions.size(), kStreamsAtOnce, work});
}

rt::Task<Result<Streams>> StreamRequests::look(std::string topic, std::int32_t known,
                                               MonoTime deadline) {
  Streams found;
  std::vector<std::int32_t> first = {0};
  if (known > 1) first.push_back(known - 1);
  if (known > 0) first.push_back(known);
  WEIR_CO_TRY(co_await find_all(topic, std::move(first), found, deadline));
  if (!found.contains(0)) co_return found;
  if (known > 0 && !found.contains(known - 1))
    WEIR_CO_TRY(co_await find_all(topic, range(1, known - 1), found, deadline));
  for (std::int32_t last = known, step = 1; found.contains(last); step = std::min(2 * step, 256)) {
    WEIR_CO_TRY(co_await find_all(topic, range(last + 1, last + 1 + step), found, deadline));
    last += step;
  }
  co_return found;
}

rt::Task<Error> StreamRequests::explain(Error error, nats::StreamConfig config, MonoTime deadline) {
  if (!error.message.contains(config.name))
    error.message = "stream " + config.name + ": " + error.message;
  if (!error.is(ErrorCode::out_of_space)) co_return error;
  if (config.max_bytes > 0)
    error.message += "; each partition reserves its retention.bytes, here " +
                     format_size(static_cast<std::uint64_t>(config.max_bytes));
  if (const auto account = co_await jetstream_.account_info(soon(deadline))) {
    const nats::StorageUse& use =
        config.storage == nats::Storage::file ? account->file : account->memory;
    error.message += "; the account has " + std::to_string(account->streams) + " streams, uses " +
                     format_size(use.used);
    if (use.reserved) error.message += ", has reserved " + format_size(*use.reserved);
    if (use.limit >= 0)
      error.message += ", and may have " + format_size(static_cast<std::uint64_t>(use.limit));
  }
  error.message += "; lower retention.bytes, delete topics, or give JetStream more room";
  co_return error;
}

rt::Task<Result<nats::StreamInfo>> StreamRequests::create(nats::StreamConfig config,
                                                          MonoTime deadline) {
  for (;;) {
    auto made = co_await jetstream_.create_stream(config, soon(deadline));
    if (made) co_return made;
    // The server checks for room before it notices that the stream exists.
    if (made.error().is(ErrorCode::already_exists) || made.error().is(ErrorCode::out_of_space)) {
      auto there = co_await info(config.name, deadline);
      if (!there) co_return std::unexpected(there.error());
      if (*there) co_return std::move(**there);
    }
    if (!co_await may_repeat(made.error(), deadline))
      co_return std::unexpected(co_await explain(made.error(), config, deadline));
  }
}

rt::Task<Result<void>> StreamRequests::update(std::string stream,
                                              std::function<void(nats::StreamInfo&)> edit,
                                              MonoTime deadline) {
  for (;;) {
    auto found = co_await info(stream, deadline);
    if (!found) co_return std::unexpected(found.error());
    if (!*found) co_return Result<void>{};
    nats::StreamInfo edited = **found;
    edit(edited);
    if (edited.config == (*found)->config) co_return Result<void>{};
    const auto done = co_await jetstream_.update_stream(edited.config, soon(deadline));
    if (done || done.error().is(ErrorCode::not_found)) co_return Result<void>{};
    if (!co_await may_repeat(done.error(), deadline))
      co_return std::unexpected(co_await explain(done.error(), edited.config, deadline));
  }
}

rt::Task<Result<void>> StreamRequests::remove(std::string stream, MonoTime deadline) {
  const Result<void> done = co_await jetstream_.delete_stream(stream, soon(deadline));
  if (done || done.error().is(ErrorCode::not_found)) co_return Result<void>{};
  co_return with_context(done.error(), "deleting the stream " + stream);
}

}  // namespace weir::gateway

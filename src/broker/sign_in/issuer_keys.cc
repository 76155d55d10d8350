#include "broker/sign_in/issuer_keys.h"

#include <algorithm>
#include <span>
#include <utility>

#include "auth/sign_in_limits.h"
#include "broker/sign_in/limits.h"

namespace weir::broker {
namespace {

constexpr int kHttpOk = 200;

/// Reads one byte too many of a file that is too large, so that the parser refuses it.
Result<std::string> read_file(rt::FileSystem& files, const std::string& path) {
  const auto file = files.open(path, rt::OpenMode::read);
  if (!file) return std::unexpected(file.error());
  std::string text(auth::kKeySetBytesMax + 1, '\0');
  const Result<std::size_t> size = (*file)->read_at(0, std::as_writable_bytes(std::span(text)));
  if (!size) return std::unexpected(size.error());
  return text.substr(0, *size);
}

}  // namespace

IssuerKeys::IssuerKeys(const BrokerParts& parts, KeySources sources, const OAuthOptions& options)
    : loop_(parts.engine.loop()),
      workers_(parts.workers),
      log_(parts.log),
      failures_(parts.metrics.counter("weir_jwks_fetch_failures_total",
                                      "Failed attempts to read the keys of an issuer of tokens")),
      sources_(sources),
      options_(options),
      wake_(loop_),
      fetched_(loop_) {}

rt::Task<void> IssuerKeys::run() {
  Duration backoff{};
  while (!stopping_) {
    const MonoTime began = loop_.now();
    wanted_ = false;
    const Result<void> loaded = co_await load();
    if (!loaded) failures_.add();
    if (!loaded && !failing_ && !stopping_)
      log_.warn("jwks_unavailable", {{"error", loaded.error().message},
                                     {"keys_still_used", keys_->size()},
                                     {"advice", "check sasl.oauthbearer.jwks.endpoint.url"}});
    if (loaded && failing_) log_.info("jwks_available_again");
    failing_ = !loaded;
    last_began_ = began;
    fetched_.notify_all();

    backoff = loaded ? 0ms : std::clamp(2 * backoff, options_.backoff_min, options_.backoff_max);
    const MonoTime planned = loop_.now() + (loaded ? options_.refresh_interval : backoff);
    const auto due = [&] { return wanted_ ? std::min(planned, began + kKeyFetchGapMin) : planned; };
    while (!stopping_ && loop_.now() < due()) co_await wake_.wait_until(due());
  }
}

void IssuerKeys::stop() {
  stopping_ = true;
  wake_.notify_all();
  fetched_.notify_all();
}

rt::Task<bool> IssuerKeys::refresh(MonoTime deadline) {
  const MonoTime asked = loop_.now();
  while (last_began_ < asked) {
    wanted_ = true;
    wake_.notify_all();
    if (stopping_ || !co_await fetched_.wait_until(deadline)) co_return false;
  }
  co_return !failing_;
}

rt::Task<Result<std::string>> IssuerKeys::fetch() {
  if (options_.keys_file)
    co_return co_await rt::run_blocking(
        loop_, workers_, [this] { return read_file(*sources_.files, *options_.keys_file); });
  co_await rt::resume_on(sources_.web->loop());
  const Result<http::ClientResponse> answer =
      co_await sources_.web->send({.url = options_.keys_url,
                                   .headers = {{"Accept", "application/json"}},
                                   .response_bytes_max = auth::kKeySetBytesMax,
                                   .timeout = kKeyFetchMax});
  co_await rt::resume_on(loop_);
  if (!answer) co_return std::unexpected(answer.error());
  if (answer->status != kHttpOk)
    co_return fail(ErrorCode::unavailable, "HTTP status " + std::to_string(answer->status));
  co_return std::string(answer->text());
}

rt::Task<Result<void>> IssuerKeys::load() {
  Result<std::string> text = co_await fetch();
  if (!text) co_return std::unexpected(text.error());
  if (*text == text_ && !keys_->empty()) co_return Result<void>();
  Result<auth::KeySet> keys =
      co_await rt::run_blocking(loop_, workers_, [&text] { return auth::parse_key_set(*text); });
  if (!keys) co_return std::unexpected(keys.error());
  log_.info("jwks_loaded", {{"keys", keys->size()}});
  keys_ = std::make_shared<auth::KeySet>(std::move(*keys));
  text_ = std::move(*text);
  co_return Result<void>();
}

}  // namespace weir::broker

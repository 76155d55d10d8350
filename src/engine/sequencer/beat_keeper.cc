#include "engine/sequencer/beat_keeper.h"

#include "engine/sequencer/messages.h"

namespace weir::engine {

namespace {
constexpr Duration kBeatLateMax = 1s;
}  // namespace

BeatKeeper::BeatKeeper(SequencerParts parts, SequencerChoice& choice, const EntryTiming& timing)
    : parts_(parts),
      choice_(choice),
      timing_(timing),
      beat_(parts.options),
      struck_(parts.loop),
      scope_(parts.loop),
      length_(parts.metrics.gauge("weir_beat_milliseconds",
                                  "Length of the last beat that this broker gave")) {
  if (peers::Mesh* mesh = parts.roster.mesh())
    mesh->serve(peers::Kind::beat, std::bind_front(&BeatKeeper::on_ask, this));
}

void BeatKeeper::ask(const Flushed& flushed, Listener listener) {
  scope_.spawn(ask_and_tell(flushed, std::move(listener)));
}

rt::Task<void> BeatKeeper::ask_and_tell(Flushed flushed, Listener listener) {
  if (const std::optional<Incarnation> sequencer = choice_.other()) {
    const MonoTime deadline = parts_.loop.now() + beat_length_max(parts_.options) + kBeatLateMax;
    const Result<SharedBytes> answer = co_await parts_.roster.mesh()->call(
        *sequencer, peers::Kind::beat, encode_flushed(flushed), deadline);
    const Result<bool> is_inline = answer ? decode_flag(*answer) : std::unexpected(answer.error());
    if (is_inline) co_return listener(*is_inline);
    if (!stopping_) choice_.note_failure(*sequencer, is_inline.error().message);
    parts_.writer.wake();
  }
  listener(co_await own_beat(parts_.roster.self(), flushed));
}

rt::Task<Result<BytesChain>> BeatKeeper::on_ask(Incarnation from, SharedBytes bytes) {
  const Result<Flushed> flushed = decode_flushed(bytes);
  if (!flushed) co_return std::unexpected(flushed.error());
  if (const std::string_view why = choice_.inability(); !why.empty())
    co_return fail(ErrorCode::unavailable, std::string(why));
  co_return encode_flag(co_await own_beat(from, *flushed));
}

/// Whoever waits strikes the beat when it is due, so there are none while nobody has records.
rt::Task<bool> BeatKeeper::own_beat(Incarnation asker, Flushed flushed) {
  beat_.ask(asker, flushed, parts_.loop.now());
  const std::uint64_t last = beat_.count();
  while (beat_.count() == last && !stopping_) {
    const MonoTime now = parts_.loop.now();
    if (now < beat_.due()) {
      co_await struck_.wait_until(beat_.due());
      continue;
    }
    beat_.strike(now, timing_.rivals(now));
    length_.set(beat_.length() / 1ms);
    struck_.notify_all();
  }
  co_return beat_.is_inline();
}

void BeatKeeper::stop() {
  stopping_ = true;
  struck_.notify_all();
}

}  // namespace weir::engine

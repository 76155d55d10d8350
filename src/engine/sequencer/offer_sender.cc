#include "engine/sequencer/offer_sender.h"

#include <string>

#include "engine/sequencer/messages.h"

namespace weir::engine {

namespace {

/// A sequencer refuses by itself when its store hangs, so this limit is rarely reached. It comes on
/// top of the time for which the sequencer may hold an entry back.
constexpr Duration kAnswerWait = 1300ms;
/// An entry that the sequencer has folded arrives, or is read, within this time.
constexpr Duration kEntryWait = 1s;
constexpr Duration kHangCheck = 100ms;
constexpr int kMissesMax = 12;

}  // namespace

bool OfferSender::hand_on() {
  CommandQueue& queue = parts_.queue;
  // A registration proves the right to write, and an empty offer makes room in a full log.
  if (stopping_ || !parts_.writer.has_own_work() || queue.first().value == 1 ||
      queue.offers_are_empty())
    return false;
  const std::optional<Incarnation> to = choice_.other();
  // A broker that has lost the store cannot serve its clients. It must not stay registered through
  // vouchers that another one writes.
  if (!to || !parts_.follower.trouble().empty()) return false;
  const bool opens = !round_ || round_->to != *to || round_->at != parts_.follower.next();
  // An offer for a position that is taken would be sent in vain.
  if (opens && relay_.behind()) return true;
  if (opens) open_round(*to);
  Offer offer = queue.offer_after(round_->sent);
  if (offer.group.commands.empty()) return true;
  round_->sent += offer.group.commands.size();
  BytesChain message = encode_offer({parts_.writer.next_header(), std::move(offer), !opens});
  if (opens)
    scope_.spawn(await_answer(*round_, std::move(message)));
  else
    parts_.roster.mesh()->tell(*to, peers::Kind::offer, std::move(message));
  return true;
}

void OfferSender::open_round(Incarnation to) {
  misses_ = std::exchange(first_, parts_.queue.first()) == parts_.queue.first() ? misses_ + 1 : 0;
  if (misses_ >= kMissesMax) {
    misses_ = 0;
    choice_.note_neglect(to);
  }
  round_ = {.number = ++rounds_, .to = to, .at = parts_.follower.next()};
}

rt::Task<void> OfferSender::await_answer(Round round, BytesChain message) {
  Follower& follower = parts_.follower;
  const MonoTime deadline = parts_.loop.now() + kAnswerWait + 2 * beat_length_max(parts_.options);
  const Result<SharedBytes> answer = co_await parts_.roster.mesh()->call(
      round.to, peers::Kind::offer, std::move(message), deadline);
  const Result<Position> next = answer ? decode_position(*answer) : std::unexpected(answer.error());
  if (next) {
    relay_.heard_of(*next);
    const MonoTime give_up = parts_.loop.now() + kEntryWait;
    while (follower.next() <= round.at && !stopping_ && parts_.loop.now() < give_up)
      co_await follower.progress().wait_until(give_up);
  }
  // A call can fail before `hand_on` has returned, whose caller would then miss the wake-up.
  co_await rt::yield(parts_.loop);
  if (stopping_ || round.at < follower.next() || !round_ || round_->number != round.number)
    co_return;
  choice_.note_failure(round.to, next ? "its entry did not arrive" : next.error().message);
  round_.reset();
  parts_.writer.note_trying();
  parts_.writer.wake();
}

rt::Task<void> OfferSender::run() {
  while (!stopping_) {
    const bool handed_on = hand_on();
    // This broker's own create may turn out to hang, and nobody says so.
    if (!handed_on && parts_.writer.has_own_work() && choice_.applies())
      co_await parts_.writer.woken().wait_until(parts_.loop.now() + kHangCheck);
    else
      co_await parts_.writer.woken().wait();  // No deadline: commands, folds and `stop` notify.
  }
}

void OfferSender::stop() {
  stopping_ = true;
  parts_.writer.wake();
  parts_.follower.progress().notify_all();
}

}  // namespace weir::engine

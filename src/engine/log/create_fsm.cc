#include "engine/log/create_fsm.h"

#include <utility>

#include "base/ensure.h"

namespace weir::engine {

CreateFsm::Action CreateFsm::step(const Event& event) {
  ENSURE(last_ != Action::finish);
  last_ = next(event);
  return last_;
}

CreateFsm::Action CreateFsm::next(const Event& event) {
  switch (last_) {
    case Action::create: return after_create(event);
    case Action::read_entry: return after_read(event);
    case Action::confirm: return after_confirm(event);
    case Action::renew_proof: return Action::fold_written;
    case Action::fold_written:
    case Action::fold_read: return after_fold(event);
    case Action::prove_barriers: return finish(true);
    case Action::release_offer: return Action::make_room;
    case Action::read_floor:
      return event.answer == Answer::below_floor ? Action::note_truncated : Action::check_tail;
    case Action::note_truncated: return refused_ ? Action::check_tail : Action::finish;
    case Action::make_room:
    case Action::check_tail:
    case Action::halt:
    case Action::finish: break;
  }
  return Action::finish;
}

CreateFsm::Action CreateFsm::after_create(const Event& event) {
  if (event.answer == Answer::won) {
    to_confirm_ = Answer::won;
    return Action::confirm;
  }
  // The fold has already shown what became of the commands.
  if (event.folded != Folded::not_yet) return finish(true);
  return event.answer ? Action::read_entry : after_refusal(event.answer.error());
}

CreateFsm::Action CreateFsm::after_refusal(const Error& error) {
  refused_ = true;
  result_ = std::unexpected(error);
  if (error.is(ErrorCode::too_large) || error.is(ErrorCode::out_of_space))
    return log_ == Log::local ? Action::release_offer : Action::make_room;
  // The position lies below the floor, or beyond the end of a log that was rolled back.
  if (error.is(ErrorCode::precondition)) return Action::read_floor;
  return error.is(ErrorCode::not_found) ? Action::halt : Action::finish;
}

CreateFsm::Action CreateFsm::after_read(const Event& event) {
  if (event.answer) {
    to_confirm_ = *event.answer;
    return Action::confirm;
  }
  const Error& error = event.answer.error();
  result_ = std::unexpected(error);
  if (error.is(ErrorCode::precondition)) return Action::note_truncated;
  return error.is(ErrorCode::not_found) ? Action::halt : Action::finish;
}

CreateFsm::Action CreateFsm::after_confirm(const Event& event) {
  if (!event.answer) return finish(std::unexpected(event.answer.error()));
  if (to_confirm_ == Answer::won)
    return event.folded == Folded::not_yet ? Action::renew_proof : Action::fold_written;
  return to_confirm_ == Answer::found ? Action::fold_read : finish(false);
}

CreateFsm::Action CreateFsm::after_fold(const Event& event) {
  if (!event.answer) return finish(std::unexpected(event.answer.error()));
  if (last_ == Action::fold_written && event.folded == Folded::ours_last)
    return Action::prove_barriers;
  return finish(true);
}

CreateFsm::Action CreateFsm::finish(Result<bool> result) {
  result_ = std::move(result);
  return Action::finish;
}

}  // namespace weir::engine

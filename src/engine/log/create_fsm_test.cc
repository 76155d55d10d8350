// The usual ways through a create step by step, then its rules on every possible way.
#include "engine/log/create_fsm.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace weir::engine {
namespace {

using Action = CreateFsm::Action;
using Answer = CreateFsm::Answer;
using Folded = CreateFsm::Folded;
using Log = CreateFsm::Log;
using enum CreateFsm::Action;
using enum CreateFsm::Answer;
using enum CreateFsm::Folded;

TEST(CreateFsm, a_win_is_confirmed_and_folded_from_memory) {
  CreateFsm fsm(Log::remote);
  ASSERT_EQ(fsm.step({won}), confirm);
  ASSERT_EQ(fsm.step({done}), renew_proof);
  ASSERT_EQ(fsm.step({done}), fold_written);
  ASSERT_EQ(fsm.step({done, ours_last}), prove_barriers);
  ASSERT_EQ(fsm.step({done, ours_last}), finish);
  EXPECT_TRUE(fsm.result().value());
}

TEST(CreateFsm, a_lost_create_folds_the_entry_of_the_winner) {
  CreateFsm fsm(Log::remote);
  ASSERT_EQ(fsm.step({exists}), read_entry);
  ASSERT_EQ(fsm.step({found}), confirm);
  ASSERT_EQ(fsm.step({done}), fold_read);
  ASSERT_EQ(fsm.step({done, other_last}), finish);
  EXPECT_TRUE(fsm.result().value());
}

TEST(CreateFsm, an_unclear_create_stays_open_while_the_position_is_empty) {
  CreateFsm fsm(Log::remote);
  ASSERT_EQ(fsm.step({unclear}), read_entry);
  ASSERT_EQ(fsm.step({absent}), confirm);
  ASSERT_EQ(fsm.step({done}), finish);
  EXPECT_FALSE(fsm.result().value());
}

TEST(CreateFsm, a_full_disk_frees_the_commands_before_room_is_made) {
  CreateFsm fsm(Log::local);
  ASSERT_EQ(fsm.step({fail(ErrorCode::out_of_space, "full")}), release_offer);
  ASSERT_EQ(fsm.step({done}), make_room);
  ASSERT_FALSE(fsm.result());
  EXPECT_EQ(fsm.result().error().message, "full");
  EXPECT_EQ(fsm.step({done}), finish);
}

/// One way from the create to the end, with the event that followed each action.
struct Path {
  Log log = Log::local;
  std::map<Action, CreateFsm::Event> events;
  Result<void> first_error;
  Result<bool> result;
  std::string trace;

  bool did(Action action) const { return events.contains(action); }
  bool got(Action action, Answer answer) const {
    return did(action) && events.at(action).answer == answer;
  }
  bool got(Action action, ErrorCode code) const {
    return did(action) && !events.at(action).answer && events.at(action).answer.error().is(code);
  }
  bool saw(Action action, Folded folded) const {
    return did(action) && events.at(action).folded == folded;
  }
  bool refused(ErrorCode code) const { return got(create, code) && saw(create, not_yet); }
};

std::vector<Result<Answer>> answers_to(Action action) {
  std::vector<Result<Answer>> answers;
  switch (action) {
    case create: answers = {won, exists, unclear}; break;
    case read_entry: answers = {found, absent}; break;
    case read_floor: answers = {done, below_floor}; break;
    case confirm:
    case fold_written:
    case fold_read: answers = {done}; break;
    default: return {done};
  }
  for (int code = 0; code <= std::to_underlying(ErrorCode::internal); ++code)
    answers.emplace_back(fail(static_cast<ErrorCode>(code), ""));
  return answers;
}

std::string trace_of(Action action, const CreateFsm::Event& event) {
  auto number = [](auto value) { return std::to_string(std::to_underlying(value)); };
  return "action " + number(action) + ", folded " + number(event.folded) + ", answer " +
         (event.answer ? number(*event.answer) : describe(event.answer.error())) + "\n";
}

void explore(const CreateFsm& fsm, Action action, const Path& path, std::vector<Path>& paths) {
  if (action == finish) {
    paths.emplace_back(path).result = fsm.result();
    return;
  }
  ASSERT_FALSE(path.did(action)) << "an action is repeated after\n" << path.trace;
  for (const Result<Answer>& answer : answers_to(action)) {
    for (Folded folded : {not_yet, ours_last, other_last}) {
      const CreateFsm::Event event{answer, folded};
      Path longer = path;
      longer.events.emplace(action, event);
      longer.trace += trace_of(action, event);
      if (!answer && path.first_error) longer.first_error = std::unexpected(answer.error());
      CreateFsm copy = fsm;
      const Action next = copy.step(event);
      explore(copy, next, longer, paths);
    }
  }
}

class CreateFsmPaths : public ::testing::Test {
 protected:
  CreateFsmPaths() {
    for (Log log : {Log::local, Log::remote}) explore(CreateFsm(log), create, {.log = log}, paths_);
  }
  /// Expects the action on all paths that meet the condition, and on no others.
  void expect_exactly_when(Action action, bool (*condition)(const Path&)) const {
    EXPECT_TRUE(std::ranges::any_of(paths_, condition));
    for (const Path& path : paths_) ASSERT_EQ(path.did(action), condition(path)) << path.trace;
  }

  std::vector<Path> paths_;
};

TEST_F(CreateFsmPaths, a_lost_or_unclear_position_is_read_unless_it_is_folded) {
  expect_exactly_when(read_entry, [](const Path& path) {
    return (path.got(create, exists) || path.got(create, unclear)) && path.saw(create, not_yet);
  });
}

TEST_F(CreateFsmPaths, every_win_entry_and_absence_is_confirmed) {
  expect_exactly_when(confirm, [](const Path& path) {
    return path.got(create, won) || path.got(read_entry, found) || path.got(read_entry, absent);
  });
}

TEST_F(CreateFsmPaths, only_what_is_confirmed_is_folded) {
  expect_exactly_when(fold_written, [](const Path& path) {
    return path.got(create, won) && path.got(confirm, done);
  });
  expect_exactly_when(fold_read, [](const Path& path) {
    return path.got(read_entry, found) && path.got(confirm, done);
  });
}

TEST_F(CreateFsmPaths, only_the_win_of_an_unfolded_position_renews_the_proof) {
  expect_exactly_when(renew_proof, [](const Path& path) {
    return path.got(create, won) && path.got(confirm, done) && path.saw(confirm, not_yet);
  });
}

TEST_F(CreateFsmPaths, only_a_win_that_the_fold_has_taken_proves_barriers) {
  expect_exactly_when(prove_barriers, [](const Path& path) {
    return path.got(fold_written, done) && path.saw(fold_written, ours_last);
  });
}

TEST_F(CreateFsmPaths, room_is_made_when_the_entry_does_not_fit) {
  expect_exactly_when(make_room, [](const Path& path) {
    return path.refused(ErrorCode::too_large) || path.refused(ErrorCode::out_of_space);
  });
}

TEST_F(CreateFsmPaths, only_the_refusal_of_a_local_log_frees_commands) {
  expect_exactly_when(release_offer, [](const Path& path) {
    return path.did(make_room) && path.log == Log::local;
  });
}

TEST_F(CreateFsmPaths, a_position_outside_the_log_has_floor_and_tail_checked) {
  for (Action action : {read_floor, check_tail})
    expect_exactly_when(action,
                        [](const Path& path) { return path.refused(ErrorCode::precondition); });
}

TEST_F(CreateFsmPaths, truncation_is_noted_when_the_floor_has_passed_the_position) {
  expect_exactly_when(note_truncated, [](const Path& path) {
    return path.got(read_floor, below_floor) || path.got(read_entry, ErrorCode::precondition);
  });
}

TEST_F(CreateFsmPaths, a_log_that_is_gone_halts_the_engine) {
  expect_exactly_when(halt, [](const Path& path) {
    return path.refused(ErrorCode::not_found) || path.got(read_entry, ErrorCode::not_found);
  });
}

TEST_F(CreateFsmPaths, the_result_is_the_first_error_or_whether_the_position_is_folded) {
  for (const Path& path : paths_) {
    const bool overtaken = !path.got(create, won) && !path.saw(create, not_yet);
    ASSERT_EQ(path.result.has_value(), overtaken || path.first_error.has_value()) << path.trace;
    if (path.result)
      ASSERT_EQ(*path.result, !path.got(read_entry, absent)) << path.trace;
    else
      ASSERT_EQ(path.result.error().code, path.first_error.error().code) << path.trace;
  }
}

}  // namespace
}  // namespace weir::engine

// A wait that takes long says what it is for; silence looks like a hang.
//
// Tests: group_commands_test.cc.
#pragma once

#include <functional>
#include <string>

#include "cli/limits.h"
#include "cli/session.h"
#include "rt/event.h"
#include "rt/scope.h"

namespace weir::cli {

/// Watches one wait. The session outlives the note.
class SlowNote {
 public:
  /// `sentence` is asked when the wait has become long.
  SlowNote(Session& session, std::function<std::string()> sentence)
      : session_(session), sentence_(std::move(sentence)), changed_(session.cluster.loop()) {}

  template <class T>
  rt::Task<T> during(rt::Task<T> work) {
    rt::Scope scope(session_.cluster.loop());
    scope.spawn(watch());
    T result = co_await std::move(work);
    done_ = true;
    changed_.notify_all();
    co_await scope.join();
    co_return result;
  }

 private:
  rt::Task<void> watch() {
    if (!done_) (void)co_await changed_.wait_until(session_.cluster.loop().now() + kSilenceMax);
    if (!done_) session_.note(sentence_());
  }

  Session& session_;
  std::function<std::string()> sentence_;
  rt::Event changed_;
  bool done_ = false;
};

}  // namespace weir::cli

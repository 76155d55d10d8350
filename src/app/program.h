// Program: which commands `weir` has, and which one a command line means.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "app/load_settings.h"
#include "cli/bucket_session.h"
#include "cli/console.h"
#include "cli/pair_commands.h"
#include "cli/perf_commands.h"
#include "cli/session.h"

namespace weir::app {

/// What a command line asks for.
struct Invocation {
  enum class Kind : unsigned char {
    print,    // print `text` and end with `status`
    broker,   // run a broker or a gateway with `settings`
    cluster,  // run `command` with `settings` and `names`
    bucket,   // run `bucket_command` with `settings` and `names`
    perf,     // run `perf_command` with `settings` and `names`
    pair,     // run `pair_command` with `settings` and `names`
    cost,     // run `weir cost` with `settings`
    user,     // run `weir user create --store` with `settings` and `names`
  };
  Kind kind = Kind::print;
  cli::ExitStatus status = cli::ExitStatus::success;
  /// The text goes to standard output, or to standard error when the status is not success.
  std::string text;
  /// These whole lines go to standard error, whatever else is done.
  std::string warning;
  const cli::Command* command = nullptr;
  const cli::BucketCommand* bucket_command = nullptr;
  const cli::PerfCommand* perf_command = nullptr;
  const cli::PairCommand* pair_command = nullptr;
  std::optional<cli::Settings> settings;
  std::vector<std::string> names;
};

class Program {
 public:
  Program();
  Program(const Program&) = delete;
  Program& operator=(const Program&) = delete;

  /// Never fails: whatever the words are, there is something to do or to say.
  Invocation parse(const std::vector<std::string>& words, const ProcessInputs& inputs) const;

 private:
  Invocation parse_command(const cli::CommandSpec& spec, std::span<const std::string> words,
                           const ProcessInputs& inputs) const;
  Invocation complete(const cli::CommandSpec& spec, const std::vector<std::string>& names) const;
  Invocation unknown_command(const std::vector<std::string>& words, std::size_t columns) const;
  /// Answers `weir help` and, for example, `weir help topic create`.
  Invocation help(const std::vector<std::string>& words, std::size_t columns) const;
  /// The commands whose first word is this.
  std::vector<const cli::CommandSpec*> below(std::string_view first) const;
  /// Warns of unknown variables that look like ours; most are spelling mistakes.
  std::string warn_of_variables(const ProcessInputs& inputs) const;

  std::vector<cli::Command> commands_;
  std::vector<cli::BucketCommand> bucket_commands_;
  std::vector<cli::PerfCommand> perf_commands_;
  std::vector<cli::PairCommand> pair_commands_;
  /// Lists all commands, the broker first, for help and completion.
  std::vector<const cli::CommandSpec*> specs_;
};

}  // namespace weir::app

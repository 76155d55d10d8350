// Turns a command line into the settings and names that the command would get.
#pragma once

#include <string>
#include <vector>

#include "cli/session.h"

namespace weir::cli {

/// The words must be a valid command line.
class Typed {
 public:
  explicit Typed(const std::vector<std::string>& words, const Environment& environment = {})
      : commands_(cluster_commands()) {
    std::vector<const CommandSpec*> specs;
    specs.reserve(commands_.size());
    for (const Command& command : commands_) specs.push_back(&command.spec);
    const FoundCommand found = find_command(specs, words);
    arguments_ = parse_arguments(*found.command, std::span(words).subspan(found.words)).value();
    settings_.emplace(resolve_settings(*found.command, {arguments_, environment, {}, {}}).value());
  }
  const Settings& settings() const { return *settings_; }
  const std::vector<std::string>& names() const { return arguments_.positionals; }

 private:
  std::vector<Command> commands_;
  Arguments arguments_;
  std::optional<Settings> settings_;
};

}  // namespace weir::cli

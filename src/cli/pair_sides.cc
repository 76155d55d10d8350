// The options of the two sides, which are made from those for one cluster.
#include <algorithm>
#include <array>
#include <deque>

#include "cli/pair_commands.h"
#include "cli/security/remedies.h"
#include "mirror/side.h"

namespace weir::cli {
namespace {

constexpr std::array kSides = {PairSide::source, PairSide::target};

std::string prefix_of(PairSide side) { return side == PairSide::source ? "source-" : "target-"; }

bool is_per_side(const OptionSpec& option) {
  return option.name != "bootstrap" && option.name != "output" && option.name != "timeout";
}

void replace_all(std::string& text, std::string_view old, const std::string& fresh) {
  for (std::size_t at = text.find(old); at != std::string::npos;
       at = text.find(old, at + fresh.size()))
    text.replace(at, old.size(), fresh);
}

std::string help_of(const OptionSpec& option, PairSide side) {
  std::string help = for_side(option.help, side);
  // These always stand on the command line.
  replace_all(help, "addresses, ", "");
  return help;
}

/// Owns the texts that the options point to.
struct SideOptions {
  std::deque<std::string> texts;
  std::vector<OptionSpec> options;

  SideOptions() {
    for (const PairSide side : kSides)
      for (OptionSpec option : cluster_options()) {
        if (!is_per_side(option)) continue;
        option.name = texts.emplace_back(prefix_of(side) + std::string(option.name));
        option.help = texts.emplace_back(help_of(option, side));
        option.fallback_note = texts.emplace_back(for_side(option.fallback_note, side));
        options.push_back(option);
      }
  }
};

}  // namespace

std::span<const OptionSpec> pair_options() {
  static const SideOptions kAll;
  return kAll.options;
}

Settings side_settings(const Settings& settings, PairSide side, const std::string& addresses) {
  static const CommandSpec kOneCluster{.common = cluster_options()};
  Settings out(kOneCluster);
  for (const OptionSpec& option : cluster_options())
    if (is_per_side(option))
      out.set(option.name, settings.all(prefix_of(side) + std::string(option.name)));
  out.set("bootstrap", {{addresses, side == PairSide::source ? "SOURCE" : "TARGET"}});
  return out;
}

std::string for_side(std::string_view message, PairSide side) {
  std::string text(message);
  for (const char* start : {"tls", "user", "password", "sasl-mechanism", "command-config"})
    replace_all(text, std::string("--") + start, "--" + prefix_of(side) + start);
  const std::string word = side == PairSide::source ? "SOURCE" : "TARGET";
  replace_all(text, "WEIR_PASSWORD", "WEIR_" + word + "_PASSWORD");
  replace_all(text, "--bootstrap", word);
  return text;
}

void note_pair_error(const Session& session, const client::Cluster& target, const Error& error) {
  if (error.is(ErrorCode::cancelled)) return;
  std::string line = error.message;
  const bool of_target = line.starts_with(mirror::kTarget);
  if (line.ends_with('.')) line.pop_back();
  if (of_target || line.starts_with(mirror::kSource)) {
    const PairSide side = of_target ? PairSide::target : PairSide::source;
    const client::Cluster& cluster = of_target ? target : session.cluster;
    std::string_view next = next_step(error, cluster.has_answered(), {});
    const std::string user = prefix_of(side) + "user";
    if (const auto& credentials = cluster.options().credentials;
        credentials &&
        (!session.settings.has(user) || session.settings.text(user) != credentials->user))
      next = remedy_in_file(error).value_or(next);
    if (!next.empty()) line.append("; ").append(for_side(next, side));
  }
  session.note(line);
}

mirror::Selection selection_of(const Settings& settings, std::string_view option) {
  mirror::Selection selection;
  for (const Setting& each : settings.all(option)) selection.included.push_back(each.text);
  for (const Setting& each : settings.all("exclude-" + std::string(option)))
    selection.excluded.push_back(each.text);
  return selection;
}

}  // namespace weir::cli

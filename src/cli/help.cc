#include "cli/help.h"

#include <algorithm>
#include <vector>

#include "base/version.h"

namespace weir::cli {
namespace {

constexpr std::size_t kColumnsMin = 40;
constexpr std::size_t kColumnsMax = 100;

constexpr std::string_view kAbout =
    "weir is a Kafka-compatible broker whose only durable state is an object store. Without a "
    "command it runs a broker.";
constexpr std::string_view kExitStatus =
    "0 done; 1 the cluster, the store or the system did not do it, or something was found wrong; 2 "
    "the command line, a variable or a file of options is wrong.";

std::vector<std::string_view> split(std::string_view text, char separator) {
  std::vector<std::string_view> parts;
  while (!text.empty()) {
    parts.push_back(text.substr(0, text.find(separator)));
    text.remove_prefix(std::min(parts.back().size() + 1, text.size()));
  }
  return parts;
}

std::string usage_of(const CommandSpec& command) {
  std::string out = "weir " + std::string(command.path);
  if (!command.positionals.empty()) out.append(" ").append(command.positionals);
  return out + " [OPTION…]";
}

std::string title_of(const OptionSpec& option) {
  std::string out = option.letter != 0 ? std::string{'-', option.letter, ',', ' '} : "";
  out.append("--").append(option.name);
  if (option.kind != OptionKind::flag) out.append(" ").append(option.value_name);
  return out;
}

std::string text_of(const OptionSpec& option) {
  std::string text(option.help);
  if (option.repeat != Repeat::last) text.append(" May be repeated.");
  std::string_view fallback = option.fallback.empty() ? option.fallback_note : option.fallback;
  if (!fallback.empty() && option.kind != OptionKind::flag)
    text.append(" Default: ").append(fallback).append(".");
  if (option.from_environment) text.append(" [").append(environment_name(option)).append("]");
  return text;
}

/// Text for a terminal of some width.
class Page {
 public:
  explicit Page(std::size_t columns) : columns_(std::clamp(columns, kColumnsMin, kColumnsMax)) {}

  void line(std::string_view text = {}) { out_.append(text).append("\n"); }

  /// Adds text broken at spaces, after `lead` in the first line and as many spaces in the others.
  void wrapped(std::string_view text, const std::string& lead = {}) {
    std::string row = lead;
    for (std::string_view word : split(text, ' ')) {
      if (row.size() > lead.size() && row.size() + 1 + word.size() > columns_) {
        line(row);
        row.assign(lead.size(), ' ');
      }
      row.append(row.size() > lead.size() ? " " : "").append(word);
    }
    line(row);
  }

  /// Lines flow together, but for empty and indented ones.
  void paragraphs(std::string_view text) {
    std::string flowing;
    for (std::string_view row : split(text, '\n')) {
      if (!row.empty() && !row.starts_with(' ')) {
        flowing.append(row).append(" ");
        continue;
      }
      if (!flowing.empty()) wrapped(flowing);
      flowing.clear();
      line(row);
    }
    if (!flowing.empty()) wrapped(flowing);
  }

  void options(std::string_view title, std::span<const OptionSpec> table) {
    if (!table.empty()) line(title);
    for (const OptionSpec& option : table) {
      line("  " + title_of(option));
      wrapped(text_of(option), "        ");
    }
  }

  void commands(std::span<const CommandSpec* const> all) {
    std::size_t width = 0;
    for (const CommandSpec* command : all) width = std::max(width, command->path.size());
    line("\ncommands:");
    for (const CommandSpec* command : all)
      wrapped(command->summary,
              "  " + std::string(command->path).append(width - command->path.size() + 2, ' '));
    line();
  }

  /// Adds examples, which are never wrapped, so that they can be copied.
  void examples(std::string_view text) {
    if (!text.empty()) line("\nexamples:");
    for (std::string_view row : split(text, '\n')) line("  " + std::string(row));
  }

  const std::string& text() const { return out_; }

 private:
  std::size_t columns_;
  std::string out_;
};

/// Escapes whole lines, so that roff takes nothing in them for a request.
std::string roff(std::string_view text) {
  std::string out;
  for (std::string_view row : split(text, '\n')) {
    out.append(row.empty() ? ".sp" : "\\&");
    for (char c : row) {
      switch (c) {
        case '\\': out.append("\\e"); break;
        case '-': out.append("\\-"); break;
        case '\'': out.append("\\(aq"); break;
        case '`': out.append("\\(ga"); break;
        default: out.push_back(c);
      }
    }
    out.push_back('\n');
  }
  return out;
}

}  // namespace

std::string command_help(const CommandSpec& command, std::size_t columns) {
  Page page(columns);
  page.wrapped(usage_of(command), "usage: ");
  page.line();
  page.wrapped(command.summary);
  if (!command.description.empty()) page.line();
  page.paragraphs(command.description);
  page.options("\noptions:", command.options);
  page.options("\ncommon options:", command.common);
  page.line("\n  -h, --help\n        Show this text.");
  page.examples(command.examples);
  return page.text();
}

std::string group_help(std::string_view word, std::span<const CommandSpec* const> commands,
                       std::size_t columns) {
  Page page(columns);
  page.line("usage: weir " + std::string(word) + " COMMAND [OPTION…]");
  page.commands(commands);
  page.wrapped("`weir " + std::string(word) + " COMMAND --help` explains a command.");
  return page.text();
}

std::string program_help(std::span<const CommandSpec* const> commands, std::size_t columns) {
  Page page(columns);
  page.line("usage: weir [COMMAND] [OPTION…]\n");
  page.wrapped(kAbout);
  page.commands(commands);
  page.wrapped("`weir COMMAND --help` explains a command; `weir --version` names the version.");
  page.line();
  page.wrapped(kExitStatus, "exit status: ");
  page.examples(
      "weir                                      run a broker on localhost:9092\n"
      "weir topic create orders --partitions 6   create a topic\n"
      "echo hello | weir produce orders          send a record\n"
      "weir consume orders                       print all records");
  return page.text();
}

std::string manual_page(std::span<const CommandSpec* const> commands) {
  std::string out = ".\\\" -*- coding: UTF-8 -*-\n.TH WEIR 1 \"\" \"weir " +
                    std::string(version()) + "\"\n.nh\n.ad l\n";
  out += ".SH NAME\nweir \\- Kafka-compatible broker on an object store\n";
  out += ".SH SYNOPSIS\nweir [COMMAND] [OPTION…]\n.SH DESCRIPTION\n" + roff(kAbout);
  out += ".SH COMMANDS\n";
  for (const CommandSpec* command : commands) {
    out += ".SS " + roff(usage_of(*command)) + roff(command->summary) + roff(command->description);
    for (const OptionSpec* option : command->all_options())
      out += ".TP\n.B " + roff(title_of(*option)) + roff(text_of(*option));
    out += ".PP\n.EX\n" + roff(command->examples) + ".EE\n";
  }
  return out + ".SH EXIT STATUS\n" + roff(kExitStatus);
}

}  // namespace weir::cli

#include "broker/sign_in/jaas.h"

#include <string>

namespace weir::broker {
namespace {

constexpr std::string_view kOptionPrefix = "user_";
constexpr std::string_view kBlanks = " \t\r\n";

/// Takes the next word off the front. A quoted text, a '=' and a ';' are words of their own.
std::string_view take_word(std::string_view& rest) {
  while (!rest.empty() && kBlanks.contains(rest.front())) rest.remove_prefix(1);
  if (rest.empty()) return {};
  std::size_t size = 1;
  if (const char first = rest.front(); first == '"' || first == '\'') {
    while (size < rest.size() && rest[size] != first) size += rest[size] == '\\' ? 2 : 1;
    ++size;
  } else if (first != '=' && first != ';') {
    size = rest.find_first_of(" \t\r\n=;");
  }
  const std::string_view word = rest.substr(0, size);
  rest.remove_prefix(word.size());
  return word;
}

}  // namespace

Result<void> refuse_jaas_users(std::string_view jaas) {
  std::string commands;
  for (std::string_view before; !jaas.empty();) {
    const std::string_view word = take_word(jaas);
    if (word == "=") {
      take_word(jaas);
      if (before.size() > 2 && before.front() == '"') before = before.substr(1, before.size() - 2);
      if (before.starts_with(kOptionPrefix))
        commands += "; weir user create " + std::string(before.substr(kOptionPrefix.size()));
    }
    before = word;
  }
  if (commands.empty()) return {};
  return fail(ErrorCode::invalid_argument,
              "sasl.jaas.config lists users, but weir keeps them in the cluster. Leave the option "
              "out, and run this once (with --store URL while no broker runs): " +
                  commands.substr(2));
}

}  // namespace weir::broker

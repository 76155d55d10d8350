#include "auth/credential.h"

#include <utility>

#include "auth/fields.h"
#include "auth/saslprep.h"
#include "base/units.h"

namespace weir::auth {
namespace {

constexpr std::size_t kFormsMax = 2;

std::unexpected<Error> invalid(std::string why) {
  return fail(ErrorCode::invalid_argument, std::move(why));
}

Result<void> check_salting(const Salting& salting) {
  if (salting.iterations < kIterationsMin) return invalid("Too few iterations");
  if (salting.iterations > kIterationsMax) return invalid("Too many iterations");
  if (salting.salt.empty() || salting.salt.size() > kSaltBytesMax)
    return invalid("A salt must have 1 to " + std::to_string(kSaltBytesMax) + " bytes");
  return {};
}

bool holds_forms(std::string_view text, std::size_t form_bytes) {
  return text.size() == form_bytes || text.size() == kFormsMax * form_bytes;
}

}  // namespace

Result<void> check_user_name(std::string_view user) {
  if (user.empty()) return invalid("Username must not be empty");
  if (user.size() > kUserBytesMax)
    return invalid("Username must not be longer than " + std::to_string(kUserBytesMax) + " bytes");
  if (user.contains('\0')) return invalid("Username must not contain a zero byte");
  return {};
}

Result<void> check_new_password(const Secret& password) {
  if (password.empty() || password.reveal().size() > kPasswordBytesMax)
    return invalid("A password must have 1 to " + std::to_string(kPasswordBytesMax) + " bytes");
  return {};
}

Result<Secret> salt_password(const Salting& salting, const Secret& password) {
  WEIR_TRY(check_salting(salting));
  WEIR_TRY(check_new_password(password));
  std::vector<Secret> forms{password};
  // A password of nothing but ignorable characters must not let the empty one in.
  if (std::optional<Secret> normal = saslprep(password);
      normal && !normal->empty() && *normal != password)
    forms.push_back(std::move(*normal));
  std::string salted;
  for (const Secret& form : forms) {
    const Result<std::string> key = pbkdf2(salting.mechanism, {.password = as_bytes(form.reveal()),
                                                               .salt = as_bytes(salting.salt),
                                                               .iterations = salting.iterations});
    if (!key) return std::unexpected(key.error());
    salted += *key;
  }
  return Secret(std::move(salted));
}

Result<Credential> credential_of_salted(Salting salting, const Secret& salted_password) {
  WEIR_TRY(check_salting(salting));
  const ScramMechanism mechanism = salting.mechanism;
  const std::size_t size = digest_bytes(mechanism);
  if (!holds_forms(salted_password.reveal(), size))
    return invalid("A salted password of " + std::string(to_string(mechanism)) + " must have " +
                   std::to_string(size) + " bytes");
  Credential credential{.salting = std::move(salting)};
  for (std::string_view rest = salted_password.reveal(); !rest.empty(); rest.remove_prefix(size))
    credential.keys.push_back(keys_of(mechanism, rest.substr(0, size)));
  return credential;
}

Result<Credential> credential_of_password(Salting salting, const Secret& password) {
  const Result<Secret> salted = salt_password(salting, password);
  if (!salted) return std::unexpected(salted.error());
  return credential_of_salted(std::move(salting), *salted);
}

bool password_matches(const Credential& credential, const Secret& password) {
  const Result<Credential> offered = credential_of_password(credential.salting, password);
  if (!offered) return false;
  bool matches = false;
  for (const ScramKeys& known : credential.keys)
    for (const ScramKeys& keys : offered->keys)
      matches |= crypto::equal_in_constant_time(as_bytes(known.stored.reveal()),
                                                as_bytes(keys.stored.reveal()));
  return matches;
}

Secret client_key_of(ScramMechanism mechanism, std::string_view salted_password) {
  return Secret(
      hmac(mechanism, {.key = as_bytes(salted_password), .message = as_bytes("Client Key")}));
}

ScramKeys keys_of(ScramMechanism mechanism, std::string_view salted_password) {
  return {.stored = Secret(digest(mechanism, client_key_of(mechanism, salted_password).reveal())),
          .server = Secret(hmac(
              mechanism, {.key = as_bytes(salted_password), .message = as_bytes("Server Key")}))};
}

std::string credential_key(CredentialName name) {
  return join_fields({name.user, std::to_string(std::to_underlying(name.mechanism))});
}

std::string credential_value(const Credential& credential) {
  std::string keys;
  for (const ScramKeys& form : credential.keys) keys += form.stored.reveal() + form.server.reveal();
  return join_fields({std::to_string(credential.serial),
                      std::to_string(credential.salting.iterations), credential.salting.salt,
                      keys});
}

std::optional<CredentialName> parse_credential_key(std::string_view key) {
  const auto fields = fields_of<2>(key);
  if (!fields || !check_user_name((*fields)[0])) return std::nullopt;
  for (const ScramMechanism mechanism : kScramMechanisms)
    if ((*fields)[1] == std::to_string(std::to_underlying(mechanism)))
      return CredentialName{.user = (*fields)[0], .mechanism = mechanism};
  return std::nullopt;
}

std::optional<Credential> parse_credential(ScramMechanism mechanism, std::string_view value) {
  const auto fields = fields_of<4>(value);
  if (!fields) return std::nullopt;
  auto [serial_text, iterations_text, salt, keys] = *fields;
  const std::int64_t serial = parse_integer(serial_text).value_or(-1);
  const std::int64_t iterations = parse_integer(iterations_text).value_or(-1);
  const std::size_t size = digest_bytes(mechanism);
  if (serial < 0 || !std::in_range<std::uint32_t>(iterations) || !holds_forms(keys, 2 * size))
    return std::nullopt;
  Credential credential{.salting = {.mechanism = mechanism,
                                    .salt = std::string(salt),
                                    .iterations = static_cast<std::uint32_t>(iterations)},
                        .serial = static_cast<std::uint64_t>(serial)};
  if (!check_salting(credential.salting)) return std::nullopt;
  for (; !keys.empty(); keys.remove_prefix(2 * size))
    credential.keys.push_back({.stored = Secret(std::string(keys.substr(0, size))),
                               .server = Secret(std::string(keys.substr(size, size)))});
  return credential;
}

}  // namespace weir::auth

// Quotas as they are set, stored and listed (KIP-546; docs/formats/security.md).
//
// A quota is one number of one kind for one entity. quota_rules.h finds the quota of a client.
// Tests: quota_test.cc, quota_golden_test.cc.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace weir::auth {

/// Two names of this length fit the key of a record.
inline constexpr std::size_t kQuotaNameBytesMax = 960;

/// All are amounts per second. The names are Kafka's, except for `request_rate`.
enum class QuotaKind : std::uint8_t {
  producer_byte_rate,
  consumer_byte_rate,
  /// Hundredths of a second of one thread.
  request_percentage,
  request_rate,
  /// Partitions that are created or deleted.
  controller_mutation_rate,
  /// Addresses have only this kind, and only they have it.
  connection_creation_rate,
};
inline constexpr std::size_t kQuotaKinds = 6;

std::string_view to_string(QuotaKind kind);
std::optional<QuotaKind> quota_kind_of(std::string_view name);

struct EntityPart {
  enum class Form : std::uint8_t { absent, by_default, named };
  Form form = Form::absent;
  std::string name;

  bool is_present() const { return form != Form::absent; }
  friend auto operator<=>(const EntityPart&, const EntityPart&) = default;
};

/// A user, a client id, both, or an address.
struct QuotaEntity {
  EntityPart user;
  EntityPart client_id;
  EntityPart ip;

  friend auto operator<=>(const QuotaEntity&, const QuotaEntity&) = default;
};

/// A part of an entity as requests and answers spell it. Without a name it is the default.
struct EntityField {
  std::string type;
  std::optional<std::string> name;
};

/// Errors: invalid_argument, with a sentence for the client.
Result<QuotaEntity> make_entity(std::span<const EntityField> fields);
std::vector<EntityField> fields_of(const QuotaEntity& entity);
/// Gives a text such as "user=bob,client-id=<default>".
std::string to_string(const QuotaEntity& entity);

struct QuotaId {
  QuotaEntity entity;
  QuotaKind kind{};

  friend auto operator<=>(const QuotaId&, const QuotaId&) = default;
};

/// Errors: invalid_argument, with a sentence for the client.
Result<void> check_quota(const QuotaId& id, double value);

/// The keys of one entity are neighbours.
std::string key_of(const QuotaId& id);
std::optional<QuotaId> quota_id_of_key(std::string_view key);
std::string quota_value_text(double value);

struct Quota {
  QuotaId id;
  double value = 0;
};
/// Returns nothing unless the record holds a quota that could be set.
std::optional<Quota> quota_of_record(std::string_view key, std::string_view value);

/// A condition of DescribeClientQuotas, with Kafka's numbers in `match`.
struct QuotaCondition {
  static constexpr std::int8_t kExact = 0;
  static constexpr std::int8_t kDefault = 1;
  static constexpr std::int8_t kAny = 2;
  EntityField field;
  std::int8_t match = kExact;
};

struct QuotaFilter {
  std::vector<QuotaCondition> conditions;
  /// Entities must have no parts but those of the conditions.
  bool strict = false;
};

/// Errors: unsupported for an unknown type of entity, otherwise invalid_argument.
Result<void> check_filter(const QuotaFilter& filter);
/// The filter must have passed its check.
bool matches(const QuotaFilter& filter, const QuotaEntity& entity);

}  // namespace weir::auth

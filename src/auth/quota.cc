#include "auth/quota.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <limits>
#include <utility>

#include "auth/address.h"
#include "auth/fields.h"

namespace weir::auth {
namespace {

using Form = EntityPart::Form;

constexpr std::array<std::string_view, kQuotaKinds> kKindNames = {
    "producer_byte_rate", "consumer_byte_rate",       "request_percentage",
    "request_rate",       "controller_mutation_rate", "connection_creation_rate"};

struct EntityType {
  std::string_view name;
  EntityPart QuotaEntity::* part;
};
constexpr std::string_view kIp = "ip";
constexpr std::array<EntityType, 3> kTypes = {{{"user", &QuotaEntity::user},
                                               {"client-id", &QuotaEntity::client_id},
                                               {kIp, &QuotaEntity::ip}}};

const EntityType* type_named(std::string_view name) {
  const auto found = std::ranges::find(kTypes, name, &EntityType::name);
  return found == kTypes.end() ? nullptr : &*found;
}

std::unexpected<Error> invalid(std::string why) {
  return fail(ErrorCode::invalid_argument, std::move(why));
}

/// Cuts a client's text to a length that fits a message.
std::string in_quotes(std::string_view text) { return "'" + std::string(text.substr(0, 64)) + "'"; }

std::string unknown_type(std::string_view type) {
  return "The entity type " + in_quotes(type) + " is none of user, client-id and ip.";
}

constexpr const char* kIpStandsAlone = "An ip cannot be combined with a user or a client-id.";

EntityPart part_of(const EntityField& field) {
  if (!field.name) return {Form::by_default, {}};
  return {Form::named, field.type == kIp ? canonical_address(*field.name) : *field.name};
}

std::string text_of(const EntityPart& part) {
  if (part.form == Form::named) return "=" + part.name;
  return part.form == Form::by_default ? "*" : "";
}

std::optional<EntityPart> part_of_text(std::string_view text) {
  if (text.starts_with('=')) return EntityPart{Form::named, std::string(text.substr(1))};
  if (text == "*") return EntityPart{Form::by_default, {}};
  if (text.empty()) return EntityPart();
  return std::nullopt;
}

/// Kafka keeps some kinds as integers. For those this is the greatest value.
std::optional<double> whole_number_max(QuotaKind kind) {
  if (kind == QuotaKind::connection_creation_rate) return std::numeric_limits<std::int32_t>::max();
  if (kind == QuotaKind::producer_byte_rate || kind == QuotaKind::consumer_byte_rate)
    return static_cast<double>(std::numeric_limits<std::int64_t>::max());
  return std::nullopt;
}

}  // namespace

std::string_view to_string(QuotaKind kind) { return kKindNames.at(std::to_underlying(kind)); }

std::optional<QuotaKind> quota_kind_of(std::string_view name) {
  const auto found = std::ranges::find(kKindNames, name);
  if (found == kKindNames.end()) return std::nullopt;
  return static_cast<QuotaKind>(found - kKindNames.begin());
}

Result<QuotaEntity> make_entity(std::span<const EntityField> fields) {
  if (fields.empty()) return invalid("The entity is empty; name a user, a client-id or an ip.");
  QuotaEntity entity;
  for (const EntityField& field : fields) {
    const EntityType* type = type_named(field.type);
    if (type == nullptr) return invalid(unknown_type(field.type));
    EntityPart& part = entity.*type->part;
    if (part.is_present()) return invalid("The entity has more than one " + field.type + ".");
    if (field.name && (field.name->empty() || field.name->size() > kQuotaNameBytesMax))
      return invalid("The " + field.type + " must have 1 to " + std::to_string(kQuotaNameBytesMax) +
                     " bytes.");
    part = part_of(field);
  }
  if (entity.ip.is_present() && fields.size() > 1) return invalid(kIpStandsAlone);
  if (entity.ip.form == Form::named && !is_canonical_address(entity.ip.name))
    return invalid(in_quotes(entity.ip.name) + " is no IP address; host names are not resolved.");
  return entity;
}

std::vector<EntityField> fields_of(const QuotaEntity& entity) {
  std::vector<EntityField> fields;
  for (const EntityType& type : kTypes)
    if (const EntityPart& part = entity.*type.part; part.is_present())
      fields.push_back({std::string(type.name),
                        part.form == Form::named ? std::optional(part.name) : std::nullopt});
  return fields;
}

std::string to_string(const QuotaEntity& entity) {
  std::string text;
  for (const EntityField& field : fields_of(entity))
    text += (text.empty() ? "" : ",") + field.type + "=" + field.name.value_or("<default>");
  return text;
}

Result<void> check_quota(const QuotaId& id, double value) {
  const std::string name(to_string(id.kind));
  if (id.entity.ip.is_present() != (id.kind == QuotaKind::connection_creation_rate))
    return invalid(name + " cannot be set for " +
                   (id.entity.ip.is_present() ? "an ip." : "a user or a client-id."));
  if (!std::isfinite(value) || value <= 0) return invalid(name + " must be greater than 0.");
  const std::optional<double> most = whole_number_max(id.kind);
  if (most && value > *most) return invalid(name + " is too large.");
  if (most && value != std::floor(value)) return invalid(name + " must be a whole number.");
  return {};
}

std::string key_of(const QuotaId& id) {
  return join_fields({text_of(id.entity.user), text_of(id.entity.client_id), text_of(id.entity.ip),
                      to_string(id.kind)});
}

std::optional<QuotaId> quota_id_of_key(std::string_view key) {
  const auto fields = fields_of<4>(key);
  if (!fields) return std::nullopt;
  QuotaId id;
  for (std::size_t i = 0; i < kTypes.size(); ++i) {
    std::optional<EntityPart> part = part_of_text((*fields)[i]);
    if (!part) return std::nullopt;
    id.entity.*kTypes[i].part = std::move(*part);
  }
  const std::optional<QuotaKind> kind = quota_kind_of(fields->back());
  if (!kind) return std::nullopt;
  id.kind = *kind;
  return id;
}

std::string quota_value_text(double value) {
  std::array<char, 32> text{};
  return {text.data(), std::to_chars(text.begin(), text.end(), value).ptr};
}

std::optional<Quota> quota_of_record(std::string_view key, std::string_view value) {
  std::optional<QuotaId> id = quota_id_of_key(key);
  double number = 0;
  const char* const end = std::to_address(value.end());
  const auto [stop, problem] = std::from_chars(value.data(), end, number);
  if (!id || problem != std::errc() || stop != end || !check_quota(*id, number))
    return std::nullopt;
  return Quota{std::move(*id), number};
}

Result<void> check_filter(const QuotaFilter& filter) {
  QuotaEntity seen;
  for (const auto& [field, match] : filter.conditions) {
    if (field.type.empty()) return invalid("The entity type is empty.");
    const EntityType* type = type_named(field.type);
    if (type == nullptr) return fail(ErrorCode::unsupported, unknown_type(field.type));
    if (std::exchange((seen.*type->part).form, Form::named) != Form::absent)
      return invalid("The filter has more than one " + field.type + ".");
    if (match < QuotaCondition::kExact || match > QuotaCondition::kAny)
      return invalid("The match type " + std::to_string(match) + " is unknown.");
    if (field.name.has_value() != (match == QuotaCondition::kExact))
      return invalid("An exact match needs a name, and other matches must have none.");
  }
  if (seen.ip.is_present() && filter.conditions.size() > 1) return invalid(kIpStandsAlone);
  return {};
}

bool matches(const QuotaFilter& filter, const QuotaEntity& entity) {
  for (const auto& [field, match] : filter.conditions) {
    const EntityPart& part = entity.*type_named(field.type)->part;
    if (match == QuotaCondition::kAny ? !part.is_present() : part != part_of(field)) return false;
  }
  return !filter.strict || fields_of(entity).size() == filter.conditions.size();
}

}  // namespace weir::auth

#include "auth/quota_rules.h"

#include <utility>

#include "auth/address.h"

namespace weir::auth {
namespace {

using Form = EntityPart::Form;
using enum Form;

struct Shape {
  Form user = absent;
  Form client_id = absent;
  Form ip = absent;

  std::size_t number() const {
    return 9u * std::to_underlying(user) + 3u * std::to_underlying(client_id) +
           std::to_underlying(ip);
  }
};

constexpr Shape kPrecedence[] = {
    {named, named},      {named, by_default},      {named, absent},
    {by_default, named}, {by_default, by_default}, {by_default, absent},
    {absent, named},     {absent, by_default},     {.ip = named},
    {.ip = by_default},
};

EntityPart part_of(Form form, std::string_view name) {
  return {form, std::string(form == named ? name.substr(0, kQuotaNameBytesMax) : "")};
}

QuotaEntity entity_of(Shape shape, const QuotaClient& client) {
  return {part_of(shape.user, client.user), part_of(shape.client_id, client.client_id),
          part_of(shape.ip, shape.ip == named ? canonical_address(client.address) : "")};
}

Shape without_defaults(Shape shape) {
  const auto of = [](Form form) { return form == absent ? absent : named; };
  return {of(shape.user), of(shape.client_id), of(shape.ip)};
}

}  // namespace

void QuotaRules::add(Quota quota) {
  OfKind& rules = kinds_.at(std::to_underlying(quota.id.kind));
  QuotaEntity& entity = quota.id.entity;
  rules.shapes.set(Shape{entity.user.form, entity.client_id.form, entity.ip.form}.number());
  rules.values.insert_or_assign(std::move(entity), quota.value);
}

bool QuotaRules::has(QuotaKind kind) const {
  return kinds_.at(std::to_underlying(kind)).shapes.any();
}

std::optional<QuotaMatch> QuotaRules::find(QuotaKind kind, const QuotaClient& client) const {
  const OfKind& rules = kinds_.at(std::to_underlying(kind));
  for (const Shape shape : kPrecedence) {
    if (!rules.shapes.test(shape.number())) continue;
    if (const auto found = rules.values.find(entity_of(shape, client)); found != rules.values.end())
      return QuotaMatch{entity_of(without_defaults(shape), client), found->second};
  }
  return std::nullopt;
}

}  // namespace weir::auth

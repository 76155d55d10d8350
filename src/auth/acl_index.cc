#include "auth/acl_index.h"

#include <utility>

#include "auth/address.h"

namespace weir::auth {
namespace {

bool covers(const Acl& acl, Operation wanted) {
  using enum Operation;
  if (acl.operation == all || acl.operation == wanted) return true;
  if (acl.permission == Permission::deny) return false;
  if (wanted == describe_configs) return acl.operation == alter_configs;
  return wanted == describe && (acl.operation == read || acl.operation == write ||
                                acl.operation == remove || acl.operation == alter);
}

bool fits(const Acl& acl, const Question& question) {
  if (!covers(acl, question.operation)) return false;
  if (acl.host == kWildcard || acl.host == question.host) return true;
  return acl.host.contains(':') && canonical_address(acl.host) == canonical_address(question.host);
}

/// Calls `visit` with each ACL of the table that fits the question.
template <class ByPrincipal, class Visit>
void visit_fitting(const ByPrincipal& table, const Question& question, Visit visit) {
  for (const std::string_view principal : {question.principal, kEveryPrincipal}) {
    const auto at = table.find(principal);
    if (at == table.end()) continue;
    for (const Acl* acl : at->second)
      if (fits(*acl, question)) visit(*acl);
  }
}

template <class ByPrincipal>
void erase_from(ByPrincipal& table, const Acl& acl) {
  const auto at = table.find(acl.principal);
  at->second.erase(&acl);
  if (at->second.empty()) table.erase(at);
}

}  // namespace

void AclIndex::update(const AclRecords& records) {
  auto known = acls_.begin();
  const auto drop_known = [&] {
    remove(known->second);
    known = acls_.erase(known);
  };
  for (const auto& [key, value] : records) {
    while (known != acls_.end() && known->first < key) drop_known();
    if (known != acls_.end() && known->first == key) {
      ++known;
    } else if (std::optional<Acl> acl = acl_of_key(key)) {
      add(acls_.emplace_hint(known, key, std::move(*acl))->second);
    }
  }
  while (known != acls_.end()) drop_known();
}

void AclIndex::add(const Acl& acl) {
  OfType& of = types_.at(std::to_underlying(acl.type));
  const bool prefixed = acl.pattern == Pattern::prefixed;
  (prefixed ? of.prefixed : of.literal)[acl.name][acl.principal].insert(&acl);
  if (prefixed) ++of.prefix_lengths[acl.name.size()];
  of.all[acl.principal].insert(&acl);
}

void AclIndex::remove(const Acl& acl) {
  OfType& of = types_.at(std::to_underlying(acl.type));
  const bool prefixed = acl.pattern == Pattern::prefixed;
  ByText<ByPrincipal>& names = prefixed ? of.prefixed : of.literal;
  const auto name = names.find(acl.name);
  erase_from(name->second, acl);
  if (name->second.empty()) names.erase(name);
  if (prefixed && --of.prefix_lengths[acl.name.size()] == 0)
    of.prefix_lengths.erase(acl.name.size());
  erase_from(of.all, acl);
}

Answer AclIndex::decide(const Question& question) const {
  if (!question.resource.name) return decide_for_any(question);
  return decide_for(question, *question.resource.name, Pattern::literal);
}

Answer AclIndex::decide_for(const Question& question, std::string_view name,
                            Pattern pattern) const {
  const OfType& of = types_.at(std::to_underlying(question.resource.type));
  Answer answer;
  const auto consult = [&](const ByText<ByPrincipal>& names, std::string_view key) {
    const auto at = names.find(key);
    if (at == names.end()) return;
    answer.resource_has_acls = true;
    visit_fitting(at->second, question, [&](const Acl& acl) {
      if (answer.by == nullptr || acl.permission == Permission::deny) answer.by = &acl;
    });
  };
  if (pattern == Pattern::literal) consult(of.literal, name);
  consult(of.literal, kWildcard);
  for (const auto& [length, count] : of.prefix_lengths) {
    if (length > name.size()) break;
    consult(of.prefixed, name.substr(0, length));
  }
  return answer;
}

/// Some resource is allowed if an ALLOW reaches a name that no DENY covers.
Answer AclIndex::decide_for_any(const Question& question) const {
  Answer answer = decide_for(question, "", Pattern::prefixed);
  if (answer.by != nullptr) return answer;
  const OfType& of = types_.at(std::to_underlying(question.resource.type));
  visit_fitting(of.all, question, [&](const Acl& acl) {
    if (answer.by == nullptr && decide_for(question, acl.name, acl.pattern).allowed())
      answer.by = &acl;
  });
  return answer;
}

}  // namespace weir::auth

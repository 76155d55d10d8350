#include "auth/acl_index.h"

#include <algorithm>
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

/// Calls `visit` with the ACLs of the asking principal, and with those of everybody.
template <class ByPrincipal, class Visit>
void visit_own(const ByPrincipal& table, const Question& question, Visit visit) {
  for (const std::string_view principal : {question.principal, kEveryPrincipal})
    if (const auto at = table.find(principal); at != table.end()) visit(at->second);
}

/// Calls `visit` with each set of ACLs that bears on the name, until it returns false.
template <class ByName, class Visit>
void visit_bearing(const ByName& names, std::string_view name, Pattern pattern, Visit visit) {
  const auto literal = [&](std::string_view key) {
    const auto at = names.literal.find(key);
    return at == names.literal.end() || visit(at->second);
  };
  if ((pattern == Pattern::literal && !literal(name)) || !literal(kWildcard)) return;
  // The last key that does not sort behind the name begins with all keys that are its prefixes.
  for (;;) {
    auto at = names.prefixed.upper_bound(name);
    if (at == names.prefixed.begin()) return;
    const auto& [key, acls] = *--at;
    name = {name.begin(), std::ranges::mismatch(name, key).in1};
    if (name.size() < key.size()) continue;
    if (!visit(acls) || name.empty()) return;
    name.remove_suffix(1);
  }
}

template <class ByName>
void erase_from(ByName& names, const Acl& acl) {
  const auto erase = [&](auto& table) {
    const auto at = table.find(acl.name);
    at->second.erase(&acl);
    if (at->second.empty()) table.erase(at);
  };
  if (acl.pattern == Pattern::prefixed)
    erase(names.prefixed);
  else
    erase(names.literal);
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
  for (ByName* names : {&of.of_principal[acl.principal], &of.all})
    (prefixed ? names->prefixed[acl.name] : names->literal[acl.name]).insert(&acl);
}

void AclIndex::remove(const Acl& acl) {
  OfType& of = types_.at(std::to_underlying(acl.type));
  const auto own = of.of_principal.find(acl.principal);
  erase_from(own->second, acl);
  if (own->second.literal.empty() && own->second.prefixed.empty()) of.of_principal.erase(own);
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
  visit_own(of.of_principal, question, [&](const ByName& names) {
    visit_bearing(names, name, pattern, [&](const std::set<const Acl*>& acls) {
      answer.resource_has_acls = true;
      for (const Acl* acl : acls)
        if (fits(*acl, question) && (answer.by == nullptr || acl->permission == Permission::deny))
          answer.by = acl;
      return true;
    });
  });
  if (answer.resource_has_acls) return answer;
  visit_bearing(of.all, name, pattern, [&](const std::set<const Acl*>&) {
    answer.resource_has_acls = true;
    return false;
  });
  return answer;
}

/// Some resource is allowed if an ALLOW reaches a name that no DENY covers.
Answer AclIndex::decide_for_any(const Question& question) const {
  Answer answer = decide_for(question, "", Pattern::prefixed);
  if (answer.by != nullptr) return answer;
  const OfType& of = types_.at(std::to_underlying(question.resource.type));
  const auto search = [&](const auto& table) {
    for (const auto& [name, acls] : table)
      for (const Acl* acl : acls)
        if (answer.by == nullptr && fits(*acl, question) &&
            decide_for(question, name, acl->pattern).allowed())
          answer.by = acl;
  };
  visit_own(of.of_principal, question, [&](const ByName& names) {
    search(names.literal);
    search(names.prefixed);
  });
  return answer;
}

}  // namespace weir::auth

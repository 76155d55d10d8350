// AclIndex: all ACLs, arranged so that a decision looks only at those of the asking principal.
//
// The rules are Kafka's. One DENY that fits denies; otherwise one ALLOW allows. To allow reading,
// writing, deleting or altering also allows describing, and to allow altering configs also allows
// describing them. A DENY implies nothing.
//
// Tests: acl_index_test.cc. Benchmark: acl_bench.cc.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>

#include "auth/acl.h"

namespace weir::auth {

struct Question {
  std::string_view principal;
  /// The client's address, in any spelling.
  std::string_view host;
  Operation operation;
  Resource resource;
};

struct Answer {
  /// The ACL that decides, if one does. It is valid until the next `update`.
  const Acl* by = nullptr;
  /// Whether any ACL bears on the resource, whoever it is for.
  bool resource_has_acls = false;

  bool allowed() const { return by != nullptr && by->permission == Permission::allow; }
};

class AclIndex {
 public:
  /// Makes the index equal to the stored records. Only new keys are parsed.
  void update(const AclRecords& records);
  Answer decide(const Question& question) const;

 private:
  struct TextHash : std::hash<std::string_view> {
    using is_transparent = void;
  };
  template <class Value>
  using ByText = std::unordered_map<std::string, Value, TextHash, std::equal_to<>>;

  struct ByName {
    ByText<std::set<const Acl*>> literal;
    std::map<std::string, std::set<const Acl*>, std::less<>> prefixed;
  };
  struct OfType {
    ByText<ByName> of_principal;
    ByName all;
  };

  void add(const Acl& acl);
  void remove(const Acl& acl);
  /// With a prefixed pattern, the question is about all names that begin with `name`.
  Answer decide_for(const Question& question, std::string_view name, Pattern pattern) const;
  Answer decide_for_any(const Question& question) const;

  std::map<std::string, Acl> acls_;
  /// The index is the number of the resource type.
  std::array<OfType, 8> types_;
};

}  // namespace weir::auth

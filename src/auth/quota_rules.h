// QuotaRules: finds the quota that applies to a client, and who shares it.
//
// Each kind is looked up by itself, and the first match in Kafka's order counts:
//
//   user + client id      default user + client id      client id
//   user + default id     default user + default id     default id
//   user                  default user                              (column by column)
//
// An address comes before the default address. A value; tests: quota_test.cc.
#pragma once

#include <array>
#include <bitset>
#include <map>
#include <optional>
#include <string_view>

#include "auth/quota.h"

namespace weir::auth {

struct QuotaClient {
  /// The name of the principal, without its type.
  std::string_view user;
  std::string_view client_id;
  /// Any spelling will do.
  std::string_view address;
};

struct QuotaMatch {
  /// The rule's entity, with the client's own names in the place of defaults. Clients for which it
  /// is equal share one budget. Names are cut to kQuotaNameBytesMax.
  QuotaEntity group;
  double value = 0;
};

class QuotaRules {
 public:
  void add(Quota quota);
  bool has(QuotaKind kind) const;
  std::optional<QuotaMatch> find(QuotaKind kind, const QuotaClient& client) const;

 private:
  struct OfKind {
    std::map<QuotaEntity, double> values;
    /// The combinations of forms that occur, so that the others need no search.
    std::bitset<27> shapes;
  };
  std::array<OfKind, kQuotaKinds> kinds_;
};

}  // namespace weir::auth

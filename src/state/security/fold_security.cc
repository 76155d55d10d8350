#include <map>
#include <utility>

#include "state/commands/change_security.h"
#include "state/fold.h"

namespace weir::state {
namespace {

/// The last write of each record, which is the one that counts.
using Writes =
    std::map<std::pair<api::SecurityKind, std::string_view>, std::optional<std::string_view>>;

std::optional<Writes> writes_of(const command::ChangeSecurity& command) {
  Writes writes;
  for (const auto& write : command.writes) {
    const std::optional<api::SecurityKind> kind = security_kind_of(write.kind);
    const std::string_view key = as_text(write.key.view());
    std::optional<std::string_view> value;
    if (write.value) value = as_text(write.value->view());
    if (!kind || !is_security_record(key, value.value_or(""))) return std::nullopt;
    writes.insert_or_assign({*kind, key}, value);
  }
  return writes;
}

bool fits(SecurityTable& table, const Writes& writes) {
  std::size_t bytes = table.bytes();
  for (const auto& [record, value] : writes) {
    const auto& [kind, key] = record;
    bytes += security_record_bytes(key, value);
    bytes -= security_record_bytes(key, table.of(kind).find(key));
  }
  return bytes <= api::kSecurityBytesMax;
}

}  // namespace

void fold(FoldContext& context, const command::ChangeSecurity& command, Verdict& verdict) {
  SecurityTable& table = context.tables.security;
  const std::optional<Writes> writes = writes_of(command);
  if (!writes) return verdict.refuse(api::Refusal::malformed);
  for (const auto& guard : command.guards) {
    const std::optional<api::SecurityKind> kind = security_kind_of(guard.kind);
    if (!kind) return verdict.refuse(api::Refusal::malformed);
    if (table.of(*kind).version() != guard.kind_version)
      return verdict.refuse(api::Refusal::guard_mismatch);
  }
  if (!fits(table, *writes)) return verdict.refuse(api::Refusal::limit_reached);
  for (const auto& [record, value] : *writes) {
    context.ledger().edit(table.of(record.first), [&](SecurityUnit& unit, EditKey edit) {
      unit.write(edit, record.second, value);
    });
  }
}

}  // namespace weir::state

#include "state/snapshot/security_codec.h"

namespace weir::state {

using serial::Form;

void write_unit(serial::Writer& out, const SecurityUnit& unit) {
  out.uvarint(static_cast<std::uint64_t>(unit.kind()));
  out.uvarint(unit.version());
  out.uvarint(unit.records().size());
  for (const auto& [key, value] : unit.records()) {
    out.bytes(Form::compact, SharedBytes::copy_of(as_bytes(key)), "security.key");
    out.bytes(Form::compact, SharedBytes::copy_of(as_bytes(value)), "security.value");
  }
}

bool restore_security_unit(serial::Reader& in, Tables& tables) {
  const auto kind = security_kind_of(static_cast<std::int64_t>(in.uvarint("security.kind")));
  const std::uint64_t version = in.uvarint("security.version");
  const std::uint64_t count = in.uvarint("security.records");
  if (!in.ok() || !kind || version == 0 || tables.security.of(*kind).live()) return false;
  bool valid = true;
  tables.ledger.edit(tables.security.of(*kind), [&](SecurityUnit& unit, EditKey edit) {
    for (std::uint64_t i = 0; i < count && valid; ++i) {
      const SharedBytes key = in.bytes(Form::compact, "security.key");
      const SharedBytes value = in.bytes(Form::compact, "security.value");
      valid = in.ok() && is_security_record(as_text(key.view()), as_text(value.view()));
      if (valid) unit.write(edit, as_text(key.view()), as_text(value.view()));
      valid = valid && tables.security.bytes() <= api::kSecurityBytesMax;
    }
    unit.restore_version(edit, version);
  });
  return valid;
}

}  // namespace weir::state

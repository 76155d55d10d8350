#include "state/security/security_table.h"

#include <utility>

namespace weir::state {
namespace {

Hash128 hash_of(std::string_view key, std::optional<std::string_view> value) {
  if (!value) return {};
  return HashWords().add(key).add(*value).finish(UnitKind::security);
}

}  // namespace

std::optional<api::SecurityKind> security_kind_of(std::int64_t number) {
  if (number < 1 || std::cmp_greater(number, api::kSecurityKinds)) return std::nullopt;
  return static_cast<api::SecurityKind>(number);
}

bool is_security_record(std::string_view key, std::string_view value) {
  return key.size() <= api::kSecurityKeyBytesMax && value.size() <= api::kSecurityValueBytesMax;
}

std::size_t security_record_bytes(std::string_view key, std::optional<std::string_view> value) {
  return value ? key.size() + value->size() + api::kSecurityRecordBytes : 0;
}

std::optional<std::string_view> SecurityUnit::find(std::string_view key) const {
  const auto at = records_.find(key);
  if (at == records_.end()) return std::nullopt;
  return at->second;
}

Hash128 SecurityUnit::hash() const {
  if (!live()) return {};
  HashWords words;
  words.add(static_cast<std::uint64_t>(kind_)).add(version_).add(records_hash_);
  return words.finish(UnitKind::security);
}

void SecurityUnit::write(EditKey, std::string_view key, std::optional<std::string_view> value) {
  const std::optional<std::string_view> old = find(key);
  if (old == value) return;
  records_hash_ -= hash_of(key, old);
  records_hash_ += hash_of(key, value);
  bytes_ = bytes_ - security_record_bytes(key, old) + security_record_bytes(key, value);
  ++version_;
  if (value) {
    records_.insert_or_assign(std::string(key), std::string(*value));
  } else {
    records_.erase(records_.find(key));
  }
}

SecurityTable::SecurityTable() {
  units_.reserve(api::kSecurityKinds);
  for (std::size_t number = 1; number <= api::kSecurityKinds; ++number)
    units_.emplace_back(static_cast<api::SecurityKind>(number));
}

std::size_t SecurityTable::bytes() const {
  std::size_t bytes = 0;
  for (const SecurityUnit& unit : units_) bytes += unit.bytes();
  return bytes;
}

}  // namespace weir::state

// SecurityTable: the records of api/security.h. All records of one kind are one unit, whose hash is
// kept up to date record by record.
//
// Tests: security_golden_test.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "api/security.h"
#include "base/hash.h"
#include "state/unit.h"

namespace weir::state {

/// Returns the kind that has this number, if there is one.
std::optional<api::SecurityKind> security_kind_of(std::int64_t number);
bool is_security_record(std::string_view key, std::string_view value);
/// What a record counts towards api::kSecurityBytesMax; an absent one counts nothing.
std::size_t security_record_bytes(std::string_view key, std::optional<std::string_view> value);

class SecurityUnit {
 public:
  explicit SecurityUnit(api::SecurityKind kind) : kind_(kind) {}

  api::SecurityKind kind() const { return kind_; }
  const api::SecurityRecords& records() const { return records_; }
  std::optional<std::string_view> find(std::string_view key) const;
  std::uint64_t version() const { return version_; }
  std::size_t bytes() const { return bytes_; }

  bool live() const { return version_ != 0; }
  Hash128 hash() const;
  /// Sets or deletes a record. The version rises if that changes anything.
  void write(EditKey, std::string_view key, std::optional<std::string_view> value);
  void restore_version(EditKey, std::uint64_t version) { version_ = version; }

 private:
  api::SecurityKind kind_;
  api::SecurityRecords records_;
  Hash128 records_hash_;
  std::uint64_t version_ = 0;
  std::size_t bytes_ = 0;
};

class SecurityTable {
 public:
  SecurityTable();

  const std::vector<SecurityUnit>& all() const { return units_; }
  SecurityUnit& of(api::SecurityKind kind) { return units_[static_cast<std::size_t>(kind) - 1]; }
  std::size_t bytes() const;

 private:
  std::vector<SecurityUnit> units_;
};

}  // namespace weir::state

// Status: where an engine stands, as a list of named values.
//
// A page shows the list in its order, without knowing the engine or any of the names.
//
// Tests: admin/admin_server_test.cc.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace weir::api {

struct NamedValue;
using Status = std::vector<NamedValue>;

/// `std::monostate` stands for a value that is not known yet, a `Status` for a section, and a
/// vector of them for the rows of a table.
using StatusValue =
    std::variant<std::monostate, bool, std::uint64_t, std::string, Status, std::vector<Status>>;

struct NamedValue {
  std::string name;
  StatusValue value;
};

/// Makes a number at the top level of a status a metric too. It is 0 until an engine reports it.
struct StatusGauge {
  std::string_view value_name;
  std::string_view metric;
  std::string_view help;
};

inline constexpr std::array kStatusGauges = {
    StatusGauge{"folded", "weir_folded_position", "Last log position in the state."},
    StatusGauge{"parked_fetches", "weir_parked_fetches", "Fetches that wait for data."},
    StatusGauge{"parked_group_calls", "weir_parked_group_calls",
                "Joins and syncs that wait for their group."},
    StatusGauge{"pending_commands", "weir_pending_commands", "Commands not committed yet."},
    StatusGauge{"barriers_waiting", "weir_barriers_waiting", "Barriers not passed yet."},
};

}  // namespace weir::api

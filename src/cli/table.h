// Table: aligned columns for people.
//
// Tests: commands_test.cc.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace weir::client {
struct TopicPartition;
}  // namespace weir::client

namespace weir::cli {

class Table {
 public:
  explicit Table(std::vector<std::string> head) { rows_.push_back(std::move(head)); }
  /// Control characters in the cells are spelt out.
  void add(std::vector<std::string> row);
  /// Renders one line per row; the last column is not padded.
  std::string text() const;

 private:
  std::vector<std::vector<std::string>> rows_;
};

/// Puts a count before a noun: "1 topic", "2 topics".
std::string counted(std::uint64_t count, std::string_view noun);
/// Writes partitions as "orders:0,1 payments:2".
std::string partitions_text(const std::vector<client::TopicPartition>& all);

}  // namespace weir::cli

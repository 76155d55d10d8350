// `weir produce` and `weir consume`: records from standard input, records to standard output.
//
// Tests: streams_test.cc, commands_test.cc.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/session.h"
#include "client/consumer.h"

namespace weir::cli {

rt::Task<ExitStatus> produce(Session& session);
rt::Task<ExitStatus> consume(Session& session);

/// The advice for produce and consume, neither of which creates its topic.
inline Advice topic_advice(const Session& session) {
  if (session.cluster.find(session.names.front()))
    return {.not_found = "`weir topic describe` shows the partitions that there are"};
  return {.not_found = "`weir topic create` makes one, `weir topic list` shows what there is"};
}

/// Where in a partition to begin or end.
struct Place {
  enum class Kind : std::uint8_t { beginning, end, offset, before_end, time };
  Kind kind = Kind::beginning;
  /// An offset, a number of records, or milliseconds since 1970.
  std::int64_t value = 0;
};
/// Parses "beginning", "end", "1234", "-10" (the last ten), "-1h" (before `now`), "@1700000000000"
/// or what `parse_utc` takes. Errors: invalid_argument.
Result<Place> parse_place(std::string_view text, WallMillis now);

/// The offset of a place in one partition; a time after the last record is the end. Errors: those
/// of Consumer::find_offset.
rt::Task<Result<Offset>> offset_of(Session& session, client::Consumer& consumer,
                                   client::TopicPartition at, Place place);

/// Milliseconds since 1970 of "YYYY-MM-DD" or "YYYY-MM-DDTHH:MM:SS[.fraction]" with "Z" or "+HH:MM"
/// (RFC 3339); nothing for any other text.
std::optional<std::int64_t> parse_utc(std::string_view text);
/// Formats a time as "2026-01-31T12:00:00.000Z"; the bare number if it is outside of the years 1970
/// to 9999.
std::string format_utc(WallMillis time);

/// What of a record is printed, and in which order; the value comes last.
struct RecordPrinter {
  enum class Field : std::uint8_t { key, offset, timestamp, time, headers, partition };
  std::vector<Field> fields;
  bool json = false;

  /// Formats a record as one line, line break included.
  std::string line(const client::TopicPartition& at, const record::RecordView& record) const;
};
/// Parses a list such as "key,offset,…". Errors: invalid_argument.
Result<std::vector<RecordPrinter::Field>> parse_fields(std::string_view text);

}  // namespace weir::cli

// The JSON of JetStream's API, to and from plain values. The errors are those of jetstream.h.
//
// Tests: protocol_test.cc, contract_test.cc.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "nats/jetstream.h"

namespace weir::nats {

/// Errors of both: invalid_argument.
Result<std::string> encode_config(const StreamConfig& config);
Result<StreamConfig> decode_config(std::string_view text);

/// A part of a list that has `total` items.
struct Page {
  std::vector<StreamInfo> streams;
  std::vector<std::string> names;
  std::uint64_t total = 0;
};
/// Decodes one stream. The names are those of its subjects.
Result<Page> decode_info(std::string_view text);
/// Decodes streams and their names, or names alone.
Result<Page> decode_list(std::string_view text);

Result<PublishAnswer> decode_publish(std::string_view text);
/// Decodes the answer to a purge or to the deletion of a stream, and returns what was purged.
Result<std::uint64_t> decode_success(std::string_view text);
Result<bool> decode_message_deleted(std::string_view text);
Found decode_get(std::string_view text);
Found decode_direct_get(Message answer);
Result<AccountInfo> decode_account(std::string_view text);

struct Consumer {
  std::string name;
  Sequence next = 0;
};
Result<Consumer> decode_consumer(std::string_view text);

}  // namespace weir::nats

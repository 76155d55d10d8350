// Messages of NATS as values, and the rules that keep foreign text from becoming protocol.
//
// Tests: protocol_test.cc.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"

namespace weir::nats {

struct Header {
  std::string name;
  std::string value;

  friend bool operator==(const Header&, const Header&) = default;
};
using Headers = std::vector<Header>;

/// Returns the last value of `name`. Case matters, as it does to the server.
std::optional<std::string_view> find_header(const Headers& headers, std::string_view name);

/// Returns how much of `max_payload` and of a stream's `max_msg_size` these headers take.
std::size_t header_bytes(const Headers& headers);

/// What we send. The body is not copied, so it must not change until it has been written.
struct Outgoing {
  std::string subject;
  Headers headers = {};
  BytesChain body = {};
};

/// What we receive. The body keeps little more than its own size alive, so it may be cached.
struct Message {
  std::string subject;
  std::string reply;
  /// A status such as 404 or 503 comes with a description; an ordinary message has the status 0.
  int status = 0;
  std::string description;
  Headers headers;
  SharedBytes body;
};

/// A subject to publish on has tokens between dots: none empty, none `*` or `>`, and no spaces or
/// control characters. The error of all these checks is invalid_argument.
Result<void> check_subject(std::string_view subject);
/// A filter is a subject that may have `*` as any token and `>` as the last.
Result<void> check_filter(std::string_view filter);
/// The name of a stream is one token without `*`, `>`, `/` or `\`, of at most 255 bytes.
Result<void> check_stream_name(std::string_view name);
/// Names are printable ASCII without spaces and colons. Values have no control characters, and no
/// space at either end.
Result<void> check_headers(const Headers& headers);

/// Whether `filter` covers `subject`.
bool matches(std::string_view filter, std::string_view subject);

}  // namespace weir::nats

// Whatever a server sends gives the same frames however it is cut, and no decoder trips over it.
#include <cstddef>
#include <cstdint>
#include <tuple>

#include "nats/answers.h"
#include "nats/credentials.h"
#include "nats/dialer.h"
#include "nats/protocol_for_test.h"
#include "nats/text.h"

namespace weir::nats {
namespace {

void check(std::string_view text, std::size_t piece_bytes) {
  ENSURE(parse_in_pieces(text, piece_bytes) == parse_in_pieces(text, SIZE_MAX));
  Message message;
  decode_headers(text, message);
  std::ignore = decode_direct_get(std::move(message));
  std::ignore = decode_info(text);
  std::ignore = decode_list(text);
  std::ignore = decode_publish(text);
  std::ignore = decode_get(text);
  std::ignore = decode_account(text);
  std::ignore = decode_consumer(text);
  std::ignore = parse_greeting(text);
  std::ignore = parse_credentials(text);
  std::ignore = parse_urls(text);
  std::ignore = parse_time(text);
  // A subject that passes the check arrives as that one subject.
  if (!check_subject(text)) return;
  const auto frames = parse_in_pieces(encode_head("PUB", text, "", 0) + "\r\n", piece_bytes);
  ENSURE(frames == std::vector{"|0|" + std::string(text) + "||0||"});
}

}  // namespace
}  // namespace weir::nats

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::span input(data, size);
  weir::nats::check(weir::as_text(std::as_bytes(input.subspan(1))), std::size_t{input.front()} + 1);
  return 0;
}

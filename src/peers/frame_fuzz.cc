// Whatever arrives on a link, and however it is cut, it is refused or consists of exactly the
// frames that were read, and all their memory goes back to the pool.
#include <cstddef>
#include <cstdint>
#include <span>
#include <tuple>

#include "peers/frame_for_test.h"
#include "peers/hello.h"

namespace weir::peers {
namespace {

void check(MemoryPool& pool, Bytes stream, std::size_t piece_bytes) {
  FrameReader reader(pool);
  reader.trust();
  const Result<std::vector<Frame>> frames = read_frames(reader, stream, piece_bytes);
  if (!frames) return;
  for (const Frame& frame : *frames) {
    const Bytes bytes = stream.first(kHeaderBytes + frame.body_bytes);
    stream = stream.subspan(bytes.size());
    if (frame.skipped()) continue;
    ENSURE(encode_frame(frame.header, frame.body).flatten() == SharedBytes::copy_of(bytes));
    std::ignore = decode_hello(frame.body.view());
  }
  ENSURE(reader.within_frame() == !stream.empty());
}

}  // namespace
}  // namespace weir::peers

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::span input(data, size);
  weir::MemoryPool pool("peers", 2 * weir::peers::kSmallBodyBytes);
  weir::peers::check(pool, std::as_bytes(input.subspan(1)), std::size_t{input.front()} + 1);
  ENSURE(pool.used() == 0);
  return 0;
}

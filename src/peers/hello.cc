#include "peers/hello.h"

#include <algorithm>
#include <string>

#include "base/endian.h"

namespace weir::peers {
namespace {

constexpr std::size_t kIdBytes = 16;
constexpr std::size_t kTagAt = 4;
constexpr std::size_t kFromAt = kTagAt + kIdBytes;
constexpr std::size_t kToAt = kFromAt + kIdBytes;
constexpr std::size_t kHelloBytes = kToAt + kIdBytes;

}  // namespace

SharedBytes encode_hello(const Hello& hello) {
  Buffer body = Buffer::make(kHelloBytes);
  store_be(body.data(), 0, hello.version_min);
  store_be(body.data(), 2, hello.version_max);
  store_be(body.data(), kTagAt, hello.cluster_tag.high);
  store_be(body.data(), kTagAt + 8, hello.cluster_tag.low);
  std::ranges::copy(hello.from.view(), body.data().subspan(kFromAt).begin());
  std::ranges::copy(hello.to.view(), body.data().subspan(kToAt).begin());
  return body;
}

Result<Hello> decode_hello(Bytes body) {
  Hello hello;
  // Only the versions keep their place in every version, so they are judged first.
  if (body.size() >= kTagAt) {
    hello.version_min = load_be<std::uint16_t>(body, 0);
    hello.version_max = load_be<std::uint16_t>(body, 2);
    if (hello.version_min > kVersion || hello.version_max < kVersion)
      return fail(ErrorCode::unsupported,
                  "the caller does not speak version " + std::to_string(kVersion) +
                      " of the link protocol; run releases that are closer to each other");
  }
  if (body.size() < kHelloBytes) return fail(ErrorCode::corrupt, "the hello is too short");
  hello.cluster_tag.high = load_be<std::uint64_t>(body, kTagAt);
  hello.cluster_tag.low = load_be<std::uint64_t>(body, kTagAt + 8);
  hello.from = Incarnation::from_bytes(body.subspan(kFromAt, kIdBytes));
  hello.to = Incarnation::from_bytes(body.subspan(kToAt, kIdBytes));
  return hello;
}

SharedBytes encode_welcome() {
  Buffer body = Buffer::make(sizeof kVersion);
  store_be(body.data(), 0, kVersion);
  return body;
}

bool is_welcome(Bytes body) {
  return body.size() >= sizeof kVersion && load_be<std::uint16_t>(body, 0) == kVersion;
}

}  // namespace weir::peers

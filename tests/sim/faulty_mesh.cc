#include "tests/sim/faulty_mesh.h"

#include <utility>

#include "engine/segment/segment.h"

namespace weir::sim {

namespace {

using peers::Kind;

/// A flush travels as a segment, whose first records follow its header.
SharedBytes damaged(const SharedBytes& message, rt::Random& random) {
  constexpr std::size_t kFirstBytes = 16;
  Buffer copy = Buffer::copy_of(message.view());
  copy.data()[engine::kSegmentHeaderBytes + random.below(kFirstBytes)] ^= std::byte{1};
  return copy;
}

}  // namespace

void FaultyMesh::serve(Kind kind, Handler handler) {
  inner_.serve(kind, std::bind_front(&FaultyMesh::handle, this, kind, std::move(handler)));
}

void FaultyMesh::tell(Incarnation to, Kind kind, BytesChain message) {
  if (kind == Kind::entry) spring_ambush(kind);
  if (!happens(node_.random(), weather_.lost_ppm)) inner_.tell(to, kind, std::move(message));
}

rt::Task<Result<BytesChain>> FaultyMesh::handle(Kind kind, Handler handler, Incarnation from,
                                                SharedBytes message) {
  rt::Random& random = node_.random();
  if (kind != Kind::entry) spring_ambush(kind);
  if (kind == Kind::pack && happens(random, weather_.damaged_ppm))
    message = damaged(message, random);
  if (kind == Kind::offer && !stopping_) {
    if (const Duration lag = draw_lag(weather_.repeat_lag, random); lag > 0s)
      scope_.spawn(repeat(handler, from, message, lag));
  }
  Result<BytesChain> answer = co_await handler(from, std::move(message));
  if (const Duration lag = draw_lag(weather_.answer_lag, random); lag > 0s && !stopping_)
    co_await stopped_.wait_until(node_.loop().now() + lag);
  co_return answer;
}

rt::Task<void> FaultyMesh::repeat(Handler handler, Incarnation from, SharedBytes message,
                                  Duration after) {
  co_await stopped_.wait_until(node_.loop().now() + after);
  if (!stopping_) std::ignore = co_await handler(from, std::move(message));
}

void FaultyMesh::spring_ambush(Kind kind) {
  if (!weather_.ambush || weather_.ambush->kind != kind) return;
  const auto strike = std::move(weather_.ambush->strike);
  weather_.ambush.reset();
  strike(node_);
}

void FaultyMesh::stop() {
  stopping_ = true;
  stopped_.notify_all();
  inner_.stop();
}

rt::Task<void> FaultyMesh::join() {
  co_await inner_.join();
  co_await scope_.join();
}

}  // namespace weir::sim

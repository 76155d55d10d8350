// S3Storage: the simulated bucket as one broker process reaches it. Retries, gate, deadlines,
// hedges and driver are those of the program; below them lies the weather, and no socket.
//
// A body is read from the broker's own memory at the moment that it arrives, so an upload that has
// lost its race stores whatever the broker has made of that memory since. The checker hears of any
// change.
#pragma once

#include "objstore/s3/s3_store.h"
#include "objstore/store_stack.h"
#include "tests/sim/checker.h"
#include "tests/sim/remote.h"
#include "tests/sim/s3_bucket.h"

namespace weir::sim {

class S3Storage final : private http::Client {
 public:
  /// The parts outlive the storage.
  struct Parts {
    S3Bucket& bucket;
    rt::sim::SimNode& node;
    const Weather& weather;
    Metrics& metrics;
    Checker& checker;
  };
  explicit S3Storage(Parts parts);

  objstore::StoreStack& stack() { return stack_; }
  /// Runs the start-up probe.
  rt::Task<Result<void>> probe();

 private:
  rt::Loop& loop() override { return parts_.node.loop(); }
  rt::Task<Result<http::ClientResponse>> send(http::ClientRequest request) override;
  std::optional<http::ClientResponse> draw_proxy_answer(http::Method method);

  Parts parts_;
  Remote remote_;
  objstore::aws::StaticCredentials credentials_;
  objstore::RequestGate gate_;
  objstore::s3::S3Store driver_;
  objstore::StoreStack stack_;
};

}  // namespace weir::sim

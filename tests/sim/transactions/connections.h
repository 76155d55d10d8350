// Connections: how a transactional producer asks brokers, gives up on an answer, and closes.
//
// Each request has a connection of its own, which the client closes when it gives up. A prompt
// close reaches the broker at once, and a request that it has not read by then is lost. A slow one
// travels behind the request, so the broker may read what the client has long given up.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "api/transactions.h"
#include "tests/sim/transactions/scene.h"

namespace weir::sim {

enum class Closing : std::uint8_t { prompt, slow };

/// The answer to any request of a transactional producer.
struct Reply : api::PairOutcome {
  /// A produce request that has joined its transaction gets one outcome for each batch.
  std::vector<api::ProduceOutcome> batches = {};
};

/// This is called on the broker's loop, and is not a coroutine itself.
using Question = std::function<rt::Task<Reply>(api::Engine&, api::ClientWait)>;

class Connections {
 public:
  Connections(Scene& scene, Closing closing, Duration time_out)
      : scene_(scene),
        caller_(scene.cluster, scene.node),
        closing_(closing),
        time_out_(time_out),
        broker_(caller_.any_broker()) {}

  /// Sends a request once. Without an answer, the reply has a failure, and the next request is
  /// likely to go to another broker.
  rt::Task<Reply> ask(Question question);
  /// As `ask`, but the broker is paused in the middle of the request. It goes on when the client
  /// has had a few more answers, so that what it still does meets the client's next steps.
  rt::Task<Reply> ask_and_overtake(Question question);
  /// Counts the requests that a broker may still read although they were given up.
  std::uint64_t lingering() const { return lingering_; }

 private:
  Duration draw_time_out();
  rt::Task<Reply> send(std::size_t broker, Question question, Duration patience);
  void close(std::size_t broker, std::shared_ptr<bool> gone);

  Scene& scene_;
  Caller caller_;
  Closing closing_;
  Duration time_out_;
  std::size_t broker_;
  std::uint64_t lingering_ = 0;
  /// The broker that is being overtaken goes on after so many more answers.
  std::size_t overtaken_ = 0;
  std::uint32_t answers_to_overtake_ = 0;
};

}  // namespace weir::sim

// RequestLine: decides when each request of one connection may begin.
//
// Kafka serves the requests of a connection one after another. Here they overlap wherever no client
// can tell (see Order), and as long as the answers that wait to be written stay small.
//
// A pure machine: the connection reports that a request has arrived, begun, finished or been
// answered, and asks what may happen next. Requests leave the line in the order of their arrival.
//
// Invariant: an empty line admits any request and the first request may always begin, so no limit
// can stop a connection for good.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>

namespace weir::broker {

/// Says which earlier requests of its connection a request waits for.
enum class Order : std::uint8_t {
  /// A request that changes nothing begins when all earlier writes have finished.
  reads,
  /// A Produce begins when all earlier writes have finished and earlier Produces have begun.
  appends,
  /// A write begins when all earlier requests but reads have finished.
  writes,
  /// These are like `writes`, but requests of one API overlap so that they can share commits. They
  /// begin in order, and their handler keeps that order with `ConnectionInfo::queue_order`.
  pipelined_writes,
  /// This is like `writes`, but earlier Produces need only have begun. So the offsets of a
  /// transaction can share a commit with its records.
  writes_beside_appends,
};

class RequestLine {
 public:
  /// Names a request for as long as it is in the line.
  enum class Place : std::uint64_t {};

  struct Request {
    std::int16_t api_key = 0;
    Order order = Order::reads;
    std::size_t bytes = 0;
  };

  /// Whether another request of this size may be read from the socket.
  bool admits(std::size_t bytes) const;
  Place add(Request request);
  /// Adds a request that was refused on arrival, so that its answer only waits for its turn.
  Place add_refused(Request request, std::size_t answer_bytes);

  bool may_begin(Place place) const { return has_room_for_answer(place) && has_turn(place); }
  void begin(Place place);
  void finish(Place place, std::size_t answer_bytes);
  bool is_finished(Place place) const { return entries_[index_of(place)].stage == Stage::finished; }
  /// Removes the first request, whose answer has been written.
  void pop_answered();

 private:
  enum class Stage : std::uint8_t { waiting, running, finished };
  struct Entry {
    Request request;
    Stage stage = Stage::waiting;
    std::size_t answer_bytes = 0;

    bool holds_back(const Request& later) const;
  };

  std::size_t index_of(Place place) const;
  bool has_turn(Place place) const;
  bool has_room_for_answer(Place place) const;

  std::deque<Entry> entries_;
  /// The number of requests that have left the line is also the place of the first one in it.
  std::uint64_t answered_ = 0;
  std::size_t request_bytes_ = 0;
  /// The size of the last answer to a read is the estimate for answers that are not built yet.
  std::size_t expected_answer_bytes_ = 0;
};

}  // namespace weir::broker

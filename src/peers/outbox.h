// Outbox: the frames that wait to be written to one link.
//
// Messages leave in their order. Answers may leave in any, so bulk answers go last and one by one.
// Tested in link_mesh_test.cc.
#pragma once

#include <deque>

#include "peers/frame.h"
#include "rt/event.h"

namespace weir::peers {

class Outbox {
 public:
  struct Item {
    Header header;
    BytesChain body;
  };

  explicit Outbox(rt::Loop& loop) : changed_(loop) {}

  void add(Header header, BytesChain body = {}) {
    if (header.call == 0) tell_bytes_ += body.size() + kFrameOverheadBytes;
    const bool gives_way = header.role == Role::answer && is_bulk(header.kind);
    (gives_way ? bulk_ : urgent_).push_back({header, std::move(body)});
    changed_.notify_all();
  }
  /// Takes the frames for one write.
  std::deque<Item> take() {
    std::deque<Item> items = std::exchange(urgent_, {});
    tell_bytes_ = 0;
    if (!bulk_.empty()) {
      items.push_back(std::move(bulk_.front()));
      bulk_.pop_front();
    }
    return items;
  }
  void clear() {
    urgent_.clear();
    bulk_.clear();
    tell_bytes_ = 0;
  }

  std::size_t size() const { return urgent_.size() + bulk_.size(); }
  /// Returns the memory of the waiting messages that get no answer.
  std::size_t tell_bytes() const { return tell_bytes_; }
  /// The writer waits here for frames, and others wait here for the writer.
  rt::Event& changed() { return changed_; }

 private:
  std::deque<Item> urgent_;
  std::deque<Item> bulk_;
  std::size_t tell_bytes_ = 0;
  rt::Event changed_;
};

}  // namespace weir::peers

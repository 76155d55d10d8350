// Channel: one secured connection that carries frames, at either end of a link.
//
// It has no time limits. Its owner closes it, which ends every call, and joins those calls before
// the channel dies. Tested in link_mesh_test.cc.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "peers/frame.h"
#include "peers/guard.h"
#include "peers/link_report.h"
#include "peers/outbox.h"

namespace weir::peers {

/// What all links of a mesh share. It outlives them.
struct LinkParts {
  rt::Loop& loop;
  rt::Network& network;
  Logger& logger;
  MemoryPool& pool;
  Guard& guard;
  LinkReport& report;
  /// This is set before the first link begins.
  Directory* directory = nullptr;
};

class Channel {
 public:
  Channel(const LinkParts& parts, Outbox& outbox)
      : parts_(parts), outbox_(outbox), reader_(parts.pool) {}

  /// Takes the connection, and returns the fingerprint of the other side's key.
  rt::Task<Result<std::string>> secure(std::unique_ptr<rt::Stream> stream, Side side);
  /// Writes a frame of the greeting, past the outbox.
  rt::Task<Result<void>> write_hello(Role role, SharedBytes body);
  rt::Task<Result<Frame>> read_hello();
  /// Ends the greeting: the other side is the broker at `address`, and may send large frames.
  void trust(const Address& address);

  /// Writes what comes into the outbox, until the channel is closed.
  rt::Task<void> write_all();
  /// Waits for some bytes, and returns the frame that they complete. Errors: corrupt (also for an
  /// end within a frame), and those of the stream.
  rt::Task<Result<std::optional<Frame>>> read_some();
  /// Sends a sign of life, unless other bytes are on their way.
  void send_alive();
  /// Waits until everything is written, but no longer than `deadline`.
  rt::Task<void> drain(MonoTime deadline);

  void close();
  bool closed() const { return closed_; }

 private:
  rt::Task<Result<void>> write(std::deque<Outbox::Item> items);
  bool has_output() const { return writing_ || outbox_.size() > 0; }

  const LinkParts& parts_;
  Outbox& outbox_;
  FrameReader reader_;
  std::unique_ptr<rt::Stream> stream_;
  const LinkReport::Traffic* traffic_ = &parts_.report.traffic(false);
  bool writing_ = false;
  bool closed_ = false;
};

}  // namespace weir::peers

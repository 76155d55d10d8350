// Outbound: the calling end of the link to one broker, and the attempts to have one.
//
// It serves one pair of incarnations. `run` ends when either of them is past, when the link has
// been idle for long, or after `stop`. Only this end judges silence; the other merely echoes.
// Tested in link_mesh_test.cc.
#pragma once

#include <array>
#include <map>
#include <memory>
#include <optional>

#include "peers/channel.h"

namespace weir::peers {

class Outbound {
 public:
  /// The caller and the link share a call, because either may give up first.
  struct Call {
    Call(rt::Loop& loop, Kind of) : kind(of), ended(loop) {}
    Kind kind;
    rt::Event ended;
    std::optional<Result<SharedBytes>> outcome;
  };

  Outbound(const LinkParts& parts, Incarnation to, Address address);

  rt::Task<void> run();
  /// A call keeps its place until the other side ends it, even if its caller no longer waits.
  Result<std::shared_ptr<Call>> call(Kind kind, BytesChain message);
  /// Returns false if the message is dropped.
  bool tell(Kind kind, BytesChain message);
  /// Keeps the link from ending as idle, and returns whether it works.
  bool keep();
  /// The broker has opened a link to us, so it is worth another attempt at once.
  void heard_from() { set_trouble(std::nullopt); }
  void stop();

  bool reachable() const { return !trouble_; }
  /// An object that is past takes no more messages, and another one may take its place.
  bool is_past() const { return stopped_ || from_ != parts_.directory->self(); }

 private:
  bool is_wanted() const { return !is_past() && parts_.directory->address_of(to_); }
  bool waits() const { return unconfirmed_ || !calls_.empty(); }
  void enqueue(Header header, BytesChain message);

  rt::Task<void> hold_link();
  rt::Task<Result<void>> open(Channel& channel);
  rt::Task<Result<void>> read_answers(Channel& channel);
  Result<void> end_call(Frame frame);
  rt::Task<void> watch(Channel& channel);
  rt::Task<Duration> tick(Channel& channel);

  void give_up(Channel& channel, const std::string& why);
  void fail_calls(const Error& error);
  void set_trouble(std::optional<std::string> why);

  const LinkParts& parts_;
  const Incarnation from_;
  const Incarnation to_;
  const Address address_;
  Outbox outbox_;
  std::map<std::uint32_t, std::shared_ptr<Call>> calls_;
  std::array<std::size_t, kKinds> calls_of_kind_{};
  std::uint32_t last_call_ = 0;
  rt::Event changed_;
  /// This says why the broker counts as unreachable.
  std::optional<std::string> trouble_;
  /// This is 0 until a link fails, and again when one works.
  Duration pause_{0};
  MonoTime used_at_;
  bool open_ = false;
  /// Something was sent, and nothing has arrived since.
  bool unconfirmed_ = false;
  /// Something has arrived since the last tick.
  bool heard_ = false;
  bool stopped_ = false;
};

}  // namespace weir::peers

#include "peers/admission.h"

namespace weir::peers {

rt::Task<Result<Address>> Admission::judge(Hello hello, std::string key, const Channel& channel) {
  const auto refuse = [](std::string why) { return fail(ErrorCode::precondition, std::move(why)); };
  const Directory& directory = *parts_.directory;
  if (hello.cluster_tag != directory.cluster_tag())
    co_return refuse("the caller belongs to another cluster; check its --advertise peer=");
  co_await look_for(hello.from, channel);
  std::optional<Address> address = directory.address_of(hello.from);
  if (!address) co_return refuse("the caller is not a registered broker of this cluster");
  if (address->key != key) co_return refuse("the caller lacks the key of the broker that it names");
  // This error is no fault of the caller, which soon reads of the new registration.
  if (hello.to != directory.self())
    co_return fail(ErrorCode::closed, "the called broker has registered anew");
  co_return std::move(*address);
}

/// A broker may call as soon as it has registered, so only a refresh that begins after its call
/// can show that it has not. All callers that wait share one.
rt::Task<void> Admission::look_for(Incarnation caller, const Channel& channel) {
  const std::uint64_t needed = refreshes_begun_ + 1;
  while (refreshes_ended_ < needed && !channel.closed() && !parts_.directory->address_of(caller)) {
    const MonoTime now = parts_.loop.now();
    if (refreshes_begun_ > refreshes_ended_) {
      co_await changed_.wait_until(now + kTick);
    } else if (next_refresh_ && now < *next_refresh_) {
      co_await changed_.wait_until(*next_refresh_);
    } else {
      ++refreshes_begun_;
      next_refresh_ = now + kRefreshGap;
      co_await parts_.directory->refresh();
      ++refreshes_ended_;
      changed_.notify_all();
    }
  }
}

}  // namespace weir::peers

// Admission: decides whether a caller is the broker of this cluster that it claims to be.
//
// Whoever may write to the log is a broker, and nobody else: the caller's key must be the one that
// its registration names. Tested in link_mesh_test.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "peers/channel.h"
#include "peers/hello.h"

namespace weir::peers {

class Admission {
 public:
  explicit Admission(const LinkParts& parts) : parts_(parts), changed_(parts.loop) {}

  /// Returns the caller's address. The message of an error is for the logs of both sides.
  rt::Task<Result<Address>> judge(Hello hello, std::string key, const Channel& channel);

 private:
  rt::Task<void> look_for(Incarnation caller, const Channel& channel);

  const LinkParts& parts_;
  std::uint64_t refreshes_begun_ = 0;
  std::uint64_t refreshes_ended_ = 0;
  std::optional<MonoTime> next_refresh_;
  rt::Event changed_;
};

}  // namespace weir::peers

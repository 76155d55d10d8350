#include "tests/sim/strangers.h"

#include <array>
#include <string>

#include "api/peer_endpoint.h"
#include "peers/frame.h"
#include "peers/hello.h"
#include "peers/testing/sim_mesh.h"

namespace weir::sim {

namespace {

constexpr Duration kConnectMax = 5s;

std::string frame_of(peers::Header header, const BytesChain& body) {
  return std::string(as_text(peers::encode_frame(header, body).flatten().view()));
}

/// The hello is that of a registered broker but for one flaw. A question follows it.
std::string flawed_hello(engine::ClusterEngine& called, rt::Random& random) {
  const state::State& state = called.follower().state();
  const api::BrokerInfo& model = state.brokers()[random.below(state.brokers().size())];
  std::string key = api::peer_endpoint_of(model)->protocol.substr(api::kPeerProtocol.size());
  peers::Hello hello{.cluster_tag = state::cluster_tag_of(state.cluster_id()),
                     .from = model.incarnation,
                     .to = called.proposer().incarnation()};
  switch (random.below(3)) {
    case 0: hello.cluster_tag.low ^= 1; break;
    case 1: hello.version_min = hello.version_max = pick<std::uint16_t>(random, {0, 99}); break;
    default: key = "stranger"; break;
  }
  return key + "\n" + frame_of({.kind = peers::kHello}, peers::encode_hello(hello)) +
         frame_of({.call = 1, .kind = peers::Kind::tail}, {});
}

std::string draw_words(engine::ClusterEngine* called, rt::Random& random) {
  if (called && !called->catalog().brokers().empty() && random.below(2) == 0)
    return flawed_hello(*called, random);
  switch (random.below(4)) {
    case 0: return "GET /metrics HTTP/1.1\r\nHost: weir\r\n\r\n";
    case 1: return {"\0\0\0\x0a\0\x12\0\0\0\0\0\x01\0\0", 14};  // This is ApiVersions.
    case 2: return "";
    default: break;
  }
  std::string noise(random.below(600), '\0');
  for (char& c : noise) c = static_cast<char>(random.below(256));
  return noise;
}

/// The broker names its key in a line, and may then send one frame, which refuses the hello.
bool is_served(std::string_view heard) {
  constexpr std::size_t kRoleAt = peers::kHeaderBytes - 1;
  const std::string_view frames = heard.substr(heard.find('\n') + 1);
  return heard.contains('\n') && frames.size() > kRoleAt &&
         frames[kRoleAt] != static_cast<char>(peers::Role::refusal);
}

}  // namespace

rt::Task<void> call_as_stranger(Cluster& cluster, rt::sim::SimNode& node, std::size_t broker) {
  rt::Loop& loop = node.loop();
  const auto stream = co_await node.network().connect(
      loop, {cluster.host(broker), peers::testing::SimMesh::kPort}, loop.now() + kConnectMax);
  if (!stream) co_return;
  const std::string words = draw_words(cluster.serving(broker), node.random());
  const std::array parts{as_bytes(words)};
  std::ignore = co_await (*stream)->write(parts);
  std::string heard;
  while (!is_served(heard)) {
    std::array<std::byte, 256> piece{};
    const Result<std::size_t> got = co_await (*stream)->read_some(piece);
    if (!got || *got == 0) co_return;
    heard += as_text(Bytes(piece).first(*got));
  }
  cluster.checker().report(Violation::stranger_served, cluster.host(broker) + " accepted a hello");
}

}  // namespace weir::sim

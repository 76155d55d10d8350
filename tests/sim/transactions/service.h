// Service: keeps an application running, as a supervisor does. It starts a new instance when the
// newest one has died, or is taken for dead. The old one then goes on as a zombie.
#pragma once

#include <deque>
#include <functional>
#include <string>

#include "tests/sim/client.h"
#include "tests/sim/transactions/producer.h"

namespace weir::sim {

/// What an application has of its process.
struct Instance {
  Scene& scene;
  TransactionalProducer& producer;
  const bool& finishing;
  std::uint64_t& commits;

  bool goes_on() const { return producer.alive() && !finishing; }
};

/// This runs while the instance goes on, and is not a coroutine itself.
using Application = std::function<rt::Task<void>(Instance)>;

struct ServiceOptions {
  std::string name;
  Application application;
  /// Each instance has a transactional id of its own, so the application must fence the old ones.
  bool id_per_instance = false;
};

class Service final : public Client {
 public:
  Service(Scene& scene, ServiceOptions options)
      : scene_(scene), options_(std::move(options)), scope_(scene.node.loop()) {}

  rt::Task<void> run() override;
  void finish() override { finishing_ = true; }
  bool done() const override { return done_; }
  std::string describe() const override;
  std::uint64_t commits() const { return commits_; }

 private:
  ProducerOptions draw_producer();
  void replace(std::uint32_t instance);
  rt::Task<void> live(std::uint32_t instance);

  Scene& scene_;
  ServiceOptions options_;
  rt::Scope scope_;
  std::deque<Lineage> lineages_;
  std::uint32_t newest_ = 0;
  std::uint64_t commits_ = 0;
  bool finishing_ = false;
  bool done_ = false;
};

}  // namespace weir::sim

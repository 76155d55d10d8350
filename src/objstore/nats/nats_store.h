// NatsStore: objects in a JetStream stream, for the snapshots and notes of a cluster that has no
// bucket (docs/formats/nats-streams.md).
//
// An object is its parts and a head, which is written last and replaces the one before. Parts that
// no head names, as a kill leaves them, are removed by a later put of any broker once they are an
// hour old by the server's clock. No put takes nearly that long.
//
// It falls short of object_store.h in two ways. With several replicas, a leader that is cut off
// answers reads for some seconds, so a new object may seem absent and a replaced one unchanged. And
// a listing asks for all names, however short its page, so the store suits thousands of objects.
// A conditional put is `unavailable` while others write to the stream without a pause.
//
// Used on the client's loop; the parts outlive it. No request is repeated.
#pragma once

#include <optional>
#include <string>

#include "base/log.h"
#include "nats/own_stream.h"
#include "objstore/nats/layout.h"
#include "objstore/object_store.h"
#include "rt/random.h"

namespace weir::objstore {

class NatsStore final : public ObjectStore {
 public:
  struct Parts {
    nats::Client& client;
    rt::Random& random;
    Logger& logger;
  };
  /// Makes no request. The first call of any kind finds or creates the stream.
  NatsStore(Parts parts, nats::OwnStream stream);

  /// Finds or creates the stream. Errors: `unavailable` at the deadline; `configuration`;
  /// `out_of_space`.
  rt::Task<Result<void>> start(MonoTime deadline);

  rt::Task<Result<std::string>> put(std::string name, BytesChain body) override;
  rt::Task<Result<std::string>> put_if_absent(std::string name, BytesChain body) override;
  rt::Task<Result<std::string>> put_if_match(std::string name, BytesChain body,
                                             std::string etag) override;
  /// An object that has lost a part is `not_found`.
  rt::Task<Result<SharedBytes>> get(std::string name) override;
  rt::Task<Result<SharedBytes>> get_range(std::string name, std::uint64_t offset,
                                          std::uint64_t length) override;
  rt::Task<Result<ObjectInfo>> head(std::string name) override;
  rt::Task<Result<Page>> list(std::string prefix, std::string continuation) override;
  rt::Task<Result<RemoveFailures>> remove(std::vector<std::string> names) override;
  std::string describe() const override;

 private:
  /// The sequence of the head is the etag.
  struct Version {
    nats::Sequence sequence = 0;
    /// A head that cannot be understood can still be replaced or removed.
    Result<nats_layout::Head> head;
  };
  struct Range {
    std::uint64_t offset = 0;
    std::uint64_t length = 0;
  };

  rt::Task<Result<void>> open();
  rt::Task<Result<std::optional<Version>>> find(std::string name);
  rt::Task<Result<Version>> find_readable(std::string name);
  rt::Task<Result<SharedBytes>> read(std::string name, std::optional<Range> range);
  rt::Task<Result<SharedBytes>> read_parts(std::string name, nats_layout::Head head, Range range);
  rt::Task<Result<std::string>> write(std::string name, BytesChain body,
                                      std::optional<nats::Sequence> replaces);
  rt::Task<Result<void>> write_parts(nats_layout::Owner owner, BytesChain body);
  rt::Task<Result<nats::Sequence>> publish_head(std::string name, nats_layout::Head head,
                                                std::optional<nats::Sequence> replaces);
  rt::Task<Result<nats::Sequence>> publish(nats::Outgoing message, nats::Expect expect);
  rt::Task<Result<void>> remove_one(std::string name);
  rt::Task<Result<void>> remove_parts(nats_layout::Owner owner);
  rt::Task<Result<void>> sweep();
  std::unexpected<Error> failure(Error error);
  MonoTime deadline() const;

  Parts parts_;
  nats::OwnStream stream_;
  nats::JetStream jetstream_;
  bool open_ = false;
  std::optional<MonoTime> swept_;
};

}  // namespace weir::objstore

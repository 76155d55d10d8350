// GcsStore: an ObjectStore over the JSON API of Google Cloud Storage.
//
// An etag is the object's generation, which no other bytes ever have, also not equal ones.
// Conditional writes are ifGenerationMatch on one upload, 0 for "absent", so the store decides
// every race. A body travels with its CRC32C in front of it (multipart/related), against damage on
// the way. A name that was written is left alone for a second, as the store demands. Deletions go
// one by one, a bounded number at a time: they are free, and batches of the JSON API save nothing
// but connections.
//
// Objects under the prefix whose names are none of ours are not listed.
//
// Called on `loop`; the work is done on the client's loop, and tasks end on `loop`. Do not destroy
// a task that has begun. The driver never retries.
#pragma once

#include "http/client.h"
#include "objstore/gcs/answer_error.h"
#include "objstore/gcs/gcs_options.h"
#include "objstore/gcs/token.h"
#include "objstore/gcs/write_pace.h"
#include "objstore/object_store.h"
#include "objstore/pressure.h"
#include "rt/random.h"
#include "rt/scope.h"

namespace weir::objstore::gcs {

class GcsStore final : public ObjectStore {
 public:
  /// The parts outlive the store, and so do the tasks of the client's loop.
  struct Parts {
    rt::Loop& loop;
    http::Client& client;
    /// The source of access tokens; if null, requests are sent without one.
    Tokens* tokens;
    PressureSignal& pressure;
    /// This generator is used on `loop` only.
    rt::Random& random;
  };
  GcsStore(Parts parts, GcsOptions options);

  rt::Task<Result<std::string>> put(std::string name, BytesChain body) override;
  rt::Task<Result<std::string>> put_if_absent(std::string name, BytesChain body) override;
  rt::Task<Result<std::string>> put_if_match(std::string name, BytesChain body,
                                             std::string etag) override;
  rt::Task<Result<SharedBytes>> get(std::string name) override;
  rt::Task<Result<SharedBytes>> get_range(std::string name, std::uint64_t offset,
                                          std::uint64_t length) override;
  rt::Task<Result<ObjectInfo>> head(std::string name) override;
  rt::Task<Result<Page>> list(std::string prefix, std::string continuation) override;
  rt::Task<Result<RemoveFailures>> remove(std::vector<std::string> names) override;
  std::string describe() const override { return options_.describe(); }

  /// Whether the bucket keeps deleted objects, through soft delete or versioning. Needs
  /// storage.buckets.get, which nothing else here does.
  rt::Task<Result<bool>> keeps_deleted_objects();

 private:
  /// What the store's answers reveal besides the result; acted on back on the caller's loop.
  struct AnswerHints {
    bool throttled = false;
    std::optional<Duration> retry_after;
    bool bare_404 = false;
  };
  struct RequestSpec {
    Verb verb = Verb::get;
    http::ClientRequest request;
  };
  struct Write {
    Verb verb = Verb::put;
    std::string name;
    BytesChain body;
    /// The value of ifGenerationMatch; empty for an unconditional write.
    std::string generation;
    std::string boundary = {};
  };
  /// Runs `work` on the HTTP client's loop and returns to the caller's loop with its result.
  template <class T>
  rt::Task<Result<T>> on_client_loop(rt::Task<Result<T>> work, AnswerHints& hints);
  /// Returns an answer of status 200, 204 or 206, or the error that the answer stands for.
  rt::Task<Result<http::ClientResponse>> send(RequestSpec spec, AnswerHints& hints);
  /// Like `send`, for a request that downloads the bytes of the object `name`.
  rt::Task<Result<http::ClientResponse>> download(std::string name, RequestSpec spec,
                                                  AnswerHints& hints);

  rt::Task<Result<std::string>> write(Write write);
  rt::Task<Result<std::string>> send_write(Write write, AnswerHints& hints);
  rt::Task<Result<SharedBytes>> send_get(std::string name, AnswerHints& hints);
  rt::Task<Result<SharedBytes>> send_get_range(std::string name, std::uint64_t offset,
                                               std::uint64_t length, AnswerHints& hints);
  rt::Task<Result<ObjectInfo>> send_head(std::string name, AnswerHints& hints);
  rt::Task<Result<Page>> send_list(std::string prefix, std::string continuation,
                                   AnswerHints& hints);
  rt::Task<Result<RemoveFailures>> send_remove(std::vector<std::string> names, AnswerHints& hints);
  /// Takes names from the back of the list until there are none.
  rt::Task<void> remove_some(std::vector<std::string>& names, RemoveFailures& failures,
                             AnswerHints& hints);
  rt::Task<Result<void>> remove_one(const std::string& name, AnswerHints& hints);

  Result<void> check(std::string_view name) const;
  std::string object_url(std::string_view name) const;

  Parts parts_;
  GcsOptions options_;
  /// What is put before each name: empty, or ending in a slash.
  std::string key_prefix_;
  std::string bucket_url_;
  std::string upload_url_;
  WritePace pace_;
};

}  // namespace weir::objstore::gcs

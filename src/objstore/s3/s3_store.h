// S3Store: an ObjectStore over the S3 protocol.
//
// Names become keys below the URL's prefix. Conditional writes are If-None-Match: * and If-Match on
// one PUT, so the store decides every race. Bodies carry their CRC32C, against damage on the way.
//
// Plain puts of large objects go up in parts (multipart.h). Objects under the prefix whose names
// are none of ours (a console's folder markers) are not listed.
//
// Called on `loop`; the work (signing, checksums, XML) is done on the client's loop, and tasks end
// on `loop`. Do not destroy a task that has begun. The driver never retries; see connection.h.
#pragma once

#include <memory>

#include "base/log.h"
#include "objstore/object_store.h"
#include "objstore/pressure.h"
#include "objstore/s3/connection.h"
#include "objstore/s3/express_session.h"
#include "objstore/s3/limits.h"
#include "objstore/s3/multipart.h"

namespace weir::objstore::s3 {

class S3Store final : public ObjectStore {
 public:
  /// The parts outlive the store, and so do the tasks of the client's loop.
  struct Parts {
    rt::Loop& loop;
    http::Client& client;
    aws::CredentialsProvider& credentials;
    PressureSignal& pressure;
    /// Gets warnings about the bucket and the clock; may be null.
    Logger* logger = nullptr;
  };
  S3Store(Parts parts, S3Options options);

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

  /// Checks at start-up whether bucket, region, credentials, clock and network are right, by one
  /// listing, repeated until `deadline` while the fault may pass. The error is for people.
  rt::Task<Result<void>> reach(MonoTime deadline);
  /// Aborts multipart uploads of our own objects that are older than a day, and returns their
  /// number.
  rt::Task<Result<std::size_t>> abort_stale_uploads(NameTest is_ours);

 private:
  struct Write {
    Call call = Call::put;
    std::string name;
    BytesChain body;
    std::string etag = {};
  };
  struct Range {
    std::string name;
    std::uint64_t offset = 0;
    std::uint64_t length = 0;
  };
  /// Runs `work` on the HTTP client's loop and returns to the caller's loop with its result.
  template <class T>
  rt::Task<Result<T>> on_client_loop(rt::Task<Result<T>> work, AnswerHints& hints);
  /// Passes throttling on to the pressure signal, and logs a corrected clock.
  void report(const AnswerHints& hints);
  /// After the first write, warns of bucket settings that the operator should know about.
  void warn_of_bucket(const AnswerHints& hints);

  rt::Task<Result<std::string>> write(Write write);
  rt::Task<Result<std::string>> send_write(Write write, AnswerHints& hints);
  rt::Task<Result<SharedBytes>> send_get(std::string name, AnswerHints& hints);
  rt::Task<Result<SharedBytes>> send_get_range(Range range, AnswerHints& hints);
  rt::Task<Result<ObjectInfo>> send_head(std::string name, AnswerHints& hints);
  struct Listing {
    std::string prefix;
    std::string continuation;
    Duration timeout;
    /// The error code to use if the answer is not a listing at all.
    ErrorCode nonsense = ErrorCode::unavailable;
  };
  rt::Task<Result<Page>> list_in(Listing listing);
  rt::Task<Result<Page>> send_list(Listing listing, AnswerHints& hints);
  rt::Task<Result<RemoveFailures>> send_remove(std::vector<std::string> names, AnswerHints& hints);
  rt::Task<Result<void>> remove_some(std::vector<std::string> keys, RemoveFailures& failures,
                                     AnswerHints& hints);
  /// Takes keys from the back of the list until there are none.
  rt::Task<void> remove_singly(std::vector<std::string>& keys, RemoveFailures& failures,
                               AnswerHints& hints);

  std::string key_of(std::string_view name) const;
  Result<void> check(std::string_view name) const;

  rt::Loop& loop_;
  PressureSignal& pressure_;
  Logger* logger_;
  bool has_written_ = false;
  Duration reach_timeout_ = kReachTimeout;
  S3Options options_;
  /// What is put before a name: "prefix/" or nothing.
  std::string key_prefix_;
  std::unique_ptr<ExpressSession> session_;
  Connection connection_;
};

template <class T>
rt::Task<Result<T>> S3Store::on_client_loop(rt::Task<Result<T>> work, AnswerHints& hints) {
  co_await rt::resume_on(connection_.client().loop());
  Result<T> result = co_await std::move(work);
  co_await rt::resume_on(loop_);
  report(hints);
  co_return result;
}

}  // namespace weir::objstore::s3

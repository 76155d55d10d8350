// Multipart uploads: a large body as parts side by side, which become one object at the end.
//
// Until it is completed there is no object, so all but the completion may fail without doubt about
// the outcome. A failed upload is aborted; what a dead process left is aborted after a day. For
// plain puts only: not every store honours conditions at the completion.
#pragma once

#include <string>
#include <vector>

#include "objstore/s3/answers.h"
#include "objstore/s3/connection.h"

namespace weir::objstore::s3 {

/// The timeout of a request, which grows by a second for each MiB.
Duration timeout_for(std::uint64_t bytes);
/// Parses a decimal number, and nothing else.
std::optional<std::uint64_t> parse_size(std::string_view text);

class MultipartUpload {
 public:
  /// `connection` and `hints` outlive the upload.
  MultipartUpload(Connection& connection, std::string key, BytesChain body, AnswerHints& hints);
  /// Performs the upload and returns the object's etag. Call it once, on the HTTP client's loop.
  rt::Task<Result<std::string>> run();

 private:
  rt::Task<Result<std::string>> create();
  rt::Task<void> send_parts();
  rt::Task<Result<UploadedPart>> send_part(int number, BytesChain body);
  rt::Task<Result<std::string>> complete();
  rt::Task<void> give_up();

  Connection& connection_;
  std::string key_;
  std::vector<BytesChain> bodies_;
  AnswerHints& hints_;
  std::string id_;
  std::vector<UploadedPart> parts_;
  /// The index of the next part that has not been started.
  std::size_t next_ = 0;
  Result<void> failure_;
};

/// Cuts `body` into pieces of `bytes`; the last one may be shorter. Nothing is copied.
std::vector<BytesChain> cut(const BytesChain& body, std::size_t bytes);

using NameTest = bool (*)(std::string_view name);

/// Aborts uploads that are older than kUploadStaleAfter, and returns their number. Other programs
/// may use the bucket, too, so only those are touched whose key is the prefix and a name that
/// `is_ours`.
rt::Task<Result<std::size_t>> abort_stale_uploads(Connection& connection, std::string key_prefix,
                                                  NameTest is_ours, AnswerHints& hints);

}  // namespace weir::objstore::s3

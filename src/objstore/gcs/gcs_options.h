// GcsOptions: what a gs:// URL and the environment say about a bucket. Pure.
//
//   gs://bucket/prefix?endpoint=…&credentials_file=…&ca_file=…&proxy=…
//
// STORAGE_EMULATOR_HOST names an emulator: plain HTTP, no credentials.
//
// Tests: gcs_store_test.cc.
#pragma once

#include <optional>
#include <string>

#include "base/time.h"
#include "objstore/url.h"

namespace weir::objstore::gcs {

struct GcsOptions {
  std::string bucket;
  /// The key prefix, without slashes at its ends; empty for the whole bucket.
  std::string prefix;
  /// The base URL of the service, such as "https://storage.googleapis.com".
  std::string endpoint;
  /// No token is sent.
  bool anonymous = false;
  /// The path of a key file; if empty, the usual places are searched.
  std::string credentials_file;
  std::string ca_file;
  std::optional<std::string> proxy;
  /// The shortest time between two writes of one name.
  Duration same_name_gap{};
  /// The time allowed for one request, not counting the time for its bytes.
  Duration request_timeout{};

  /// Returns "gs://bucket/prefix", or "gs://bucket@host:port/prefix" if the endpoint is not
  /// Google's. The probe's mark tells stores apart by this.
  std::string describe() const;
};

/// Errors: invalid_argument.
Result<GcsOptions> gcs_options(const StoreUrl& url, const Variables& variables);

/// Escapes everything but letters, digits and "-._~" as %XX.
std::string escape(std::string_view text);

}  // namespace weir::objstore::gcs

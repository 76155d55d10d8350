// Maps the failures of S3 to the error contract of objstore/object_store.h.
//
//   412, 304 of a create     already_exists / precondition: an answer about the object
//   404 NoSuchKey            not_found; of a conditional replace: precondition; no such bucket:
//                            configuration
//   any other 404            as 500: a proxy says so when it has lost its route, or its error page
//   409 …Conflict            unavailable: two requests met, neither says anything about the object
//   403, 301, 400, 405, 501  configuration or unsupported: not applied, a person must act
//   expired credentials      unavailable while they can be renewed: not applied
//   500, 502, 503, 504, 429  reads: unavailable. Writes: unknown_outcome, since a server may fail
//                            after it has stored. A limit on one name is no throttling
//   416                      invalid_argument: the object ends before the range does
//
// Messages say which bucket, what the store answered and what to do. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/time.h"
#include "http/client.h"
#include "objstore/s3/call.h"
#include "objstore/s3/s3_options.h"

namespace weir::objstore::s3 {

struct RequestFacts {
  Call call = Call::get;
  /// Names the store in messages: "s3://bucket/prefix".
  std::string_view where;
  std::string_view region;
  /// Where the credentials came from, and whether a later request may have others.
  std::string_view credentials_source;
  bool credentials_renewable = false;
  WallMillis now{};
  /// The options that shaped the request, used for advice; may be null.
  const S3Options* options = nullptr;
};

struct Refusal {
  Error error;
  /// The store asks for fewer requests.
  bool throttled = false;
  std::optional<Duration> retry_after;
  /// The credentials were not accepted and should be renewed.
  bool credentials_refused = false;
  /// What time the store has, if it refuses ours.
  std::optional<WallMillis> store_time;
};

/// Classifies an answer whose status is not 200, 204 or 206.
Refusal refusal_of(const RequestFacts& request, const http::ClientResponse& answer);
/// Classifies an error code inside a 200: `<Error>` as the root, or the entry of one key.
Refusal refusal_of_code(const RequestFacts& request, std::string_view code,
                        std::string_view message);
/// Classifies the failure of a request that got no answer.
Error without_answer(const RequestFacts& request, const Error& error);

}  // namespace weir::objstore::s3

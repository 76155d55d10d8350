// Maps the failures of Google Cloud Storage to the error contract of objstore/object_store.h.
//
//   412                      already_exists / precondition: an answer about the object;
//                            configuration if it is a policy that refuses
//   404                      not_found; configuration if the bucket is what is missing, and for
//                            creates, which cannot miss an object. As 5xx if the words are not the
//                            store's: a proxy says so when it has lost its route
//   409                      unavailable: two requests met; nothing was applied
//   401                      unavailable: the token is renewed, nothing was applied
//   403, 400, 405            configuration: not applied. A 403 that names a rate counts as 429, a
//                            400 that names a checksum as unavailable: the bytes were damaged, or
//                            changed, on their way
//   408, 429, 499, 5xx       reads: unavailable. Writes: unknown_outcome, for a server may fail
//                            after it has stored. A limit on one name is no throttling
//   416                      invalid_argument: the object ends before the range does
//
// The functions here are pure.
//
// Tests: gcs_store_test.cc.
#pragma once

#include <optional>
#include <string_view>

#include "base/result.h"
#include "http/client.h"
#include "objstore/request.h"

namespace weir::objstore::gcs {

struct Refusal {
  Error error;
  /// The store asks for fewer requests.
  bool throttled = false;
  std::optional<Duration> retry_after;
  bool token_refused = false;
  /// A 404 that anybody on the way may have sent.
  bool bare_404 = false;
};

/// Classifies an unsuccessful answer. `where` names the store in messages: "gs://bucket/prefix".
Refusal refusal_of(Verb verb, const http::ClientResponse& answer, std::string_view where);
/// Classifies the failure of a request that got no answer.
Error without_answer(Verb verb, Error error);

}  // namespace weir::objstore::gcs

// S3Bucket: as much of an S3 server as weir's driver asks for, over a store in memory. With it the
// simulation runs the real driver, and with that the real judgement of every answer.
#pragma once

#include "http/client.h"
#include "objstore/object_store.h"

namespace weir::sim {

class S3Bucket {
 public:
  /// What some stores that call themselves compatible leave out, without a word.
  struct Flaws {
    bool ignores_checksums = false;
    bool ignores_if_none_match = false;
    bool ignores_if_match = false;
  };
  /// `objects` never suspends, and outlives the bucket.
  explicit S3Bucket(objstore::ObjectStore& objects) : objects_(objects) {}

  Flaws& flaws() { return flaws_; }
  /// Applies a request at once. Its host names the bucket; its signature is not looked at.
  http::ClientResponse answer(const http::ClientRequest& request);

 private:
  http::ClientResponse put(const std::string& key, const http::ClientRequest& request);
  http::ClientResponse get(const std::string& key, const http::ClientRequest& request);
  http::ClientResponse head(const std::string& key);
  http::ClientResponse list(std::string_view query);
  http::ClientResponse remove(const http::ClientRequest& request);

  objstore::ObjectStore& objects_;
  Flaws flaws_;
};

/// Returns the request's header field of this lower-case name, or null.
const std::string* field_of(const http::ClientRequest& request, std::string_view name);
http::ClientResponse response_of(int status, std::string_view body);

}  // namespace weir::sim

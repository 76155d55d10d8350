#include "objstore/foreign_page.h"

#include <algorithm>
#include <string>

namespace weir::objstore {
namespace {

/// One of these fields is enough: a gateway has no ETag for a file that was restored behind its
/// back.
constexpr std::string_view kFieldsOfObjects[] = {
    "etag",       "last-modified", "x-amz-checksum-crc32c", "x-amz-request-id", "x-goog-generation",
    "x-goog-hash"};

}  // namespace

Result<void> refuse_foreign_page(const http::ClientResponse& answer, std::string_view name) {
  const auto has = [&](std::string_view field) { return answer.header(field) != nullptr; };
  const bool like_an_object = answer.status == 206 || std::ranges::any_of(kFieldsOfObjects, has);
  // A web server's static page has an ETag too, but none of our objects is HTML.
  const std::string* type = answer.header("content-type");
  if (like_an_object && !(type && type->starts_with("text/html"))) return {};
  return fail(ErrorCode::unavailable,
              "the answer for object " + std::string(name) +
                  " is a web page or has no ETag; check the endpoint, and any proxy on the way");
}

}  // namespace weir::objstore

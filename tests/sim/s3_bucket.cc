#include "tests/sim/s3_bucket.h"

#include "http/xml.h"
#include "objstore/s3/answers.h"
#include "objstore/s3/object_fields.h"
#include "tests/sim/remote.h"

namespace weir::sim {

namespace {

std::string element(const std::string& name, const std::string& content) {
  return "<" + name + ">" + content + "</" + name + ">";
}

http::ClientResponse refusal(int status, const std::string& code) {
  return response_of(status, element("Error", element("Code", code)));
}

http::ClientResponse refusal(const Error& error) {
  if (error.is(ErrorCode::not_found)) return refusal(404, "NoSuchKey");
  if (error.is(ErrorCode::invalid_argument)) return refusal(416, "InvalidRange");
  ENSURE(error.is(ErrorCode::already_exists) || error.is(ErrorCode::precondition));
  return refusal(412, "PreconditionFailed");
}

std::string unescaped(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const bool escape = text.front() == '%';
    out += escape ? static_cast<char>(std::stoi(std::string(text.substr(1, 2)), nullptr, 16))
                  : text.front();
    text.remove_prefix(escape ? 3 : 1);
  }
  return out;
}

std::string parameter(std::string_view query, const std::string& name) {
  const std::size_t at = query.find(name + "=");
  if (at == std::string_view::npos) return {};
  query.remove_prefix(at + name.size() + 1);
  return unescaped(query.substr(0, query.find('&')));
}

std::string in_quotes(const std::string& etag) { return "\"" + etag + "\""; }

}  // namespace

const std::string* field_of(const http::ClientRequest& request, std::string_view name) {
  for (const auto& [field, value] : request.headers)
    if (field == name) return &value;
  return nullptr;
}

http::ClientResponse response_of(int status, std::string_view body) {
  return {status, {}, SharedBytes::copy_of(as_bytes(body))};
}

http::ClientResponse S3Bucket::answer(const http::ClientRequest& request) {
  std::string_view target = request.url;
  target.remove_prefix(target.find('/', std::string_view("https://").size()) + 1);
  const std::string key = unescaped(target.substr(0, target.find('?')));
  if (target.starts_with("?list-type=2")) return list(target);
  if (target.starts_with("?delete")) return remove(request);
  if (!target.contains('?')) {
    if (request.method == http::Method::put) return put(key, request);
    if (request.method == http::Method::get) return get(key, request);
    if (request.method == http::Method::head) return head(key);
  }
  return refusal(501, "NotImplemented");
}

http::ClientResponse S3Bucket::put(const std::string& key, const http::ClientRequest& request) {
  const std::string* checksum = field_of(request, objstore::s3::kChecksumField);
  if (checksum && !flaws_.ignores_checksums && *checksum != objstore::s3::checksum_of(request.body))
    return refusal(400, "BadDigest");
  const std::string* version = field_of(request, "if-match");
  Result<std::string> etag;
  if (field_of(request, "if-none-match") && !flaws_.ignores_if_none_match)
    etag = complete(objects_.put_if_absent(key, request.body));
  else if (version && !flaws_.ignores_if_match)
    etag = complete(objects_.put_if_match(key, request.body, objstore::s3::bare_etag(*version)));
  else
    etag = complete(objects_.put(key, request.body));
  if (!etag) return refusal(etag.error());
  return {200, {{"etag", in_quotes(*etag)}}, {}};
}

http::ClientResponse S3Bucket::get(const std::string& key, const http::ClientRequest& request) {
  const auto info = complete(objects_.head(key));
  if (!info) return refusal(info.error());
  http::ClientResponse response{200, {{"etag", in_quotes(info->etag)}}, {}};
  std::uint64_t first = 0;
  std::uint64_t end = info->size;
  if (const std::string* range = field_of(request, "range")) {
    first = std::stoull(range->substr(range->find('=') + 1));
    end = std::min<std::uint64_t>(end, std::stoull(range->substr(range->find('-') + 1)) + 1);
    response.status = 206;
    response.headers.emplace_back("content-range", "bytes " + std::to_string(first) + "-" +
                                                       std::to_string(end - 1) + "/" +
                                                       std::to_string(info->size));
  }
  auto bytes = complete(objects_.get_range(key, first, end - std::min(first, end)));
  if (!bytes) return refusal(bytes.error());
  response.body = SharedBytes::copy_of(bytes->view());
  return response;
}

http::ClientResponse S3Bucket::head(const std::string& key) {
  const auto info = complete(objects_.head(key));
  if (!info) return {404, {}, {}};
  return {
      200, {{"etag", in_quotes(info->etag)}, {"content-length", std::to_string(info->size)}}, {}};
}

http::ClientResponse S3Bucket::list(std::string_view query) {
  const auto page =
      complete(objects_.list(parameter(query, "prefix"), parameter(query, "continuation-token")));
  ENSURE(page.has_value());
  std::string content = element("IsTruncated", page->next.empty() ? "false" : "true") +
                        element("NextContinuationToken", page->next);
  for (const objstore::ObjectInfo& object : page->objects)
    content += element("Contents",
                       element("Key", object.name) + element("Size", std::to_string(object.size)));
  return response_of(200, element("ListBucketResult", content));
}

http::ClientResponse S3Bucket::remove(const http::ClientRequest& request) {
  const auto root = http::parse_xml(as_text(request.body.flatten().view()));
  ENSURE(root.has_value());
  std::vector<std::string> keys;
  for (const http::XmlElement& item : root->children)
    if (item.name == "Object") keys.emplace_back(item.child_text("Key"));
  const auto failures = complete(objects_.remove(std::move(keys)));
  ENSURE(failures && failures->empty());
  return response_of(200, element("DeleteResult", ""));
}

}  // namespace weir::sim

#include "tests/sim/s3_storage.h"

#include "objstore/probe.h"
#include "objstore/s3/object_fields.h"

namespace weir::sim {

namespace {

objstore::s3::S3Options driver_options() {
  objstore::s3::S3Options options;
  options.bucket = "weir";
  options.region = "sim";
  options.endpoint = "https://store.invalid";
  return options;
}

Access access_of(const http::ClientRequest& request) {
  if (request.method == http::Method::get || request.method == http::Method::head)
    return Access::read;
  return field_of(request, "if-none-match") ? Access::create : Access::write;
}

}  // namespace

S3Storage::S3Storage(Parts parts)
    : parts_(parts),
      remote_(parts.node, parts.weather),
      credentials_({"sim", Secret("sim"), {}, {}}, "the simulation"),
      gate_({parts.node.loop(), parts.node.random(), parts.metrics, "data"}),
      driver_({parts.node.loop(), *this, credentials_, gate_}, driver_options()),
      stack_(driver_, gate_, {parts.node.loop(), parts.node.random(), parts.metrics}, {}) {}

rt::Task<Result<void>> S3Storage::probe() {
  WEIR_CO_TRY(co_await objstore::probe_store({stack_.by_verb(), loop(), parts_.node.random()}));
  co_return Result<void>();
}

std::optional<http::ClientResponse> S3Storage::draw_proxy_answer(http::Method method) {
  if (!happens(parts_.node.random(), parts_.weather.proxy_ppm)) return std::nullopt;
  switch (parts_.weather.proxy) {
    case Proxy::not_found:
      return response_of(404, method == http::Method::head ? "" : "404 page not found\n");
    case Proxy::too_many: return http::ClientResponse{429, {{"retry-after", "1"}}, {}};
    case Proxy::swallows: return response_of(method == http::Method::put ? 200 : 502, "");
  }
  return std::nullopt;
}

rt::Task<Result<http::ClientResponse>> S3Storage::send(http::ClientRequest request) {
  if (auto answer = draw_proxy_answer(request.method)) {
    co_await rt::sleep_for(loop(), draw_travel(parts_.weather, parts_.node.random()));
    co_return std::move(*answer);
  }
  // Shared with the network, which may deliver it after this call has ended.
  auto sent = std::make_shared<http::ClientRequest>(std::move(request));
  auto arrive = [parts = parts_, sent, checksum = objstore::s3::checksum_of(sent->body)] {
    if (objstore::s3::checksum_of(sent->body) != checksum)
      parts.checker.report(Violation::altered, "the body of " + sent->url + " changed on its way");
    return parts.bucket.answer(*sent);
  };
  auto answer = co_await remote_.perform<http::ClientResponse>(access_of(*sent), std::move(arrive));
  // What arrives from now on has left the broker's memory.
  if (!answer) sent->body = SharedBytes::copy_of(sent->body.flatten().view());
  co_return answer;
}

}  // namespace weir::sim

#include "app/cloud_zone.h"

#include <algorithm>
#include <array>
#include <utility>

#include "app/option_reading.h"
#include "broker/limits.h"
#include "http/curl/curl_client.h"
#include "http/json_fields.h"

namespace weir::app {
namespace {

constexpr Duration kAnswerMax = 2s;
constexpr std::size_t kAnswerBytesMax = std::size_t{256} << 10;

using Answer = Result<std::string>;

/// Every byte of UTF-8 text but controls.
bool is_printable(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return byte >= 0x20 && byte != 0x7f;
}

rt::Task<Answer> ask(http::Client& client, http::Method method, std::string url,
                     std::pair<std::string, std::string> header) {
  http::ClientRequest request;
  request.method = method;
  request.url = std::move(url);
  request.headers.push_back(std::move(header));
  request.response_bytes_max = kAnswerBytesMax;
  request.timeout = request.connect_timeout = kAnswerMax;
  request.use_proxy = false;
  const Result<http::ClientResponse> response = co_await client.send(std::move(request));
  if (!response) co_return std::unexpected(response.error());
  if (response->status != 200)
    co_return fail(ErrorCode::unavailable, "status " + std::to_string(response->status));
  const std::string_view text = response->text();
  co_return std::string(text.substr(0, text.find_last_not_of(" \r\n") + 1));
}

/// IMDSv2 answers only with a token that was fetched before.
rt::Task<Answer> ask_aws(http::Client& client, std::string service) {
  Answer token = co_await ask(client, http::Method::put, service + "/latest/api/token",
                              {"X-aws-ec2-metadata-token-ttl-seconds", "60"});
  if (!token) co_return token;
  if (token->empty() || !std::ranges::all_of(*token, is_printable))
    co_return fail(ErrorCode::corrupt, "the answer is no token");
  co_return co_await ask(client, http::Method::get,
                         service + "/latest/meta-data/placement/availability-zone",
                         {"X-aws-ec2-metadata-token", *token});
}

/// The answer is a path: projects/NUMBER/zones/ZONE.
rt::Task<Answer> ask_google(http::Client& client, std::string service) {
  constexpr std::string_view kBefore = "/zones/";
  Answer path =
      co_await ask(client, http::Method::get, service + "/computeMetadata/v1/instance/zone",
                   {"Metadata-Flavor", "Google"});
  if (!path) co_return path;
  const std::size_t at = path->find(kBefore);
  co_return at == std::string::npos ? "" : path->substr(at + kBefore.size());
}

/// Zones are numbered within a region.
rt::Task<Answer> ask_azure(http::Client& client, std::string service) {
  Answer text = co_await ask(client, http::Method::get,
                             service + "/metadata/instance/compute?api-version=2021-02-01",
                             {"Metadata", "true"});
  if (!text) co_return text;
  const Result<http::JsonFields> fields = http::JsonFields::parse(*text);
  if (!fields || fields->text("location").empty()) co_return "";
  if (fields->text("zone").empty())
    co_return fail(ErrorCode::not_found, "this machine is in no availability zone");
  std::string zone(fields->text("location"));
  for (char& c : zone)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  co_return zone.append("-").append(fields->text("zone"));
}

struct Cloud {
  std::string_view name;
  rt::Task<Answer> (*ask)(http::Client&, std::string);
};
constexpr std::array<Cloud, 3> kClouds = {
    {{"AWS", ask_aws}, {"Google Cloud", ask_google}, {"Azure", ask_azure}}};

rt::Task<Result<CloudZone>> ask_and_hang_up(rt::asio::AsioLoop& loop, std::string service_url) {
  http::curl::CurlClient client(loop, {});
  Result<CloudZone> found = co_await ask_for_zone(client, std::move(service_url));
  co_await client.stop();
  co_return found;
}

}  // namespace

std::string zone_name_problem(std::string_view name) {
  if (name.size() > broker::kZoneBytesMax)
    return "is longer than " + std::to_string(broker::kZoneBytesMax) + " bytes; shorten it";
  if (!std::ranges::all_of(name, is_printable))
    return "has control characters; write a plain name, as in eu-1a";
  return {};
}

rt::Task<Result<CloudZone>> ask_for_zone(http::Client& client, std::string service_url) {
  std::string met;
  for (const Cloud& cloud : kClouds) {
    Answer zone = co_await cloud.ask(client, service_url);
    if (zone && is_name(*zone) && zone_name_problem(*zone).empty())
      co_return CloudZone{cloud.name, std::move(*zone)};
    met.append(met.empty() ? "" : "; ").append(cloud.name).append(": ");
    met.append(zone ? "the answer is no zone" : zone.error().message);
  }
  co_return fail(ErrorCode::unavailable,
                 "--zone auto: the metadata service at " + service_url + " named no zone (" + met +
                     "); write --zone NAME, or correct --zone-metadata. In a container on AWS, "
                     "the instance needs a metadata hop limit of 2");
}

Result<void> settle_zone(rt::asio::AsioLoop& loop, BrokerOptions& options, Logger& logger) {
  if (!options.zone_service) return {};
  Result<CloudZone> found = rt::asio::block_on(loop, ask_and_hang_up(loop, *options.zone_service));
  if (!found) return std::unexpected(found.error());
  logger.info("zone_found", {{"zone", found->zone}, {"cloud", found->cloud}});
  options.zone = std::move(found->zone);
  return {};
}

}  // namespace weir::app

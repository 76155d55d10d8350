// The options `--zone`, `--zone-metadata` and `--zone-of`.
// Tests: options_test.cc.
#include <algorithm>

#include "app/cloud_zone.h"
#include "app/option_reading.h"

namespace weir::app {
namespace {

Result<std::string> service_url(const cli::Setting& setting) {
  std::string url = setting.text;
  while (url.ends_with('/')) url.pop_back();
  if (!url.starts_with("http://") && !url.starts_with("https://"))
    return wrong(setting, "is not of the form http://HOST[:PORT]");
  return url;
}

Result<void> read_own_zone(const cli::Settings& settings, BrokerOptions& options) {
  const std::string zone = text_of(settings, "zone").value_or("");
  if (zone == "auto") {
    Result<std::string> url = service_url(settings.one("zone-metadata"));
    if (!url) return std::unexpected(url.error());
    options.zone_service = std::move(*url);
  } else if (!zone.empty()) {
    if (const std::string problem = zone_name_problem(zone); !problem.empty())
      return wrong(settings.one("zone"), problem);
    options.zone = zone;
  }
  return {};
}

Result<void> read_zone_of(const cli::Setting& setting, BrokerOptions& options) {
  const std::size_t equals = setting.text.find('=');
  if (equals == std::string::npos || equals == 0 || equals + 1 == setting.text.size())
    return wrong(setting, "is not of the form RANGE=ZONE or LISTENER=ZONE, as in 10.1.0.0/16=a");
  const std::string clients = setting.text.substr(0, equals);
  const std::string zone = setting.text.substr(equals + 1);
  if (zone.contains('=')) return wrong(setting, "holds several rules; separate them with commas");
  if (zone == "auto") return wrong(setting, "needs the name of a zone; only --zone can be auto");
  if (const std::string problem = zone_name_problem(zone); !problem.empty())
    return wrong(setting, "names a zone that " + problem);
  bool added = false;
  if (std::ranges::count(options.listen, clients, &ListenOption::name) > 0) {
    added = options.zone_map.add_listener(clients, zone);
  } else if (const auto range = broker::AddressRange::parse(clients)) {
    added = options.zone_map.add_range(*range, zone);
  } else {
    return wrong(setting, clients.contains('/')
                              ? range.error().message
                              : "names neither a range of addresses nor a listener of --listen");
  }
  if (!added) return wrong(setting, "gives a second zone to " + clients);
  return {};
}

}  // namespace

Result<void> read_zones(const cli::Settings& settings, BrokerOptions& options) {
  WEIR_TRY(read_own_zone(settings, options));
  for (const cli::Setting& setting : settings.all("zone-of"))
    WEIR_TRY(read_zone_of(setting, options));
  return {};
}

}  // namespace weir::app

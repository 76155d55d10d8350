#include "objstore/aws/endpoints.h"

#include <array>

namespace weir::objstore::aws {
namespace {

struct Partition {
  std::string_view region_prefix;
  std::string_view domain;
  std::string_view dual_stack_domain;
};

Partition partition_of(std::string_view region) {
  static constexpr std::array<Partition, 6> kOthers = {{
      {"cn-", "amazonaws.com.cn", "api.amazonwebservices.com.cn"},
      {"eusc-", "amazonaws.eu", "api.amazonwebservices.eu"},
      {"us-iso-", "c2s.ic.gov", "api.aws.ic.gov"},
      {"us-isob-", "sc2s.sgov.gov", "api.aws.scloud"},
      {"eu-isoe-", "cloud.adc-e.uk", "api.cloud-aws.adc-e.uk"},
      {"us-isof-", "csp.hci.ic.gov", "api.aws.hci.ic.gov"},
  }};
  for (const Partition& partition : kOthers)
    if (region.starts_with(partition.region_prefix)) return partition;
  return {"", "amazonaws.com", "api.aws"};
}

}  // namespace

std::string_view domain_of(std::string_view region) { return partition_of(region).domain; }

std::string endpoint_of(TokenService service, std::string_view region, EndpointChoice choice) {
  std::string url = service == TokenService::sts ? "https://sts" : "https://portal.sso";
  // In GovCloud the ordinary names are those for FIPS.
  if (choice.fips && (choice.dual_stack || !region.starts_with("us-gov-"))) url += "-fips";
  Partition partition = partition_of(region);
  url.append(".").append(region).append(".");
  url.append(choice.dual_stack ? partition.dual_stack_domain : partition.domain);
  return url;
}

}  // namespace weir::objstore::aws

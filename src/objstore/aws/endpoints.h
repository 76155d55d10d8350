// Where the services of AWS are. Regions belong to partitions, each with domains of its own. Pure.
//
// Tests: sources_test.cc.
#pragma once

#include <string>
#include <string_view>

namespace weir::objstore::aws {

/// Which of a service's addresses is wanted.
struct EndpointChoice {
  bool dual_stack = false;
  bool fips = false;
};

/// "amazonaws.com", or what stands for it in the region's partition.
std::string_view domain_of(std::string_view region);

enum class TokenService : unsigned char { sts, sso };
/// "https://sts.eu-west-1.amazonaws.com". S3 forms its names in another way.
std::string endpoint_of(TokenService service, std::string_view region, EndpointChoice choice);

}  // namespace weir::objstore::aws

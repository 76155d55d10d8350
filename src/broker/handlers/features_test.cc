// ApiVersions and UpdateFeatures at a cluster that was founded at feature level 1.
#include "broker/handlers/testing/group_apis.h"
#include "wire/api_versions.h"
#include "wire/update_features.h"

namespace weir::broker::handlers {
namespace {

class OlderCluster : public GroupApis {
 protected:
  OlderCluster() : GroupApis({.feature_level = FeatureLevel(1)}) {}

  /// The level in force and the highest level of `weir.version`, the last feature by name.
  std::pair<int, int> levels() {
    const wire::ApiVersionsRequest request{.client_software_name = "test",
                                           .client_software_version = "1"};
    const auto answer = client_->call<wire::ApiVersionsResponse>(request, 4);
    EXPECT_EQ(answer.finalized_features.back().name, "weir.version");
    return {answer.finalized_features.back().max_version_level,
            answer.supported_features.back().max_version};
  }
  static wire::UpdateFeaturesRequest to_level(std::int16_t level) {
    return {.feature_updates = {{.feature = "weir.version", .max_version_level = level}}};
  }
  std::int16_t update(const wire::UpdateFeaturesRequest& request) {
    return client_->call<wire::UpdateFeaturesResponse>(request, 2).error_code;
  }
};

TEST_F(OlderCluster, rises_when_asked_and_never_goes_back) {
  wire::UpdateFeaturesRequest trial = to_level(2);
  trial.validate_only = true;
  EXPECT_EQ(update(trial), 0);
  EXPECT_EQ(levels(), std::pair(1, 2));
  EXPECT_EQ(update(to_level(2)), 0);
  EXPECT_EQ(levels(), std::pair(2, 2));
  EXPECT_EQ(update(to_level(1)), code(KafkaError::invalid_update_version));
  EXPECT_EQ(commit(commit_request(5)), 0);
  end();
  begin(1min);
  EXPECT_EQ(levels(), std::pair(2, 2));
}

}  // namespace
}  // namespace weir::broker::handlers

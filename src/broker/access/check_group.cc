#include "broker/access/check_group.h"

#include "broker/limits.h"

namespace weir::broker {

KafkaError check_group(const Access& access, Operation operation, std::string_view group) {
  const KafkaError denied = access.check(operation, Resource::group(group));
  if (denied != KafkaError::none) return denied;
  const bool good = !group.empty() && group.size() <= kGroupIdBytesMax;
  return good ? KafkaError::none : KafkaError::invalid_group_id;
}

}  // namespace weir::broker

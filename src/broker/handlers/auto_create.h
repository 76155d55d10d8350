// Creating topics because somebody asked about them. Tests: metadata_test.cc.
#pragma once

#include <map>
#include <string>

#include "broker/access/resolve.h"
#include "broker/error_map.h"
#include "rt/task.h"

namespace weir::broker::handlers {

/// Holds the error for each name whose creation was refused or has failed.
using CreationErrors = std::map<std::string, KafkaError, std::less<>>;

/// Creates valid, unknown names with the defaults of the broker's configs, if
/// `auto.create.topics.enable`. Names that somebody else created meanwhile are no error.
rt::Task<CreationErrors> auto_create(const Access& access, const TopicView& existing,
                                     const Names& names);

}  // namespace weir::broker::handlers

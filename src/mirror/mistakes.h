// Finds, before anything is written or compared, the mistakes that would look like success: one
// cluster that is named twice, and a choice of topics that selects nothing.
//
// Tests: mistakes_test.cc, diff_test.cc.
#pragma once

#include <optional>
#include <string>

#include "mirror/side.h"

namespace weir::mirror {

/// Errors: invalid_argument (both sides name one broker as theirs), and those of a call. The id of
/// a cluster proves nothing, because all old gateways have the same one.
rt::Task<Result<void>> check_brokers_differ(Side source, Side target);

/// Returns a selected topic that has the same id on both sides. They are then one cluster behind
/// different addresses, or one was restored from a backup of the other.
std::optional<std::string> shared_topic(const TopicShapes& source, const TopicShapes& target,
                                        const Selection& selection);

/// If the selection, or one of its names and patterns, selects none of the topics, returns the
/// words that complete "there is no ", with the likely mistake.
std::optional<std::string> missing_topic(const TopicShapes& topics, const Selection& selection);

}  // namespace weir::mirror

// Whether clients should be sent to a broker, and the words for why not. Pure.
#pragma once

#include <optional>
#include <string>

namespace weir::engine {

struct Readiness {
  /// Says why the broker has stopped for good, or is empty.
  std::string halted;
  /// Says why nothing could be committed lately, or is empty. This passes by itself.
  std::string commit_trouble;
  bool has_node_id = false;
  /// The broker has started, is registered now, and has not begun to stop.
  bool serving = false;
};

/// Returns the gravest reason, or nothing if the broker is ready.
inline std::optional<std::string> not_ready_reason(const Readiness& readiness) {
  if (!readiness.halted.empty()) return "halted: " + readiness.halted;
  if (!readiness.commit_trouble.empty()) return "cannot commit: " + readiness.commit_trouble;
  if (!readiness.has_node_id) return "not registered yet";
  if (!readiness.serving) return "catching up or draining";
  return std::nullopt;
}

}  // namespace weir::engine

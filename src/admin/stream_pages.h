// /v1/stream/topics and /v1/stream/groups: all topics and groups with their offsets, page by page.
//
// A page is bounded however large the cluster is, and its `next` is the address of the one that
// follows. It shows all that was committed before it was asked for.
//
// Tests: stream_pages_test.cc.
#pragma once

#include <cstddef>

#include "api/engine.h"
#include "http/message.h"

namespace weir::admin {

inline constexpr std::string_view kStreamPath = "/v1/stream/";
inline constexpr std::string_view kStreamStatusPath = "/v1/stream/status";
inline constexpr std::string_view kStreamTopicsPath = "/v1/stream/topics";
inline constexpr std::string_view kStreamGroupsPath = "/v1/stream/groups";

/// A page has so many topics or groups.
inline constexpr std::size_t kPageNamesDefault = 100;
inline constexpr std::size_t kPageNamesMax = 1000;
/// A page has at most so many partitions. A topic or group with more goes on in the next one.
inline constexpr std::size_t kPagePartitionsMax = 1000;
inline constexpr std::size_t kPageNameBytesMax = 256;
/// The offsets of a group are left out if reading them takes more memory than this.
inline constexpr std::size_t kGroupOffsetsBytesMax = 32u << 20;
/// The stop of a broker waits for its pages, so this is short.
inline constexpr Duration kPageWaitMax = 5s;

http::Response stream_index();
/// These two run on the engine's loop. They answer 400 to a wrong query, and 503 if the engine
/// cannot catch up.
rt::Task<http::Response> topics_page(api::Engine& engine, const http::Request& request);
rt::Task<http::Response> groups_page(api::Engine& engine, const http::Request& request);

}  // namespace weir::admin

// The limits of the NATS client.
#pragma once

#include <cstddef>

namespace weir::nats {

/// A subject that we send. With the reply subject it fits the server's line of 4 KiB.
inline constexpr std::size_t kSubjectBytesMax = 3'072;
/// The server's limit for the name of a stream.
inline constexpr std::size_t kStreamNameBytesMax = 255;
/// All headers of one message, in either direction, are below this.
inline constexpr std::size_t kHeaderBytesMax = 64 << 10;
/// A line of the protocol that we accept. INFO lists the servers of a cluster.
inline constexpr std::size_t kLineBytesMax = 64 << 10;
/// A larger `max_payload` is not used: in base64 it must fit the server's 64 MiB for one client.
inline constexpr std::size_t kPayloadBytesMax = 47 << 20;
/// A message that we accept, whoever has published it.
inline constexpr std::size_t kMessageBytesMax = 96 << 20;
/// The URLs that may be given, and the servers that may be discovered beside them.
inline constexpr std::size_t kServersMax = 64;
/// Requests that wait for an answer on one connection.
inline constexpr std::size_t kRequestsMax = 65'536;
inline constexpr std::size_t kCredentialsBytesMax = 64 << 10;
/// A list of streams or of subjects has at most this many items.
inline constexpr std::size_t kListItemsMax = 2'000'000;

static_assert(kSubjectBytesMax < kLineBytesMax && kHeaderBytesMax < kMessageBytesMax);

}  // namespace weir::nats

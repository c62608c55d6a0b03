// What a request can wait for or be refused by. A model declares a kind once, and one Resource of
// that kind at each node (resource.hpp).
#pragma once

#include <cstdint>
#include <string_view>

namespace faultline {

struct ResourceKind {
  enum class Type : std::uint8_t {
    device,  ///< does the work itself: cores, a disk, an accelerator
    /// Is held while its holder works or waits for something else: threads, connections, locks. A
    /// full one may be only the symptom of a limit further down.
    pool,
    quota,  ///< admits a rate or an amount: a rate limit, a bounded buffer
    guard,  ///< refuses calls because its peer fails: a circuit breaker
    timer,  ///< no resource: a delay
    peers   ///< no resource: replies of other nodes, a commit, a leader
  };

  std::string_view name;  ///< in results: "connections"
  std::string_view noun;  ///< in a sentence: "connection pool"
  Type type = Type::pool;
  /// The parameter whose increase enlarges it; empty if there is none.
  std::string_view setting{};
  bool sized_by_peer = false;  ///< `setting` belongs to the service that is called
  bool background = false;     ///< held by background work, not by requests
};

namespace resources {

using enum ResourceKind::Type;

inline constexpr ResourceKind cpu{"cpu", "CPU", device};
inline constexpr ResourceKind disk{"disk", "disk", device};
inline constexpr ResourceKind uplink{"network", "uplink", device};
inline constexpr ResourceKind link{"link", "link", device};
inline constexpr ResourceKind threads{"threads", "thread pool", pool, "threads"};
inline constexpr ResourceKind connections{"connections", "connection pool", pool,
                                          "connection_limit"};
inline constexpr ResourceKind window{"window", "request window", pool, "window", true};
inline constexpr ResourceKind bulkhead{"bulkhead", "bulkhead", pool, "bulkhead"};
inline constexpr ResourceKind breaker{"breaker", "circuit breaker", guard};
inline constexpr ResourceKind locks{"locks", "row locks", pool};
inline constexpr ResourceKind delay{"delay", "delay", timer};
inline constexpr ResourceKind backoff{"backoff", "retry backoff", timer};
inline constexpr ResourceKind coordination{"coordination", "coordination", peers};

}  // namespace resources

}  // namespace faultline

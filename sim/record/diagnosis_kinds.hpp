// The enumerations of a diagnosis, with their names in result.json. Its writer and its readers
// share them. A released name stays, so that stored results can be read.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>

namespace faultline {

/// What went wrong in an episode.
enum class SymptomKind : std::uint8_t { errors, latency, staleness, lag };
constexpr auto names_of(SymptomKind) { return std::array{"errors", "latency", "staleness", "lag"}; }

/// How sure it is that a trigger caused its episode.
enum class Blame : std::uint8_t { tested, untested, no_rival };
constexpr auto names_of(Blame) { return std::array{"tested", "untested", "no_rival"}; }

/// Where a request's time went, or why the request failed.
enum class DelayKind : std::uint8_t {
  wait,          ///< for `resource`
  work,          ///< on `resource`
  timer,         ///< `resource` names the kind of timer.
  coordination,  ///< for other nodes, a commit or a leader
  network,       ///< to the service and back
  unreachable,   ///< for a node that is down, paused or cut off
  client,        ///< between the client's attempts, or before the first
  unexplained,
  refusal,  ///< no time: `resource` refused the request
  error     ///< no time: the service answered with `error`
};
constexpr auto names_of(DelayKind) {
  return std::array{"wait",        "work",   "timer",       "coordination", "network",
                    "unreachable", "client", "unexplained", "refusal",      "error"};
}

/// Where stale reads came from.
enum class StaleKind : std::uint8_t {
  cache,
  replica,         ///< that lags
  deposed_leader,  ///< it did not know of its successor
  lost_writes,     ///< what the reads missed is lost, and not late
  clock,           ///< what they missed had a lower timestamp than an earlier write
  dirty_reads      ///< only in stored results, which counted inverted reads as stale
};
constexpr auto names_of(StaleKind) {
  return std::array{"cache", "replica", "deposed_leader", "lost_writes", "clock", "dirty_reads"};
}

/// Why acknowledged writes were lost.
enum class LossKind : std::uint8_t {
  conflict,
  sibling_limit,  ///< only in results of release 0.5 and earlier
  clock,
  deposed_leader,
  failover,
  // From here on, a crash has wiped data.
  leader_restart,
  restart,
  replication_stopped,
  stopped_successor,
  purged_tombstone  ///< No crash has wiped the delete, but its replicas have dropped it.
};
constexpr auto names_of(LossKind) {
  return std::array{"conflict",          "sibling_limit",   "clock",   "deposed_leader",
                    "failover",          "leader_restart",  "restart", "replication_stopped",
                    "stopped_successor", "purged_tombstone"};
}

template <class Enumeration>
std::string written_name(Enumeration value) {
  return names_of(value).at(static_cast<std::size_t>(value));
}

}  // namespace faultline

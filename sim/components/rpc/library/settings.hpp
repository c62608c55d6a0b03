// How the usual client library of a real system behaves: the key "driver" of a preset, which
// docs/reference/services/systems.md describes.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "sim/core/time.hpp"

namespace faultline {

struct LibrarySettings {
  enum class Discovery : std::uint8_t {
    round_robin,  ///< one connection to each node, used in round robin
    monitor,      ///< it watches all nodes, and asks the one whose role fits
    host_list,    ///< it connects to one host after the other, until the role fits
    sentinel,     ///< It works like host_list, but a host may name the leader.
    token_aware   ///< it knows the ring, and asks a replica of the key in its own region
  };
  /// How it keeps an ephemeral key, such as a leader lock.
  enum class Leases : std::uint8_t {
    none,        ///< by writing it again
    keep_alive,  ///< by a request that the leader answers without a commit
    session      ///< by the pings of its connection
  };

  std::string name;
  Discovery discovery = Discovery::host_list;
  /// Without it, and for the leader that a sentinel names, the request's own timeout applies.
  std::optional<Duration> connect_timeout;
  /// A connection is closed after this long without an answer. None: when a request times out.
  std::optional<Duration> silence_timeout;
  /// It reconnects in the background with this pause, and holds requests meanwhile. None: a request
  /// connects, and fails if no host will do.
  std::optional<Duration> reconnect_delay;
  /// A connection answers in order, so a write that is stuck blocks the reads behind it.
  bool ordered = false;
  Leases leases = Leases::none;
  /// Each failed attempt multiplies reconnect_delay by this, up to the maximum.
  double reconnect_factor = 1;
  std::optional<Duration> max_reconnect_delay{};
  double reconnect_jitter = 0;  ///< each pause varies by up to this fraction, either way
  /// A search of the host list skips a host on which a request has timed out, until it answers.
  bool deny_list = false;
  std::optional<Duration> request_timeout{};    ///< It applies to a caller that has no timeout.
  std::optional<Duration> selection_timeout{};  ///< A request waits this long for a connection.
  bool server_timeout = false;  ///< Only the server enforces the timeout of a service's query.
  bool retries_once = false;    ///< It sends a request again that a failover has interrupted.

  /// Whether all requests to a node share one connection. Otherwise each takes one from a pool.
  bool multiplexes() const {
    return ordered || discovery == Discovery::round_robin || is_token_aware();
  }
  bool is_token_aware() const { return discovery == Discovery::token_aware; }
};

/// A service's driver drops a silent router from its list of hosts after this long. It is the
/// connect_timeout that the preset postgres assumes for libpq.
inline constexpr Duration driver_connect_timeout = std::chrono::seconds(2);

}  // namespace faultline

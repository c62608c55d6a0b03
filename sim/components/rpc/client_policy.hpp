// How one caller treats one service: how it finds a node, how long it waits, and what it retries by
// itself. A driver is such a policy as data: a preset's "driver", or a row of presets/drivers.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/history/operation.hpp"
#include "sim/components/rpc/settings.hpp"

namespace faultline {

struct ClientPolicy {
  enum class Discovery : std::uint8_t {
    none,         ///< The caller's own rule chooses among the nodes that have not failed.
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
  /// It resends a request after these errors, even a write that may have happened. A transaction
  /// runs again only after a conflict.
  struct Retries : RetrySettings {
    std::vector<Error> on;
    bool reads_only = false;
  };

  std::string name{};    ///< It is empty if the caller has no driver.
  std::string client{};  ///< This word chooses it in the parameter `client`.
  std::string basis{};
  Discovery discovery = Discovery::none;
  /// It limits a connect to one host. Without it, the request stands for its own handshake.
  std::optional<Duration> connect_timeout{};
  std::optional<Duration> request_timeout{};    ///< It applies to a caller that has no timeout.
  std::optional<Duration> selection_timeout{};  ///< A request waits this long for a usable node.
  /// A connection is closed after this long without an answer. None: when a request times out.
  std::optional<Duration> silence_timeout{};
  bool interrupts = false;      ///< Calls in flight fail as soon as it holds their node to be down.
  bool server_timeout = false;  ///< Only the server enforces the timeout of a service's query.
  std::vector<Retries> retries{};

  /// It reconnects in the background with this pause, and holds requests meanwhile. None: a request
  /// connects, and fails if no host will do.
  std::optional<Duration> reconnect_delay{};
  /// Each failed attempt multiplies reconnect_delay by this, up to the maximum.
  double reconnect_factor = 1;
  std::optional<Duration> max_reconnect_delay{};
  double reconnect_jitter = 0;  ///< each pause varies by up to this fraction, either way
  /// A search of the host list skips a host on which a request has timed out, until it answers.
  bool deny_list = false;
  bool fixed_list = false;       ///< The host that it used first begins every later search.
  bool search_deadline = false;  ///< A search ends with the request that began it.
  /// A connection answers in order, so a write that is stuck blocks the reads behind it.
  bool ordered = false;
  Leases leases = Leases::none;

  std::int64_t pool_size =
      0;  ///< It applies only if the caller names the driver, and 0 is no limit.
  bool pool_per_node = false;
  Duration pool_timeout = no_timeout;
  std::size_t max_idle = SIZE_MAX;  ///< It closes further connections to a node when they are free.
  bool keeps_open = false;          ///< The pool opens all its connections before they are needed.
  /// A connection that has been idle for this long is tested before its next use.
  std::optional<Duration> test_after{};
  Duration test_timeout = no_timeout;

  /// Whether all requests to a node share one connection. Otherwise each takes one from a pool.
  bool multiplexes() const {
    return ordered || discovery == Discovery::round_robin || is_token_aware();
  }
  bool is_token_aware() const { return discovery == Discovery::token_aware; }
  /// How long a request waits for a connection, if its caller has set `own`. A pool that never
  /// waits has no such setting.
  Duration pool_wait(std::optional<Duration> own) const {
    return pool_timeout > Duration::zero() ? own.value_or(pool_timeout) : pool_timeout;
  }
  /// Null if it does not retry after `error`.
  const Retries* retries_after(Error error) const;
};

/// The driver with which `client` calls a service, if it has one. `drivers` and `library` are
/// those of the service, and may be null. Only a driver that `client` names keeps its pool and its
/// `client`.
std::optional<ClientPolicy> driver_for(const ClientChoice& client, bool is_application,
                                       const std::vector<ClientPolicy>* drivers,
                                       const ClientPolicy* library);

/// The caller's driver, with what its own settings and the service's front door change.
ClientPolicy policy_for(const CallSettings& settings, const Upstream& upstream);

}  // namespace faultline

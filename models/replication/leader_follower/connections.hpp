// What a node learns from its TCP connections. When a process dies, its host closes them, and then
// refuses new ones. A dead host or a network partition only brings silence.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <vector>

#include "models/replication/leader_follower/part.hpp"

namespace faultline::leader_follower {

struct ConnectionClosed {
  static constexpr std::string_view name = "connection closed";
  using Reply = void;
};
struct Connect {
  static constexpr std::string_view name = "connect";
  using Reply = ConnectionState;
  static constexpr bool sees_resets = true;
  static ConnectionState reset(bool /*received*/) { return {true}; }
  bool after_restart = false;
};

class Connections : Part {
 public:
  explicit Connections(const Part& part) : Part(part) {}
  Connections(const Connections&) = delete;
  Connections& operator=(const Connections&) = delete;
  ~Connections();

  /// Keeps connections to these nodes, which do the same. A node that has none sends nothing.
  void keep(std::span<const EndpointId> nodes);
  /// At the start of a run they are open already.
  void open_after_restart();
  /// Connects to a silent peer again: the packet that closed its connection may have been lost.
  void probe(EndpointId peer);
  void on(EndpointId from, ConnectionClosed);
  ConnectionState on(EndpointId from, Connect connect);

  /// Whether the peer's host has closed or refused a connection, and accepted none since.
  bool is_refused(EndpointId peer) const;
  bool all_open() const { return broken_.empty(); }  ///< They always have been, too.
  /// When this node last learned that the peer's process had ended; Time::min() if never.
  Time closed_at(EndpointId peer) const;

 private:
  struct Broken {
    Time closed_at = Time::min();
    bool refused = false;
    bool connecting = false;
    std::uint64_t attempt = 0;  ///< only the latest reconnect() goes on
  };
  Task<> reconnect(EndpointId peer, Connect connect);

  std::vector<EndpointId> peers_;  ///< ascending
  std::map<EndpointId, Broken> broken_;
};

}  // namespace faultline::leader_follower

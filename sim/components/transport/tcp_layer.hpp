// TCP beneath the messages of a run. It decides which connection carries a message, and no model
// knows of it.
//
// Two nodes of one service share a long-lived connection. A call from outside has a connection to
// itself, which returns to a pool with the reply, or closes when its caller gives up.
// tcp_stream.hpp has what happens on a connection.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "sim/components/transport/tcp_settings.hpp"
#include "sim/core/flat_map.hpp"
#include "sim/model/endpoint.hpp"

namespace faultline {

class TcpStream;

struct TcpStatistics {
  /// The time in which a partition kept a long-lived connection from delivering anything.
  struct Stall {
    EndpointId from{};
    EndpointId to{};
    Time began{};
    Time ended = never;
  };
  std::uint64_t retransmissions = 0;  ///< packets
  std::uint64_t on_lossy_paths = 0;   ///< The other retransmissions met a partition or a dead host.
  std::uint64_t resets = 0;           ///< Long-lived connections timed out this often.
  std::uint64_t overflows = 0;        ///< messages that found the send buffer full
  bool lost_datagrams = false;        ///< a service without TCP has used a lossy path
  std::deque<Stall> stalls;
};

class TcpLayer final : public Transport {
 public:
  /// `services`: the settings of each, or none for one that uses datagrams. `service_of`: by node.
  /// Without `watches_paths` the network must be reliable, and only a dead host loses packets.
  TcpLayer(World& world, const NetworkSettings& network, bool watches_paths,
           std::vector<std::optional<TcpSettings>> services, std::vector<std::uint32_t> service_of);
  /// Null in a run that needs none.
  static TcpLayer* of(const World& world) { return static_cast<TcpLayer*>(world.tcp); }

  void send(MessagePacket& message) override;
  /// The long-lived connection of a client that sends many requests over one. May be null.
  Transport* connect(EndpointId client, EndpointId node);
  void disconnect(EndpointId one, EndpointId other);
  /// A request has timed out, and its client has closed that connection. The next one opens
  /// another.
  void close_pooled(EndpointId client, EndpointId node) { ++closed_[{client, node}]; }
  /// For a call on a new connection: request and reply have the timers of SYN and SYN-ACK.
  TransportRef handshake(EndpointId client, EndpointId node) {
    return take_from_pool(client, node, true);
  }
  bool may_lose_packets(EndpointId client, EndpointId node) const;
  /// Whether their connection waits for a retransmission timeout, though no partition parts them.
  bool is_backing_off(EndpointId one, EndpointId other) const;
  const TcpStatistics& statistics() const { return statistics_; }
  /// Drops all that waits. To be called before the endpoints are destroyed.
  void shut_down();

 private:
  friend class TcpStream;
  struct Link {
    TransportRef stream;
    bool from_leader = false;
  };
  struct PooledConnection {
    TransportRef requests;
    TransportRef replies;
    Time opened{};

    void close() const;
  };
  class Lease;

  const TcpSettings* settings_of(EndpointId endpoint) const;
  Link& link(EndpointId from, EndpointId to, Duration timeout);
  TransportRef take_from_pool(EndpointId from, EndpointId to, bool reopens);
  TcpStream* find(EndpointId from, EndpointId to) const;

  World& world_;
  const NetworkSettings network_;
  const bool watches_paths_;
  const std::vector<std::optional<TcpSettings>> services_;
  const std::vector<std::uint32_t> service_of_;
  FlatMap<std::uint64_t, Link> links_;  ///< Its key is the pair of sender and receiver.
  std::map<std::pair<EndpointId, EndpointId>, std::uint64_t> closed_;
  std::map<std::pair<EndpointId, EndpointId>, std::vector<PooledConnection>> idle_;
  std::map<const TcpStream*, TransportRef> impaired_;  ///< the streams that send packets now
  TcpStatistics statistics_;
  bool is_shut_down_ = false;
};

}  // namespace faultline

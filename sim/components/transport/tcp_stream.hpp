// One direction of a TCP connection: each message arrives once, and none passes one that was lost.
//
// While the path loses nothing, a message travels whole and needs no acknowledgement, so that it
// takes exactly as long as a datagram. On an impaired path a Flow takes the messages over, with its
// packets, congestion window and timers. It hands them back at its first acknowledgement or timeout
// after the repair.
#pragma once

#include <cstdint>
#include <list>
#include <vector>

#include "sim/components/transport/flow.hpp"
#include "sim/components/transport/tcp_layer.hpp"

namespace faultline {

class TcpStream final : public Transport {
 public:
  enum class Use : std::uint8_t {
    shared,  ///< by all messages between its ends
    pooled,  ///< for one call at a time, as long as its caller waits
    syn,     ///< It is pooled, but its first message has the timers of a SYN.
    syn_ack  ///< It is pooled, but its first message has the timers of a SYN-ACK.
  };
  /// Linux's largest send buffer (tcp_wmem). A message that finds it full is dropped.
  static constexpr Bytes send_buffer = Bytes{4} << 20U;

  TcpStream(TcpLayer& layer, EndpointId from, EndpointId to, Use use,
            Duration timeout = TcpSettings().timeout);
  ~TcpStream() override;

  void send(MessagePacket& message) override;
  void reply_by(const TransportRef& reverse) { reverse_ = reverse; }
  /// The two directions of a connection carry each other's acknowledgements.
  void pair_with(TcpStream& other);
  bool is_open() const { return is_open_; }
  /// Drops what waits. The connection opens again with the first message that no partition stops.
  void reset();
  bool is_backing_off() const;

 private:
  struct Whole;
  class Packets;
  struct InFlight {
    Written message;
    Whole* carrier;    ///< null once it has arrived
    bool keeps_order;  ///< later messages wait for it
  };
  using InFlightList = std::list<InFlight, PoolAllocator<InFlight>>;

  void send_whole(Written message, bool keeps_order);
  void arrived(InFlightList::iterator entry);
  void deliver(InFlightList::iterator entry);
  void hand_over(MessagePacket& message);

  void begin_packets();
  std::vector<Written> end_packets();
  bool goes_on(bool timed_out);
  bool is_broken();

  bool is_impaired() const;
  bool has_crashed_since(Time at) const;
  Packets* packets() const;
  World& world() const { return layer_.world_; }
  Time now() const { return world().queue.now(); }

  TcpLayer& layer_;
  const TransportRef keep_layer_{&layer_};
  Endpoint& from_;
  Endpoint& to_;
  Use use_;
  const Duration timeout_;
  bool is_open_;
  bool is_warm_;  ///< it has used a sound path, where no window limits it
  TcpStream* opposite_ = nullptr;
  TransportRef reverse_;
  InFlightList in_flight_;
  std::size_t keeping_order_ = 0;  ///< This many entries of in_flight_ keep their order.
  TransportRef packets_;
};

}  // namespace faultline

// One direction of a connection: messages go in at one end and come out at the other, whole and but
// once, whatever the network loses on the way.
//
// The sender cuts what it has to say into pieces of a packet each and sends as many as the
// congestion window allows. Messages that wait at the same time take turns, as streams of HTTP/2
// do; small ones share a packet. The receiver acknowledges each packet at once; what is not
// acknowledged is sent again. Each packet and each acknowledgement is a packet of the network, so
// latency, bandwidth, loss and cuts are those of the path at that moment. TCP detects loss as Linux
// does (RACK-TLP, RFC 8985).
//
// A receiver that is down says nothing, one that has restarted knows of no such connection and says
// so.
#pragma once

#include <cstdint>
#include <list>
#include <optional>
#include <vector>

#include "sim/components/transport/congestion_window.hpp"
#include "sim/components/transport/fifo.hpp"
#include "sim/components/transport/reassembly.hpp"
#include "sim/components/transport/retransmission_timeout.hpp"
#include "sim/components/transport/sent_packets.hpp"
#include "sim/components/transport/settings.hpp"
#include "sim/model/endpoint.hpp"

namespace faultline {

/// What a packet carries: an Ethernet frame without the headers of IP and TCP. (Those of QUIC are
/// a few bytes longer.)
inline constexpr Bytes bytes_in_a_packet = 1460;

/// A message in somebody's hands, and since when.
struct Written {
  MessagePacket* packet = nullptr;  ///< null: a flight of the handshake
  Time at{};
};

class Flow {
 public:
  /// Both ends of the connection.
  class Ends {
   public:
    virtual void read(Flow& flow, MessagePacket* packet) = 0;
    virtual void refused() = 0;     ///< the receiver knows of no such connection
    virtual void sent_again() = 0;  ///< a packet that is taken for lost
    /// Asked at each timeout and acknowledgement. False: the flow was closed instead.
    virtual bool goes_on(bool /*timed_out*/) { return true; }
    /// The other direction, whose acknowledgements also ride on this one's data. May be null.
    virtual Flow* reverse() { return nullptr; }

   protected:
    ~Ends() = default;
  };

  /// `connection` is what packets under way keep alive; it has this flow.
  Flow(Transport& connection, Ends& ends, Endpoint& from, Endpoint& to,
       const ConnectionSettings& settings);
  Flow(const Flow&) = delete;
  Flow& operator=(const Flow&) = delete;

  // Before the first write:
  /// Its first packet is a SYN, which Linux repeats after 1, 2, 3, 4, 5, 7, 11, 19, 35 and 67 s
  /// (tcp_syn_linear_timeouts, since 6.5).
  void begin_with_syn() { linear_timeouts_ = tcp_ ? 4 : 0; }
  /// It sends messages one after the other, and keeps its window while it is idle.
  void use_as_stream() { is_stream_ = true; }
  /// It continues a connection that knows its round trip. A warm one is past slow start.
  void resume_as_linux(Duration round_trip, bool is_warm = false);

  void write(Written message, Bytes size);
  /// Nothing happens any more. The messages that have not arrived, in the order in which they were
  /// written.
  std::vector<Written> close();
  /// When the sender was told last that something arrived.
  Time heard() const { return heard_; }

 private:
  struct Message {
    Written written;
    Bytes unsent;
    Bytes missing;  ///< at the receiver
  };
  using Messages = std::list<Message, PoolAllocator<Message>>;
  /// Of a message, in one packet.
  struct Part {
    Messages::iterator message;
    Bytes size;
  };
  struct Piece {
    std::uint64_t first_part;
    std::uint64_t parts;
    Bytes size;
  };
  struct Segment;

  // the sender
  bool lives() const { return from_.up() && from_.since() == begun_; }
  void send_on();
  bool transmit_next();
  std::uint64_t cut();
  void transmit(std::uint64_t piece);
  void on_acknowledgement(std::uint64_t number, std::uint64_t pieces);
  void forget_first_piece();
  void watch();
  static void on_time(void* flow, std::uint64_t);
  void time_out();
  bool knows_round_trip() const { return timeout_.round_trip() > Duration::zero(); }
  bool may_probe() const {
    return tcp_ && knows_round_trip() && !pieces_.empty() && first_piece_ >= recovered_at_;
  }
  void begin_recovery() { recovered_at_ = first_piece_ + pieces_.size(); }
  Time next_alarm() const;
  void probe();
  // the receiver
  using Packets = std::vector<MessagePacket*, PoolAllocator<MessagePacket*>>;
  void on_data(std::uint64_t number, std::uint64_t piece);
  void take(std::uint64_t piece, Packets& whole);

  Time now() const { return from_.queue().now(); }

  Transport& connection_;
  Ends& ends_;
  Endpoint& from_;
  Endpoint& to_;
  const bool tcp_;
  bool closed_ = false;
  bool is_stream_ = false;
  int linear_timeouts_ = 0;
  std::size_t max_in_flight_ = 0;
  std::uint64_t filled_until_ = 0;  ///< the first packet after the window was last full
  std::uint64_t recovered_at_ = 0;  ///< the first piece that was cut after the last loss or probe

  Messages messages_;                 ///< those that have not arrived
  Fifo<Messages::iterator> writing_;  ///< those not wholly sent: the one whose turn it is first
  Fifo<Piece> pieces_;                ///< from the first that the sender does not know to be there
  std::uint64_t first_piece_ = 0;
  Fifo<Part> parts_;  ///< of these pieces
  std::uint64_t first_part_ = 0;
  Fifo<std::uint64_t> lost_;  ///< pieces to send again
  SentPackets sent_;
  CongestionWindow window_;
  RetransmissionTimeout timeout_;
  std::uint64_t after_loss_ = 0;  ///< the first packet that was sent with a smaller window
  std::optional<Time> begun_;     ///< the sender's life in which it was
  Time last_sent_{};
  Time heard_{};
  Time due_{};  ///< when what is under way counts as lost
  Time timer_at_{};
  TimerId timer_;
  Time last_arrival_{};  ///< of data, then of acknowledgements
  Time last_return_{};

  Reassembly received_;
  std::uint64_t last_received_ = 0;  ///< the number of a packet
  std::optional<Time> accepted_;     ///< the receiver's life in which it was
};

}  // namespace faultline

#include "sim/components/transport/tcp_stream.hpp"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

namespace faultline {

/// Travels in place of a message, to learn whether a partition catches it on its way.
struct TcpStream::Whole final : Packet, Pooled {
  Whole(TcpStream& of, InFlightList::iterator position) : stream(of), entry(position) {
    const MessagePacket& message = *position->message.packet;
    from = message.from;
    to = message.to;
    size = message.size;
    bulk = message.bulk;
    arrive = [](Packet& packet) {
      auto& self = static_cast<Whole&>(packet);
      if (self.entry) self.stream.arrived(*std::exchange(self.entry, std::nullopt));
    };
    release = [](Packet& packet) {
      auto& self = static_cast<Whole&>(packet);
      if (self.entry && self.stream.layer_.is_shut_down_) {
        let_go(*(*self.entry)->message.packet);  // The packet may keep the stream alive.
        self.stream.in_flight_.erase(*self.entry);
      } else if (self.entry) {
        self.stream.begin_packets();
      }
      delete &self;
    };
  }

  TcpStream& stream;
  TransportRef keep_stream{&stream};
  std::optional<InFlightList::iterator> entry;  ///< none once it has arrived or was taken back
};

/// The stream for as long as its path is impaired.
class TcpStream::Packets final : public Transport, private Flow::Ends {
 public:
  explicit Packets(TcpStream& stream)
      : flow(*this, *this, stream.from_, stream.to_, {}), began(stream.now()), stream_(stream) {
    const Duration round_trip = 2 * stream.world().distance(stream.from_.host(), stream.to_.host());
    flow.use_as_stream();
    if (stream.use_ == Use::syn) {
      flow.begin_with_syn();
    } else if (stream.use_ != Use::syn_ack) {
      flow.resume_as_linux(round_trip, stream.is_warm_);
    }
  }

  void send(MessagePacket& message) override {
    if (unread.empty()) busy_since = stream_.now();
    unread.push({&message, stream_.now()});
    buffered += message.size;
    flow.write({&message, stream_.now()}, message.size);
  }

  Flow flow;
  const Time began;
  Time busy_since{};
  Fifo<Written> unread;
  Bytes buffered = 0;
  bool is_backing_off = false;
  TcpStatistics::Stall* stall = nullptr;

 private:
  void read(Flow&, MessagePacket* message) override {
    buffered -= message->size;
    if (unread.pop().at < retransmitted_ && message->trace != 0)
      stream_.world().tracer->retransmitted(retransmitted_, message->trace);
    stream_.hand_over(*message);
  }
  void refused() override { stream_.reset(); }
  void sent_again() override {
    retransmitted_ = stream_.now();
    TcpStatistics& counted = stream_.layer_.statistics_;
    ++counted.retransmissions;
    if (stream_.to_.up() && stream_.world().connected(stream_.from_.id(), stream_.to_.id()))
      ++counted.on_lossy_paths;
  }
  bool goes_on(bool timed_out) override { return stream_.goes_on(timed_out); }
  Flow* reverse() override {
    const TcpStream* const other = stream_.opposite_;
    return other != nullptr && other->packets() != nullptr ? &other->packets()->flow : nullptr;
  }

  TcpStream& stream_;
  const TransportRef keep_stream_{&stream_};
  Time retransmitted_ = Time::min();
};

TcpStream::TcpStream(TcpLayer& layer, EndpointId from, EndpointId to, Use use, Duration timeout)
    : layer_(layer),
      from_(world().endpoint(from)),
      to_(world().endpoint(to)),
      use_(use),
      timeout_(timeout),
      is_open_(use != Use::shared),
      is_warm_(use == Use::pooled) {}

TcpStream::~TcpStream() {
  if (opposite_ != nullptr) opposite_->opposite_ = nullptr;
  for (const InFlight& each : in_flight_) let_go(*each.message.packet);
}

void TcpStream::pair_with(TcpStream& other) {
  opposite_ = &other;
  other.opposite_ = this;
}

void TcpStream::send(MessagePacket& message) {
  if (use_ == Use::shared) message.by = reverse_;
  if (packets() != nullptr && is_broken()) reset();
  if (layer_.is_shut_down_ || has_crashed_since(now()))
    return world().network.send(message, from_.delays());
  if (!is_open_ && !world().connected(from_.id(), to_.id())) {
    // Without the way back there is no handshake. The network counts what it loses itself.
    return world().cut(message.from, message.to) ? world().network.send(message, from_.delays())
                                                 : let_go(message);
  }
  is_open_ = true;

  // SimGrid's model of a transfer includes its retransmissions.
  const bool is_transfer = use_ != Use::shared && message.size > layer_.network_.bulk_threshold &&
                           world().connected(from_.id(), to_.id());
  if (is_impaired() && !is_transfer) {
    begin_packets();
  } else if (packets() == nullptr || packets()->unread.empty()) {
    end_packets();
    // Samples of a latency are independent, where a real path delays neighbouring packets alike.
    // To keep their order would add a wait that no real connection has.
    return send_whole({&message, now()},
                      layer_.network_.transport == NetworkSettings::TransportProtocol::tcp ||
                          world().network.quality(message.from, message.to).reorders);
  }
  if (packets()->buffered < send_buffer) return packets()->send(message);
  ++layer_.statistics_.overflows;
  let_go(message);
}

void TcpStream::reset() {
  is_open_ = is_warm_ = false;
  for (const Written& each : end_packets()) let_go(*each.packet);
}

bool TcpStream::is_backing_off() const { return packets() != nullptr && packets()->is_backing_off; }

// ---- on a sound path ----------------------------------------------------------------------------

void TcpStream::send_whole(Written message, bool keeps_order) {
  is_warm_ = true;
  InFlight& entry = in_flight_.emplace_back(InFlight{message, nullptr, keeps_order});
  keeping_order_ += keeps_order ? 1 : 0;
  entry.carrier = new Whole(*this, std::prev(in_flight_.end()));
  world().network.send(*entry.carrier, from_.delays());
}

void TcpStream::arrived(InFlightList::iterator entry) {
  entry->carrier = nullptr;
  if (keeping_order_ == 0) deliver(entry);
  while (!in_flight_.empty() && in_flight_.front().carrier == nullptr) deliver(in_flight_.begin());
}

void TcpStream::deliver(InFlightList::iterator entry) {
  MessagePacket& message = *entry->message.packet;
  keeping_order_ -= entry->keeps_order ? 1 : 0;
  in_flight_.erase(entry);
  hand_over(message);
}

void TcpStream::hand_over(MessagePacket& message) {
  if (use_ != Use::shared) use_ = Use::pooled;
  // A reply frees its connection before the caller can send its next request.
  if (reverse_.get() == nullptr) message.by = {};
  message.arrive(message);
  let_go(message);
}

// ---- on an impaired path ------------------------------------------------------------------------

/// What is still in flight sets out again, so that nothing passes it.
void TcpStream::begin_packets() {
  if (packets() != nullptr) return;
  packets_ = TransportRef(new Packets(*this));
  layer_.impaired_.emplace(this, TransportRef(this));
  keeping_order_ = 0;
  for (const InFlight& each : std::exchange(in_flight_, {})) {
    if (each.carrier != nullptr) each.carrier->entry.reset();
    if (has_crashed_since(each.message.at)) {
      let_go(*each.message.packet);
    } else {
      packets()->send(*each.message.packet);
    }
  }
}

/// Returns the messages that have not arrived.
std::vector<Written> TcpStream::end_packets() {
  if (packets() == nullptr) return {};
  if (packets()->stall != nullptr) packets()->stall->ended = now();
  std::vector<Written> left = packets()->flow.close();
  packets_ = {};
  layer_.impaired_.erase(this);
  return left;
}

/// Whether the flow is still needed, as its timer expires or an acknowledgement arrives.
bool TcpStream::goes_on(bool timed_out) {
  if (is_broken()) {
    reset();
    return false;
  }
  if (!is_impaired()) {
    layer_.statistics_.retransmissions += timed_out ? 1 : 0;
    for (const Written& each : end_packets()) {
      if (timed_out && each.packet->trace != 0)
        world().tracer->retransmitted(now(), each.packet->trace);
      send_whole(each, true);
    }
    return false;
  }
  Packets& own = *packets();
  own.is_backing_off = timed_out;
  if (!timed_out && own.stall != nullptr) std::exchange(own.stall, nullptr)->ended = now();
  if (timed_out && own.stall == nullptr && use_ == Use::shared &&
      !world().connected(from_.id(), to_.id())) {
    own.stall =
        &layer_.statistics_.stalls.emplace_back(TcpStatistics::Stall{from_.id(), to_.id(), now()});
  }
  return true;
}

bool TcpStream::is_broken() {
  Packets& own = *packets();
  if (has_crashed_since(own.began)) return true;
  if (own.unread.empty()) return false;
  if (use_ != Use::shared && !*own.unread.front().packet->awaited) return true;
  const Time expiry = std::max(own.busy_since, own.flow.heard()) + timeout_;
  if (now() < expiry) return false;
  if (own.stall != nullptr) std::exchange(own.stall, nullptr)->ended = expiry;
  ++layer_.statistics_.resets;
  return true;
}

/// A dead host is as silent as a partition. One whose process is dead answers the first packet that
/// reaches it with a reset, for which the message has to arrive whole.
bool TcpStream::is_impaired() const {
  if (!to_.up()) return !to_.refuses_connections() || !world().connected(from_.id(), to_.id());
  const Network& network = world().network;
  return network.quality(from_.host(), to_.host()).loses ||
         network.quality(to_.host(), from_.host()).loses;
}

/// A call that has not arrived yet can still connect to the receiver's next process.
bool TcpStream::has_crashed_since(Time at) const {
  const auto has_crashed = [at](const Endpoint& end) { return !end.up() || end.since() > at; };
  return has_crashed(from_) || (use_ == Use::shared && has_crashed(to_));
}

TcpStream::Packets* TcpStream::packets() const { return static_cast<Packets*>(packets_.get()); }

}  // namespace faultline

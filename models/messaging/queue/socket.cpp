#include "models/messaging/queue/socket.hpp"

#include <algorithm>
#include <array>

namespace faultline::queue {
namespace {

constexpr Bytes segment_header = 64;
constexpr Bytes frame_header = 24;
constexpr Duration delayed_acknowledgement = std::chrono::milliseconds(10);
constexpr Duration min_retransmission_timeout = std::chrono::milliseconds(200);
constexpr Duration min_reordering_window = std::chrono::milliseconds(1);
constexpr int max_doublings = 3;
constexpr std::size_t usual_frames = 4;

std::string_view name_of_frame(Frame::Kind kind) {
  static constexpr std::array<std::string_view, 12> names{
      "heartbeat", "publish", "confirm", "refuse", "consume", "credit",
      "cancel",    "deliver", "ack",     "nack",   "reject",  "release"};
  return names.at(static_cast<std::size_t>(kind));
}

}  // namespace

struct Socket::Segment final : MessagePacket {
  Segment(World& in, Address from_socket, Address to_socket)
      : world(in), source(std::move(from_socket)), destination(std::move(to_socket)) {
    is_datagram = true;
    arrive = [](Packet& packet) { static_cast<Segment&>(packet).on_arrival(); };
    release = [](Packet& packet) { delete &static_cast<Segment&>(packet); };
  }

  static void send_reset(World& world, const Address& from, const Address& to) {
    auto* segment = new Segment(world, from, to);
    segment->reset = true;
    world.endpoint(from.endpoint).send(*segment, to.endpoint, segment_header, "reset", 0);
  }

  void on_arrival() {
    Endpoint& self = world.endpoint(receiver);
    if (self.up() ? self.defers(*this) : !self.refuses_connections()) return;
    if (trace != 0) world.tracer->received(world.queue.now(), trace);
    world.cause = Cause::message(trace);
    const std::shared_ptr<Socket> socket = destination.socket.lock();
    if (socket && socket->open_ && !socket->peer_.socket.owner_before(source.socket) &&
        !source.socket.owner_before(socket->peer_.socket)) {
      socket->receive(*this);
    } else if (!reset) {
      send_reset(world, destination, source);
    }
  }

  World& world;
  Address source;
  Address destination;
  bool reset = false;
  std::uint64_t sequence = 0;
  Frames frames;               ///< null: it only acknowledges
  std::uint64_t expected = 0;  ///< all before it have arrived
  PoolVector<std::uint64_t> arrived;
};

void Socket::connect(Address peer) {
  peer_ = std::move(peer);
  open_ = true;
  heard_ = last_sent_ = now();
  const World& world = endpoint_.world();
  round_trip_ = 2 * world.distance(endpoint_.host(), world.endpoint(peer_.endpoint).host());
  endpoint_.tasks().spawn(run(shared_from_this()));
}

[[gnu::flatten]] void Socket::send(Frame frame, Bytes payload) {
  unsent_.reserve(usual_frames);
  unsent_.push_back(frame);
  unsent_size_ += frame_header + payload;
  work_.notify();
}

void Socket::close() {
  if (!std::exchange(open_, false)) return;
  Segment::send_reset(endpoint_.world(), address(), peer_);
  work_.notify();
}

Task<> Socket::run(std::shared_ptr<Socket> socket) {
  while (socket->open_) {
    if (socket->silence() >= socket->timeout_) {
      socket->close();
      socket->listener_.closed(*socket);
      co_return;
    }
    const Duration idle = socket->step() - socket->now();
    co_await socket->work_.wait(idle);
  }
}

/// Sends what is due, and returns when the next thing is.
[[gnu::flatten]] Time Socket::step() {
  if (unsent_.empty() && now() >= last_sent_ + timeout_ / 2) send({});
  if (!unsent_.empty()) {
    if (in_flight_.empty()) progress_ = now();
    InFlight& data = in_flight_.emplace_hint(in_flight_.end(), next_sequence_, InFlight{})->second;
    data.frames = Frames::make(std::exchange(unsent_, {}));
    data.size = std::exchange(unsent_size_, 0);
    last_sent_ = now();
    transmit(next_sequence_++, &data);
  }
  const auto retransmit_at = [this] {
    if (in_flight_.empty()) return never;
    return progress_ + (min_retransmission_timeout + round_trip_) * (1 << timeouts_);
  };
  if (now() >= retransmit_at()) {
    progress_ = now();
    timeouts_ = std::min(timeouts_ + 1, max_doublings);
    transmit(in_flight_.begin()->first, &in_flight_.begin()->second);
  }
  if (now() >= acknowledge_at_) transmit(0, nullptr);
  return std::min({retransmit_at(), acknowledge_at_, last_sent_ + timeout_ / 2, heard_ + timeout_});
}

[[gnu::flatten, gnu::noinline]] void Socket::transmit(std::uint64_t sequence, InFlight* data) {
  auto* segment = new Segment(endpoint_.world(), address(), peer_);
  segment->expected = expected_;
  segment->arrived = std::exchange(to_acknowledge_, {});
  acknowledge_at_ = never;
  if (data == nullptr)
    return endpoint_.send(*segment, peer_.endpoint, segment_header, "tcp ack", 0);
  segment->sequence = sequence;
  segment->frames = data->frames;
  data->sent = now();
  endpoint_.send(*segment, peer_.endpoint, segment_header + data->size,
                 name_of_frame(data->frames->front().kind), 0);
}

void Socket::receive(const Segment& segment) {
  if (segment.reset) {
    open_ = false;
    work_.notify();
    return listener_.closed(*this);
  }
  heard_ = now();
  acknowledged(segment.arrived);
  while (!in_flight_.empty() && in_flight_.begin()->first < segment.expected) {
    in_flight_.erase(in_flight_.begin());
  }
  if (!segment.frames) return;
  to_acknowledge_.reserve(usual_frames);
  to_acknowledge_.push_back(segment.sequence);
  if (acknowledge_at_ == never) {
    acknowledge_at_ = now() + delayed_acknowledgement;
    work_.notify();
  }
  if (segment.sequence == expected_) {
    ++expected_;
    listener_.received(*this, *segment.frames);
  } else if (segment.sequence > expected_) {
    out_of_order_.emplace(segment.sequence, segment.frames);
  }
  while (open_ && !out_of_order_.empty() && out_of_order_.begin()->first == expected_) {
    const Frames frames = std::move(out_of_order_.begin()->second);
    out_of_order_.erase(out_of_order_.begin());
    ++expected_;
    listener_.received(*this, *frames);
  }
}

[[gnu::flatten]] void Socket::acknowledged(std::span<const std::uint64_t> sequences) {
  Time latest = Time::min();
  for (const std::uint64_t sequence : sequences) {
    const auto found = in_flight_.find(sequence);
    if (found == in_flight_.end()) continue;
    latest = std::max(latest, found->second.sent);
    in_flight_.erase(found);
  }
  if (latest == Time::min()) return;
  progress_ = now();
  const bool timed_out = std::exchange(timeouts_, 0) > 0;
  const std::uint64_t end = timed_out ? next_sequence_ : std::ranges::max(sequences);
  for (auto& [sequence, data] : in_flight_) {
    if (sequence >= end) break;
    if (data.sent + min_reordering_window + round_trip_ / 4 < latest) transmit(sequence, &data);
  }
}

}  // namespace faultline::queue

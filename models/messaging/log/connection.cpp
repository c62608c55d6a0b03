#include "models/messaging/log/connection.hpp"

#include <algorithm>
#include <array>
#include <map>

namespace faultline::commit_log {

class Connection::Stream final : public Transport {
 public:
  explicit Stream(Connection& owner) : owner_(&owner), client_(owner.client_) {}

  void send(MessagePacket& message) override {
    // A broker's connection to itself has one direction, which is as good.
    const bool is_request = message.sender == client_.id();
    message.by = TransportRef(this);
    auto* segment = new Segment(*this, message, directions_[is_request ? 0 : 1]);
    if (owner_ != nullptr && !owner_->ready_) segment->timeout = std::chrono::seconds(1);  // a SYN
    segment->transmit();
  }

  bool is_accepted() const { return accepted_by_.has_value(); }
  bool is_backed_off() const {
    return std::ranges::any_of(lost_, [](Segment* each) { return seconds(each->timeout) > 1; });
  }

  void close() {
    owner_ = nullptr;
    for (Direction& direction : directions_) {
      for (const auto& [number, message] : std::exchange(direction.early, {})) let_go(*message);
    }
    for (Segment* segment : std::exchange(lost_, {})) {
      client_.queue().cancel(segment->timer);
      delete segment;
    }
  }

 private:
  struct Direction {
    std::uint64_t sent = 0;
    std::uint64_t delivered = 0;
    std::map<std::uint64_t, MessagePacket*> early;  ///< These wait for an earlier message.
  };

  struct Segment final : Packet, Pooled {
    Segment(Stream& of, MessagePacket& content, Direction& way)
        : stream(of), keep(&of), message(&content), direction(way), number(way.sent++) {
      from = content.from;
      to = content.to;
      arrive = [](Packet& packet) {
        auto& self = static_cast<Segment&>(packet);
        self.stream.receive(self);
      };
      release = [](Packet& packet) {
        auto& self = static_cast<Segment&>(packet);
        self.stream.retransmit_or_delete(self);
      };
    }
    Segment(const Segment&) = delete;
    Segment& operator=(const Segment&) = delete;
    ~Segment() {
      if (message != nullptr) let_go(*message);
    }
    void transmit() {
      World& world = stream.client_.world();
      size = message->size;
      bulk = false;
      holders = 1;
      world.network.send(*this, world.endpoint(message->sender).delays());
    }

    Stream& stream;
    TransportRef keep;
    MessagePacket* message;  ///< null once it has arrived
    Direction& direction;
    std::uint64_t number;
    Duration timeout = std::chrono::milliseconds(200);  ///< Linux's minimum
    TimerId timer;
  };

  void receive(Segment& segment) {
    if (segment.message == nullptr) return;
    Direction& direction = segment.direction;
    if (&direction == directions_.data()) {
      const Endpoint& broker = client_.world().endpoint(segment.message->receiver);
      if (!broker.up() && !broker.refuses_connections()) return;
      if (!accepted_by_) accepted_by_ = broker.since();
      // The process that had accepted the connection is gone, and its host resets it.
      if (*accepted_by_ != broker.since()) return owner_ != nullptr ? owner_->close() : void();
    }
    if (segment.number != direction.delivered) {
      if (owner_ == nullptr) return;
      direction.early[segment.number] = std::exchange(segment.message, nullptr);
      return;
    }
    for (MessagePacket* next = std::exchange(segment.message, nullptr); next != nullptr;) {
      ++direction.delivered;
      next->arrive(*next);
      let_go(*next);
      const auto waiting = direction.early.extract(direction.delivered);
      next = waiting.empty() ? nullptr : waiting.mapped();
    }
  }

  void retransmit_or_delete(Segment& segment) {
    if (segment.message == nullptr || owner_ == nullptr) {
      delete &segment;
      return;
    }
    lost_.push_back(&segment);
    const auto retransmit = [](void* target, std::uint64_t) {
      auto& lost = *static_cast<Segment*>(target);
      std::erase(lost.stream.lost_, &lost);
      lost.timeout *= 2;
      lost.transmit();
    };
    segment.timer = client_.queue().timer(segment.timeout, retransmit, &segment);
  }

  Connection* owner_;  ///< null once it is closed
  Endpoint& client_;
  std::array<Direction, 2> directions_;  ///< requests, replies
  std::vector<Segment*> lost_;
  std::optional<Incarnation> accepted_by_;
};

TransportRef Connection::open() {
  if (stream_.get() == nullptr) stream_ = TransportRef(new Stream(*this));
  return stream_;
}

bool Connection::is_backed_off() const {
  return stream_.get() != nullptr && static_cast<Stream*>(stream_.get())->is_backed_off();
}

Task<bool> Connection::connect(Duration request_timeout, std::optional<Duration> max_wait) {
  if (!ready_ && !connecting_) client_.tasks().spawn(shake_hands(request_timeout));
  if (connecting_) co_await handshake_ended_.wait(max_wait);
  co_return ready_;
}

Task<> Connection::shake_hands(Duration request_timeout) {
  connecting_ = true;
  const detail::ExchangeRef<Ack> exchange(new detail::Exchange<Ack>);
  Replies<Ack> replies(client_, exchange);
  const InFlight pending(*this, exchange->waiter);
  const TransportRef stream = open();
  const auto is_open = [&] { return stream.get() == stream_.get(); };
  replies.also_ask<Log>(broker_, Handshake{}, stream.get());
  const Duration shorter = std::min(setup_timeout_, request_timeout);
  co_await replies.until(1, shorter);
  if (replies.size() == 0 && is_open()) {
    // The kernel of a paused broker accepts the connection, so it is ApiVersions that times out.
    const bool accepted = static_cast<Stream*>(stream.get())->is_accepted();
    const Duration left = (accepted ? request_timeout : setup_timeout_) - shorter;
    if (left > Duration::zero()) co_await replies.until(1, left);
  }
  ready_ = is_open() && replies.size() > 0 && exchange->answers.front().reply.accepted();
  if (!ready_) close();
  setup_timeout_ = ready_ ? connect_timeout_ : std::min(2 * setup_timeout_, 3 * connect_timeout_);
  connecting_ = false;
  handshake_ended_.notify();
}

void Connection::close() {
  ready_ = false;
  if (stream_.get() == nullptr) return;
  static_cast<Stream*>(stream_.get())->close();
  stream_ = {};
  for (Waiter** const waiter : waiters_) {
    if (*waiter == nullptr) continue;
    (*waiter)->disarm();
    (*waiter)->arm(Duration::zero());
  }
}

}  // namespace faultline::commit_log

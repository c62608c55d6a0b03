#include "sim/components/transport/many_connections.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "sim/core/task.hpp"

namespace faultline {
namespace {

/// What is added at least to the round trip until a message counts as lost.
constexpr Duration least_timeout = std::chrono::milliseconds(200);

class Resending final : public Transport {
 public:
  Resending(Endpoint& sender, Duration patience, ManyConnections::Opener opener)
      : sender_(&sender), patience_(patience), opener_(opener) {}

  void send(MessagePacket& packet) override {
    const Duration round_trip = 2 * sender_->world().distance(packet.from, packet.to);
    const Time now = sender_->queue().now();
    transmit({&packet, now, now, round_trip + least_timeout});
  }
  void close() { sender_ = nullptr; }

 private:
  struct Attempt {
    MessagePacket* message;
    Time first;        ///< when it was sent
    Time last;         ///< when it was sent again
    Duration timeout;  ///< from then on, if it is lost
  };
  struct Copy;

  void transmit(const Attempt& attempt);
  void lost(const Attempt& attempt);
  static Task<> send_again(TransportRef by, Attempt attempt);
  Endpoint& opener_of(const MessagePacket& message) const {
    const bool here = opener_ == ManyConnections::Opener::sender;
    return here ? *sender_ : sender_->world().endpoint(message.receiver);
  }

  Endpoint* sender_;  ///< null: closed
  const Duration patience_;
  const ManyConnections::Opener opener_;
};

/// What travels in place of the message.
struct Resending::Copy final : Packet, Pooled {
  Copy(Resending& sent_by, const Attempt& sent) : by(&sent_by), attempt(sent) {
    from = attempt.message->from;
    to = attempt.message->to;
    size = attempt.message->size;
    arrive = [](Packet& packet) {
      auto& self = static_cast<Copy&>(packet);
      if (std::exchange(self.here, true)) return;  // a duplicate
      self.attempt.message->arrive(*self.attempt.message);
    };
    release = [](Packet& packet) {
      auto& self = static_cast<Copy&>(packet);
      if (self.here) {
        let_go(*self.attempt.message);
      } else {
        static_cast<Resending&>(*self.by.get()).lost(self.attempt);
      }
      delete &self;
    };
  }
  TransportRef by;
  Attempt attempt;
  bool here = false;
};

void Resending::transmit(const Attempt& attempt) {
  sender_->world().network.send(*new Copy(*this, attempt), sender_->delays());
}

void Resending::lost(const Attempt& attempt) {
  if (sender_ == nullptr || sender_->queue().now() - attempt.first >= patience_) {
    let_go(*attempt.message);
  } else {
    sender_->tasks().spawn(send_again(TransportRef(this), attempt));
  }
}

/// Holds a message, also when its sender dies.
class Held {
 public:
  explicit Held(MessagePacket* message) : message_(message) {}
  Held(const Held&) = delete;
  Held& operator=(const Held&) = delete;
  ~Held() {
    if (message_ != nullptr) let_go(*message_);
  }
  void hand_on() { message_ = nullptr; }

 private:
  MessagePacket* message_;
};

Task<> Resending::send_again(TransportRef by, Attempt attempt) {
  Held held(attempt.message);
  auto& self = static_cast<Resending&>(*by.get());
  const Duration left = attempt.last + attempt.timeout - self.sender_->queue().now();
  co_await Sleep(*self.sender_, std::max(left, Duration::zero()));
  if (self.sender_ == nullptr) co_return;
  ++self.opener_of(*attempt.message).connections().retransmissions;
  held.hand_on();
  attempt.last = self.sender_->queue().now();
  attempt.timeout *= 2;
  self.transmit(attempt);
}

}  // namespace

ManyConnections::ManyConnections(Endpoint& sender, Duration patience, Opener opener)
    : all_(new Resending(sender, patience, opener)) {}

ManyConnections::~ManyConnections() { static_cast<Resending&>(*all_.get()).close(); }

}  // namespace faultline

#include "models/messaging/log/quorum.hpp"

#include "models/messaging/log/log.hpp"

namespace faultline::commit_log {

Quorum::Quorum(BrokerContext& broker, std::function<void(const Shared<Metadata>&)> learn)
    : broker_(broker), learn_(std::move(learn)), peers_(broker.node.peers()), heard_(broker.now()) {
  if (broker.now() == Time{})
    broker.replicated.controller = controller_ = static_cast<BrokerId>(peers_.size());
}

/// Asks the silent brokers again, since messages get lost.
template <class Message>
Task<bool> Quorum::ask_majority(Message message) {
  constexpr int attempts = 8;
  const std::size_t needed = (peers_.size() + 1) / 2;
  Replies<Ack> acks = ask<Log>(broker_.node.endpoint(), peers_, message);
  for (int attempt = 1;; ++attempt) {
    const bool reached =
        co_await acks.until(needed, broker_.parameters.controller_timeout / attempts);
    if (reached || attempt == attempts || acks.size() == peers_.size()) co_return reached;
    for (const EndpointId peer : peers_) {
      const auto from_peer = [peer](const Answer<Ack>& answer) { return answer.from == peer; };
      if (std::none_of(acks.begin(), acks.end(), from_peer)) acks.also_ask<Log>(peer, message);
    }
  }
}

Task<> Quorum::run() {
  const Duration timeout = broker_.parameters.controller_timeout;
  // Candidates take turns, so that they rarely compete.
  const Duration turn = timeout / 4 * broker_.id() / static_cast<std::int64_t>(peers_.size() + 1);
  for (;;) {
    if (is_controller()) {
      broker_.node.spawn(announce());
      co_await broker_.node.sleep(timeout / 4);
      if (is_controller() && broker_.now() - heard_ > timeout) controller_ = no_broker;
    } else if (const Duration left = heard_ + timeout + turn - broker_.now(); left.count() > 0) {
      co_await broker_.node.sleep(left + std::chrono::microseconds(1));
    } else {
      const Time last_heard = heard_;
      const bool elected = co_await ask_majority(Vote{});
      if (elected && heard_ == last_heard) {
        term_ = ++broker_.replicated.term;
        broker_.replicated.controller = controller_ = broker_.id();
        since_ = heard_ = broker_.now();
      } else {
        co_await broker_.node.sleep(timeout / 4);
      }
    }
  }
}

Task<> Quorum::announce() {
  if (term_ != broker_.replicated.term) co_return;
  Announce message;
  message.term = term_;
  message.metadata = broker_.replicated.metadata;
  learn_(message.metadata);
  const bool reached = co_await ask_majority(message);
  if (reached && is_controller()) heard_ = broker_.now();
}

Task<bool> Quorum::replicate() { return ask_majority(Replicate{}); }

Task<bool> Quorum::replicate_as_controller() {
  if (!is_controller()) co_return false;
  const bool reached = co_await replicate();
  co_return (reached && is_controller() && term_ == broker_.replicated.term);
}

Task<bool> Quorum::replicate_as_coordinator() {
  if (!is_coordinator()) co_return false;
  const bool reached = co_await replicate();
  co_return (reached && is_coordinator() &&
             broker_.replicated.metadata->coordinator == broker_.id());
}

Ack Quorum::on(BrokerId from, const Announce& announce) {
  if (announce.term < term_) return {Status::fenced};
  term_ = announce.term;
  controller_ = from;
  const Duration silence = broker_.now() - std::exchange(heard_, broker_.now());
  if (unapplied_) {
    if (announce.metadata->version > unapplied_->version) unapplied_ = announce.metadata;
  } else if (silence > broker_.parameters.controller_timeout) {
    unapplied_ = announce.metadata;
    broker_.node.spawn(catch_up());
  } else {
    learn_(announce.metadata);
  }
  return {Status::ok};
}

/// Real brokers pull the metadata. One that has lost touch must find the controller, fetch and
/// apply the changes, and leads its old partitions meanwhile. Kafka 4.1 took 0.1 to 0.3 s for that.
Task<> Quorum::catch_up() {
  co_await broker_.node.sleep(std::chrono::milliseconds(200));
  learn_(std::exchange(unapplied_, {}));
}

Ack Quorum::on(Vote) const {
  const bool has_controller =
      controller_ != no_broker &&
      broker_.now() - heard_ < broker_.parameters.controller_timeout * 3 / 4;
  return {has_controller ? Status::fenced : Status::ok};
}

}  // namespace faultline::commit_log

// The base of the classes that a node consists of. It gives them the vocabulary of ModelNode.
#pragma once

#include <algorithm>
#include <chrono>
#include <span>
#include <utility>

#include "models/replication/leader_follower/durable.hpp"
#include "models/replication/leader_follower/members.hpp"
#include "models/replication/leader_follower/parameters.hpp"

namespace faultline::leader_follower {

class LeaderFollower;

/// How long to wait for the answers of all peers. `timeout` is for requests, and may be far longer
/// than a failover should take.
inline Duration poll_timeout(const Context& context, const Parameters& parameters) {
  return std::min<Duration>(parameters.timeout,
                            std::chrono::seconds(1) + 4 * farthest_node(context));
}

class Part {
 public:
  Part(Context& context, const Parameters& parameters, Durable& durable)
      : context_(context), parameters_(parameters), durable_(durable) {}
  const Log& log() const { return durable_.disk->log; }

 protected:
  Durable::Disk& disk() const { return *durable_.disk; }
  bool flawed(Flaw flaw) const { return parameters_.flaw == flaw; }
  EndpointId self() const { return context_.self(); }
  std::span<const EndpointId> nodes() const { return context_.nodes(); }
  Time now() const { return context_.now(); }
  Duration poll_timeout() const { return leader_follower::poll_timeout(context_, parameters_); }
  RandomStream& random() const { return context_.random(); }
  auto sleep(Duration span) { return context_.sleep(span); }
  void spawn(Task<> task) { context_.spawn(std::move(task)); }
  void emit(const EventKind& kind, std::uint64_t number = 0) { context_.emit(kind, number); }

  template <class Message>
  void tell(EndpointId receiver, const Message& message) {
    faultline::tell<LeaderFollower>(context_.endpoint(), receiver, message);
  }
  template <class Message>
  auto ask(std::span<const EndpointId> receivers, const Message& message) {
    return faultline::ask<LeaderFollower>(context_.endpoint(), receivers, message);
  }
  template <class Message>
  auto call(EndpointId receiver, Message message, Duration timeout) {
    return faultline::call<LeaderFollower>(context_.endpoint(), receiver, message, timeout);
  }

  Context& context_;
  const Parameters& parameters_;
  Durable& durable_;
};

}  // namespace faultline::leader_follower

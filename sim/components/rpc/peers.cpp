#include "sim/components/rpc/peers.hpp"

#include <chrono>
#include <span>
#include <utility>

#include "sim/components/rpc/client_policy.hpp"
#include "sim/components/rpc/library/hello.hpp"
#include "sim/components/transport/tcp_layer.hpp"
#include "sim/model/node.hpp"

namespace faultline {
namespace {

/// A keep-alive closes a router's connection to a paused replica (Vitess: 10 s, and 10 s more).
constexpr Duration router_keep_alive = std::chrono::seconds(20);

/// When Linux first retransmits, at or after `from`, a packet that it sent at `sent`.
Time next_retransmission(Time sent, Time from) {
  for (Duration pause = std::chrono::milliseconds(200); sent < from;
       pause = std::min<Duration>(2 * pause, std::chrono::seconds(120))) {
    sent += pause;
  }
  return sent;
}

}  // namespace

Peers::Peers(Endpoint& client, const ClientPolicy& policy)
    : client_(client),
      policy_(std::make_unique<ClientPolicy>(policy)),
      has_pool_(policy.connect_timeout && !policy.multiplexes()) {
  if (policy.interrupts || TcpLayer::of(client.world()) != nullptr)
    check_period_ = std::chrono::seconds(1);
  if (policy.interrupts && policy.silence_timeout)
    check_period_ = std::min(check_period_, *policy.silence_timeout);
}

Peers::~Peers() = default;

bool Peers::set_down(EndpointId node, bool is_down) {
  if (!is_down) return std::erase(down_, node) > 0;
  idle_.erase(node);
  if (this->is_down(node)) return false;
  down_.push_back(node);
  return true;
}

bool Peers::is_unreachable(EndpointId node) const {
  const Endpoint& server = client_.world().endpoint(node);
  return !(server.up() || server.refuses_connections()) ||
         !client_.world().connected(client_.id(), node);
}

/// The kernel of a paused server completes a handshake, but a driver also waits for a greeting.
bool Peers::must_connect(EndpointId node) {
  if (!has_pool_) return false;
  const std::vector<Time>& idle = idle_[node];
  const bool has_usable = policy_->test_after
                              ? !idle.empty() && now() - idle.back() <= *policy_->test_after
                              : !idle.empty() || policy_->keeps_open;
  if (has_usable) return false;
  const TcpLayer* const tcp = TcpLayer::of(client_.world());
  return is_unreachable(node) || (tcp != nullptr && tcp->may_lose_packets(client_.id(), node)) ||
         (is_paused(node) && !policy_->name.empty());
}

bool Peers::take_from_pool(EndpointId node) {
  const bool is_ready = !must_connect(node);
  if (std::vector<Time>& idle = idle_[node]; !idle.empty()) idle.pop_back();
  return is_ready;
}

Task<bool> Peers::connect(EndpointId node, Duration limit) {
  const bool tests = policy_->test_after.has_value();
  // With sentinels, connect_timeout is that of a sentinel.
  const Duration own =
      policy_->discovery == ClientPolicy::Discovery::sentinel
          ? limit
          : std::min(policy_->test_timeout, policy_->connect_timeout.value_or(limit));
  const Time deadline = now() + std::min(own, limit);
  opening(node);
  TcpLayer* const tcp = tests ? nullptr : TcpLayer::of(client_.world());
  auto replies = ask<Node>(client_, std::span(&node, 1), HealthCheck{},
                           tcp != nullptr ? tcp->handshake(client_.id(), node).get() : nullptr);
  bool answered = co_await replies.until(1, deadline - now());
  // MongoDB's hello, PostgreSQL's startup message, Redis's CLIENT SETINFO, or a TLS handshake.
  if (answered && !tests && !policy_->name.empty()) {
    auto greeting = ask<Node>(client_, std::span(&node, 1), HealthCheck{});
    answered = co_await greeting.until(1, deadline - now());
  }
  if (!answered && own < limit) mark_down(node);
  co_return answered;
}

void Peers::return_to_pool(EndpointId node) {
  std::vector<Time>& idle = idle_[node];
  if (idle.size() < policy_->max_idle) idle.push_back(now());
}

void Peers::close_connection(EndpointId node) {
  TcpLayer* const tcp = TcpLayer::of(client_.world());
  if (tcp != nullptr && !has_pool_ && !policy_->multiplexes())
    tcp->close_pooled(client_.id(), node);
}

Transport* Peers::shared_connection(EndpointId node) const {
  TcpLayer* const tcp = TcpLayer::of(client_.world());
  return tcp != nullptr && policy_->multiplexes() ? tcp->connect(client_.id(), node) : nullptr;
}

/// A node that is only slow is waited for, even if another request has had it marked down. So is a
/// paused one by a router that could only fail the request, for a while.
bool Peers::is_broken(const PeerRequest& request) {
  const Duration waited = now() - request.at;
  const auto is_silent = [&](EndpointId node) {
    return !client_.world().endpoint(node).up() || is_unreachable(node) ||
           (is_paused(node) &&
            (request.is_held || policy_->silence_timeout || waited >= router_keep_alive));
  };
  if (policy_->interrupts) {
    if (is_down(request.leader) && is_silent(request.leader)) return true;
    if (is_silent(request.node) &&
        (is_down(request.node) || waited >= policy_->silence_timeout.value_or(no_timeout))) {
      mark_down(request.node);
      return true;
    }
  }
  if (is_unreachable(request.node)) return waited >= TcpSettings().timeout;
  const Time restarted = client_.world().endpoint(request.node).since();
  return restarted > request.at && now() >= next_retransmission(request.at, restarted);
}

bool Peers::suspends_timeout(EndpointId node) const {
  return policy_->server_timeout && is_paused(node);
}

/// A real replica that forwards to a dead leader reports it, whereas ours only times out.
EndpointId Peers::leader_behind(EndpointId node) const {
  if (!policy_->interrupts) return no_endpoint;
  auto* const server = dynamic_cast<Discoverable*>(client_.world().endpoint(node).node());
  return server != nullptr ? server->on(client_.id(), Hello{}).leader : no_endpoint;
}

void Peers::spawn_apart(Task<> task) {
  const Cause cause = std::exchange(client_.world().cause, {});
  client_.tasks().spawn(std::move(task));
  client_.world().cause = cause;
}

}  // namespace faultline

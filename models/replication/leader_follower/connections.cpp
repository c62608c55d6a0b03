#include "models/replication/leader_follower/connections.hpp"

#include <algorithm>

#include "models/replication/leader_follower/leader_follower.hpp"

namespace faultline::leader_follower {

/// The process has ended. If its host is still up, the kernel closes its sockets.
Connections::~Connections() {
  if (!context_.endpoint().refuses_connections()) return;
  for (const EndpointId peer : peers_) tell(peer, ConnectionClosed{});
}

void Connections::keep(std::span<const EndpointId> nodes) {
  for (const EndpointId node : nodes) {
    const auto place = std::ranges::lower_bound(peers_, node);
    if (node != self() && (place == peers_.end() || *place != node)) peers_.insert(place, node);
  }
}

void Connections::open_after_restart() {
  for (const EndpointId peer : peers_) spawn(reconnect(peer, {.after_restart = true}));
}

void Connections::probe(EndpointId peer) {
  if (peer != self() && !broken_[peer].connecting) spawn(reconnect(peer, {}));
}

void Connections::on(EndpointId from, ConnectionClosed) {
  broken_[from].closed_at = now();
  broken_[from].refused = true;
  spawn(reconnect(from, {}));
}

ConnectionState Connections::on(EndpointId from, Connect connect) {
  if (connect.after_restart)
    broken_[from] = {.closed_at = now(), .attempt = broken_[from].attempt + 1};
  return {};
}

/// Tries every heartbeat, until the peer answers.
Task<> Connections::reconnect(EndpointId peer, Connect connect) {
  Broken& link = broken_[peer];
  const std::uint64_t attempt = ++link.attempt;
  link.connecting = true;
  while (attempt == link.attempt) {
    const auto answer = co_await call(peer, connect, poll_timeout() + 2 * context_.distance(peer));
    if (attempt != link.attempt) co_return;
    if (answer && answer->reset && !link.refused) link.closed_at = now();
    if (answer) link.refused = answer->reset;
    link.connecting = !answer || answer->reset;
    if (!link.connecting) co_return;
    connect.after_restart = false;
    co_await sleep(parameters_.heartbeat);
  }
}

bool Connections::is_refused(EndpointId peer) const {
  const auto found = broken_.find(peer);
  return found != broken_.end() && found->second.refused;
}

Time Connections::closed_at(EndpointId peer) const {
  const auto found = broken_.find(peer);
  return found != broken_.end() ? found->second.closed_at : Time::min();
}

}  // namespace faultline::leader_follower

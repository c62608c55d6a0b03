#include "models/replication/leader_follower/systems/patroni/store_session.hpp"

#include <algorithm>
#include <chrono>

namespace faultline::leader_follower {

StoreSession::StoreSession(Context& context)
    : ClientLibrary({}, context.endpoint(), context.service().upstreams.front().nodes),
      random_(context.random()) {
  random_.shuffle(connections_);
}

/// Patroni derives both timeouts from loop_wait, and kazoo pings after half of the first.
Task<std::optional<Duration>> StoreSession::ping(Duration loop_wait) {
  const Duration silence =
      std::max<Duration>(loop_wait - std::chrono::seconds(2), std::chrono::seconds(2));
  policy_->silence_timeout = silence;
  if (server_ == nullptr) {
    co_await reconnect(std::max<Duration>(loop_wait / 2, std::chrono::seconds(1)));
    // A run begins at any point of the cycle.
    next_ping_ = now() + from_seconds(random_.uniform(0, seconds(silence / 2)));
    co_return server_->role->quorum_silence;
  }
  for (const Time answered = now(); now() < next_ping_;) {
    co_await Sleep(client_, std::min(poll_interval, next_ping_ - now()));
    co_await refresh(*server_, now() - answered);
    if (server_->takes(false)) continue;
    server_ = nullptr;
    co_return std::nullopt;
  }
  next_ping_ = now() + silence / 2;
  co_return server_->role->quorum_silence;
}

std::optional<EndpointId> StoreSession::server() const {
  return server_ != nullptr ? std::optional(server_->node) : std::nullopt;
}

/// Each round begins with the server after the last one.
Task<> StoreSession::reconnect(Duration timeout) {
  for (std::size_t tried = 1;; ++tried) {
    std::ranges::rotate(connections_, connections_.begin() + 1);
    co_await open(connections_.front(), timeout);
    if (connections_.front().takes(false)) break;
    if (tried % connections_.size() == 0) co_await Sleep(client_, poll_interval);
  }
  server_ = &connections_.front();
}

}  // namespace faultline::leader_follower

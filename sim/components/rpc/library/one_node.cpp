// A client library that keeps to one node until its connection fails, and then tries its list of
// hosts from the start: libpq, ZooKeeper's clients, and Redis clients that ask the sentinels. Each
// silent host on the way costs a connect_timeout.
#include <algorithm>
#include <array>
#include <set>
#include <utility>
#include <vector>

#include "sim/components/rpc/library/client_library.hpp"
#include "sim/model/context.hpp"

namespace faultline {
namespace {

class OneNode final : public ClientLibrary {
 public:
  using ClientLibrary::ClientLibrary;

 private:
  /// Reads may go to another node than writes.
  struct Pool {
    Connection* current = nullptr;
    Connection* first = nullptr;  ///< A fixed list begins with this host.
    bool searching = false;
    /// Requests that waited for the search are sent with only a part of their timeout left. Until
    /// a whole timeout has passed, theirs are no sign that `current` is silent.
    Time trusted_until{};
  };

  Connection* choose(const Request& request, EndpointId /*tried*/, Duration timeout) override {
    const bool reads = request.reads() && !policy_->ordered;
    Pool& pool = pools_[reads ? 1 : 0];
    if (pool.current != nullptr && pool.current->takes(reads)) return pool.current;
    pool.current = nullptr;
    if (!std::exchange(pool.searching, true)) run_in_background(search(pool, reads, timeout));
    return nullptr;
  }

  Task<> search(Pool& pool, bool reads, Duration timeout) {
    const Time began = now();
    pool.current = co_await first_that_takes(pool, reads, timeout);
    for (int failures = 1; pool.current == nullptr && policy_->reconnect_delay; ++failures) {
      co_await Sleep(client_, reconnect_delay(failures));
      pool.current = co_await first_that_takes(pool, reads, timeout);
    }
    pool.searching = false;
    if (pool.current == nullptr) {
      fail_requests(reads, now() - began);
    } else {
      if (policy_->fixed_list && pool.first == nullptr) pool.first = pool.current;
      release_connection(pool.current->node);
      pool.trusted_until = now() + std::min(timeout, policy_->connect_timeout.value_or(timeout));
      wake_requests();
    }
  }

  Task<Connection*> first_that_takes(const Pool& pool, bool reads, Duration timeout) {
    const bool by_sentinel = policy_->discovery == ClientPolicy::Discovery::sentinel;
    Connection* last_resort = nullptr;  // libpq's prefer-standby, redis-py's slave_for
    std::vector<Connection*> hosts;
    hosts.reserve(connections_.size());
    for (Connection& host : connections_) hosts.push_back(&host);
    // The sentinel beside a frozen server answers as the others do, so these stand in for it.
    const auto is_frozen = [&](const Connection* host) {
      return by_sentinel && is_paused(host->node);
    };
    const auto is_allowed = [&](const Connection* host) {
      return !denied_.contains(host->node) && !is_frozen(host);
    };
    std::ranges::stable_partition(hosts,
                                  [&](const Connection* each) { return each == pool.first; });
    std::ranges::stable_partition(hosts, is_allowed);
    const Time deadline = policy_->search_deadline ? now() + timeout : never;
    bool any_answered = false;
    for (Connection* const next : hosts) {
      if (any_answered && !is_allowed(next)) continue;
      if (now() >= deadline) break;
      Connection& host = *next;
      const Duration usual = policy_->connect_timeout.value_or(timeout);
      co_await open(host, is_frozen(next) ? timeout : std::min(usual, deadline - now()));
      any_answered |= host.role.has_value();
      if (reads && is_last_resort(host.node)) {
        if (host.takes(reads)) last_resort = &host;
        continue;
      }
      if (host.takes(reads)) co_return &host;
      if (!host.role || !by_sentinel) continue;
      Connection* const leader = connection_to(host.role->leader);
      if (leader == nullptr || leader == &host) continue;
      co_await open(*leader, timeout);
      if (leader->takes(reads)) co_return leader;
      if (!leader->role) break;  // the other sentinels would name the same
    }
    co_return last_resort;
  }

  void opening(EndpointId node) override {
    if (policy_->discovery == ClientPolicy::Discovery::sentinel &&
        !std::exchange(asks_sentinels_, true))
      run_in_background(ask_sentinels(*connection_to(node)));
  }

  /// Each new connection begins with this question, so later requests find a new leader while
  /// earlier ones still wait for the old one.
  Task<> ask_sentinels(Connection& leader) {
    while (leader.leads() && leader.in_flight > 0 && must_connect(leader.node)) {
      for (Connection host : connections_) {  // The sentinel gets a connection of its own.
        if (host.node == leader.node) continue;
        co_await open(host, policy_->connect_timeout.value_or(poll_interval));
        if (!host.role) continue;
        if (host.role->leader != no_endpoint && host.role->leader != leader.node)
          leader.role.reset();
        break;
      }
      co_await Sleep(client_, poll_interval);
    }
    asks_sentinels_ = false;
  }

  void timed_out(Connection& connection, Time sent) override {
    if (!policy_->silence_timeout) {
      const auto trusts = [&](const Pool& pool) {
        return pool.current == &connection && now() < pool.trusted_until;
      };
      if (std::ranges::any_of(pools_, trusts)) return;
      connection.role.reset();
      closed(connection, true);
    } else if (!std::exchange(connection.stalled, true)) {
      run_in_background(await_answer(connection, sent));
    }
  }

  void closed(Connection& connection, bool was_silent) override {
    if (was_silent && policy_->deny_list && denied_.insert(connection.node).second)
      run_in_background(allow_when_up(connection.node));
    if (std::exchange(connection.stalled, false)) wake_requests();
  }

  Task<> allow_when_up(EndpointId node) {
    for (Connection probe{node};;) {
      co_await open(probe, policy_->connect_timeout.value_or(poll_interval));
      if (probe.role) break;
      co_await Sleep(client_, poll_interval);
    }
    denied_.erase(node);
  }

  /// Waits until the server is in touch with its quorum again, or closes the connection.
  Task<> await_answer(Connection& connection, Time sent) {
    for (;;) {
      co_await refresh(connection);
      if (!connection.takes(false) || connection.role->quorum_silence < now() - sent) break;
      co_await Sleep(client_, poll_interval);
    }
    connection.stalled = false;
    wake_requests();
  }

  std::array<Pool, 2> pools_{};
  std::set<EndpointId> denied_;  ///< These hosts are tried only if no other host answers.
  bool asks_sentinels_ = false;
};

}  // namespace

std::shared_ptr<ClientLibrary> connect_to_one_node(const ClientPolicy& policy, Endpoint& client,
                                                   const std::vector<EndpointId>& nodes) {
  return std::make_shared<OneNode>(policy, client, nodes);
}

}  // namespace faultline

// Cassandra's Java driver. It asks the less busy of two random replicas in its own region, and a
// request that has timed out keeps its node busy. So it avoids one silent replica at once, but
// goes on asking two.
#include "sim/model/token_aware.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <span>

#include "sim/components/rpc/library/client_library.hpp"
#include "sim/components/transport/tcp_layer.hpp"
#include "sim/model/monitor.hpp"
#include "sim/model/node.hpp"
#include "sim/model/service.hpp"

namespace faultline {
namespace {

class ToReplicas final : public ClientLibrary {
 public:
  ToReplicas(const ClientPolicy& policy, Endpoint& client, const Upstream& store)
      : ClientLibrary(policy, client, store.nodes),
        ring_(dynamic_cast<TokenAware&>(*store.monitor)) {
    const auto region_of = [&](const Connection& each) {
      return service_.view().regions[service_.number_of(each.node)];
    };
    const std::uint32_t home = region_of(connections_.front());
    std::erase_if(connections_, [&](const Connection& each) { return region_of(each) != home; });
    for (Connection& each : connections_) each.role = {.takes_reads = true, .takes_writes = true};
  }

 private:
  /// A connection is replaced when so many of its requests have timed out (max-orphan-requests).
  static constexpr std::size_t max_orphans = 256;

  Connection* choose(const Request& request, EndpointId tried, Duration /*timeout*/) override {
    const auto is_tried = [&](const Connection* each) { return each->node == tried; };
    plan_.clear();
    const auto add = [&](Connection* each) {
      if (each != nullptr && each->role) plan_.push_back(each);
    };
    for (const EndpointId replica : service_.replica_nodes(request.key))
      add(connection_to(replica));
    if (std::ranges::all_of(plan_, is_tried)) {
      plan_.clear();
      for (Connection& each : connections_) add(&each);
    }
    order_plan();
    std::erase_if(plan_, is_tried);
    return plan_.empty() ? nullptr : plan_.front();
  }

  void order_plan() {
    choices_.shuffle(plan_);
    if (plan_.size() < 3) return;
    const auto load = [this](const Connection* each) {
      const auto orphans = orphans_.find(each->node);
      return each->in_flight + (orphans != orphans_.end() ? orphans->second : 0);
    };
    const auto is_unhealthy = [&](const Connection* each) {
      constexpr std::size_t busy = 10;
      return load(each) >= busy && each->last_answer < now() - std::chrono::milliseconds(200);
    };
    if (2 * std::ranges::count_if(plan_, is_unhealthy) < std::ssize(plan_))
      std::erase_if(plan_, is_unhealthy);
    if (load(plan_[0]) > load(plan_[1])) std::swap(plan_[0], plan_[1]);
  }

  void timed_out(Connection& connection, Time sent) override {
    const std::size_t orphans = ++orphans_[connection.node];
    if (orphans > max_orphans) connection.role.reset();
    if (orphans == 1) run_in_background(recover(connection, sent));
  }
  void closed(Connection& connection, bool /*was_silent*/) override {
    timed_out(connection, now());
  }

  /// Waits until the connection answers again, or else replaces it.
  Task<> recover(Connection& connection, Time silent_since) {
    if (connection.role) {
      auto heartbeat = ask<Discoverable>(client_, std::span(&connection.node, 1), Hello{},
                                         shared_connection(connection.node));
      while (connection.role && heartbeat.size() == 0 && connection.last_answer < silent_since) {
        co_await heartbeat.until(1, poll_interval);
        const bool is_refused = heartbeat.size() > 0 && !heartbeat.begin()->reply.running;
        if (is_refused || now() - silent_since >= policy_->silence_timeout) connection.role.reset();
      }
    }
    if (TcpLayer* const tcp = TcpLayer::of(client_.world()); tcp != nullptr && !connection.role)
      tcp->disconnect(client_.id(), connection.node);
    Time attempted = now();
    for (int failures = 1; !connection.role; ++failures) {
      const Time next = now() + reconnect_delay(failures);
      while (now() < next && !is_announced(connection, attempted))
        co_await Sleep(client_, poll_interval);
      attempted = now();
      co_await open(connection, policy_->connect_timeout.value_or(poll_interval));
    }
    orphans_.erase(connection.node);
  }

  /// Whether another node has reported it up, which ends the pause between attempts to connect.
  bool is_announced(const Connection& connection, Time since) const {
    return ring_.announced_up(connection.node) > since &&
           std::ranges::any_of(connections_,
                               [](const Connection& each) { return each.takes(true); });
  }

  const TokenAware& ring_;
  const Service& service_ = *ring_.store();
  std::vector<Connection*> plan_;
  std::map<EndpointId, std::size_t> orphans_;  ///< while recover() runs
};

}  // namespace

std::shared_ptr<ClientLibrary> connect_to_replicas(const ClientPolicy& policy, Endpoint& client,
                                                   const Upstream& store) {
  return std::make_shared<ToReplicas>(policy, client, store);
}

}  // namespace faultline

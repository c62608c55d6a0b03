#include "sim/components/rpc/library/client_library.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <span>
#include <utility>

#include "sim/components/transport/tcp_layer.hpp"
#include "sim/model/context.hpp"
#include "sim/model/node.hpp"

namespace faultline {
namespace {

/// A question that a crash has swallowed is asked again after this long.
constexpr Duration repeat_after = std::chrono::seconds(30);
/// A real cluster has a leader before its clients come. A simulated one elects it as the run
/// begins, which should not decide where clients connect.
constexpr Duration boot_time = std::chrono::seconds(1);

Task<> keeping_alive([[maybe_unused]] std::shared_ptr<Peers> library, Task<> task) {
  co_await std::move(task);
}

}  // namespace

std::shared_ptr<ClientLibrary> ClientLibrary::make(const ClientPolicy& policy, Endpoint& client,
                                                   const Upstream& store) {
  using enum ClientPolicy::Discovery;
  const std::vector<EndpointId>& nodes = store.nodes;
  if (policy.is_token_aware()) return connect_to_replicas(policy, client, store);
  if (policy.discovery == round_robin || policy.discovery == monitor)
    return connect_to_every_node(policy, client, nodes);
  auto first = connect_to_one_node(policy, client, nodes);
  const auto hosts = first->connections_.begin();
  for (std::ptrdiff_t i = 1; policy.ordered && i < std::ssize(nodes); ++i) {
    if (hosts[i].distance > hosts[0].distance) continue;
    const auto& other =
        first->other_processes_.emplace_back(connect_to_one_node(policy, client, nodes));
    std::ranges::rotate(other->connections_, other->connections_.begin() + i);
  }
  return first;
}

ClientLibrary& ClientLibrary::process_of(std::uint32_t session) {
  if (other_processes_.empty()) return *this;
  const std::size_t next = process_numbers_.size() % (other_processes_.size() + 1);
  if (!process_numbers_.contains(session)) process_numbers_[session] = next;
  const std::size_t number = process_numbers_[session];
  return number == 0 ? *this : *other_processes_[number - 1];
}

ClientLibrary::ClientLibrary(const ClientPolicy& policy, Endpoint& client,
                             const std::vector<EndpointId>& nodes)
    : Peers(client, policy), choices_(client.world().seed, "driver/" + client.name()) {
  const World& world = client.world();
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    // Clients differ in which of equally near nodes they try first.
    const EndpointId node = nodes[(i + index_of(client.id())) % nodes.size()];
    connections_.push_back({node, world.distance(client.host(), world.endpoint(node).host())});
  }
  std::ranges::rotate(connections_,
                      std::ranges::min_element(connections_, {}, &Connection::distance));
}

std::optional<EndpointId> ClientLibrary::pick(const Request& request, EndpointId tried,
                                              Duration timeout) {
  const Connection* const chosen = choose(request, tried, timeout);
  if (chosen == nullptr || chosen->stalled || dead_connections_ > 0) return std::nullopt;
  return chosen->node;
}

Task<std::optional<EndpointId>> ClientLibrary::wait_for_node(const Request& request,
                                                             EndpointId tried, Duration timeout,
                                                             Duration wait) {
  if (dead_connections_ > 0) {
    --dead_connections_;
    co_return std::nullopt;
  }
  const bool reads = request.reads();
  const Time began = now();
  Time deadline = began + wait;
  for (Connection* chosen = nullptr;;) {
    if (chosen == nullptr || !chosen->takes(reads)) chosen = choose(request, tried, timeout);
    if (chosen != nullptr && !chosen->stalled) co_return chosen->node;
    if (now() >= deadline) co_return std::nullopt;
    const std::uint64_t next = changes_ + 1;
    const bool changed = co_await waiting_.until(client_, next, deadline - now());
    const Failure& failure = failures_[reads ? 1 : 0];
    const bool has_failed = failure.change >= next;
    if (has_failed) deadline = std::min(deadline, began + failure.search_time);
    if (!changed || (has_failed && now() >= deadline)) co_return std::nullopt;
  }
}

void ClientLibrary::mark_down(EndpointId node) {
  set_down(node, true);
  Connection* const connection = connection_to(node);
  if (connection == nullptr || !connection->role) return;
  connection->role.reset();
  closed(*connection, true);
}

void ClientLibrary::sending(EndpointId node, bool /*reads*/) {
  if (Connection* const connection = connection_to(node)) ++connection->in_flight;
}

void ClientLibrary::ended(const PeerRequest& request, const Response* response) {
  Connection* const connection = connection_to(request.node);
  if (connection == nullptr) return;
  --connection->in_flight;
  if (!connection->role) return;
  if (response == nullptr) {
    if (connection->last_answer < request.at || policy_->ordered)
      timed_out(*connection, request.at);
    return;
  }
  connection->last_answer = now();
  // A replica also turns away the reads of a session that needs the leader.
  const bool has_lost_role = response->error == Error::not_leader &&
                             (!request.reads || connection->leads() || policy_->ordered);
  if (has_lost_role || is_connection_error(response->error)) {
    if (policy_->keeps_open && !policy_->test_after) dead_connections_ = policy_->pool_size;
    connection->role.reset();
    closed(*connection, false);
  }
}

void ClientLibrary::await_straggler(const PeerRequest& request, Replies<Response> replies,
                                    Duration timeout) {
  const auto wait = [](Peers* self, PeerRequest slow, Replies<Response> all,
                       Duration limit) -> Task<> {
    co_await all.all(limit);
    self->ended(slow, all.size() > 1 ? &std::next(all.begin())->reply : nullptr);
  };
  run_in_background(wait(this, request, std::move(replies), timeout));
}

EndpointId ClientLibrary::stalled_node() const {
  const auto found = std::ranges::find(connections_, true, &Connection::stalled);
  return found == connections_.end() ? no_endpoint : found->node;
}

bool ClientLibrary::is_last_resort(EndpointId node) const {
  const auto found = std::ranges::find(connections_, node, &Connection::node);
  return found != connections_.end() && found->role && found->role->last_resort;
}

Task<> ClientLibrary::open(Connection& connection, Duration timeout) {
  co_await ask_role(connection, timeout, true);
  while (now() < Time{boot_time} && connection.role && connection.role->leader == no_endpoint) {
    co_await Sleep(client_, std::chrono::milliseconds(1));
    co_await ask_role(connection, timeout, true);
  }
}

Task<> ClientLibrary::refresh(Connection& connection, Duration silent) {
  return ask_role(connection, *policy_->silence_timeout - silent, false);
}

Duration ClientLibrary::reconnect_delay(int failures) {
  const Duration first = *policy_->reconnect_delay;
  const double delay =
      std::min(seconds(first) * std::pow(policy_->reconnect_factor, std::max(failures - 1, 0)),
               seconds(policy_->max_reconnect_delay.value_or(first)));
  return from_seconds(delay * (1 + policy_->reconnect_jitter * choices_.uniform(-1, 1)));
}

Task<> ClientLibrary::ask_role(Connection& connection, Duration timeout, bool connects) {
  const Time deadline = now() + timeout;
  TcpLayer* const tcp = TcpLayer::of(client_.world());
  TransportRef by;
  if (tcp != nullptr && connects) by = tcp->handshake(client_.id(), connection.node);
  auto replies = ask<Discoverable>(client_, std::span(&connection.node, 1), Hello{}, by.get());
  for (;;) {
    const bool answered = co_await replies.until(1, std::min(repeat_after, deadline - now()));
    if (answered || now() >= deadline) break;
    replies.also_ask<Discoverable>(connection.node, Hello{});
  }
  if (tcp != nullptr && (connects || replies.size() == 0))
    tcp->disconnect(client_.id(), connection.node);
  connection.role.reset();
  if (replies.size() > 0 && replies.begin()->reply.running)
    connection.role = replies.begin()->reply;
  set_down(connection.node, !connection.role);
}

ClientLibrary::Connection* ClientLibrary::connection_to(EndpointId node) {
  const auto found = std::ranges::find(connections_, node, &Connection::node);
  return found == connections_.end() ? nullptr : &*found;
}

void ClientLibrary::fail_requests(bool reads, Duration search_time) {
  failures_[reads ? 1 : 0] = {changes_ + 1, search_time};
  wake_requests();
}

void ClientLibrary::run_in_background(Task<> task) {
  spawn_apart(keeping_alive(shared_from_this(), std::move(task)));
}

}  // namespace faultline

#include "sim/components/rpc/node_health.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "sim/components/rpc/library/hello.hpp"
#include "sim/components/rpc/redirect.hpp"
#include "sim/model/node.hpp"

namespace faultline {
namespace {

constexpr Duration probe_interval = std::chrono::seconds(1);
constexpr int errors_to_fail = 5;  // Envoy's consecutive_5xx
constexpr std::uint64_t requests_between_trials = 100;
constexpr Duration longest_ejection = std::chrono::seconds(30);

/// Writes and reads are tracked apart: a replica that is cut off may still serve reads.
std::size_t slot(bool reads) { return reads ? 1 : 0; }

/// How far an error shows that the replica, and not the request or the load, is at fault.
int weight_of(Error error) {
  switch (error) {
    case Error::not_leader:
      return errors_to_fail;
    case Error::timeout:
    case Error::unavailable:
    case Error::indeterminate:
      return 1;
    default:
      return 0;
  }
}

}  // namespace

NodeHealth::Status NodeHealth::status(EndpointId node, bool reads) const {
  if (is_down(node)) return Status::down;
  const auto found = records_.find(node);
  if (found == records_.end()) return Status::healthy;
  const Errors& errors = found->second.errors[slot(reads)];
  const Status usable = reads && found->second.last_resort ? Status::last_resort : Status::healthy;
  if (errors.in_a_row < errors_to_fail) return usable;
  const bool enough_requests = requests_[slot(reads)] >= errors.trial_request;
  const bool due = now() >= errors.trial_at + (enough_requests ? Duration{0} : longest_ejection);
  return due ? usable : Status::failing;
}

std::optional<EndpointId> NodeHealth::leader(const NodeOrder& nodes, bool reads) const {
  const auto& leaders = leaders_[slot(reads)];
  if (leaders.empty()) return std::nullopt;
  const auto found = leaders.find(nodes.places().front().node);
  return found == leaders.end() ? std::nullopt : std::optional(found->second);
}

void NodeHealth::follow(const NodeOrder& nodes, bool reads, EndpointId leader) {
  const auto& places = nodes.places();
  const bool known = std::any_of(places.begin(), places.end(),
                                 [&](const auto& place) { return place.node == leader; });
  if (!known || is_down(leader)) return;
  count_success(records_[leader].errors[slot(reads)]);
  leaders_[slot(reads)][places.front().node] = leader;
  // A deposed leader may go on answering reads.
  if (!reads && records_[leader].names_itself && this->leader(nodes, true)) {
    leaders_[slot(true)][places.front().node] = leader;
  }
}

/// Nodes are looked up for every request, and added once.
[[gnu::flatten]] NodeHealth::Record* NodeHealth::find(EndpointId node) {
  const auto found = records_.find(node);
  return found == records_.end() ? nullptr : &found.value();
}

void NodeHealth::sending(EndpointId node, bool reads) {
  ++requests_[slot(reads)];
  if (failing_ > 0) postpone_trial(node, reads);
}

void NodeHealth::ended(const PeerRequest& request, const Response* response) {
  const EndpointId node = request.node;
  const bool reads = request.reads;
  Record* const known = find(node);
  Record& record = known != nullptr ? *known : records_[node];
  Errors& errors = record.errors[slot(reads)];
  const Error error = response == nullptr ? Error::timeout : response->error;
  if (is_connection_error(error)) return mark_down(node);
  if (response != nullptr) {
    record.last_heard = now();
  } else if (record.last_heard < request.at) {
    mark_down(node);
  }
  if (response != nullptr && response->accepted()) {
    count_success(errors);
    record.names_itself |= response->leader == node;
  } else if (response != nullptr && redirect_in(*response)) {
    if (redirects_to_leader(*response) || std::exchange(record.last_resort, true)) return;
    ++last_resorts_;
    spawn_apart(watch_role(weak_from_this(), client_, node));
  } else if (replicas_ && errors.last_success < request.at &&
             !(response != nullptr && response->news)) {
    count_error(node, reads, errors, weight_of(error));
  }
}

void NodeHealth::count_success(Errors& errors) {
  if (errors.in_a_row >= errors_to_fail) --failing_;
  errors.in_a_row = 0;
  errors.last_success = now();
}

void NodeHealth::count_error(EndpointId node, bool reads, Errors& errors, int weight) {
  if (errors.in_a_row >= errors_to_fail) return;
  errors.in_a_row += weight;
  if (errors.in_a_row < errors_to_fail) return;
  ++failing_;
  errors.trial_at = now() + probe_interval;
  errors.trial_request = 0;  // most errors pass at once: an election, a start
  forget_leader(node, reads);
}

[[gnu::noinline]] void NodeHealth::postpone_trial(EndpointId node, bool reads) {
  Errors& errors = records_[node].errors[slot(reads)];
  errors.trial_at = now() + probe_interval;
  errors.trial_request = requests_[slot(reads)] + requests_between_trials;
}

void NodeHealth::forget_leader(EndpointId node, bool reads) {
  auto& leaders = leaders_[slot(reads)];
  for (auto entry = leaders.begin(); entry != leaders.end();) {
    entry = entry->second == node ? leaders.erase(entry) : std::next(entry);
  }
}

void NodeHealth::mark_down(EndpointId node) {
  if (!set_down(node, true)) return;
  forget_leader(node, true);
  forget_leader(node, false);
  spawn_apart(probe(weak_from_this(), client_, node));
}

Duration NodeHealth::probe_timeout(EndpointId node) const {
  const World& world = client_.world();
  const Duration one_way = world.distance(client_.host(), world.endpoint(node).host());
  return std::min(timeout_, std::max(probe_interval, 4 * one_way));
}

/// Ends with its owner, which need not live as long as the client's process.
Task<> NodeHealth::probe(std::weak_ptr<Peers> owner, Endpoint& client, EndpointId node) {
  for (const Duration timeout = probe_timeout(node);;) {
    const auto answer = co_await call<Node>(client, node, HealthCheck{}, timeout);
    if (owner.expired()) co_return;
    if (answer) break;
    if (timeout < probe_interval) co_await Sleep(client, probe_interval - timeout);
  }
  set_down(node, false);
  records_[node].last_heard = now();
}

Task<> NodeHealth::watch_role(std::weak_ptr<Peers> owner, Endpoint& client, EndpointId node) {
  for (const Duration timeout = probe_timeout(node);;) {
    co_await Sleep(client, probe_interval);
    const auto role = co_await call<Discoverable>(client, node, Hello{}, timeout);
    if (owner.expired()) co_return;
    if (role && role->takes_reads && !role->last_resort) break;
  }
  records_[node].last_resort = false;
  --last_resorts_;
}

}  // namespace faultline

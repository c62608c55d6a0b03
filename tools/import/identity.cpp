#include "tools/import/identity.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/core/lists.hpp"
#include "sim/core/plain_text.hpp"

#include "tools/import/names.hpp"

namespace faultline::traces {
namespace {

using Workloads = std::vector<const DeployedService*>;

bool may_be_same(const std::string& name_space, const std::string& other) {
  return name_space == other || name_space.empty() || other.empty();
}

/// "CartService" and "cart" give the same.
std::string loose_name(std::string_view name) {
  std::string word = in_lower_case(identifier_from(name));
  std::erase_if(word, [](char c) { return c == '-' || c == '_'; });
  return word.ends_with("service") ? word.substr(0, word.size() - 7) : word;
}

bool has_loosely(const std::vector<std::string>& names, const std::string& name) {
  return std::ranges::contains(names, loose_name(name), loose_name);
}

std::string without_digits(std::string text) {
  std::erase_if(text, [](char c) { return c >= '0' && c <= '9'; });
  return text;
}

bool is_top_level_domain(std::string_view label) {
  return label.size() == 2 || is_one_of(label, {"com", "net", "org", "gov", "edu", "app", "cloud",
                                                "internal", "local", "lan", "corp", "example"});
}

/// Whether the system's clients connect to every member.
bool is_clustered_system(const std::string& system) {
  return is_one_of(system, {"cassandra", "mongodb", "elasticsearch", "opensearch", "etcd",
                            "couchbase", "cockroachdb", "memcached"});
}

/// Returns the workloads called `name` that get its requests: canaries too, but no idle ones.
Workloads serving(Workloads candidates, const std::string& name, bool is_declared) {
  prefer(candidates, [](auto* each) { return each->replicas != 0; });
  if (candidates.empty()) return {};
  const std::string first = candidates.front()->name_space;
  prefer(candidates, [&](auto* each) { return may_be_same(each->name_space, first); });
  if (prefer(candidates,
             [&](auto* each) { return each->in_kubernetes && has_loosely(each->hosts, name); })) {
    return candidates;
  }
  Workloads stable = candidates;
  if (!is_declared && !prefer(stable, [&](auto* each) { return each->name == name; })) {
    prefer(stable, [&](auto* each) { return loose_name(each->name) == loose_name(name); });
  }
  prefer(stable, [](auto* each) { return !each->hosts.empty(); });
  const std::vector<std::string>& hosts = stable.front()->hosts;
  prefer(candidates, [&](auto* each) {
    return std::ranges::contains(stable, each) ||
           std::ranges::find_first_of(hosts, each->hosts) != hosts.end() ||
           (hosts.empty() && each->name.ends_with("-canary"));
  });
  return candidates;
}

/// The settings of the largest workload, with the replicas of all.
DeploymentMatch combined(const Workloads& workloads, bool is_guess) {
  if (workloads.empty()) return {};
  const DeployedService* largest = std::ranges::max(workloads, {}, &DeployedService::replicas);
  DeployedService sum = *largest;
  for (const DeployedService* each : workloads) {
    if (each == largest || !each->replicas) continue;
    *sum.replicas += *each->replicas;
    if (!sum.autoscaler) continue;
    const auto range =
        each->autoscaler.value_or(AutoscalerSpec{*each->replicas, *each->replicas, {}});
    sum.autoscaler->min_replicas += range.min_replicas;
    sum.autoscaler->max_replicas += range.max_replicas;
  }
  return {sum, workloads, is_guess};
}

/// When each of several processes or replicas served requests.
class Lifetimes {
 public:
  void add(std::uint32_t id, double at) {
    auto& [first, last] = periods_.try_emplace(id, at, at).first->second;
    first = std::min(first, at);
    last = std::max(last, at);
    requests_.push_back(at);
  }

  /// Counts those that ran at the median request. Few requests do not show which replaced which.
  std::int64_t at_once() {
    if (requests_.size() < 10 * periods_.size()) return std::ssize(periods_);
    const auto median = requests_.begin() + std::ssize(requests_) / 2;
    std::ranges::nth_element(requests_, median);
    return std::ranges::count_if(periods_, [&](const auto& each) {
      return each.second.first <= *median && *median <= each.second.second;
    });
  }

 private:
  std::map<std::uint32_t, std::pair<double, double>> periods_;
  std::vector<double> requests_;
};

}  // namespace

void identify_services(Recording& recording) {
  struct Namespaces {
    std::set<std::string> logical, of_cluster;
  };
  std::map<std::string, Namespaces> by_name;
  for (const TracedResource& each : recording.resources) {
    if (each.name_space) by_name[each.name].logical.insert(*each.name_space);
    if (!each.cluster_namespace.empty())
      by_name[each.name].of_cluster.insert(each.cluster_namespace);
  }
  std::map<std::string, std::set<std::string>> environments;
  for (TracedResource& each : recording.resources) {
    const auto& [logical, of_cluster] = by_name[each.name];
    if (of_cluster.size() == 1) each.cluster_namespace = *of_cluster.begin();
    const std::string outer = of_cluster.size() > 1 ? each.cluster_namespace : "";
    const std::string inner = logical.size() > 1 ? each.name_space.value_or("") : "";
    each.service = each.name;
    if (!inner.empty() && inner != outer) each.service.insert(0, inner + "/");
    if (!outer.empty()) each.service.insert(0, outer + "/");
    if (!each.environment.empty()) environments[each.service].insert(each.environment);
  }
  std::set<std::string> mixed;
  for (const auto& [service, names] : environments) {
    if (names.size() > 1) mixed.insert(service);
  }
  note_names("Traced in several environments, whose load and replicas add up (export only one)",
             mixed, recording.notes);
}

std::map<std::string, ReplicaCount> count_replicas(const Recording& recording) {
  struct Seen {
    Lifetimes replicas;
    std::map<std::uint32_t, Lifetimes> processes;  ///< by replica
    bool are_containers = true;
  };
  std::map<std::string, Seen> services;
  for (const TracedRequest& request : recording.requests) {
    const auto replica = recording.replicas.find(request.instance);
    if (request.busy || replica == recording.replicas.end()) continue;
    Seen& seen = services[request.type->service];
    seen.replicas.add(replica->second, request.start);
    seen.processes[replica->second].add(request.instance, request.start);
    seen.are_containers &= recording.resources[request.type->resource].in_container;
  }
  constexpr std::int64_t max_count = 1000;
  std::map<std::string, ReplicaCount> counts;
  for (auto& [service, seen] : services) {
    std::int64_t each = 1;
    for (auto& [replica, processes] : seen.processes) each = std::max(each, processes.at_once());
    counts[service] = {std::min(seen.replicas.at_once(), max_count), std::min(each, max_count),
                       seen.are_containers};
  }
  return counts;
}

Identities::Identities(const Recording& recording, const Deployments& deployments)
    : resources_(recording.resources), deployments_(deployments) {
  for (const TracedResource& each : resources_) known_namespaces_.insert(each.cluster_namespace);
  for (const DeployedService& each : deployments.services) {
    known_namespaces_.insert(each.name_space);
    deployed_hosts_.insert(each.hosts.begin(), each.hosts.end());
  }
  std::set<const SpanType*> calls;
  std::set<std::string> services;
  for (const TracedRequest& request : recording.requests) {
    services.insert(request.type->service);
    if (request.busy) continue;
    for (const TracedCall& call : request.calls) calls.insert(call.type);
  }
  std::map<std::string, std::set<std::string>> called;
  for (const SpanType* call : calls) {
    const Host host = resolve(*call);
    if (!host.name_space.empty()) called[host.name].insert(host.name_space);
  }
  namespaces_ = std::move(called);
  for (const auto& [name, all] : namespaces_) known_namespaces_.insert(all.begin(), all.end());
  join_peers(calls);
  for (const std::string& service : services) {
    for (const auto* each : deployment_of_service(service).workloads) applications_.insert(each);
  }
}

/// A name in a cluster is [pod.]service[.namespace[.svc[.domain]]].
Identities::Host Identities::resolve(const SpanType& call) const {
  Host host;
  // Envoy writes "outbound|80||host", and gRPC "dns:///host".
  const std::size_t start = call.address.starts_with('/') ? 0 : call.address.find_last_of("|/") + 1;
  host.name = in_lower_case(call.address.substr(start));
  const std::size_t colon = host.name.rfind(':');
  if (colon != std::string::npos && colon > 0 &&
      (colon == host.name.find(':') || host.name[colon - 1] == ']')) {
    if (!is_default_port(host.name.substr(colon + 1))) host.port = host.name.substr(colon);
    host.name.resize(colon);
  }
  if (host.name.ends_with('.')) host.name.pop_back();
  if (is_one_of(host.name, {"localhost", "::1", "[::1]"})) host.name = "127.0.0.1";
  if (host.name.find_first_not_of("0123456789.") == std::string::npos ||
      host.name.find_first_of(":/") != std::string::npos) {
    return host;
  }
  std::vector<std::string> labels;
  for (const auto label : words_in(host.name, deployed_hosts_.contains(host.name) ? "" : ".")) {
    labels.emplace_back(label);
  }
  const auto svc = std::ranges::find(labels, "svc") - labels.begin();
  const bool is_full = svc < std::ssize(labels) && (svc == 2 || svc == 3);
  if (is_full) labels.resize(static_cast<std::size_t>(svc));
  const std::string stem = labels[0].substr(0, labels[0].find_last_not_of("0123456789") + 1);
  const bool names_pod =
      is_full ? svc == 3
              : labels.size() > 1 && stem.ends_with('-') &&
                    (deployed_hosts_.contains(labels[1]) || (labels[1] + "-").starts_with(stem));
  const std::span rest = std::span(labels).subspan(names_pod ? 1 : 0);
  const bool has_namespace = rest.size() == 2 && (is_full || known_namespaces_.contains(rest[1]) ||
                                                  !is_top_level_domain(rest[1]));
  host.kind = rest.size() == 1 || has_namespace ? Host::Kind::in_cluster : Host::Kind::external;
  if (host.kind == Host::Kind::external) return host;
  if (names_pod) host.pod = labels[0];
  host.name = rest[0];
  host.name_space = has_namespace ? rest[1] : resources_[call.resource].cluster_namespace;
  const auto known = namespaces_.find(host.name);
  if (host.name_space.empty() && known != namespaces_.end() && known->second.size() == 1) {
    host.name_space = *known->second.begin();
  }
  return host;
}

std::string Identities::qualified(const std::string& name, const Host& host) const {
  const auto known = namespaces_.find(host.name);
  return known != namespaces_.end() && known->second.size() > 1 ? name + "." + host.name_space
                                                                : name;
}

std::string Identities::address_of(const SpanType& call) const {
  const Host host = resolve(call);
  return qualified(host.name, host) + host.port;
}

Identities::Peer Identities::stated_peer(const SpanType& call) const {
  const bool is_address = call.peer.empty() || call.peer == call.address;
  return {call.system, is_address ? address_of(call) : qualified(call.peer, resolve(call))};
}

Identities::Peer Identities::root_of(Peer peer) const {
  while (joined_.contains(peer)) peer = joined_.at(peer);
  return peer;
}

/// Addresses are of one store if they lead to one workload, or differ only in numbers and get the
/// same queries. Numbered SQL servers stay apart, since they may be shards.
void Identities::join_peers(const std::set<const SpanType*>& calls) {
  std::map<Peer, std::set<Peer>> alike;
  for (const SpanType* call : calls) {
    if (call->role != Role::query || call->address.empty()) continue;
    if (!call->peer.empty() && call->peer != call->address) continue;
    const Host host = resolve(*call);
    const auto add = [&](const std::string& shared) {
      alike[{call->system, shared}].insert(stated_peer(*call));
    };
    if (is_clustered_system(call->system) || (is_cache_system(call->system) && call->table != 0)) {
      add(fmt::format("query {} {} {} {}", call->service, call->table, without_digits(host.name),
                      host.name_space));
    }
    for (const DeployedService& each : deployments_.services) {
      if (std::ranges::contains(each.hosts, host.name) &&
          may_be_same(each.name_space, host.name_space)) {
        add(fmt::format("workload {} {} {}", each.name, host.name_space, host.port));
      }
    }
  }
  for (const auto& [shared, peers] : alike) {
    std::set<Peer> roots;
    for (const Peer& peer : peers) roots.insert(root_of(peer));
    for (const Peer& root : roots) {
      if (root != *roots.begin()) joined_[root] = *roots.begin();
    }
  }
  for (const SpanType* call : calls) {
    if (call->role != Role::query || call->address.empty()) continue;
    const Host host = resolve(*call);
    const std::string member = (host.pod.empty() ? host.name : host.pod) + host.port;
    if (member != without_digits(member)) members_[root_of(stated_peer(*call))].insert(member);
  }
}

std::string Identities::peer_of(const SpanType& call) const {
  return root_of(stated_peer(call)).second;
}

std::size_t Identities::members_of(const SpanType& call) const {
  const auto found = members_.find(root_of(stated_peer(call)));
  return found == members_.end() ? 0 : found->second.size();
}

std::string Identities::service_named_by(const SpanType& call) const {
  const Host host = resolve(call);
  const TracedResource& caller = resources_[call.resource];
  for (const std::string& name : {call.peer, host.name}) {
    std::set<std::string> all;
    std::set<std::string> nearby;
    for (const TracedResource& each : resources_) {
      if (each.name != name || !may_be_same(each.cluster_namespace, host.name_space)) continue;
      all.insert(each.service);
      if (each.name_space == caller.name_space &&
          each.cluster_namespace == caller.cluster_namespace) {
        nearby.insert(each.service);
      }
    }
    if (all.size() > 1) all = nearby;
    if (!name.empty() && all.size() == 1) return *all.begin();
  }
  return {};
}

DeploymentMatch Identities::deployment_of_service(const std::string& service) const {
  if (deployments_.services.empty()) return {};
  const TracedResource& traced = *std::ranges::find(resources_, service, &TracedResource::service);
  std::set<std::string> in_spans;
  for (const TracedResource& each : resources_) {
    if (each.service == service) in_spans.insert(each.workload);
  }
  // Istio's name of a service is "name.namespace".
  const auto parts = words_in(traced.name, ".");
  const std::string stem(parts.size() == 2 ? parts[0] : traced.name);
  const std::string suffix(parts.size() == 2 ? parts[1] : "");
  Workloads found;
  for (const DeployedService& each : deployments_.services) {
    const auto names = each.service_name.empty() ? each.aliases : std::vector{each.service_name};
    if (may_be_same(each.name_space, traced.cluster_namespace) &&
        may_be_same(each.service_namespace, traced.name_space.value_or("")) &&
        (in_spans.contains(each.name) || has_loosely(names, traced.name) ||
         (has_loosely(names, stem) && may_be_same(each.name_space, suffix)))) {
      found.push_back(&each);
    }
  }
  prefer(found, [&](auto* each) {
    return !each->name_space.empty() && each->name_space == traced.name_space;
  });
  if (const auto called = namespaces_.find(stem); called != namespaces_.end()) {
    prefer(found, [&](auto* each) { return called->second.contains(each->name_space); });
  }
  if (prefer(found, [&](auto* each) { return in_spans.contains(each->name); })) {
    const std::string first = found.front()->name_space;
    const auto elsewhere =
        std::erase_if(found, [&](auto* each) { return each->name_space != first; });
    return combined(found, elsewhere > 0 || found.size() > 1);
  }
  const bool is_declared =
      prefer(found, [&](auto* each) { return each->service_name == traced.name; });
  const bool is_whole =
      prefer(found, [&](auto* each) { return has_loosely(each->aliases, traced.name); });
  return combined(serving(found, is_whole ? traced.name : stem, is_declared),
                  !is_declared || found.size() > 1);
}

DeploymentMatch Identities::deployment_of_peer(const SpanType& call,
                                               const std::string& name) const {
  const Host host = resolve(call);
  const bool leaves_cluster =
      std::ranges::any_of(deployments_.external_hosts, [&](const auto& each) {
        return each.first == host.name && may_be_same(each.second, host.name_space);
      });
  if (host.kind == Host::Kind::external || leaves_cluster) return {};
  const std::string& wanted = host.kind == Host::Kind::in_cluster ? host.name : name;
  Workloads found;
  for (const DeployedService& each : deployments_.services) {
    if (!applications_.contains(&each) && may_be_same(each.name_space, host.name_space) &&
        (has_loosely(each.aliases, wanted) ||
         each.name == host.pod.substr(0, host.pod.rfind('-')))) {
      found.push_back(&each);
    }
  }
  return combined(serving(found, wanted, false), true);
}

}  // namespace faultline::traces

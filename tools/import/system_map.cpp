#include "tools/import/system_map.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>
#include <tuple>

#include <fmt/format.h>

#include "sim/check/history/operation.hpp"
#include "sim/core/cold_sort.hpp"
#include "sim/core/plain_text.hpp"

#include "tools/import/names.hpp"
#include "tools/import/subscriptions.hpp"

namespace faultline::traces {
namespace {

constexpr std::size_t max_endpoints = 120;
constexpr std::size_t max_topics_or_tables = 40;   // This limit applies to each broker or store.
constexpr std::size_t endpoints_always_kept = 10;  // This applies to each service.
constexpr double rare_endpoint_share = 0.005;      // It applies to both requests and time.
constexpr std::size_t max_peers = 10;              // This limit applies to each caller and system.
constexpr std::size_t max_full_names = 12;         // If an endpoint has more, they are ids.

bool is_reserved_endpoint(const std::string& name) {
  for (int kind = 0; !is_custom(static_cast<OperationKind>(kind)); ++kind) {
    if (name == name_of(static_cast<OperationKind>(kind))) return !is_one_of(name, {"get", "put"});
  }
  return is_one_of(name, {"", "all"});
}

/// A wait for a pool, or the commit of an ORM.
bool names_no_store(const SpanType& type) {
  return type.role == Role::pool_wait || (type.role == Role::query && type.system.empty());
}

/// Some libraries put an address where the logical name belongs.
std::string public_peer_name(const SpanType& type) {
  const bool is_address = type.peer.find_first_of(".:") != std::string::npos;
  return is_address || name_template(type.peer) != type.peer ? "" : type.peer;
}

class SystemMapper {
 public:
  SystemMapper(Recording& recording, const Deployments& deployments)
      : requests_(recording.requests),
        identities_(recording, deployments),
        subscriptions_(recording),
        replicas_(count_replicas(recording)) {}

  SystemMap run() {
    find_services();
    find_peers();
    for (TracedRequest& request : requests_) request.target = endpoint_of(request);
    resolve_calls();
    for (TracedRequest& request : requests_) add_implicit_begins(request.calls);
    merge_endpoints_by_path();
    fold_rare_endpoints();
    for (TracedRequest& request : requests_) {
      for (TracedCall& call : request.calls) {
        if (call.callee != no_index) call.target = requests_[call.callee].target;
      }
    }
    break_cycles();
    measure_batches();
    note_names("Calls that no span answers, whose target is guessed by its name", named_calls_,
               map_.notes);
    return std::move(map_);
  }

 private:
  using Kind = Component::Kind;
  using Origin = TracedRequest::Origin;
  using CallSite = std::pair<const SpanType*, const SpanType*>;
  using PeerKey = std::tuple<Kind, std::string, std::string>;

  Index add_component(Component component) {
    component.name = map_.unique_name(component.name);
    map_.components.push_back(std::move(component));
    return static_cast<Index>(map_.components.size() - 1);
  }

  Index target(Index component, const std::string& name, Verb verb = {}, std::uint32_t table = 0) {
    const auto [found, is_new] = targets_.try_emplace({component, name, verb, table},
                                                      static_cast<Index>(map_.targets.size()));
    if (is_new) map_.targets.push_back({component, name, verb, no_index, false, {}});
    return found->second;
  }

  void find_services() {
    for (const TracedRequest& request : requests_) {
      const SpanType& type = *request.type;
      if (request.origin != Origin::message) {
        auto& names = full_names_[{type.service, type.name}];
        if (names.size() <= max_full_names) names.insert(type.full_name);
      }
      if (!services_.contains(type.service)) {
        services_[type.service] = add_component(
            {Kind::service, type.service, type.language, type.service,
             identities_.deployment_of_service(type.service), replicas_[type.service]});
      }
      for (const TracedCall& call : request.calls) {
        if (call.callee != no_index && !request.busy) {
          answers_.emplace(site_of(request, call), call.callee);
        }
      }
    }
  }

  /// The traced service that a client names, by its host name if need be.
  Index named_service(const SpanType& type) const {
    const auto found = services_.find(identities_.service_named_by(type));
    return found == services_.end() || found->first.empty() ? no_index : found->second;
  }

  PeerKey peer_key(const SpanType& type) const {
    Kind kind = type.role == Role::client ? Kind::peer : Kind::broker;
    if (type.role == Role::query)
      kind = is_cache_system(type.system) ? Kind::cache : Kind::database;
    const std::string identity = identities_.peer_of(type);
    return {kind, type.system, identity.empty() && kind == Kind::peer ? type.service : identity};
  }

  /// Names them in order of their addresses, so that the next import gives the same names.
  void find_peers() {
    std::map<PeerKey, const SpanType*> users;
    std::set<const SpanType*> seen;
    const auto note = [&](const SpanType* type) {
      if (!seen.insert(type).second || names_no_store(*type)) return;
      if (type->role == Role::client && named_service(*type) != no_index) return;
      const SpanType*& first = users[peer_key(*type)];
      if (first == nullptr || *type < *first) first = type;
    };
    for (const TracedRequest& request : requests_) {
      if (request.busy) continue;
      if (request.origin == Origin::message) note(&subscriptions_.source_of(request));
      for (const TracedCall& call : request.calls) {
        if (call.callee == no_index && !answers_.contains(site_of(request, call))) note(call.type);
      }
    }
    std::map<std::string, std::size_t> of_system;
    for (const auto& [key, type] : users) ++of_system[type->system];
    std::map<std::pair<Kind, std::string>, std::vector<Index>> namesakes;
    for (const auto& [key, type] : users) {
      const Kind kind = std::get<Kind>(key);
      std::string sort = type->system == "postgresql" ? "postgres" : type->system;
      if (sort.empty()) sort = kind == Kind::peer ? "external" : "broker";
      std::string name = public_peer_name(*type);
      if (name.empty()) {
        const bool is_only = kind != Kind::peer && of_system[type->system] == 1;
        name = is_only ? sort : type->service + "-" + sort;
      } else if (services_.contains(name)) {
        name += "-" + sort;
      }
      std::vector<Index>& known = namesakes[{kind, name}];
      if (known.size() < max_peers) {
        known.push_back(
            add_component({kind,
                           name,
                           type->system,
                           type->address,
                           identities_.deployment_of_peer(*type, name),
                           {static_cast<std::int64_t>(identities_.members_of(*type))}}));
      }
      peers_[key] = known.back();
    }
    for (const SpanType* type : seen) {
      if (!peers_.contains(peer_key(*type))) continue;
      Index& usual =
          usual_peers_.try_emplace({type->service, type->system}, no_index).first->second;
      usual = std::min(usual, peers_[peer_key(*type)]);
    }
  }

  /// A recording under load may come from other addresses, or reach peers of its own.
  Index peer_of(const SpanType& type) {
    const auto [peer, is_new] = peers_.try_emplace(peer_key(type));
    if (!is_new) return peer->second;
    const auto [usual, is_first] = usual_peers_.try_emplace({type.service, type.system});
    if (is_first)
      usual->second = add_component({std::get<Kind>(peer->first), "unused", type.system, ""});
    return peer->second = usual->second;
  }

  /// Calls of one site reach the same endpoint. A proxy's call has no path but that of its request.
  static CallSite site_of(const TracedRequest& caller, const TracedCall& call) {
    return {call.type, call.type->source == NameSource::span ? caller.type : nullptr};
  }

  Index endpoint(Index component, const SpanType& type) {
    std::string name = is_reserved_endpoint(type.name) ? "/" + type.name : type.name;
    const auto shared = full_names_.find({map_.components[component].address, type.name});
    if (shared != full_names_.end() && !type.full_name.empty() && shared->second.size() > 1 &&
        shared->second.size() <= max_full_names) {
      name = type.full_name;
    }
    if (type.role == Role::client && type.source == NameSource::span) name = "request";
    // The paths of others may hold anything.
    if (map_.components[component].kind == Kind::peer &&
        (type.source == NameSource::path || type.source == NameSource::rpc_path)) {
      name = name.substr(0, name.find('/', name.find('/') + 1));
    }
    const Index index = target(component, name);
    map_.targets[index].from_path |= type.source <= NameSource::path && name != "request";
    return index;
  }

  Index component_called(const SpanType& type) {
    const auto [known, is_new] = called_.try_emplace(&type, no_index);
    Index& component = known->second;
    if (!is_new) return component;
    if (type.role == Role::client) component = named_service(type);
    if (component == no_index) return component = peer_of(type);
    named_calls_.insert(identifier_from(type.service) + " -> " + map_.components[component].name);
    return component;
  }

  /// Traces come in random order, so the topics and tables that get a place are the common ones.
  Index topic_or_query(const SpanType& type) {
    const Index component = component_called(type);
    const std::string name = subscriptions_.topic_of(type);
    auto& known = parts_[component];
    if (known.size() < max_topics_or_tables) known.emplace(name, type.table);
    if (known.contains({name, type.table})) return target(component, name, type.verb, type.table);
    map_.folded_messages += type.role != Role::query;
    return target(component, "other", type.verb);
  }

  Index endpoint_of(const TracedRequest& request) {
    const Index service = services_.at(request.type->service);
    if (request.origin != Origin::message) {
      const bool is_nameless = is_to_infrastructure(request.type->role);
      return is_nameless ? target(service, "background") : endpoint(service, *request.type);
    }
    const Index topic = topic_or_query(subscriptions_.source_of(request));
    const std::string group = subscriptions_.group_of(request);
    const Index index = target(service, shortened_name("process " + map_.targets[topic].name +
                                                       (group.empty() ? "" : " as " + group)));
    map_.targets[index].topic = topic;
    count_partition(topic, request.partition);
    return index;
  }

  void resolve_calls() {
    for (std::size_t i = 0, traced = requests_.size(); i < traced; ++i) {
      for (TracedCall& call : requests_[i].calls) {
        const SpanType& type = *call.type;
        if (call.callee != no_index || names_no_store(type)) continue;
        if (type.role != Role::client) {
          call.target = topic_or_query(type);
          if (type.role == Role::producer) count_partition(call.target, call.key);
        } else if (const auto answer = answers_.find(site_of(requests_[i], call));
                   answer != answers_.end()) {
          call.target = requests_[answer->second].target;  // its own server span is missing
        } else {
          add_untraced_request(requests_[i], call);
        }
      }
    }
  }

  void count_partition(Index topic, std::uint32_t partition) {
    std::vector<double>& counts = map_.targets[topic].partitions;
    counts.resize(std::max<std::size_t>(counts.size(), partition));
    if (partition > 0) ++counts[partition - 1];
  }

  /// JDBC sends no BEGIN. Its transaction is taken to start with the first query before the commit.
  void add_implicit_begins(std::vector<TracedCall>& calls) {
    std::map<Index, std::size_t> firsts;  // by database
    Index database = no_index;
    for (std::size_t i = 0; i < calls.size(); ++i) {
      const SpanType& type = *calls[i].type;
      if (type.role != Role::query || is_cache_system(type.system)) continue;
      if (calls[i].target != no_index) database = map_.targets[calls[i].target].component;
      if (type.verb == Verb::begin) firsts.erase(database);
      if (type.verb != Verb::commit) firsts.emplace(database, i);
      if (type.verb != Verb::commit || !firsts.contains(database)) continue;
      calls[i].target = target(database, "", Verb::commit);
      const auto first = calls.begin() + static_cast<std::ptrdiff_t>(firsts[database]);
      firsts.clear();
      if (first->type->verb == Verb::begin) continue;
      const TracedCall begin{first->type, first->start,
                             0,           std::exchange(first->pool_wait, 0),
                             no_index,    target(database, "", Verb::begin)};
      calls.insert(first, begin);
      ++i;
    }
  }

  void add_untraced_request(const TracedRequest& caller, TracedCall& call) {
    const Index component = component_called(*call.type);
    call.callee = static_cast<Index>(requests_.size());
    TracedRequest& request = requests_.emplace_back();
    request.type = call.type;
    request.start = call.start;
    request.duration = call.duration;
    request.trace = caller.trace;
    request.target = endpoint(component, *call.type);
    request.origin = Origin::call;
    request.failed = call.failed;
    request.busy = caller.busy;
    request.weight = caller.weight;
  }

  /// Applies new names, and lists the requests of each endpoint again.
  void rename(const std::map<Index, std::string>& names) {
    std::map<Index, Index> moves;
    for (const auto& [index, name] : names) {
      const Index renamed = moves[index] = target(map_.targets[index].component, name);
      map_.targets[renamed].from_path |= map_.targets[index].from_path;
    }
    const auto apply = [&](Index& index) {
      if (const auto found = moves.find(index); found != moves.end()) index = found->second;
    };
    for (Target& each : map_.targets) each.requests.clear();
    for (Index i = 0; i < requests_.size(); ++i) {
      apply(requests_[i].target);
      for (TracedCall& call : requests_[i].calls) apply(call.target);
      if (!requests_[i].busy) map_.targets[requests_[i].target].requests.push_back(i);
    }
  }

  void merge_endpoints_by_path() {
    std::map<Index, std::map<std::string, std::size_t>> paths;
    for (const TracedRequest& request : requests_) {
      const Target& each = map_.targets[request.target];
      if (each.from_path) ++paths[each.component][each.name];
    }
    std::map<Index, std::string> names;
    for (const auto& [component, counts] : paths) {
      for (const auto& [name, merged] : merge_paths(counts))
        names[target(component, name)] = merged;
    }
    rename(names);
  }

  void fold_rare_endpoints() {
    struct Use {
      double requests = 0;
      double time = 0;
    };
    std::map<Index, Use> of_endpoint;
    std::map<Index, Use> of_service;
    for (const TracedRequest& request : requests_) {
      if (request.busy || request.origin == Origin::message) continue;
      for (Use* use :
           {&of_endpoint[request.target], &of_service[map_.targets[request.target].component]}) {
        ++use->requests;
        use->time += request.duration + 1e-9;
      }
    }
    std::multimap<double, Index, std::greater<>> by_share;
    for (const auto& [index, use] : of_endpoint) {
      const Use& all = of_service[map_.targets[index].component];
      by_share.emplace(std::max(use.requests / all.requests, use.time / all.time), index);
    }
    std::map<Index, std::size_t> ranks;
    std::map<Index, std::string> names;
    std::size_t kept = 0;
    for (const auto& [share, index] : by_share) {
      const std::size_t rank = ++ranks[map_.targets[index].component];
      const bool is_rare = rank > endpoints_always_kept && share < rare_endpoint_share;
      if (is_rare || ++kept > max_endpoints) names[index] = "other";
    }
    map_.folded_endpoints = names.size();
    rename(names);
  }

  void measure_batches() {
    const auto group_of = [&](const Target& endpoint) {
      const std::string& name = requests_[endpoint.requests.front()].type->group;
      return std::tuple(endpoint.topic, name, name.empty() ? endpoint.component : no_index);
    };
    std::map<std::tuple<Index, std::string, Index>, double> messages;
    for (const Target& each : map_.targets) {
      if (each.topic == no_index) continue;
      for (const Index i : each.requests) messages[group_of(each)] += requests_[i].messages;
    }
    for (Target& each : map_.targets) {
      if (each.topic == no_index || each.requests.empty()) continue;
      each.batch = messages[group_of(each)] / static_cast<double>(each.requests.size());
      if (each.batch == 1) continue;
      map_.notes.push_back(
          fmt::format(R"({} takes batches or shares a consumer group: "{}" runs once for {:.3g} )"
                      "messages, at any load.",
                      map_.components[each.component].name, each.name, each.batch));
    }
  }

  /// A scenario's endpoints form no cycle. The first requests are the outermost ones.
  void break_cycles() {
    visits_.assign(map_.targets.size(), Visit::not_yet);
    for (const TracedRequest& request : requests_) cut_back_edges(request.target);
  }

  void cut_back_edges(Index from) {
    if (visits_[from] != Visit::not_yet) return;
    visits_[from] = Visit::open;
    for (const Index request : map_.targets[from].requests) {
      for (TracedCall& call : requests_[request].calls) {
        if (call.target == no_index) continue;
        cut_back_edges(call.target);
        if (visits_[call.target] != Visit::open) continue;
        call.target = no_index;
        ++map_.cyclic_calls;
      }
    }
    visits_[from] = Visit::done;
  }

  enum class Visit : std::uint8_t { not_yet, open, done };

  std::deque<TracedRequest>& requests_;
  const Identities identities_;
  const Subscriptions subscriptions_;
  std::map<std::string, ReplicaCount> replicas_;
  std::map<const SpanType*, Index> called_;  ///< the component of a call that no span answers
  std::set<std::string> named_calls_;
  /// By service and name of an endpoint.
  std::map<std::pair<std::string, std::string>, std::set<std::string>> full_names_;
  SystemMap map_;
  std::map<std::string, Index> services_;
  std::map<PeerKey, Index> peers_;
  std::map<std::pair<std::string, std::string>, Index> usual_peers_;  ///< by caller and system
  std::map<std::tuple<Index, std::string, Verb, std::uint32_t>, Index> targets_;
  std::map<CallSite, Index> answers_;
  std::map<Index, std::set<std::pair<std::string, std::uint32_t>>> parts_;
  std::vector<Visit> visits_;
};

}  // namespace

double Target::hot_key_share() const {
  if (partitions.size() < 2) return 0;
  const double all = std::accumulate(partitions.begin(), partitions.end(), 0.0);
  const double even = all / static_cast<double>(partitions.size());
  const double excess = std::ranges::max(partitions) - even;
  return excess > 5 * std::sqrt(even) + 5 ? std::min(0.999, excess / (all - even)) : 0;
}

std::vector<Index> SystemMap::served_endpoints() const {
  std::vector<Index> order;
  for (Index i = 0; i < targets.size(); ++i) {
    if (!targets[i].requests.empty()) order.push_back(i);
  }
  cold_sort(order, {}, [&](Index i) {
    return std::pair(targets[i].component, -std::ssize(targets[i].requests));
  });
  return order;
}

std::string SystemMap::unique_name(const std::string& wanted) {
  const std::string stem = identifier_from(wanted);
  std::string name = stem;
  for (int i = 2; is_one_of(name, {"all", "rest", "internet"}) || !names.insert(name).second; ++i) {
    name = fmt::format("{}-{}", stem, i);
  }
  return name;
}

SystemMap map_system(Recording& recording, const Deployments& deployments) {
  return SystemMapper(recording, deployments).run();
}

}  // namespace faultline::traces

#include "sim/scenario/reader/read_service_faults.hpp"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "sim/model/flushable.hpp"
#include "sim/scenario/cache_rules.hpp"
#include "sim/scenario/fault/random_crashes.hpp"
#include "sim/scenario/reader/read_roles.hpp"

namespace faultline {
namespace {

void add_all_nodes(const Scenario& scenario, std::uint32_t service, std::vector<NodeRef>& nodes) {
  for (std::uint32_t i = 0; i < scenario.services[service].hosts.size(); ++i) {
    nodes.push_back({service, i});
  }
}

void add_to_description(FaultSettings& fault, const std::string& name) {
  fault.what += (fault.what.empty() ? "" : ", ") + name;
}

/// Whether clients ask it only where to go, or know that without it.
bool is_bypassed(const ServiceSettings& service) {
  const void* const parameters = service.parameters.get();
  return service.model->resolver(parameters) != nullptr ||
         service.model->key_map(parameters) != nullptr;
}

/// Whether the nodes of `caller` send requests to those of the service at `target`.
bool calls_directly(const Scenario& scenario, const ServiceSettings& caller, std::uint32_t target) {
  return std::ranges::any_of(caller.upstreams, [&](std::uint32_t position) {
    const ServiceSettings& upstream = scenario.services[position];
    return position == target ||
           (is_bypassed(upstream) && calls_directly(scenario, upstream, target));
  });
}

/// Why a delay or an abort would not reach the work of `service`; empty if it does.
std::string why_no_requests(const Scenario& scenario, const ServiceSettings& service) {
  if (service.model->has_driver()) {
    return fmt::format(
        R"(the clients of {0} use its own protocol, not requests (use a "link" fault )"
        R"(between "{0}/rest" and "rest", with "extra_latency" or "loss"))",
        service.name);
  }
  if (service.model->consumes() || !service.model->answers()) {
    return fmt::format(R"({} takes no requests (use a "slow" or "pause" fault, or name a service )"
                       "that it calls)",
                       service.name);
  }
  if (!is_bypassed(service) || service.upstreams.empty()) return "";
  return fmt::format(R"(clients send their requests past {} (name "{}" instead))", service.name,
                     scenario.services[service.upstreams.front()].name);
}

/// The endpoints or kinds of operation that requests to `service` can have.
std::vector<std::string> request_names(const Scenario& scenario, const ServiceSettings& service) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < known_operation_kinds(); ++i) {
    const auto kind = static_cast<OperationKind>(i);
    if (kind == OperationKind::read_modify_write) continue;  // arrives as a get and a put
    const ServiceSettings& asked = who_answers(scenario.services, service, kind);
    if (asked.model->serves(asked.parameters.get(), kind)) names.emplace_back(name_of(kind));
  }
  return names;
}

bool can_be_flushed(const Reading& reading, const ServiceSettings& service) {
  if (!implements(*service.model, Flushable::interface_name)) return false;
  for (const ScenarioRules* rules : reading.registry.rules()) {
    const auto* caches = dynamic_cast<const CacheRules*>(rules);
    if (caches == nullptr) continue;
    if (const auto known = caches->holds_copies(reading.scenario.services, service)) return *known;
  }
  return !service.model->keeps_data();
}

class ServiceFaultReader {
 public:
  ServiceFaultReader(Reading& reading, const Located& at, FaultSettings& fault)
      : reading_(reading), scenario_(reading.scenario), at_(at), fault_(fault) {}

  void read() {
    const std::size_t before = reading_.count();
    const std::optional<Located> target = read_options();
    if (!target) return;
    for (const auto& [name, pointer] : reading_.texts(*target, "a service, a node or a role")) {
      add_to_description(fault_, name);
      read_target(name, pointer);
    }
    const auto is_settled = [&](const Target& each) {
      return reading_.is_settled(scenario_.services[each.service].name);
    };
    if (before != reading_.count() || !std::ranges::all_of(targets_, is_settled)) return;
    if (fault_.kind == "flush") {
      fault_.fault = flush();
    } else {
      fault_.fault = request_fault();
    }
  }

 private:
  struct Target {
    enum class Scope : std::uint8_t { service, node, role };
    std::uint32_t service = 0;
    Scope scope = Scope::service;
    std::string pointer;
  };

  std::string at(std::string_view key) const { return pointer_to(at_.pointer, key); }

  /// Returns where the target stands.
  std::optional<Located> read_options() {
    const bool delays = fault_.kind == "delay";
    std::optional<Located> target = at_;
    bool has_latency = false;
    if (at_.value->is_object()) {
      ObjectReader object(reading_, at_);
      const auto& others = fault_.kind == "abort" ? tables::abort_fault() : tables::flush_fault();
      object.table(delays ? tables::delay_fault() : others, &options_);
      target = object.take("target");
      has_latency = delays && object.has("latency");
    }
    if (delays && !has_latency) {
      reading_.problem(at_.pointer, R"(a delay needs a target and a latency (as in {"target": )"
                                    R"("db", "latency": "50ms"}))");
      return std::nullopt;
    }
    if (!target) {
      reading_.problem(at_.pointer, R"(missing "target" (a service, or nodes, as in "store/1"))");
    }
    return target;
  }

  void read_target(const std::string& name, const std::string& pointer) {
    if (const auto whole = position_of_service(scenario_, name)) {
      return targets_.push_back({*whole, Target::Scope::service, pointer});
    }
    const std::size_t slash = name.find('/');
    const auto named = position_of_service(scenario_, name.substr(0, slash));
    if (named && fault_.kind != "flush" && reading_.is_settled(name.substr(0, slash)) &&
        std::ranges::contains(request_names(scenario_, scenario_.services[*named]),
                              name.substr(slash + 1))) {
      return reading_.problem(
          pointer, fmt::format(R"("{}" is no node (write {{"target": "{}", "endpoint": "{}"}}))",
                               name, name.substr(0, slash), name.substr(slash + 1)));
    }
    if (names_role(reading_, name)) {
      const std::size_t roles = fault_.roles.size();
      read_role(reading_, name, pointer, 0, fault_.roles);
      if (fault_.roles.size() == roles) return;
      targets_.push_back({fault_.roles.back().service, Target::Scope::role, pointer});
    } else if (const auto node = reading_.node(name, pointer)) {
      nodes_.push_back(*node);
      targets_.push_back({node->service, Target::Scope::node, pointer});
    } else if (named) {  // a host of a cluster
      const std::vector<HostId>& all = scenario_.services[*named].hosts;
      const std::vector<HostId> host = reading_.hosts(name, pointer, false);
      for (std::uint32_t i = 0; i < all.size(); ++i) {
        if (std::ranges::contains(host, all[i])) nodes_.push_back({*named, i});
      }
      targets_.push_back({*named, Target::Scope::node, pointer});
    } else {
      static_cast<void>(reading_.service(name.substr(0, slash), pointer));  // reports it
    }
  }

  RequestFault request_fault() {
    RequestFault fault{nodes_};
    if (options_.latency) {
      fault.injection.latency = *options_.latency;
      fault.injection.share = options_.share.value_or(1);
    } else {
      fault.injection.error_rate = options_.error_rate;
    }
    if (options_.endpoint) fault_.what += " (" + *options_.endpoint + ")";
    if (options_.from) {
      fault_.what += " from " + *options_.from;
      fault.caller = reading_.service(*options_.from, at("from"));
    }
    for (const Target& target : targets_) {
      const ServiceSettings& service = scenario_.services[target.service];
      if (target.scope == Target::Scope::service) {
        add_all_nodes(scenario_, target.service, fault.nodes);
      }
      if (const std::string why = why_no_requests(scenario_, service); !why.empty()) {
        reading_.problem(target.pointer, why);
        continue;
      }
      if (options_.endpoint) fault.injection.kind = kind_named(*options_.endpoint, service);
      if (fault.caller) check_caller(scenario_.services[*fault.caller], target.service);
    }
    return fault;
  }

  std::optional<OperationKind> kind_named(const std::string& name, const ServiceSettings& service) {
    const std::vector<std::string> names = request_names(scenario_, service);
    if (std::ranges::contains(names, name)) return custom_kind(name);
    reading_.problem(at("endpoint"), fmt::format(R"({} has no endpoint or operation "{}" ({}))",
                                                 service.name, name, reading_.hint(name, names)));
    return std::nullopt;
  }

  void check_caller(const ServiceSettings& caller, std::uint32_t target) {
    if (!reading_.is_settled(caller.name) || calls_directly(scenario_, caller, target)) return;
    std::string remedy = R"(remove "from")";
    for (const ServiceSettings& other : scenario_.services) {
      if (!std::ranges::contains(other.upstreams, target)) continue;
      remedy += fmt::format(R"(, or write "{}")", other.name);
      break;
    }
    reading_.problem(at("from"), fmt::format("{} does not call {} directly ({})", caller.name,
                                             scenario_.services[target].name, remedy));
  }

  FlushFault flush() {
    FlushFault fault{nodes_};
    const bool names_follower = std::ranges::any_of(
        fault_.roles, [](const RoleTarget& role) { return role.role != Role::leader; });
    for (const Target& target : targets_) {
      const ServiceSettings& service = scenario_.services[target.service];
      const bool is_replicated = service.model->keeps_data() && service.nodes_each() > 1;
      if (!can_be_flushed(reading_, service)) {
        reading_.problem(
            target.pointer,
            fmt::format(R"({} caches nothing (flush a cache, a CDN, a proxy with "entries", )"
                        R"(or a Redis that steps fill on a miss; to lose data, use a )"
                        R"("crash" with "disk": "lost"))",
                        service.name));
      } else if (target.scope == Target::Scope::service) {
        add_share(target.service, fault);
      } else if (options_.share) {
        reading_.problem(
            at("share"),
            fmt::format(R"(applies to a whole service (remove it, or name "{}"))", service.name));
      } else if (is_replicated && (target.scope == Target::Scope::node || names_follower)) {
        reading_.problem(target.pointer,
                         fmt::format(R"(the replicas of {0} are flushed through their leader )"
                                     R"((write "{0}" or "{0}/leader"))",
                                     service.name));
      }
    }
    return fault;
  }

  /// A share of the nodes, or of the leaders of a store's replica groups, chosen when it fires.
  void add_share(std::uint32_t position, FlushFault& fault) {
    const ServiceSettings& service = scenario_.services[position];
    const bool is_replicated = service.model->keeps_data() && service.nodes_each() > 1;
    const Role role = is_replicated ? Role::leader : Role::any;
    const std::size_t all = is_replicated ? service.copies : service.hosts.size() - service.spare;
    const auto count = static_cast<std::size_t>(
        std::ceil(options_.share.value_or(1) * static_cast<double>(all) - 1e-9));
    if (count < all) {
      fault_.roles.insert(fault_.roles.end(), count, RoleTarget{position, std::nullopt, role});
    } else if (is_replicated) {
      fault_.roles.push_back({position, std::nullopt, role, true});
    } else {
      add_all_nodes(scenario_, position, fault.nodes);
    }
  }

  Reading& reading_;
  const Scenario& scenario_;
  const Located& at_;
  FaultSettings& fault_;
  ServiceFaultOptions options_;
  std::vector<Target> targets_;
  std::vector<NodeRef> nodes_;  ///< those that are named by number
};

const ParameterTable<ServiceFaultOptions>& request_filters() {
  static const ParameterTable<ServiceFaultOptions> table{
      text("endpoint", &ServiceFaultOptions::endpoint,
           "only requests for this endpoint, or for this kind of operation, such as put"),
      text("from", &ServiceFaultOptions::from, "only requests that this service sends"),
  };
  return table;
}

/// Leaves each host and each node once, and no node whose host is a member.
void drop_repeated_members(const Scenario& scenario, CrashFault& crash) {
  std::set<HostId> hosts;
  std::erase_if(crash.hosts, [&](HostId host) { return !hosts.insert(host).second; });
  std::set<std::pair<std::uint32_t, std::uint32_t>> nodes;
  std::erase_if(crash.nodes, [&](NodeRef node) {
    const std::vector<HostId>& of_service = scenario.services[node.service].hosts;
    return node.number >= of_service.size() || hosts.contains(of_service[node.number]) ||
           !nodes.emplace(node.service, node.number).second;
  });
}

}  // namespace

const ParameterTable<ServiceFaultOptions>& tables::delay_fault() {
  static const ParameterTable<ServiceFaultOptions> table{
      distribution("latency", &ServiceFaultOptions::latency, Unit::duration,
                   "added to a request before its node starts on it (Istio: fixedDelay)"),
      number("share", &ServiceFaultOptions::share, Unit::fraction,
             "fraction of the requests that are delayed; all by default"),
      request_filters().lines(),
  };
  return table;
}

const ParameterTable<ServiceFaultOptions>& tables::abort_fault() {
  static const ParameterTable<ServiceFaultOptions> table{
      number("error_rate", &ServiceFaultOptions::error_rate, Unit::fraction,
             "fraction of the requests that fail as unavailable, and have no effect"),
      request_filters().lines(),
  };
  return table;
}

const ParameterTable<ServiceFaultOptions>& tables::flush_fault() {
  static const ParameterTable<ServiceFaultOptions> table{
      number("share", &ServiceFaultOptions::share, Unit::fraction,
             "fraction of the service's nodes, rounded up and chosen at random; all by default"),
  };
  return table;
}

bool is_service_fault(const std::string& kind) {
  return kind == "delay" || kind == "abort" || kind == "flush";
}

void read_service_fault(Reading& reading, const Located& at, FaultSettings& fault) {
  ServiceFaultReader(reading, at, fault).read();
}

void read_crash_members(Reading& reading, const Located& target, CrashFault& crash,
                        FaultSettings& fault) {
  const Scenario& scenario = reading.scenario;
  fault.kind = random_crashes;
  for (const auto& [name, pointer] : reading.texts(target, "a service, a node or a place")) {
    const auto service = position_of_service(scenario, name);
    const bool all =
        !service && name == "all" && !std::ranges::contains(scenario.topology.regions, name);
    add_to_description(fault, all ? "all hosts" : name);
    if (service) {
      add_all_nodes(scenario, *service, crash.nodes);
    } else if (all) {
      const std::size_t hosts = scenario.topology.hosts.size() - scenario.client_hosts.size();
      for (std::size_t i = 0; i < hosts; ++i) crash.hosts.push_back(static_cast<HostId>(i));
    } else if (names_role(reading, name)) {
      reading.problem(pointer, R"(a role cannot have "each" (name a service, nodes, a zone, a )"
                               R"(region, or "all" for all hosts))");
    } else if (const auto node = reading.node(name, pointer)) {
      crash.nodes.push_back(*node);
    } else {
      const std::vector<HostId> hosts = reading.hosts(name, pointer, false);
      crash.hosts.insert(crash.hosts.end(), hosts.begin(), hosts.end());
    }
  }
  for (const NodeRef node : crash.nodes) {
    const std::vector<HostId>& hosts = scenario.services[node.service].hosts;
    if (crash.whole_host.value_or(false) && node.number < hosts.size()) {
      crash.hosts.push_back(hosts[node.number]);
    }
  }
  drop_repeated_members(scenario, crash);
}

}  // namespace faultline

#include "sim/scenario/scaling/scale_down.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/scenario/prices/pricing.hpp"
#include "sim/scenario/reader/reading.hpp"
#include "sim/scenario/scaling/scale_load.hpp"
#include "sim/scenario/schema/parameter_roles.hpp"

namespace faultline {
namespace {

/// "1/100", or "0.3".
std::string scale_in_words(double scale) {
  const double times = std::round(1 / scale);
  return std::abs(times * scale - 1) < 1e-3 ? fmt::format("1/{}", times) : fmt::format("{}", scale);
}

/// Rounds up, so that no node has more load than at full size: what saturates in the run does so
/// at full size too.
std::size_t units_needed(std::size_t all, double scale) {
  const double exact = scale * static_cast<double>(all);
  const bool whole = std::abs(exact - std::round(exact)) < 1e-3 * exact;
  return static_cast<std::size_t>(whole ? std::round(exact) : std::ceil(exact));
}

/// How many nodes of a service a fault hits, for each of its lists of targets.
std::vector<std::size_t> nodes_hit(const Scenario& scenario, const FaultSettings& fault,
                                   std::uint32_t position) {
  const ServiceSettings& service = scenario.services[position];
  std::vector<std::size_t> hit;
  const auto on_hosts = [&](const std::vector<HostId>& hosts) {
    const std::set<HostId> named(hosts.begin(), hosts.end());
    hit.push_back(static_cast<std::size_t>(
        std::ranges::count_if(service.hosts, [&](HostId host) { return named.contains(host); })));
  };
  std::visit(
      [&](const auto& kind) {
        if constexpr (requires { kind.nodes; }) {
          hit.push_back(static_cast<std::size_t>(
              std::ranges::count(kind.nodes, position, &NodeRef::service)));
        }
        if constexpr (requires { kind.hosts; }) on_hosts(kind.hosts);
        if constexpr (requires { kind.groups; }) std::ranges::for_each(kind.groups, on_hosts);
        if constexpr (requires { kind.from; }) {
          on_hosts(kind.from);
          on_hosts(kind.to);
        }
      },
      fault.fault);
  std::size_t by_role = 0;
  for (const RoleTarget& role : fault.roles) {
    if (role.service != position || (role.all && !role.copy)) continue;
    by_role += role.all ? service.nodes_each() - 1 : 1;
  }
  hit.push_back(by_role);
  return hit;
}

bool changes_services(const Scenario& scenario) {
  return std::ranges::any_of(scenario.faults, [](const FaultSettings& each) {
    const auto* change = std::get_if<Change>(&each.fault);
    return change != nullptr && !change->steps.empty();
  });
}

class Shrinker {
 public:
  Shrinker(const Scenario& full, const Document& document, const Registry& registry, double scale)
      : full_(full), document_(document), registry_(registry), scale_(scale) {
    for (const ServiceSettings& service : full.services) hosts_.push_back(service.hosts);
  }

  Scenario shrink(const std::string& folder) {
    if (changes_services(full_)) {
      refuse("/scale",
             "what \"changes\" do to services would keep its full size (run it at full size)");
    }
    if (full_.tenants) refuse("/scale", "tenants cannot be scaled (run it at full size)");
    if (full_.topology.platform_file) {
      refuse("/scale",
             "the hosts and links of a platform file cannot be scaled (run it at full size, or "
             "describe the topology with \"regions\")");
    }
    declare();
    choose_nodes();
    declare();
    check_services();
    check_whole_counts();
    if (!problems_.empty()) throw BadInput(std::move(problems_));

    Scenario small = read_smaller(folder);
    for (std::uint32_t i = 0; i < small.services.size(); ++i) {
      small.services[i].notes = full_.services[i].notes;
      note_service(i);
    }
    for (std::size_t i = 0; i < small.workloads.size(); ++i) {
      WorkloadSettings& workload = small.workloads[i];
      for (const std::string& caveat : scale_load(workload, scale_, too_few_keys(i))) {
        note(workload.name, caveat);
      }
    }
    for (std::size_t i = 0; i < small.faults.size(); ++i) note_fault(small, i);
    small.sweep = full_.sweep;
    small.as_run = full_.as_run;
    if (full_.pricing) small.pricing = extrapolated_pricing(*small.pricing, *full_.pricing);
    small.scaled = std::make_shared<const ScaledDown>(summary());
    return small;
  }

 private:
  void refuse(const std::string& pointer, std::string message) {
    problems_.push_back(document_.problem(pointer, std::move(message)));
  }
  void note(const std::string& subject, const std::string& caveat) {
    caveats_.push_back(subject + ": " + caveat);
  }
  std::string pointer_of(std::size_t service) const {
    return pointer_to("/services", full_.services[service].name);
  }
  const Host& host(HostId id) const { return full_.topology.hosts[index_of(id)]; }
  /// The share of its nodes that the run keeps.
  double kept(std::size_t service) const {
    return static_cast<double>(hosts_[service].size()) /
           static_cast<double>(full_.services[service].hosts.size());
  }
  double load_factor(std::size_t service) const { return kept(service) / scale_; }
  std::size_t copies(std::size_t service) const {
    const ServiceSettings& full = full_.services[service];
    return full.copies == 1 ? 1 : hosts_[service].size() / full.nodes_each();
  }
  bool is_reached(std::size_t workload, std::uint32_t service) const {
    return reaches(full_.services, target_of(full_, workload), service);
  }

  // ---- which nodes stay -----------------------------------------------------------------------

  void declare() {
    declared_.assign(full_.services.size(), {});
    for (std::uint32_t i = 0; i < full_.services.size(); ++i) {
      const ServiceSettings& service = full_.services[i];
      ScalingContext context{.services = full_.services, .scale = scale_, .kept = kept(i)};
      if (!service.upstreams.empty()) context.upstream_kept = kept(service.upstreams.front());
      for (std::size_t w = 0; w < full_.workloads.size(); ++w) {
        const WorkloadSettings& workload = full_.workloads[w];
        if (!is_reached(w, i)) continue;
        context.session_load = std::min(context.session_load, session_load(workload, scale_));
        context.own_contact &=
            workload.target != service.name || workload.contact == WorkloadSettings().contact;
      }
      for (const ScenarioRules* rules : registry_.rules()) {
        rules->declare_scaling(context, service, declared_[i]);
      }
    }
  }

  /// A request that goes to every shard loads each of them alike, however many there are.
  bool meets_fan_out(std::uint32_t service) const {
    for (std::size_t w = 0; w < full_.workloads.size(); ++w) {
      if (is_reached(w, service) && fans_out(full_.workloads[w])) return true;
    }
    return false;
  }

  /// Whether the number of its shards, or else of its nodes, may shrink.
  bool is_divisible(std::uint32_t position) const {
    if (full_.services[position].copies == 1) return declared_[position].nodes;
    bool divisible = false;
    for (std::size_t i = 0; i < full_.services.size(); ++i) {
      const auto& upstreams = full_.services[i].upstreams;
      if (!std::ranges::contains(upstreams, position)) continue;
      if (!declared_[i].shards || upstreams.front() != position) return false;
      divisible = true;
    }
    return divisible;
  }

  void choose_nodes() {
    for (std::uint32_t i = 0; i < full_.services.size(); ++i) {
      const bool held = full_.services[i].model->keeps_data() && meets_fan_out(i);
      if (is_divisible(i) && !held) hosts_[i] = remaining_hosts(i);
    }
  }

  /// Each zone keeps its share of the nodes, or of the shards that begin there. They stay on their
  /// hosts, so services share hosts as they do at full size.
  std::vector<HostId> remaining_hosts(std::uint32_t position) const {
    const ServiceSettings& service = full_.services[position];
    const std::size_t unit = service.copies == 1 ? 1 : service.nodes_each();
    const std::size_t units = service.hosts.size() / unit;
    std::map<std::uint32_t, std::size_t> wanted;  // by zone
    for (std::size_t i = 0; i < units; ++i) ++wanted[host(service.hosts[i * unit]).zone];
    for (auto& zone : wanted) zone.second = units_needed(zone.second, scale_);

    NodeCount missing = service.copies == 1 ? declared_[position].min_nodes : NodeCount();
    std::vector<bool> stays(units);
    for (const bool for_minimum : {false, true}) {
      for (std::size_t i = 0; i < units; ++i) {
        const Host& first = host(service.hosts[i * unit]);
        std::int64_t& in_region = missing.by_region[full_.topology.regions[first.region]];
        const bool needed =
            for_minimum ? missing.number > 0 || in_region > 0 : wanted[first.zone] > 0;
        if (stays[i] || !needed) continue;
        stays[i] = true;
        if (!for_minimum) --wanted[first.zone];
        --missing.number;
        --in_region;
      }
    }
    std::vector<HostId> hosts;
    for (std::size_t i = 0; i < service.hosts.size(); ++i) {
      if (stays[i / unit]) hosts.push_back(service.hosts[i]);
    }
    return hosts;
  }

  // ---- where there is no honest answer --------------------------------------------------------

  void check_services() {
    for (std::size_t i = 0; i < full_.services.size(); ++i) {
      const ServiceSettings& service = full_.services[i];
      if (service.is_cluster() || service.initial_size) {
        refuse(pointer_of(i),
               "cannot be scaled: its keys are laid out over all its hosts (remove \"scale\", and "
               "lower its size and the load)");
      } else if (!declared_[i].refusal.empty() && service.part_of.empty()) {
        refuse(pointer_of(i), "cannot be scaled: " + declared_[i].refusal);
      } else if (!service.model->answers() && !service.upstreams.empty() &&
                 load_factor(service.upstreams.front()) > scale_tolerance) {
        const ServiceSettings& managed = full_.services[service.upstreams.front()];
        refuse(pointer_of(i),
               fmt::format(
                   "cannot be scaled: \"{}\" keeps {} of {} nodes, and would be managed for "
                   "too little load (choose a scale that leaves whole nodes in each zone)",
                   managed.name, hosts_[service.upstreams.front()].size(), managed.hosts.size()));
      }
    }
  }

  /// The first workload whose sessions are its load, and cannot be divided so.
  const WorkloadSettings* indivisible_at(double scale) const {
    for (const WorkloadSettings& workload : full_.workloads) {
      const std::uint64_t sessions = scaled_count(workload.sessions, scale);
      const bool fits = rounds_well(scale * workload.sessions, static_cast<double>(sessions)) &&
                        sessions >= std::min<std::size_t>(workload.from.size(), workload.sessions);
      if (is_sized_by_sessions(workload) && !fits) return &workload;
    }
    return nullptr;
  }

  void check_whole_counts() {
    const WorkloadSettings* workload = indivisible_at(scale_);
    if (workload == nullptr) return;
    const double all = workload->sessions;
    auto sessions = static_cast<std::uint32_t>(std::ceil(scale_ * all));
    while (sessions < workload->sessions && indivisible_at(sessions / all) != nullptr) ++sessions;
    refuse("/scale",
           fmt::format("{:.3g} of the {} sessions of \"{}\" would remain, but each of its sites "
                       "needs whole sessions (the next scale that works is {:.4g})",
                       scale_ * all, workload->sessions, workload->name, sessions / all));
  }

  // ---- the smaller scenario -------------------------------------------------------------------

  /// Hosts keep their names, so a zone ends with the last one in use.
  void trim_zones(Json& root) const {
    const Topology& topology = full_.topology;
    std::vector<std::size_t> first(topology.zones.size());
    for (std::size_t i = topology.hosts.size() - full_.client_hosts.size(); i-- > 0;) {
      first[topology.hosts[i].zone] = i;
    }
    std::vector<std::size_t> needed(topology.zones.size(), 1);
    for (const std::vector<HostId>& hosts : hosts_) {
      for (const HostId id : hosts) {
        if (host(id).dedicated) continue;
        const std::uint32_t zone = host(id).zone;
        needed[zone] = std::max(needed[zone], index_of(id) - first[zone] + 1);
      }
    }
    for (std::size_t i = 0; i < topology.zones.size(); ++i) {
      const std::string& region = topology.regions[topology.zones[i].region];
      Json* count = &root["topology"]["regions"][region];
      if (count->contains("zones")) {
        if ((*count)["zones"].is_number()) continue;
        count = &(*count)["zones"][topology.zones[i].name.substr(region.size() + 1)];
      }
      if (count->is_object()) count = &(*count)["hosts"];
      if (*count != 0) *count = needed[i];
    }
  }

  void scale_parameter(Json& object, const ServiceSettings& service, const std::string& name,
                       double factor) {
    const ParameterInfo* info = service.model->parameters().find(name);
    if (info == nullptr || !object.contains(info->name)) return;
    Json& value = object[info->name];
    const double all = value.is_string() ? parse_quantity(value.get<std::string>(), info->unit)
                                         : value.get<double>();
    const std::uint64_t fewer = scaled_count(all, factor);
    value = info->unit == Unit::size ? Json(fmt::format("{}B", fewer)) : Json(fewer);
    if (rounds_well(all * factor, static_cast<double>(fewer))) return;
    note(service.name, fmt::format("\"{}\" is rounded, and acts like {:.0f} instead of {:.0f}",
                                   info->name, static_cast<double>(fewer) / factor, all));
  }

  /// From the scenario as run, so that a stored result gives the same one again.
  Scenario read_smaller(const std::string& folder) {
    Json root = full_.as_run;
    root.erase(scale_key);
    root.erase("sweep");
    trim_zones(root);
    for (std::size_t i = 0; i < full_.services.size(); ++i) {
      const ServiceSettings& service = full_.services[i];
      Json& object = root["services"][service.name];
      object["on"] = Json::array();
      const Host& first = host(service.hosts.front());
      const bool own = first.dedicated && first.name == service.node_name(0);
      for (const HostId id : hosts_[i]) {
        object["on"].push_back(own ? full_.topology.zones[host(id).zone].name : host(id).name);
      }
      object["copies"] = copies(i);
      object["nodes"] = hosts_[i].size() / copies(i);
      for (const auto& [name, text] : declared_[i].texts) object[name] = text;
      for (const auto& [name, factor] : declared_[i].factors) {
        scale_parameter(object, service, name, factor);
      }
    }
    try {
      return read_unscaled(Document::parse(root.dump(), document_.name()), registry_, folder);
    } catch (const BadInput& error) {
      for (const Problem& problem : error.problems()) {
        std::string message = problem.message;
        // The name was valid at full size, so it is no misspelling.
        if (const auto hint = message.find("(did you mean"); hint != std::string::npos) {
          message.resize(hint);
          message += "(the smaller run keeps only the first ones: name one of those)";
        }
        refuse(problem.pointer, fmt::format("at scale {}: {}", scale_, message));
      }
      throw BadInput(std::move(problems_));
    }
  }

  // ---- what does not scale --------------------------------------------------------------------

  std::string size_in_words(std::size_t position) const {
    const ServiceSettings& service = full_.services[position];
    return service.copies > 1 ? fmt::format("{} of {} shards of {}", copies(position),
                                            service.copies, service.name)
                              : fmt::format("{} of {} {} nodes", hosts_[position].size(),
                                            service.hosts.size(), service.name);
  }

  void note_service(std::uint32_t position) {
    const ServiceSettings& service = full_.services[position];
    if (load_factor(position) > scale_tolerance && service.model->answers()) {
      const std::size_t nodes = hosts_[position].size();
      std::string size = kept(position) < 1
                             ? fmt::format("keeps {} of {} nodes", nodes, service.hosts.size())
                         : nodes == 1 ? "keeps its one node"
                                      : fmt::format("keeps all {} nodes", nodes);
      if (kept(position) == 1 && is_divisible(position) && service.model->keeps_data() &&
          meets_fan_out(position)) {
        size += " for the fan-out of scans and queries";
      }
      note(service.name,
           fmt::format(
               "{}, so a node has {:.3g} times the run's load at full size. Its utilisation "
               "is extrapolated{}, and its latency is optimistic",
               size, load_factor(position),
               service.model->keeps_data() ? " without the effects of batching and of more data"
                                           : ""));
    }
    for (const std::string& caveat : declared_[position].caveats) note(service.name, caveat);
    if (service.copies > 1) note_imbalance(position);
  }

  /// The fullest of n shards with k keys on average has about k + sqrt(2 k ln n) (Raab and Steger,
  /// "Balls into Bins", 1998). Fewer shards hide that.
  void note_imbalance(std::uint32_t position) {
    constexpr double noticeable = 1.1;
    const ServiceSettings& service = full_.services[position];
    double keys = 0;
    for (std::size_t i = 0; i < full_.workloads.size(); ++i) {
      if (!is_reached(i, position)) continue;
      keys = std::max(keys, static_cast<double>(full_.workloads[i].keys.count));
    }
    if (keys == 0) return;
    const auto imbalance = [&](double shards) {
      return 1 + std::sqrt(2 * std::log(shards) * service.copies / keys);
    };
    const double full = imbalance(service.copies);
    if (full < noticeable * imbalance(static_cast<double>(copies(position)))) return;
    note(service.name,
         fmt::format("{:.0f} keys hash unevenly to {} shards: at full size the busiest takes about "
                     "{:.1f} times the mean load, and saturates earlier than this run shows",
                     keys, service.copies, full));
  }

  /// 0 if none of the services that the workload reaches divides keys among its nodes.
  std::uint64_t too_few_keys(std::size_t workload) const {
    constexpr std::uint64_t even_enough = 100;
    for (std::uint32_t i = 0; i < full_.services.size(); ++i) {
      const ServiceSettings& service = full_.services[i];
      const bool replica_group =
          has_replicas(*service.model, service.parameters.get()) && !declared_[i].nodes;
      const bool divides = replica_group ? copies(i) > 1 : hosts_[i].size() > 1;
      if (is_reached(workload, i) && service.model->keeps_data() && divides) return even_enough;
    }
    return 0;
  }

  void note_fault(const Scenario& small, std::size_t fault) {
    constexpr double noticeable = 1.1;
    for (std::uint32_t i = 0; i < full_.services.size(); ++i) {
      const auto in_run = nodes_hit(small, small.faults[fault], i);
      const auto at_full = nodes_hit(full_, full_.faults[fault], i);
      for (std::size_t list = 0; list < in_run.size(); ++list) {
        const auto hit = static_cast<double>(in_run[list]);
        const double fair = kept(i) * static_cast<double>(at_full[list]);
        if (hit <= fair * noticeable && fair <= hit * noticeable) continue;
        return note(
            small.faults[fault].label,
            fmt::format("hits {} of {} {} nodes in the run, but {} of {} at full size, so "
                        "its effect is {}stated",
                        in_run[list], hosts_[i].size(), full_.services[i].name, at_full[list],
                        full_.services[i].hosts.size(), hit > fair ? "over" : "under"));
      }
    }
  }

  ScaledDown summary() const {
    ScaledDown scaled;
    scaled.scale = scale_;
    Json services = Json::object();
    std::vector<std::string> sizes;
    for (std::size_t i = 0; i < full_.services.size(); ++i) {
      const ServiceSettings& service = full_.services[i];
      scaled.services.push_back({load_factor(i), declared_[i].fixed_metrics});
      services[service.name] = {{"full_nodes", service.hosts.size()},
                                {"full_copies", service.copies},
                                {"load_factor", load_factor(i)}};
      if (kept(i) < 1) sizes.push_back(size_in_words(i));
    }
    if (sizes.empty()) sizes.emplace_back("less load on the same nodes");
    scaled.description = {{"scale", scale_},
                          {"text", fmt::format("Extrapolated from a run at {} size: {}.",
                                               scale_in_words(scale_), fmt::join(sizes, ", "))},
                          {"services", services},
                          {"caveats", caveats_}};
    return scaled;
  }

  const Scenario& full_;
  const Document& document_;
  const Registry& registry_;
  double scale_;
  std::vector<std::vector<HostId>> hosts_;  ///< by service: of the nodes that stay
  std::vector<Scaling> declared_;           ///< by service
  std::vector<std::string> caveats_;
  std::vector<Problem> problems_;
};

}  // namespace

Scenario scale_down(Scenario full, const Document& document, const Registry& registry,
                    const std::string& folder) {
  if (!full.as_run.contains(scale_key)) return full;
  const Json& given = full.as_run[scale_key];
  const double scale = given.is_string() ? parse_quantity(given.get<std::string>(), Unit::fraction)
                                         : given.get<double>();
  if (scale == 1) return full;
  return Shrinker(full, document, registry, scale).shrink(folder);
}

bool can_scale_down(const Scenario& scenario) {
  const auto is_fixed = [](const ServiceSettings& each) {
    const ParameterValue ranges = value_in_role(each, ParameterInfo::Role::key_ranges);
    const bool names_keys =
        each.model->finds_copies() && ranges != ParameterValue() && ranges != ParameterValue("");
    return each.is_cluster() || each.initial_size || names_keys ||
           is_set_to(each, ParameterInfo::Role::scaled_resource, "cores");
  };
  return !changes_services(scenario) && !scenario.topology.platform_file &&
         std::ranges::none_of(scenario.services, is_fixed);
}

std::vector<double> load_factors(const Scenario& scenario) {
  std::vector<double> factors(scenario.services.size(), 1);
  for (std::size_t i = 0; scenario.scaled && i < factors.size(); ++i) {
    factors[i] = scenario.scaled->services[i].load_factor;
  }
  return factors;
}

}  // namespace faultline

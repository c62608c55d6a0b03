#include "tools/faultline/what_if/faults.hpp"

#include <algorithm>
#include <map>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/plain_text.hpp"
#include "sim/experiment/cap/partitions.hpp"
#include "sim/scenario/cluster/leader_placement.hpp"
#include "sim/scenario/fault/roles.hpp"
#include "sim/scenario/fault/stamping_clients.hpp"
#include "sim/scenario/presets/real_names.hpp"
#include "sim/summary/look_up.hpp"

#include "tools/faultline/chains/wiring.hpp"
#include "tools/faultline/what_if/label.hpp"
#include "tools/faultline/what_if/names.hpp"
#include "tools/faultline/what_if/workloads.hpp"

namespace faultline::what_if {
namespace {

using Targets = std::vector<std::string>;

/// Returns "db/leader" for "postgres/leader". A region or an unknown name stays as it is.
std::string with_service_name(const Json& scenario, const std::string& target) {
  const std::string owner = target.substr(0, target.find('/'));
  const std::string service = service_meant(scenario, owner);
  if (service.empty() || member_at(scenario, {"topology", "regions"}).contains(owner) ||
      member_at(scenario, {"workloads"}).contains(owner))
    return target;
  return service + target.substr(owner.size());
}

bool names_site(const Topology& topology, const std::string& name) {
  return std::ranges::contains(topology.regions, name) ||
         std::ranges::contains(topology.zones, name, &Zone::name);
}

/// Whether clients have to leave the `lost` sites, and have another site to go to. Clients of a
/// store or a broker are application servers. Other clients are users, who outlive a data centre.
bool moves_clients(const Scenario& scenario, const Targets& lost) {
  const Topology& topology = scenario.topology;
  const auto is_lost = [&](const auto& site) {
    const Host& host = topology.hosts[index_of(scenario.client_hosts[site.first])];
    return std::ranges::contains(lost, topology.regions[host.region]) ||
           std::ranges::contains(lost, topology.zones[host.zone].name);
  };
  bool moves = false;
  for (std::size_t i = 0; i < scenario.workloads.size(); ++i) {
    const auto& model = *scenario.services[target_of(scenario, i)].model;
    if (!model.keeps_data() && !is_broker(model) && !routes_shards(model)) return false;
    const auto& sites = scenario.workloads[i].from;
    moves |= std::ranges::any_of(sites, is_lost) && !std::ranges::all_of(sites, is_lost);
  }
  return moves;
}

class IncidentReader {
 public:
  IncidentReader(const Json& written, const Scenario& scenario, std::string subject)
      : written_(written), scenario_(scenario), subject_(std::move(subject)) {}

  /// `others`: what else the option takes, for the message.
  Targets targets(const std::string& list, const std::string& others = "") {
    Targets found;
    std::size_t followers = 0;
    std::istringstream words(list + ",");
    for (std::string word; std::getline(words, word, ',');) {
      if (word.find_first_of("/@") != std::string::npos ||
          written_["services"].contains(word.substr(0, word.find('.'))) ||
          position_of_service(scenario_, word) ||
          std::ranges::contains(scenario_.topology.regions, word)) {
        found.push_back(with_service_name(written_, word));
        continue;
      }
      word = in_lower_case(word);
      const auto messaging =
          std::ranges::find_if(scenario_.services, [&](const ServiceSettings& each) {
            return word == "consumer" ? each.model->consumes()
                                      : word == "broker" && is_broker(*each.model);
          });
      if (messaging != scenario_.services.end()) {
        found.push_back(messaging->node_name(0));
      } else if (const auto count = list_position(
                     is_one_of(word, {"node", "broker", "coordinator"}) ? "1" : word)) {
        add_nodes(*count, found);
      } else if (word == "zone" || word == "region") {
        const Topology& topology = scenario_.topology;
        // The first service may run at the users' site, as a DNS resolver does.
        auto store = std::ranges::find_if(scenario_.services, [](const ServiceSettings& each) {
          return each.model->keeps_data();
        });
        if (store == scenario_.services.end()) store = scenario_.services.begin();
        const Host& host = topology.hosts[index_of(store->hosts.front())];
        found.push_back(word == "zone" ? topology.zones[host.zone].name
                                       : topology.regions[host.region]);
      } else if (is_one_of(word, {"leader", "leaders", "primary", "master", "follower", "followers",
                                  "replica", "secondary", "standby", "random", "all"})) {
        const std::string role = word == "all" ? "" : "/" + word;
        const ServiceSettings& store = service(main_service(written_, "{}" + role));
        const bool lacks_role = store.model->keeps_data() && !has_leader(*store.model) &&
                                !is_one_of(word, {"leaders", "followers", "random", "all"});
        const std::size_t node = is_one_of(word, {"leader", "primary", "master"}) ? 0 : ++followers;
        found.push_back(lacks_role ? store.node_name(node) : store.name + role);
        has_replaced_role_ |= lacks_role;
      } else if (const std::string meant = service_meant(written_, word); !meant.empty()) {
        found.push_back(meant);
      } else {
        Targets names{scenario_.services.front().node_name(0)};
        names.append_range(member_names(written_["services"]));
        throw BadValue(fmt::format(
            "unknown target \"{}\" (write {}leader, follower, random, all, zone, region, a number "
            "of nodes, or a name such as {})",
            word, others, fmt::join(names, ", ")));
      }
    }
    return found;
  }

  Incident partition(const std::string& value) {
    const std::size_t slash = value.find('/');
    const std::string kind = value.substr(slash + 1);
    if (std::ranges::contains(partition_kinds, kind)) {
      return partition_of(
          service(slash == std::string::npos ? main_service(written_, "{}/" + kind)
                                             : with_service_name(written_, value.substr(0, slash))),
          kind);
    }
    const Targets side = targets(value, fmt::format("{}, ", fmt::join(partition_kinds, ", ")));
    if (side.empty()) return {};
    Incident incident = described({{"partition", std::vector{side, Targets{"rest"}}}});
    incident.text += remark();
    return incident;
  }

  /// A host whose clock matters: a node of the store, unless its clients stamp their writes.
  std::string clock_target() const {
    for (const ServiceSettings& store : scenario_.services) {
      if (const auto names = stamping_clients(scenario_, store).names; !names.empty())
        return names.front();
    }
    return "1";
  }

  const char* remark() const { return has_replaced_role_ ? " (it has no leader)" : ""; }

 private:
  const ServiceSettings& service(const std::string& name) const {
    Targets names;
    for (const ServiceSettings& each : scenario_.services) {
      if (each.name == name) return each;
      names.push_back(each.name);
    }
    throw BadValue(fmt::format("unknown service \"{}\" ({})", name, nearest_three(name, names)));
  }

  void add_nodes(std::size_t count, Targets& found) const {
    const ServiceSettings& store = service(counted_service(written_, "{}/0", subject_));
    const std::size_t nodes = (store.is_cluster() ? store.cluster_hosts : store.hosts).size();
    if (count > nodes) {
      throw BadValue(fmt::format("{} has only {} (name fewer, or raise --nodes)", store.name,
                                 with_count(nodes, "node")));
    }
    for (std::size_t i = 0; i < count; ++i)
      found.push_back(store.is_cluster() ? fmt::format("{}/{}", store.name, i)
                                         : store.node_name(i));
  }

  static Incident described(const Json& fault) {
    Targets sides;
    for (const Json& side : fault["partition"])
      sides.push_back(fmt::format("{}", fmt::join(side.get<Targets>(), ", ")));
    return {fault, fmt::format("{}partition {}", fault.contains("one_way") ? "one-way " : "",
                               fmt::join(sides, " | "))};
  }

  /// One of cap's partitions, around the node that leads first.
  Incident partition_of(const ServiceSettings& store, const std::string& kind) const {
    std::optional<std::size_t> leader;
    if (has_leader(*store.model) && store.copies == 1)
      leader = first_leader(scenario_.topology, store).value_or(0);
    const cap::TestedStore tested = cap::store_in(written_, scenario_, store);
    if (tested.sites.size() < 2)
      throw BadValue(store.name + " runs on one host (raise --nodes, or name what to cut off)");
    const bool has_third_site = leader && tested.sites.back().nodes.empty();  // beside a pair
    std::map<std::string, Json> kinds;
    for (const cap::NetworkPartition& each : cap::partitions_of(tested, leader)) {
      const auto groups = each.fault["partition"].get<std::vector<Targets>>();
      if (groups[0].empty()) continue;  // no client is there
      const auto site = std::ranges::find(tested.sites, groups[0][0], &cap::StoreSite::place);
      const bool is_site = site != tested.sites.end();
      const auto margin = (is_site ? 2 * std::ssize(site->nodes) : 0) - std::ssize(store.hosts);
      if (!each.full) {
        const char* const two_way = is_site ? "partial" : "client";
        kinds.emplace(each.fault.contains("one_way") ? "one-way" : two_way, each.fault);
      } else if (groups.size() > 2 || (margin == 0 && !has_third_site)) {
        kinds.emplace("no-majority", each.fault);
      } else if (groups[0].size() == 1) {
        kinds.emplace("minority", each.fault);
        if (leader && is_site && std::ranges::contains(site->nodes, *leader) == (margin > 0))
          kinds.emplace("follower-minority", each.fault);
      }
    }
    if (kinds.contains(kind)) return described(kinds[kind]);
    Targets possible;
    for (const auto& each : kinds) possible.push_back(each.first);
    throw BadValue(
        fmt::format("the nodes and clients of {} allow no such partition (choose from {})",
                    store.name, fmt::join(possible, ", ")));
  }

  const Json& written_;
  const Scenario& scenario_;
  std::string subject_;
  bool has_replaced_role_ = false;  ///< by a node of a store without a leader
};

}  // namespace

Incident incident_of(const std::string& option, const std::string& value, const Json& written,
                     const Scenario& scenario, const std::string& subject) {
  IncidentReader reader(written, scenario, subject);
  if (option == "partition") return reader.partition(value);
  if (option == "change") {
    const std::size_t equals = value.find('=');
    if (equals == std::string::npos) throw BadValue("has no value (for example shards=6@20s)");
    if (const std::string load = value.substr(equals + 1); value.starts_with("load="))
      return {{{"label", "change load to " + load}, {"set", load_change(load, scenario)}},
              "change to " + label_of(value)};
    const std::string name = value.substr(0, equals);
    const std::size_t dot = name.rfind('.') + 1;
    const bool isolates = name.substr(dot) == "isolate";
    // At the start of a run these words stand for preferred_leader.
    if (isolates ||
        is_one_of(name.substr(dot), {"leader", "primary", "leader_region", "primary_region"})) {
      const std::string store = dot == 0 ? main_service(written, "--change {}." + value)
                                         : with_service_name(written, name.substr(0, dot - 1));
      const std::string named = value.substr(equals + 1);
      const Json target = isolates ? named : with_service_name(written, named);
      return {{{"set",
                {{pointer_to("/services", store) + (isolates ? "/isolate" : "/leader"), target}}}},
              "change to " + label_of(value)};
    }
    const Json own = assignments_of(written, resolve(written, name, subject),
                                    json_or_text(value.substr(equals + 1)));
    return {{{"set", with_wiring(written, own)}}, "change to " + label_of(value)};
  }
  if (option == "flush")
    return {{{"flush", with_service_name(written, value)}}, "flush of " + value};
  if (option == "loss") {
    const double loss = parse_quantity(value, Unit::fraction);
    const Json link = {{"between", std::vector(2, scenario.topology.regions)}, {"loss", loss}};
    return {{{"label", "packet loss"}, {"link", link}},
            fmt::format("{:g} % packet loss", 100 * loss)};
  }
  const bool is_clock = option == "clock-skew";
  const std::size_t colon = option == "slow" || is_clock ? value.find(':') : std::string::npos;
  const Targets targets = reader.targets(
      is_clock && colon == std::string::npos ? reader.clock_target() : value.substr(0, colon));
  if (targets.empty()) return {};
  const std::string names = fmt::format("{}", fmt::join(targets, ", "));
  const auto is_site = [&](const std::string& each) { return names_site(scenario.topology, each); };
  if (option == "crash" && std::ranges::any_of(targets, is_site)) {
    Json crash = {{"target", targets}, {"disk", "unsynced_lost"}};
    const bool moves = moves_clients(scenario, targets);
    if (moves) crash["clients"] = true;
    return {{{"crash", crash}},
            "crash of " + names + reader.remark() + (moves ? " (its clients move)" : "")};
  }
  if (option == "crash" || option == "pause")
    return {{{option, targets}}, option + " of " + names + reader.remark()};
  if (is_clock) {
    const std::string step = value.substr(colon + 1);
    return {{{"label", "clock skew " + names}, {"clock", {{"target", targets}, {"step", step}}}},
            fmt::format("clock of {} off by {}", names + reader.remark(), step)};
  }
  const std::string delay = colon == std::string::npos ? "100ms" : value.substr(colon + 1);
  if (const auto times = number_before(delay, "x")) {
    if (*times <= 1) throw BadValue("must be above 1x");
    return {{{"label", "slow " + names}, {"slow", {{"target", targets}, {"factor", 1 / *times}}}},
            fmt::format("CPU of {} {:g} times slower", names + reader.remark(), *times)};
  }
  const Json link = {{"between", Json::array({targets, "rest"})}, {"extra_latency", delay}};
  return {{{"label", "slow " + names}, {"link", link}},
          fmt::format("{} more latency to and from {}", delay, names + reader.remark())};
}

}  // namespace faultline::what_if

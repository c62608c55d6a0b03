#include "sim/experiment/cap/partitions.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include <fmt/format.h>

#include "sim/engine/platform_file.hpp"
#include "sim/experiment/cap/answer.hpp"
#include "sim/experiment/resilience/drill.hpp"

namespace faultline::cap {
namespace {

class PartitionPlan {
 public:
  PartitionPlan(const TestedStore& store, std::optional<std::size_t> leader)
      : store_(store),
        service_(store.scenario.services[store.position()]),
        leader_(leader),
        order_(store.sites.size()) {
    std::iota(order_.begin(), order_.end(), 0);
    std::ranges::stable_partition(order_, [&](std::size_t site) {
      return std::ranges::contains(store.sites[site].nodes, leader);
    });
  }

  std::vector<NetworkPartition> all() {
    const std::size_t first = order_[0];
    const std::size_t second = order_[1];
    if (leader_ && margin(first) >= 0 && service_.hosts.size() > 2) {
      // The leader's site is not a minority, so only the leader and its callers are isolated.
      Names alone = callers_at(first);
      alone.push_back(service_.node_name(*leader_));
      add({"leader in minority",
           true,
           between(alone, {"rest"}),
           {{minority_clients, {first}}, {majority_clients, all_but(first)}}});
    }
    isolate(first);
    isolate(second);
    if (order_.size() > 2) {
      separate_all();
      add({"partial",
           false,
           between({place(first)}, {place(second)}),
           {{leader_ ? "at leader" : "one end", {first}},
            {leader_ ? "at follower" : "other end", {second}},
            {"reach all", {order_.begin() + 2, order_.end()}}}});
    }
    Json one_way = between({place(first)}, {"rest"});
    one_way["one_way"] = true;
    add({leader_ ? "one-way, leader mute" : "one-way",
         false,
         one_way,
         {{"mute side", {first}}, {"others", all_but(first)}}});
    if (callers_at(second).empty()) return partitions_;
    const std::size_t node = leader_.value_or(store_.sites[second].nodes.front());
    add({leader_ ? "client cut from leader" : "client cut from a node",
         false,
         between(callers_at(second), {service_.node_name(node)}),
         {{"cut off", {second}}}});
    return partitions_;
  }

 private:
  using Names = std::vector<std::string>;
  static Json between(const Names& one, const Names& other) {
    return {{"partition", std::vector{one, other}}};
  }
  const std::string& place(std::size_t site) const { return store_.sites[site].place; }

  std::vector<std::size_t> all_but(std::size_t site) const {
    std::vector<std::size_t> others = order_;
    std::erase(others, site);
    return others;
  }

  /// Above 0 if the site has a majority of the nodes, and 0 if half.
  std::ptrdiff_t margin(std::size_t site) const {
    return 2 * std::ssize(store_.sites[site].nodes) - std::ssize(service_.hosts);
  }

  void add(NetworkPartition partition) {
    if (!store_.clients_at_sites) partition.sides = {{all_clients, {0}}};
    if (!std::ranges::contains(partitions_, partition.name, &NetworkPartition::name))
      partitions_.push_back(std::move(partition));
  }

  void isolate(std::size_t site) {
    const Json fault = between({place(site)}, {"rest"});
    if (leader_ && service_.hosts.size() == 2 && store_.sites.back().nodes.empty())
      return add({site == order_[0] ? "leader cut off" : "follower cut off",
                  true,
                  fault,
                  {{"cut off", {site}}, {"others", all_but(site)}}});
    if (margin(site) == 0)
      return add({"no majority",
                  true,
                  fault,
                  {{leader_ && site == order_[0] ? "at leader" : "one half", {site}},
                   {"other half", all_but(site)}}});
    std::vector<ClientSide> sides{{minority_clients, {site}}, {majority_clients, all_but(site)}};
    if (margin(site) > 0) std::swap(sides[0].sites, sides[1].sites);
    const bool has_leader = sides[0].sites.front() == order_[0];
    add({!leader_     ? "minority cut off"
         : has_leader ? "leader in minority"
                      : "follower in minority",
         true, fault, sides});
  }

  void separate_all() {
    Json groups;
    for (const std::size_t site : order_) {
      if (margin(site) > 0) return;
      groups.push_back(Names{place(site)});
    }
    if (store_.clients_at_sites) groups.back() = Names{"rest"};  // so that no host is a bridge
    std::vector<ClientSide> sides{{all_clients, order_}};
    if (leader_) sides = {{"at leader", {order_[0]}}, {"others", all_but(order_[0])}};
    add({"no majority", true, {{"partition", groups}}, sides});
  }

  /// The clients there, and the hosts of the tiers between them and the store.
  Names callers_at(std::size_t site) const {
    const Scenario& scenario = store_.scenario;
    std::vector<HostId> callers = scenario.client_hosts;
    for (std::uint32_t i = 0; i < scenario.services.size(); ++i) {
      const std::vector<HostId>& hosts = scenario.services[i].hosts;
      if (reaches(scenario.services, i, store_.position()))
        callers.insert(callers.end(), hosts.begin(), hosts.end());
    }
    const Host& there =
        scenario.topology.hosts[index_of(service_.hosts[store_.sites[site].nodes.front()])];
    Names names;
    for (const HostId id : callers) {
      const Host& host = scenario.topology.hosts[index_of(id)];
      const bool is_there =
          !store_.clients_at_sites ||
          (store_.spans_regions ? host.region == there.region : host.zone == there.zone);
      if (!is_there || std::ranges::contains(service_.hosts, id)) continue;
      // The name of a region's clients covers those of all its zones.
      const auto covers = [&](const std::string& name) {
        return name == host.name ||
               (name.starts_with(clients_prefix) && host.name.starts_with(name + "/"));
      };
      if (std::ranges::none_of(names, covers)) names.push_back(host.name);
    }
    return names;
  }

  const TestedStore& store_;
  const ServiceSettings& service_;
  std::optional<std::size_t> leader_;
  std::vector<std::size_t> order_;  ///< The leader's site comes first.
  std::vector<NetworkPartition> partitions_;
};

std::string in_seconds(double length) { return fmt::format("{:g}s", length); }

}  // namespace

std::vector<NetworkPartition> partitions_of(const TestedStore& store,
                                            std::optional<std::size_t> leader) {
  return PartitionPlan(store, leader).all();
}

double longest_timer_of(const TestedStore& store) {
  constexpr double max_usual_timer = 45;  // longer defaults are TTLs, and pauses between retries
  double timer = 10;
  for (const ServiceSettings& service : store.scenario.services)
    timer = std::max(timer, resilience::longest_timer(service, max_usual_timer));
  // A longer one counts if the user has set it, or if a failover waits for it.
  const ServiceSettings& own = store.scenario.services[store.position()];
  Json timers = store.base.at("services").at(store.service);
  constexpr const char* detection = "election_timeout_min";
  timers[detection] =
      store.scenario.as_run.at("services").at(store.service).value(detection, Json());
  for (const auto& [key, value] : timers.items()) {
    const ParameterInfo* const info = own.model->parameters().find(key);
    if (info == nullptr || info->kind != ParameterKind::duration || !value.is_string()) continue;
    const double written = seconds(parse_duration(value.get<std::string>()));
    if (written <= resilience::longest_timer(own)) timer = std::max(timer, written);
  }
  return 5 * std::round(timer / 5);
}

PartitionTiming timing_of(const TestedStore& store, std::size_t trial, std::size_t trials) {
  const double timer = longest_timer_of(store);
  const double offset =
      std::round(100.0 * static_cast<double>(trial) / static_cast<double>(trials)) / 10;
  return {10 + offset, 2 * timer + 10, timer + 20};
}

Json scenario_of(const TestedStore& store, std::size_t trial, const PartitionTiming& timing,
                 const NetworkPartition* partition) {
  Json scenario = store.base;
  scenario.update({{"seed", store.scenario.seed + trial},
                   {"warmup", "2s"},
                   {"duration", in_seconds(timing.at)}});
  if (partition == nullptr) {
    scenario["settle"] = "0s";
    return scenario;
  }
  Json fault = {{"at", in_seconds(timing.at)}, {"for", in_seconds(timing.length)}};
  fault.update(partition->fault);
  scenario.update({{"name", store.name + ": " + partition->name},
                   {"duration", in_seconds(timing.at + timing.length + timing.recovery)},
                   {"faults", Json::array({fault})}});
  return scenario;
}

Json calm_scenario_of(const TestedStore& store) {
  // A design may not bear a higher load, so it runs for longer.
  const double step = store.of_design ? 30 : 3;
  Json scenario = store.base;
  scenario.update({{"name", store.name + ": no partition"},
                   {"warmup", "2s"},
                   {"duration", in_seconds(6 * step)}});
  for (const std::size_t site : {0U, 1U}) {
    const Json link = {{"between", Json::array({store.sites[site].place, "rest"})},
                       {"extra_latency", store.spans_regions ? "100ms" : "20ms"}};
    scenario["faults"].push_back({{"at", in_seconds(static_cast<double>(4 + site) * step)},
                                  {"for", in_seconds(step)},
                                  {"label", "slow " + store.sites[site].label},
                                  {"link", link}});
  }
  const std::int64_t keys = !store.spans_regions ? 2 : store.of_design ? 20 : 200;
  for (Json& workload : scenario["workloads"]) {
    if (workload.contains(Json::json_pointer("/mix/transaction"))) continue;  // They would abort.
    workload["keys"]["count"] = std::max(keys, store.min_keys);
    if (!store.of_design) workload["arrivals"]["poisson"] = "100/s";
  }
  return scenario;
}

std::set<std::string> scenario_names_of(const TestedStore& store) {
  std::set<std::string> names{calm_scenario_of(store)["name"].get<std::string>()};
  std::vector<std::optional<std::size_t>> leaders(1);
  for (const StoreSite& site : store.sites) {
    if (!site.nodes.empty()) leaders.emplace_back(site.nodes.front());
  }
  for (const auto& leader : leaders) {
    for (const NetworkPartition& each : partitions_of(store, leader))
      names.insert(scenario_of(store, 0, {}, &each)["name"].get<std::string>());
  }
  return names;
}

}  // namespace faultline::cap

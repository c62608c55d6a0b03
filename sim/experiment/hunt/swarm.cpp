#include "sim/experiment/hunt/swarm.hpp"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "sim/core/to_size.hpp"
#include "sim/experiment/resilience/drill.hpp"
#include "sim/model/scripted_model.hpp"
#include "sim/scenario/changes/store_orders.hpp"
#include "sim/scenario/cluster/cluster.hpp"
#include "sim/scenario/fault/roles.hpp"
#include "sim/scenario/fault/stamping_clients.hpp"
#include "sim/scenario/workload/workload.hpp"

namespace faultline {
namespace {

class Swarm {
 public:
  Swarm(const Scenario& scenario, const std::vector<std::string>& drawn, std::uint64_t seed,
        const IsValid& is_valid)
      : scenario_(scenario), drawn_(drawn), is_valid_(is_valid), random_(seed, "swarm") {}

  Json draw(Json json, const Hazards& hazards) {
    // A plug-in's timers may be constants, so only some seeds keep to the declared ones.
    const double timer = resilience::longest_timer(pick(scenario_.services), 45);
    pace_ = timer > 0 && random_.chance(0.6) ? timer * spread(0.3, 1) : spread(0.05, 2);
    const double begin = seconds(scenario_.warmup);
    const double span = draws("duration") ? 35 * pace_ : seconds(scenario_.duration) - begin;
    pace_ = std::min(pace_, span / 6);
    if (draws("duration")) json["duration"] = milliseconds_text(begin + span);
    for (std::size_t i = 0; i < scenario_.workloads.size(); ++i) {
      if (asks_registers(scenario_, i))
        draw_clients(json["workloads"][scenario_.workloads[i].name],
                     scenario_.services[target_of(scenario_, i)], begin + span, hazards.retry);
    }
    std::vector<std::string> kinds = hazard_names(hazards);
    std::erase(kinds, "retry");
    if (std::erase(kinds, "operation") > 0 && kinds.empty())
      add_operations(json, begin, begin + 0.85 * span, 1);
    if (kinds.empty()) return json;
    random_.shuffle(kinds);
    kinds.resize(std::min(kinds.size(), pick<std::size_t>({2, 3, 4, kinds.size()})));
    const double first = begin + random_.uniform(0, std::max(pace_, span - 35 * pace_));
    loops_ = hazards.restart && random_.chance(0.4);
    cuts_ = hazards.partition;
    aim_ = pick<double>({0.2, 0.5, 0.9});
    // On a slow network, a fault is likely to strike between two steps of a protocol.
    if (hazards.delay && random_.chance(0.3)) {
      const Json link = {{"between", std::vector(2, scenario_.topology.regions)},
                         {"reordering", 0.5},
                         {"latency_factor", pick<int>({10, 30, 60})}};
      add(json["faults"], begin, 0.85 * span, {{"link", link}});
    }
    // Partitions have the most shapes.
    if (hazards.partition && random_.chance(0.4))
      kinds.insert(kinds.end(), kinds.size(), "partition");
    add_faults(json["faults"], kinds, first, begin + 0.85 * span);
    if (hazards.operation) add_operations(json, first, begin + 0.85 * span, 0.4);
    return json;
  }

 private:
  using Names = std::vector<std::string>;

  bool draws(const char* key) const { return std::ranges::contains(drawn_, key); }
  template <class T>
  T pick(const std::vector<T>& choices) {
    return choices[to_size(random_.below(choices.size()))];
  }
  /// Log-uniform.
  double spread(double low, double high) {
    return low * std::pow(high / low, random_.uniform(0, 1));
  }

  void draw_clients(Json& clients, const ServiceSettings& target, double duration, bool may_retry) {
    if (draws("arrivals"))
      clients["arrivals"] = {
          {"poisson", fmt::format("{}/s", std::ceil(spread(300, 4000) / duration))}};
    // A set with many updates is soon full, which hides a lost one.
    const int scale = target.model->data_kind(target.parameters.get()) == DataKind::set ? 20 : 1;
    if (draws("keys")) clients["keys"] = {{"count", scale * pick<int>({1, 3, 10, 30, 200})}};
    if (draws("mix")) {
      if (!script_serves(*target.model, OperationKind::add) &&
          !script_serves(*target.model, OperationKind::compare_and_set))
        clients["mix"] = {{"get", 1}, {"put", 1}};
      clients["mix"]["get"] = pick<int>({1, 3, 9});
    }
    // A client that avoids a failing node never sees what that node would answer.
    if (draws("contact") && !clients.contains("client") && random_.chance(0.7)) {
      clients.emplace("contact", pick<std::string>({"random", "nearest"}));
      if (random_.chance(0.6)) clients["client"] = "naive";
    }
    if (may_retry && random_.chance(0.3)) clients.emplace("retry", Json{{"attempts", 3}});
  }

  static void add(Json& faults, double at, double length, const Json& what) {
    faults.push_back({{"at", milliseconds_text(at)}, {"for", milliseconds_text(length)}});
    faults.back().update(what);
  }

  void add_faults(Json& faults, const Names& kinds, double at, double end) {
    constexpr int max_faults = 50;
    for (int count = 0; count < max_faults && at < end; ++count) {
      const std::string kind = pick(kinds);
      const bool is_brief = kind == "restart" || (kind == "power_loss" && random_.chance(0.6));
      const double length =
          std::min(end - at, is_brief ? spread(0.001, 0.03) : pace_ * spread(0.5, 4));
      const Json what = fault_of(kind, aim_);
      if (what.is_null()) continue;
      // Some bad links stay, as the background of the faults that follow.
      const bool stays = what.contains("link") && random_.chance(0.15);
      add(faults, at, stays ? end - at : length, what);
      if (kind == "delay" && cuts_ && random_.chance(0.5)) {
        const double cut = at + length * random_.uniform(0.3, 1);
        add(faults, cut, std::min(end - cut, 2 * pace_),
            {{"partition", what["link"]["between"]}, {"one_way", random_.chance(0.5)}});
      }
      if (loops_ && !what.contains("crash") && random_.chance(0.6)) {
        Json loop = fault_of("restart", 0);
        loop["every"] = milliseconds_text(0.01 + pace_ * spread(0.02, 0.4));
        loop["until"] = milliseconds_text(std::min(end, at + length + pace_ / 2) + 0.01);
        if (loop.contains("crash")) add(faults, at + 0.005, 0.001, loop);
      }
      // The next fault follows the start or the end of this one, often closely. A fault on a
      // vacant leader's role waits, and so strikes right after the election.
      if (random_.chance(0.5)) at += length;
      at += pace_ *
            (random_.chance(is_brief ? 0.7 : 0.4) ? spread(0.005, 0.2) : random_.uniform(0.2, 2));
    }
  }

  /// With that chance, changes the size and the leader of a store that has no changes of its own.
  void add_operations(Json& json, double from, double to, double chance) {
    const ServiceSettings& store = written_service(
        scenario_.services, scenario_.services[to_size(random_.below(scenario_.services.size()))]);
    if (!random_.chance(chance) || !is_operable(store) || json.contains("changes")) return;
    const std::string pointer = pointer_to("/services", store.name);
    const bool of_hosts = store.is_cluster() && store.shards_share_process;
    const std::size_t size = of_hosts ? store.cluster_hosts.size() : store.nodes_each();
    // A copy then takes about as long as a fault, so that the two overlap.
    json["services"][store.name].emplace("data_size", "5MB");
    for (double at = from + pace_ * spread(0.05, 2); at < to; at += pace_ * spread(0.2, 12)) {
      Json set = {{pointer + (of_hosts ? "/hosts" : "/nodes"), size + random_.below(3)}};
      const std::string leader = fmt::format("{}/{}", store.name, random_.below(size));
      if (random_.chance(0.4)) set = {{pointer + "/leader", leader}};
      json["changes"].push_back({{"at", milliseconds_text(at)}, {"set", set}});
    }
    // Each check plans all changes again, so they are checked one by one only if one is refused.
    if (!json.contains("changes") || is_valid_(json)) return;
    const Json drawn = std::exchange(json["changes"], Json::array());
    for (const Json& change : drawn) {
      json["changes"].push_back(change);
      if (!is_valid_(json)) json["changes"].erase(json["changes"].size() - 1);
    }
  }

  /// Null if the chosen node has nobody to be cut off from.
  Json fault_of(const std::string& kind, double aim) {
    const ServiceSettings& service =
        scenario_.services[to_size(random_.below(scenario_.services.size()))];
    if (service.hosts.empty()) return nullptr;
    const std::size_t number = to_size(random_.below(service.hosts.size()));
    const bool aims = has_leader(*service.model) && service.nodes_each() > 1 && random_.chance(aim);
    const std::string node = aims ? service.name + "/leader" : service.node_name(number);
    if (kind == "restart" && aims && random_.chance(0.5))
      return {{"crash", service.name + "/followers"}};
    if (kind == "crash" || kind == "restart") return {{"crash", node}};
    if (kind == "pause") return {{"pause", node}};
    if (kind == "lost_disk") return {{"crash", {{"target", node}, {"disk", "lost"}}}};
    if (kind == "power_loss")
      return {{"crash",
               {{"target", random_.chance(0.3) ? service.name : node}, {"disk", "unsynced_lost"}}}};
    if (kind == "clock") {
      const std::string target = stamping_client(scenario_, service, number).value_or(node);
      return {{"clock", {{"target", target}, {"drift", pick<double>({-0.5, -0.1, 0.1, 0.5})}}}};
    }

    std::vector<Names> sides{
        {node}, aims ? Names{service.name + "/rest"} : apart_from(service.hosts[number])};
    if (sides[1].empty()) return nullptr;
    while (sides[1].size() > 2 && random_.chance(0.4)) {
      sides[0].push_back(sides[1].back());
      sides[1].pop_back();
    }
    if (random_.chance(0.25)) sides[1] = {aims ? service.name + "/random" : sides[1].front()};
    // "rest" has the clients, for whom a duplicate would be a retry.
    if (kind != "duplicate" && random_.chance(0.15)) sides[1] = {"rest"};
    Json fault;
    if (random_.chance(0.3)) {
      fault["one_way"] = true;
      random_.shuffle(sides);
    }
    fault[kind == "partition" ? "partition" : "between"] = sides;
    if (kind == "partition") return fault;
    if (kind == "loss") fault["loss"] = pick<double>({0.1, 0.3, 0.6});
    if (kind == "duplicate") fault["duplication"] = 0.5;
    if (kind == "delay" && random_.chance(0.7)) {
      fault["extra_latency"] = milliseconds_text(pace_ * spread(0.1, 1.5));
    } else if (kind != "loss") {
      fault.update({{"reordering", 0.5}, {"latency_factor", pick<int>({5, 20, 80})}});
    }
    return {{"link", fault}};
  }

  /// One node of every other host, in random order.
  Names apart_from(HostId host) {
    std::set<HostId> seen{host};
    Names nodes;
    for (const ServiceSettings& service : scenario_.services) {
      for (std::size_t i = 0; i < service.hosts.size(); ++i) {
        if (seen.insert(service.hosts[i]).second) nodes.push_back(service.node_name(i));
      }
    }
    random_.shuffle(nodes);
    return nodes;
  }

  const Scenario& scenario_;
  const Names& drawn_;
  const IsValid& is_valid_;
  RandomStream random_;
  bool loops_ = false;  ///< whether nodes restart again and again during other faults
  bool cuts_ = false;   ///< whether a slow link may then fail altogether
  double aim_ = 0;      ///< the share of faults that strike the leader
  double pace_ = 1;  ///< in seconds: the scale of faults, of the gaps between them, and of delays
};

}  // namespace

bool asks_registers(const Scenario& scenario, std::size_t workload) {
  const ServiceSettings& target = scenario.services[target_of(scenario, workload)];
  const WorkloadSettings& clients = scenario.workloads[workload];
  return clients.type == nullptr && !is_passive(clients) &&
         has_replicas(*target.model, target.parameters.get()) &&
         (target.model->data_kind(target.parameters.get()) == DataKind::registers ||
          script_serves(*target.model, OperationKind::add));
}

Json swarm_scenario(Json written, const Scenario& scenario, const Hazards& hazards,
                    const std::vector<std::string>& drawn, std::uint64_t seed,
                    const IsValid& is_valid) {
  return Swarm(scenario, drawn, seed, is_valid).draw(std::move(written), hazards);
}

}  // namespace faultline

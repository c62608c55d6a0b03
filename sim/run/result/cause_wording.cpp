#include "sim/run/result/cause_wording.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <variant>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/lists.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/run/diagnosis/reigns.hpp"
#include "sim/run/diagnosis/settings_in_force.hpp"
#include "sim/run/diagnosis/triggers.hpp"
#include "sim/run/metrics/tcp_obstacles.hpp"
#include "sim/run/result/architecture.hpp"
#include "sim/run/wording.hpp"
#include "sim/scenario/presets/drivers.hpp"
#include "sim/scenario/presets/preset_wording.hpp"
#include "sim/scenario/schema/parameter_roles.hpp"

namespace faultline {
namespace {

/// An assumption about clients is printed if it concerns this share of an episode's requests.
constexpr double min_client_share = 0.2;

/// Whether a client that chose its node better would not have met it.
bool is_clients_choice(const ObstacleKind& kind) {
  constexpr std::array<std::string_view, 5> names{"dead_node", "isolated_node", "finding_leader",
                                                  "reconnecting", "stalled_connection"};
  return std::ranges::contains(names, kind.name) && &kind != &peer_backs_off;
}

/// What the library does to meet such an obstacle, as a relative clause; empty if that is unclear.
std::string habit_of(const ClientPolicy& library, const ObstacleKind& kind) {
  if (&kind == &obstacles::finding_leader && library.connect_timeout &&
      library.discovery != ClientPolicy::Discovery::monitor)
    return fmt::format(", which waits up to {:g} s for a silent node",
                       seconds(*library.connect_timeout));
  if (kind.name == "reconnecting" || &kind == &obstacles::finding_leader) return "";
  if (library.discovery == ClientPolicy::Discovery::round_robin)
    return ", which keeps unresponsive nodes in its round robin";
  if (library.is_token_aware()) return ", which is slow to give up on silent nodes";
  return library.ordered ? ", which sends all requests over one connection" : "";
}

/// Whether a client was connecting to a leader while nothing was wrong but the latency to it.
bool connects_slowly(const Run& run, const BlockedAttempt& attempt) {
  if (attempt.obstacle.kind != &obstacles::finding_leader) return false;
  const Endpoint& leader = run.world().endpoint(attempt.obstacle.node);
  bool is_slow = false;
  for (const FaultSpan& span : run.spans()) {
    if (attempt.to < span.from || attempt.from >= span.to) continue;
    const auto* link = std::get_if<LinkFault>(&run.scenario().faults[span.fault].fault);
    if (link == nullptr || link->loss > 0) return false;
    const auto hits_leader = [&](const Strike& strike) {
      return &run.spans()[strike.span] == &span &&
             std::ranges::contains(strike.nodes, leader.name());
    };
    is_slow |= (std::ranges::contains(link->from, leader.host()) ||
                std::ranges::any_of(run.strikes(), hits_leader)) &&
               (link->extra_latency > Duration::zero() || link->latency_factor > 1);
  }
  return is_slow;
}

}  // namespace

std::string CauseWording::name(OwnerId owner) const {
  return is_service(owner) ? scenario_.services[owner].name
                           : scenario_.workloads[owner - scenario_.services.size()].name;
}

std::vector<std::string> CauseWording::services_hit(const FaultSettings& fault) const {
  const Json hosts = targets_of_fault(scenario_, fault)["hosts"];
  const auto names = hosts.get<std::set<std::string>>();
  std::vector<std::string> list;
  for (const ServiceSettings& service : scenario_.services) {
    const auto is_hit = [&](HostId host) {
      return names.contains(scenario_.topology.hosts[index_of(host)].name);
    };
    if (service.part_of.empty() && std::ranges::any_of(service.hosts, is_hit))
      list.push_back(service.name);
  }
  return list;
}

std::string CauseWording::text_of(const Reason& reason, OwnerId owner,
                                  const std::string& services) const {
  std::string text(reason.text);
  if (&reason == &reasons::election)
    text = preset_text(scenario_.services[owner], "events", "election", reason.text);
  replace_all(text, "{service}", services);
  if (is_service(owner) && !scenario_.services[owner].upstreams.empty()) {
    replace_all(text, "{upstream}", name(scenario_.services[owner].upstreams.front()));
  }
  return text;
}

std::string CauseWording::callers(const BlockedAttempt& attempt) const {
  if (attempt.parent == RequestSpan::root) return "clients";
  const RequestSpan& span = run_.request_spans()[attempt.parent];
  const ServiceSettings& caller = scenario_.services[span.service];
  if (!caller.is_router() || caller.embedded) return "clients";
  return fmt::format("routers (such as {})", run_.world().endpoint(span.to).name());
}

std::string CauseWording::blockage(const Blockage& of) const {
  const Obstacle& obstacle = of.example.obstacle;
  const Service& service = *run_.services()[of.service];
  const ServiceSettings& settings = scenario_.services[of.service];
  const std::string group =
      settings.part_of.empty() || settings.model->keeps_data()
          ? service.view(service.copy_of(service.number_of(of.example.peer))).name
          : settings.part_of;
  const std::string_view pattern =
      connects_slowly(run_, of.example)
          ? "the network to the leader {node} was too slow for {clients} to connect in time"
          : preset_text(settings, "causes", obstacle.kind->name,
                        obstacle.kind == &obstacles::no_majority && obstacle.of == 1
                            ? "the only replica of {service} was out of reach"
                            : obstacle.kind->text);
  std::string text =
      text_of({.text = pattern}, of.service,
              of.groups.size() > 1 ? fmt::format("each of {} shards", of.groups.size()) : group);
  if (of.groups.size() > 1 && of.nodes.size() > 1 && text.contains("{node}") &&
      !obstacle.kind->text.contains("{service}")) {
    text += ", and likewise in " + with_count(of.groups.size() - 1, "more shard");
  } else if (of.nodes.size() > 1 && ((of.example.is_misdirected && !obstacle.setting.empty()) ||
                                     obstacle.kind == &obstacles::dead_node ||
                                     obstacle.kind == &obstacles::isolated_node)) {
    text += ", and to " + with_count(of.nodes.size() - 1, "more such node");
  }
  if (const std::uint32_t others = of.example.other_slow_disks;
      others > 0 && of.groups.size() == 1) {
    text += others == 1 ? ", and one more node had a slow disk"
                        : fmt::format(", and {} more nodes had slow disks", others);
  }
  if (of.reached.size() > 1 && obstacle.kind->name == obstacles::too_few_replicas.name)
    replace_all(text, "{have}", fmt::format("{} to {}", *of.reached.begin(), *of.reached.rbegin()));
  replace_all(text, "{clients}", callers(of.example));
  if (obstacle.node != no_endpoint) {
    replace_all(text, "{node}", run_.world().endpoint(obstacle.node).name());
    replace_all(text, "{callee}",
                scenario_.services[run_.recorder().service_of(obstacle.node)].hop_name());
  }
  replace_all(text, "{state}", of.example.state);
  replace_all(text, "{have}", std::to_string(obstacle.have));
  replace_all(text, "{of}", std::to_string(obstacle.of));
  replace_all(text, "{need}", std::to_string(obstacle.need));
  return text;
}

std::string CauseWording::amplifier(const Amplifier& of) const {
  const auto [first, reason] = of.sources.front();
  std::vector<std::string> names;
  for (const Amplifier::Source& source : of.sources) {
    if (source.reason->text == reason->text) names.push_back(name(source.owner));
  }
  return text_of(*reason, first, wording::listed(names, names.size()));
}

/// With its region, if its service is in several.
std::string CauseWording::node_name(const ReasonLog::Entry& event) const {
  const Endpoint& node = run_.world().endpoint(event.node);
  if (!spans_regions(scenario_, scenario_.services[event.service])) return node.name();
  const Topology& topology = scenario_.topology;
  return node.name() + " in " + topology.regions[topology.hosts[index_of(node.host())].region];
}

std::string CauseWording::event(const ReasonLog::Entry& change) const {
  std::string text = text_of(*change.reason, change.service, name(change.service));
  replace_all(text, "{node}", node_name(change));
  replace_all(text, "{number}", std::to_string(change.number));
  return text;
}

std::string CauseWording::why_stale(const StaleSource& source, const Trigger& trigger,
                                    Time at) const {
  const ServiceSettings& store =
      settings_behind(scenario_.services[source.keeper], &ServiceSettings::stale_because, at);
  if (!source.blames_replicas()) return "";
  const auto slows_disks = [&](const FaultSpan& each) {
    const auto* disk = std::get_if<DiskFault>(&scenario_.faults[each.fault].fault);
    if (disk == nullptr || disk->factor >= 1) return false;
    return std::ranges::contains(services_hit(scenario_.faults[each.fault]), store.name);
  };
  if (!store.stale_because.empty() && !trigger.faults.empty() &&
      std::ranges::all_of(trigger.faults, slows_disks))
    return store.stale_because + ", and a slow disk held writes back";
  if (store.lag_because.empty()) return store.stale_because;
  if (source.missed_while_down)
    return store.stale_because + ", and they missed writes while they were down";
  if (source.missed_while_cut_off)
    return store.stale_because + ", and the partition kept writes from them";
  if (source.during_backlog) return store.stale_because;  // its own finding says why
  // A slow link or a pause delays writes too, so under those the usual lag is not named.
  const bool names_usual_lag = std::ranges::all_of(trigger.faults, [&](const FaultSpan& each) {
    const FaultKind& fault = scenario_.faults[each.fault].fault;
    return std::holds_alternative<PartitionFault>(fault) ||
           std::holds_alternative<CrashFault>(fault) || std::holds_alternative<Change>(fault);
  });
  return store.stale_because + (names_usual_lag ? ", and " + store.lag_because : "");
}

/// Whether all its faults are crashes that leave the hosts running.
bool CauseWording::kills_processes(const Trigger& trigger) const {
  return trigger.fault && std::ranges::all_of(trigger.faults, [&](const FaultSpan& each) {
           const auto* crash = std::get_if<CrashFault>(&scenario_.faults[each.fault].fault);
           return crash != nullptr && crash->hosts.empty() && crash->whole_host != true;
         });
}

OwnerId CauseWording::caller(const Episode& of, const BlockedAttempt& attempt) const {
  return attempt.parent == RequestSpan::root ? of.of : run_.request_spans()[attempt.parent].service;
}

const Blockage* CauseWording::due_to_driver(const Episode& of) const {
  const Blockage* largest = nullptr;
  double share = 0;
  for (const Blockage& each : of.blockages) {
    if (connects_slowly(run_, each.example) || !is_clients_choice(*each.example.obstacle.kind) ||
        !driver(caller(of, each.example), each.service))
      continue;
    share += each.share;
    if (largest == nullptr || each.share > largest->share) largest = &each;
  }
  return share >= min_client_share ? largest : nullptr;
}

std::optional<ClientPolicy> CauseWording::driver(OwnerId caller, OwnerId service) const {
  const ServiceSettings& called = scenario_.services[service];
  if (is_service(caller)) return driver_of(scenario_.services[caller], called);
  return driver_for(scenario_.workloads[caller - scenario_.services.size()].client, false,
                    called.drivers.get(), called.library);
}

std::string CauseWording::detour(OwnerId workload, const RouteTag& tag) const {
  if (tag.kind != RouteTag::Kind::distance ||
      tag.service != target_of(scenario_, workload - scenario_.services.size()))
    return "";
  const std::optional<ClientPolicy> library = driver(workload, tag.service);
  return library && library->discovery == ClientPolicy::Discovery::round_robin
             ? library->name + " calls all nodes in round robin"
             : "";
}

std::vector<std::string> CauseWording::assumptions(const Episode& of) const {
  std::vector<std::string> all;
  if (const Blockage* cause = due_to_driver(of)) {
    const ClientPolicy library = *driver(caller(of, cause->example), cause->service);
    all.push_back("that clients use " + library.name +
                  habit_of(library, *cause->example.obstacle.kind) +
                  " (client = " + (library.client.empty() ? "driver" : library.client) + ")");
  }
  for (OwnerId service = 0; service < scenario_.services.size(); ++service) {
    const ServiceSettings& store = scenario_.services[service];
    const auto is_its = [&](const ReasonLog::Entry& change) { return change.service == service; };
    if (store.failover_assumptions.empty() || of.stale) continue;
    const bool is_dead_router =
        !store.part_of.empty() && std::ranges::any_of(of.blockages, [&](const Blockage& each) {
          return each.service == service && each.example.obstacle.kind == &obstacles::dead_node;
        });
    if (!is_dead_router && (std::ranges::none_of(of.changes, is_its) ||
                            !failed_over(run_, service, {of.from(), of.to()})))
      continue;
    const auto is_by_hand = [&](const std::optional<FaultSpan>& span) {
      return span && operation_of(run_, *span) != nullptr;
    };
    if (!store.silence_assumption.empty() && !kills_processes(of.trigger) &&
        !is_by_hand(of.trigger.fault) && !is_by_hand(of.remedy))
      all.push_back(store.silence_assumption);
    if (!store.client_assumption.empty() && !driver(of.of, service))
      all.push_back(store.client_assumption);
  }
  return all;
}

}  // namespace faultline

#include "tools/faultline/what_if/setup.hpp"

#include <map>
#include <set>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/components/placement/tenants.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/experiment/capacity/load.hpp"
#include "sim/run/wording.hpp"
#include "sim/scenario/cluster/cluster.hpp"
#include "sim/scenario/presets/preset_wording.hpp"
#include "sim/scenario/presets/presets.hpp"
#include "sim/scenario/presets/real_names.hpp"
#include "sim/scenario/workload/arrivals.hpp"
#include "sim/scenario/workload/workload.hpp"
#include "sim/summary/look_up.hpp"

#include "tools/faultline/chains/parts.hpp"
#include "tools/faultline/what_if/label.hpp"

namespace faultline::what_if {
namespace {

/// A time that varies is given by its mean, as "about 3.20 ms".
std::string time_text(const std::string& distribution) {
  return (distribution.ends_with(')') ? "about " : "exactly ") +
         wording::duration(Distribution::parse(distribution, Unit::duration).mean());
}

/// Fills in a part's phrase, such as "{name} on {nodes} nodes". The
/// phrase is empty if the service lacks a setting.
std::string size_phrase(const ServiceSettings& service, Json settings) {
  std::string text = string_at(part_of(settings).value_or(Part()).entry, {"assumes"});
  settings["name"] = service.name;
  for (std::size_t open = 0; (open = text.find('{')) != std::string::npos;) {
    const std::string key = text.substr(open + 1, text.find('}') - open - 1);
    if (!settings.contains(key) || settings[key] == "0s") return "";
    const Json& value = settings[key];
    text.replace(open, key.size() + 2,
                 value.is_number() ? wording::number(value)
                 : key == "work"   ? time_text(value)
                                   : shown_value(value));
  }
  if (const std::size_t one = text.find(" 1 nodes"); one != std::string::npos)
    text.erase(one + 7, 1);
  return text;
}

std::string clients_phrase(const Scenario& scenario) {
  const Topology& topology = scenario.topology;
  std::set<std::string> regions;
  for (const WorkloadSettings& each : scenario.workloads) {
    for (const auto& [site, share] : each.from) {
      const Host& host = topology.hosts[index_of(scenario.client_hosts[site])];
      if (share > 0) regions.insert(topology.regions[host.region]);
    }
  }
  return "clients in " + (regions.size() == topology.regions.size()
                              ? "every region"
                              : wording::listed({regions.begin(), regions.end()}));
}

/// Returns the weights of all kinds of request, and the keys. What a replayed log says replaces
/// them.
std::pair<std::map<OperationKind, double>, KeySettings> requests_of(
    const WorkloadSettings& clients) {
  std::map<OperationKind, double> mix;
  for (std::size_t i = 0; i < operation_kinds; ++i)
    mix[static_cast<OperationKind>(i)] = clients.mix[i];
  for (const auto& each : clients.endpoints) mix[each.kind] = each.weight;
  const auto* const log = std::get_if<TraceArrivals>(&clients.arrivals);
  if (log == nullptr) return {mix, clients.keys};
  std::map<OperationKind, double> logged;
  std::set<Key> keys;
  for (const TraceArrivals::Entry& each : log->entries) {
    if (each.at < clients.start || each.at >= clients.stop) continue;
    if (each.has_kind) ++logged[each.kind];
    if (each.has_key) keys.insert(each.key);
  }
  return {logged.empty() ? mix : logged,
          keys.empty() ? clients.keys : KeySettings{.count = keys.size()}};
}

/// Whether the store's driver uses far nodes as often as near ones.
bool asks_all_nodes(const Scenario& scenario) {
  const Preset* const preset = find_preset(scenario.services.front().preset);
  return scenario.workloads.front().client == ClientMode::driver && preset != nullptr &&
         preset->driver && preset->driver->discovery == ClientPolicy::Discovery::round_robin;
}

}  // namespace

std::vector<std::string> fault_phrases(const Scenario& scenario) {
  constexpr std::size_t max_listed = 3;
  constexpr std::size_t max_target = 40;
  std::vector<std::string> phrases;
  std::set<std::string> kinds;
  for (const FaultSettings& each : scenario.faults) {
    const bool is_change = std::holds_alternative<Change>(each.fault);
    const bool is_noun = is_change || is_one_of(each.kind, {"crash", "partition", "pause", "flush",
                                                            "random_crashes", "region_outage"});
    std::string text = wording::in_words(each.kind) + (is_noun ? "" : " fault");
    kinds.insert(text);
    // A change of one setting is described as "users: arrivals/poisson=600/s".
    const std::size_t colon = each.what.find(": ");
    if (is_change && colon != std::string::npos && std::ranges::count(each.what, '=') == 1 &&
        each.what.find_first_of(",;") == std::string::npos)
      text += " of " + each.what.substr(0, colon) + " to " + label_of(each.what.substr(colon + 2));
    else if (!each.what.empty() && each.what.size() <= max_target)
      text += (each.kind == "partition" ? " " : " of ") + each.what;
    text += fmt::format(" {} {:g} s", each.between_failures ? "from" : "at", seconds(each.at));
    if (each.length && !is_change) text += fmt::format(" for {:g} s", seconds(*each.length));
    if (each.every) text += fmt::format(" every {:g} s", seconds(*each.every));
    phrases.push_back(text);
  }
  if (phrases.size() <= max_listed) return phrases;
  return {fmt::format("{} events ({})", phrases.size(), fmt::join(kinds, ", "))};
}

std::vector<findings::Gauge> gauges_of(const Scenario& scenario) {
  std::vector<findings::Gauge> gauges;
  for (const auto& [name, settings] : scenario.as_run["services"].items()) {
    Json titles = part_of(settings).value_or(Part())["metrics"];
    titles["cpu_utilisation"] = "{name} CPU";
    for (const auto& [metric, title] : titles.items())
      gauges.push_back(
          {name, metric, fmt::format(fmt::runtime(shown_value(title)), fmt::arg("name", name))});
  }
  return gauges;
}

std::vector<findings::Effect> effects_of(const Scenario& scenario) {
  std::vector<findings::Effect> effects;
  for (const ServiceSettings& service : scenario.services) {
    if (!service.part_of.empty()) continue;
    const Json& settings = scenario.as_run["services"][service.name];
    summary::Names called;
    for (const std::uint32_t each : service.upstreams)
      called.push_back(scenario.services[each].written_name());
    for (const Json& entry : catalogue()["effects"]) {
      const std::string setting = entry["settings"][0];
      const Json& value = member_at(settings, {setting});
      if (value.is_null() || value == member_at(entry, {"unless"}) ||
          value != entry.value("is", value) ||
          (entry.contains("of") && entry["of"] != member_at(settings, {"model"})))
        continue;
      const auto clause = [&](const char* key) {
        return fmt::format(fmt::runtime(string_at(entry, {key})), fmt::arg("name", service.name),
                           fmt::arg("called", wording::listed(called)), fmt::arg("value", "{}"));
      };
      effects.push_back({service.name,
                         string_at(entry, {"metric"}),
                         string_at(entry, {"pool"}),
                         clause("did"),
                         clause("did_not"),
                         {},
                         entry.value("answers_faults", false)});
      for (const std::string each : entry["settings"])
        effects.back().settings.push_back(fmt::format("services.{}.{}", service.name, each));
    }
  }
  return effects;
}

double total_load(const Scenario& scenario) {
  double load = 0;
  for (const WorkloadSettings& each : scenario.workloads) {
    if (is_passive(each) || each.stop <= each.start) continue;
    load += ArrivalProcess(each.arrivals, each.start, each.stop).expected() /
            seconds(each.stop - each.start);
  }
  return load / capacity::simulated_fraction(scenario);
}

std::vector<std::string> setup_of(const Scenario& scenario, bool brief, bool is_chain) {
  std::vector<std::string> phrases;
  const Json& services = scenario.as_run["services"];
  for (const ServiceSettings& service : scenario.services) {
    if (is_chain && service.part_of.empty()) {
      std::istringstream sizes(size_phrase(service, services[service.name]));
      for (std::string each; std::getline(sizes >> std::ws, each, ';');) phrases.push_back(each);
    }
    if (is_chain || !service.part_of.empty() ||
        (services.size() > 2 && !service.model->keeps_data()))
      continue;
    if (brief && services.size() > 3) break;
    const Json& settings = services[service.name];
    const auto shards = settings.value("shards", service.copies);
    phrases.push_back(fmt::format(
        "{}{}{}", services.size() > 1 ? service.name + " with " : "",
        shards > 1 ? fmt::format("{} shards {} ", shards,
                                 service.is_cluster() || service.copies > 1 ? "of" : "on")
                   : "",
        with_count(settings.value("nodes", service.nodes_each()),
                   source_of(service) && settings.value("concurrency", Json(1)) == 1 ? "consumer"
                                                                                     : "node")));
    if (service.is_cluster())
      phrases.back() += " on " + with_count(hosts_in_use(service, shards), "host");
    if (settings.contains("home_replicas"))
      phrases.push_back("home_replicas=" + shown_value(settings["home_replicas"]));
    if (!brief && settings.value("work", Json()) == "0s" && !settings.contains("write_work") &&
        services.size() == 1)
      phrases.emplace_back(no_cpu_time);
    for (const auto& [name, key] :
         {std::pair{"N", "replicas"}, {"R", "read_quorum"}, {"W", "write_quorum"}}) {
      if (settings.contains(key) && settings[key].is_primitive())
        phrases.push_back(fmt::format("{}={}", name, shown_value(settings[key])));
      else if (settings.contains(key) && settings[key].size() == 1 &&
               scenario.topology.regions.size() == 1)
        phrases.push_back(fmt::format("{}={}", name, shown_value(settings[key].front())));
    }
    if (settings.contains("replication_factor") && settings.contains("acks")) {
      phrases.push_back("RF=" + shown_value(settings["replication_factor"]));
      phrases.push_back("acks=" + shown_value(settings["acks"]));
    }

    if (!service.isolation.empty())
      phrases.push_back("isolation=" + string_at(settings, {"isolation"}));
    if (!service.isolation.empty() && settings.value("locking", Json("none")) != "none")
      phrases.push_back("locking=" + string_at(settings, {"locking"}));
    for (const char* key : {"think", "gc_grace"}) {
      if (settings.value(key, Json("0s")) != "0s")
        phrases.push_back(fmt::format("{}={}", key, shown_value(settings[key])));
    }
    if (const auto manager = preset_text(service, "setup", "failover", "");
        !manager.empty() && service.nodes_each() > 1 && services.size() == 1)
      phrases.push_back(fmt::format("failover by {}", manager));
    if (const auto assumed = preset_text(service, "setup", "assumes", ""); !assumed.empty())
      phrases.emplace_back(assumed);
    if (brief) continue;
    if (settings.value("read_repair", Json()) == "blocking")
      phrases.emplace_back("reads write back (read_repair)");
    if (settings.value("write_versions", Json()) == "quorum")
      phrases.emplace_back("writes first ask for the latest version (write_versions)");
  }
  const Topology& topology = scenario.topology;
  phrases.push_back(topology.regions.size() > 1
                        ? (brief ? with_count(topology.regions.size(), "region")
                                 : wording::listed(topology.regions))
                        : with_count(topology.zones.size(), "zone"));
  if (topology.regions.size() > 1 && !is_chain) phrases.push_back(clients_phrase(scenario));
  if (topology.regions.size() > 1 && !is_chain && asks_all_nodes(scenario))
    phrases.emplace_back("drivers go round robin over all regions");
  if (const double load = total_load(scenario); load > 0)
    phrases.push_back(load < 10 ? fmt::format("{:.2g} requests/s", load)
                                : wording::counted(std::round(load), "request") + "/s");
  const WorkloadSettings& clients = scenario.workloads.front();
  auto [mix, keys] = requests_of(clients);
  const bool has_hot_key = keys.kind == KeySettings::Kind::hotspot &&
                           keys.hot_keys * static_cast<double>(keys.count) < 1.5;
  if (scenario.workloads.size() == 1 && clients.type != nullptr && has_hot_key)
    phrases.push_back(fmt::format("one key gets {:g} % of them", 100 * keys.hot_operations));
  if (scenario.workloads.size() == 1 && keys.away)
    phrases.push_back(label_of(fmt::format("away={:g}%", 100 * *keys.away)));
  if (scenario.workloads.size() > 1 || clients.type != nullptr ||
      (brief && !is_chain && services.size() > 3))
    return phrases;
  const double reads = mix[OperationKind::get];
  const double inserts = mix[OperationKind::insert];
  const double writes = inserts + mix[OperationKind::put];
  double all = 0;
  for (const auto& [kind, weight] : mix) all += weight;
  const auto thinks = [](const Json& each) { return each.value("think", Json("0s")) != "0s"; };
  if (mix[OperationKind::transaction] > 0 && std::none_of(services.begin(), services.end(), thinks))
    phrases.emplace_back(clients.transaction.procedure == true
                             ? "stored procedures without think time"
                             : "transactions without think time");
  if (all > 0 && reads + writes == all)
    phrases.push_back(fmt::format("{:.3g} % writes{}", 100 * writes / all,
                                  inserts > 0 && inserts == writes ? " of rising keys" : ""));
  if (clients.read_before_write == true && writes > inserts)
    phrases.emplace_back("writers read and merge first");
  phrases.push_back(wording::counted(static_cast<double>(keys.count), "key"));
  if (keys.kind == KeySettings::Kind::zipfian)
    phrases.back() += fmt::format(" (Zipf {:g})", keys.exponent);
  if (keys.kind == KeySettings::Kind::latest) phrases.back() += " (the newest are hot)";
  if (keys.kind == KeySettings::Kind::hotspot) {
    phrases.back() += has_hot_key ? fmt::format(" (one {}gets {:g} % of the requests)",
                                                keys.away ? "in each region "
                                                          : (keys.tenants ? "of each tenant " : ""),
                                                100 * keys.hot_operations)
                                  : fmt::format(" ({:g} % of them hot)", 100 * keys.hot_keys);
  }
  if (keys.hot_key)
    phrases.push_back(fmt::format("one key gets {:g} % of the requests", 100 * *keys.hot_key));
  if (keys.tenants) phrases.push_back(with_count(keys.tenants->all.size(), "tenant"));
  phrases.push_back(fmt::format("timeout {:g} s", seconds(clients.timeout)));
  if (clients.retry.attempts > 1)
    phrases.push_back("clients retry " +
                      with_count(static_cast<std::size_t>(clients.retry.attempts - 1), "time"));
  return phrases;
}

std::vector<std::string> products_in(const Scenario& scenario,
                                     const std::vector<std::string>& typed) {
  std::vector<std::string> all;
  for (const ServiceSettings& service : scenario.services) {
    const auto changes_it = [&](const std::string& path) {
      return path.starts_with("services." + service.name + ".") || path.starts_with("topology.");
    };
    if (std::ranges::any_of(typed, changes_it)) continue;
    if (const Preset* preset =
            preset_of_service(member_at(scenario.as_run, {"services", service.name})))
      all.push_back(preset->summary);
    else if (const auto other = find_other_store(std::string(service.model->name())))
      all.push_back(other->message);
  }
  return all;
}

}  // namespace faultline::what_if

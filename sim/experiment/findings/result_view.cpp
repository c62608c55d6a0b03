#include "sim/experiment/findings/result_view.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

#include <fmt/format.h>

#include "sim/run/result/verdicts.hpp"
#include "sim/scenario/fault/phase_names.hpp"

namespace faultline {
namespace {

Json values_of_estimates(const Json& json) {
  if (!json.is_object()) return json;
  if (json.contains("value") && json.contains("low")) return json.at("value");
  Json values = Json::object();
  for (const auto& [key, member] : json.items()) values[key] = values_of_estimates(member);
  return values;
}

/// As a workload's `outages`, from its metrics.
Json outage_groups(const Json& all) {
  Json groups = Json::array();
  const auto add = [&](const Json& metrics, const Json& kind, const Json& region) {
    const double longest = number_at(metrics, {"outage", "longest"});
    if (longest > 0) groups.push_back({{"kind", kind}, {"region", region}, {"longest", longest}});
  };
  add(all, nullptr, nullptr);
  for (const auto& [kind, metrics] : member_at(all, {"kinds"}).items()) add(metrics, kind, nullptr);
  for (const auto& [region, metrics] : member_at(all, {"regions"}).items()) {
    add(metrics, nullptr, region);
  }
  return groups;
}

/// The longest outage of a group in one phase. Results have none for a kind within a region.
double outage_in_phase(const Json& metrics, const Json& group) {
  const Json* own = &metrics;
  if (group.at("kind").is_string()) own = &member_at(metrics, {"kinds", group.at("kind")});
  if (group.at("region").is_string()) own = &member_at(metrics, {"regions", group.at("region")});
  return number_at(*own, {"outage", "longest"});
}

/// The phase with a fault, or after one, in which the group was out for longest, and how long.
std::pair<std::string, double> longest_by_fault(const Json& workload, const Json& group) {
  std::pair<std::string, double> found{phase_with_most_failures(workload), 0};
  if (outage_in_phase(member_at(workload, {"phases", "before"}), group) > 0) found.first = "before";
  for (const auto& [phase, metrics] : workload.at("phases").items()) {
    const double length = outage_in_phase(metrics, group);
    const bool of_fault = is_during_or_after_fault(phase);
    if (of_fault && length > found.second) found = {phase, length};
  }
  return found;
}

/// Its longest outage but for that of the start-up, such as a first election.
double length_after_start(const Json& workload, const Json& group) {
  const double longest = group.at("longest").get<double>();
  const bool at_start =
      group.contains("longest_from")
          ? group.at("longest_from") < 0.05 && group.at("ongoing") == false
          : outage_in_phase(member_at(workload, {"phases", "before"}), group) >= longest;
  return at_start ? longest_by_fault(workload, group).second : longest;
}

bool has_saturation(const Json& bottlenecks) {
  return !bottlenecks.empty() && bottlenecks[0].at("saturated").get<bool>();
}

}  // namespace

Json means_of_trials(const Json& trials) {
  Json result = values_of_estimates(trials);
  const Json& first = member_at(trials, {"first_trial"});
  if (first.is_object()) result.merge_patch(first);
  if (trials.contains("monitors")) result["services"].merge_patch(trials.at("monitors"));
  for (Json& workload : result["workloads"]) {
    workload["outages"] = outage_groups(member_at(workload, {"phases", "all"}));
  }
  for (Json& service : result["measured"]) {
    const Json& classes = member_at(service, {"classes"});  // "PA/EL": 20
    if (classes.size() == 1) service["partition"] = classes.begin().key().substr(1, 1);
  }
  for (Json& check : result["checks"]) {
    check["verdict"] = "unknown";
    if (check["unknown"] == 0) {
      check["verdict"] = check.contains(valid_in_sample) ? valid_in_sample : "valid";
    }
    if (check["invalid"] > 0) check["verdict"] = "invalid";
  }
  return result;
}

std::string baseline_phase(const Json& phases) {
  return number_at(phases, {"before", "operations"}) > 0 ? "before" : "all";
}

std::string billed_phase(const Json& result) {
  return baseline_phase(member_at(result.at("workloads").front(), {"phases"}));
}

std::string highest_phase(const Json& workload, const std::string& metric) {
  std::string found = "all";
  const Json& phases = member_at(workload, {"phases"});
  double extreme = -std::numeric_limits<double>::infinity();
  for (const auto& [phase, metrics] : phases.items()) {
    const double value = number_at(metrics, {metric});
    // Of phases that are level, one with a fault says more.
    const bool wins = value > extreme || (value == extreme && found == "before");
    if (phase == "all" || phases.size() <= 2 || !wins) continue;
    extreme = value;
    found = phase;
  }
  return found;
}

std::string phase_with_most_failures(const Json& workload) {
  Json counted;
  for (const auto& [phase, metrics] : member_at(workload, {"phases"}).items()) {
    // A long phase with a trickle of failures does not outweigh a bad one.
    const double failures = number_at(metrics, {"failed"}) + number_at(metrics, {"unknown"});
    counted["phases"][phase]["failures"] =
        number_at(metrics, {"availability"}) < 0.999 ? failures : 0;
  }
  return highest_phase(counted, "failures");
}

double worst_region_availability(const Json& phase) {
  double worst = number_at(phase, {"availability"});
  for (const Json& region : member_at(phase, {"regions"})) {
    worst = std::fmin(worst, number_at(region, {"availability"}));
  }
  return worst;
}

std::optional<WorstOutage> worst_outage(const Json& workload) {
  const auto length_of = [&](const Json& group) { return length_after_start(workload, group); };
  double longest = 0;
  for (const Json& group : member_at(workload, {"outages"}))
    longest = std::max(longest, length_of(group));
  if (longest == 0) return std::nullopt;
  // A smaller group has fewer requests to bound its outage, which therefore looks a little longer.
  std::vector<const Json*> groups;
  for (const Json& group : workload.at("outages")) {
    if (length_of(group) >= 0.8 * longest) groups.push_back(&group);
  }
  const auto narrowness = [](const Json* group) {
    return std::pair((*group).at("kind").is_string(), (*group).at("region").is_string());
  };
  const Json& widest = *std::ranges::min(groups, {}, narrowness);
  WorstOutage outage;
  if (widest.at("kind").is_string()) outage.kind = widest.at("kind").get<std::string>();
  outage.phase = longest_by_fault(workload, widest).first;
  for (const Json* group : groups) {
    if (narrowness(group) != narrowness(&widest) || (*group).at("kind") != widest.at("kind"))
      continue;
    if (widest.at("region").is_string()) outage.regions.push_back((*group).at("region"));
    outage.length = std::max(outage.length, length_of(*group));
  }
  return outage;
}

std::string bottleneck_phase(const Json& result) {
  const Json& bottlenecks = member_at(result, {"bottlenecks"});
  if (has_saturation(member_at(bottlenecks, {"all"}))) return "all";
  const Json& before = member_at(bottlenecks, {"before"});
  std::string chosen = !before.empty() && before[0].at("load") > 0 ? "before" : "all";
  double longest = 0;
  for (const Json& phase : member_at(result, {"phases"})) {
    const double length = phase.at("to").get<double>() - phase.at("from").get<double>();
    if (length <= longest || !has_saturation(member_at(bottlenecks, {phase.at("name")}))) continue;
    longest = length;
    chosen = phase.at("name").get<std::string>();
  }
  return chosen;
}

std::string for_workload(const Json& result, const std::string& name) {
  return member_at(result, {"workloads"}).size() > 1 ? " for " + name : "";
}

bool has_reads_and_writes(const Json& result) {
  bool reads = false;
  bool writes = false;
  for (const Json& workload : member_at(result, {"workloads"})) {
    for (const auto& [kind, metrics] : member_at(workload, {"phases", "all", "kinds"}).items()) {
      reads = reads || (kind != "put" && kind != "insert");
      writes = writes || (kind != "get" && kind != "scan" && kind != "query");
    }
  }
  return reads && writes;
}

std::vector<std::pair<std::string, const Json*>> checks_of_service(const Json& result,
                                                                   const std::string& service) {
  const std::string suffix = " of " + service;
  std::vector<std::pair<std::string, const Json*>> checks;
  for (const auto& [name, check] : member_at(result, {"checks"}).items()) {
    if (name.ends_with(suffix)) {
      checks.emplace_back(name.substr(0, name.size() - suffix.size()), &check);
    } else if (member_at(result, {"measured"}).size() <= 1) {
      checks.emplace_back(name, &check);
    }
  }
  return checks;
}

std::string outcome_of_check(const Json& result, const std::string& check) {
  const Json& verdict = member_at(result, {"checks", check, "verdict"});
  for (const auto& [name, service] : member_at(result, {"services"}).items()) {
    const std::string level = string_at(service, {"guaranteed"});
    const bool is_its = check == fmt::format("{} of {}", level, name) ||
                        (check == level && member_at(result, {"measured"}).contains(name));
    if (is_its && passed(verdict)) return "guaranteed";
  }
  return outcome_of_check(verdict);
}

std::string outcome_of_check(const Json& verdict) {
  if (verdict.is_null()) return "-";
  if (!passed(verdict)) return verdict == "invalid" ? "violated" : "unknown";
  return verdict == valid_in_sample ? "not violated in a sample" : "not violated";
}

double total_of_services(const Json& result, const char* metric) {
  double sum = 0;
  for (const Json& service : member_at(result, {"services"})) {
    sum += std::fmax(0, number_at(service, {"phases", "all", metric}));
  }
  return sum;
}

}  // namespace faultline

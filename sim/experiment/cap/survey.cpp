#include "sim/experiment/cap/survey.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/components/rpc/library/settings.hpp"
#include "sim/experiment/cap/observation.hpp"
#include "sim/experiment/cap/verdict.hpp"
#include "sim/experiment/jobs/batch.hpp"
#include "sim/scenario/schema/parameter_roles.hpp"
#include "sim/summary/wording.hpp"

namespace faultline::cap {
namespace {

struct PlannedRun {
  NetworkPartition partition;
  PartitionTiming timing;
  Json scenario;
};

bool orders_by_clock(const ServiceSettings& service) {
  return is_set_to(service, "write_versions", "clock") &&
         is_set_to(service, "versions", "last_writer_wins");
}

std::string setup_text(const TestedStore& store, const PartitionTiming& timing) {
  const ServiceSettings& service = store.scenario.services[store.position()];
  std::vector<std::string> places;
  places.reserve(store.sites.size());
  for (const StoreSite& site : store.sites) {
    if (!site.nodes.empty()) places.push_back(site.place);
  }
  std::string text = service.copies > 1 ? fmt::format("{} shards of ", service.copies) : "";
  text += wording::counted(static_cast<double>(service.nodes_each()), "node") + " in ";
  text += store.spans_regions      ? wording::listed(places)
          : store.clients_at_sites ? fmt::format("{} zones", places.size())
                                   : "one zone, so that no client is on a minority's side";
  text += fmt::format("; partitions of {:g} s", timing.length);
  if (service.library != nullptr && service.client_assumption.empty()) {
    text += "; clients behave as " + service.library->name;
    if (service.library->ordered)
      text += ", whose reads wait behind a stuck write while the server would still answer them";
    if (service.library->discovery == LibrarySettings::Discovery::round_robin)
      text += ", which goes on asking nodes that are cut off";
    if (!store.of_design)
      text += " (for a well-tuned client: --set /workloads/clients/client=failover)";
  }
  if (orders_by_clock(service))
    text += "; wall clocks order its writes, so a wrong one breaks any guarantee";
  std::vector<std::string> assumed = service.failover_assumptions;
  if (!store.of_design) std::erase(assumed, service.client_assumption);
  if (!assumed.empty()) text += "; assumes " + wording::listed(assumed);
  return text;
}

Json run_partitions(const TestedStore& store, const Registry& registry,
                    const PartitionOptions& options, Progress& progress) {
  const auto read = [&](const Json& json) { return read_derived(json, store.name, registry); };
  const auto timing = [&](std::size_t trial) {
    PartitionTiming usual = timing_of(store, trial, options.trials);
    usual.length = options.length.value_or(usual.length);
    return usual;
  };
  // The seed decides who leads when a partition begins.
  std::vector<Scenario> scenarios;
  scenarios.reserve(options.trials);
  for (std::size_t trial = 0; trial < options.trials; ++trial)
    scenarios.push_back(read(scenario_of(store, trial, timing(trial), nullptr)));
  const Json calm = calm_scenario_of(store);
  scenarios.push_back(read(calm));
  const std::vector<Json> before = run_all(
      store.name, scenarios.size(), options.jobs, store.name + " without a partition",
      [&](std::size_t i) {
        return i < options.trials ? observe_leader(store, scenarios[i])
                                  : observe_calm(store, scenarios[i]);
      },
      progress);

  std::vector<PlannedRun> plan;
  scenarios.clear();
  for (std::size_t trial = 0; trial < options.trials; ++trial) {
    const auto leader =
        before[trial].is_null() ? std::nullopt : std::optional(before[trial].get<std::size_t>());
    for (const NetworkPartition& each : partitions_of(store, leader)) {
      plan.push_back({each, timing(trial), scenario_of(store, trial, timing(trial), &each)});
      scenarios.push_back(read(plan.back().scenario));
    }
  }
  std::vector<Json> runs = run_all(
      store.name, plan.size(), options.jobs, store.name + " in partitions",
      [&](std::size_t i) {
        return observe_partition(store, scenarios[i], plan[i].partition, plan[i].timing);
      },
      progress);

  Json by_name;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    runs[i]["scenario"] = plan[i].scenario;
    by_name[plan[i].partition.name].push_back(runs[i]);
  }
  runs.push_back(before.back());
  Json result = {{"name", store.name},
                 {"service", store.service},
                 {"setup", setup_text(store, timing(0))},
                 {"runs", runs.size()},
                 {"guarantee", strongest_guarantee(runs)},
                 {"calm", before.back()}};
  const ServiceSettings& service = store.scenario.services[store.position()];
  result["is_pair"] =
      service.hosts.size() == 2 && !before.front().is_null() &&
      std::ranges::none_of(runs, [](const Json& run) { return run.value("failed_over", false); });
  result["too_short"] = timing(0).length < longest_timer_of(store) + 10;
  result["clients_on_all_sides"] = store.clients_at_sites;
  result["needs_clocks"] = orders_by_clock(service);
  result["calm"]["scenario"] = calm;
  for (const Json& trials : by_name)
    result["partitions"].push_back(typical_trial(trials.get<std::vector<Json>>()));
  const Json& promised = before.back().at("guaranteed");
  result["guaranteed"] = promised == result["guarantee"] && !store.by_itself ? promised : Json();
  return result;
}

}  // namespace

Json survey(const TestedStore& store, const Registry& registry, const PartitionOptions& options,
            Progress& progress) {
  Json result = run_partitions(store, registry, options, progress);
  if (store.by_itself)
    result["by_itself"] = run_partitions(*store.by_itself, registry, options, progress);
  add_verdict(result);
  return result;
}

}  // namespace faultline::cap

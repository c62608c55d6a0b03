#include "sim/experiment/cap/survey.hpp"

#include <algorithm>
#include <tuple>

#include "sim/experiment/cap/observation.hpp"
#include "sim/experiment/jobs/batch.hpp"
#include "sim/record/record_json.hpp"
#include "sim/scenario/presets/drivers.hpp"

namespace faultline::cap {
namespace {

struct PlannedRun {
  NetworkPartition partition;
  PartitionTiming timing;
  Json scenario;
};

Setup setup_of(const TestedStore& store, const PartitionTiming& timing) {
  const ServiceSettings& service = store.scenario.services[store.position()];
  Setup setup{store.of_design, store.spans_regions, static_cast<double>(service.copies),
              static_cast<double>(service.nodes_each()), timing.length};
  for (const StoreSite& site : store.sites) {
    if (!site.nodes.empty()) setup.places.push_back(site.place);
  }
  if (service.library != nullptr && service.client_assumption.empty()) {
    setup.library = service.library->name;
    for (const ServiceSettings& caller : store.scenario.services) {
      const auto driver = driver_of(caller, service);
      if (driver && std::ranges::contains(caller.upstreams, store.position()))
        setup.library = driver->name;
    }
    setup.ordered = service.library->ordered;
    setup.round_robin = service.library->discovery == ClientPolicy::Discovery::round_robin;
  }
  setup.broker = is_broker(*service.model);
  setup.assumes = service.failover_assumptions;
  if (!store.of_design) std::erase(setup.assumes, service.client_assumption);
  return setup;
}

/// Returns the strongest consistency model that no run violated, from "linearizable" to "none". It
/// returns "unchecked" if no check could decide.
std::string strongest_guarantee(const std::vector<Observed>& runs) {
  if (std::ranges::any_of(runs, [](const Observed& run) { return run.rolled_back_writes > 0; }))
    return "not_durable";
  bool violated = false;
  for (const Observed::Level& each : runs.front().verdicts) {
    const auto verdict = [&](const Observed& run) { return run.verdict_of(each.level); };
    if (std::ranges::count(runs, std::optional(summary::Verdict::valid), verdict) ==
        std::ssize(runs)) {
      if (!violated && std::ranges::any_of(runs, &Observed::has_lost)) return "not_durable";
      return violated || each.level != "convergence" ? each.level : "unchecked";
    }
    violated |= std::ranges::contains(runs, std::optional(summary::Verdict::invalid), verdict);
  }
  return violated ? "none" : "unchecked";
}

/// Among the trials with the weakest guarantee, returns the one with the median availability.
Row typical_trial(std::vector<Row> rows) {
  std::vector<BriefTrial> trials;
  for (Row& each : rows) {
    each.guarantee = strongest_guarantee({each});
    trials.push_back({each.seed, each.availability, each.stale_reads, each.lost_writes,
                      each.guarantee, each.not_recovered});
  }
  const auto harm = [](const Row& run) {
    return std::tuple(
        run.has_lost(),
        std::ranges::count(run.verdicts, summary::Verdict::invalid, &Observed::Level::verdict),
        run.not_recovered.size());
  };
  const auto worst = harm(*std::ranges::max_element(rows, {}, harm));
  std::erase_if(rows, [&](const Row& run) { return harm(run) < worst; });
  std::ranges::stable_sort(rows, {}, [](const Row& run) { return run.availability.value; });
  Row typical = rows[(rows.size() - 1) / 2];
  typical.trials = trials;
  return typical;
}

Survey run_partitions(const TestedStore& store, const Registry& registry,
                      const PartitionOptions& options, Progress& progress) {
  const auto read = [&](const Json& json) { return read_derived(json, store.name, registry); };
  const auto timing = [&](std::size_t trial) {
    PartitionTiming usual = timing_of(store, trial, options.trials);
    usual.length = options.length.value_or(usual.length);
    return usual;
  };
  // The seed decides which node leads when a partition begins.
  std::vector<Scenario> scenarios;
  scenarios.reserve(options.trials);
  for (std::size_t trial = 0; trial < options.trials; ++trial)
    scenarios.push_back(read(scenario_of(store, trial, timing(trial), nullptr)));
  const Json calm = calm_scenario_of(store);
  scenarios.push_back(read(calm));
  const std::vector<Json> before = run_all(
      store.name, scenarios.size(), options.jobs, store.name + " without a partition",
      [&](std::size_t i) {
        return i < options.trials ? summary::json_of(observe_leader(store, scenarios[i]))
                                  : summary::json_of(observe_calm(store, scenarios[i]));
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
  const std::vector<Json> runs = run_all(
      store.name, plan.size(), options.jobs, store.name + " in partitions",
      [&](std::size_t i) {
        return summary::json_of(
            observe_partition(store, scenarios[i], plan[i].partition, plan[i].timing));
      },
      progress);

  Survey found;
  found.calm = summary::read_record<Calm>(before.back());
  found.calm.scenario = calm;
  Names names;
  summary::Keyed<std::vector<Row>> by_name;
  std::vector<Observed> all;
  bool failed_over = false;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    auto row = summary::read_record<Row>(runs[i]);
    row.seed = scenarios[i].seed;
    row.scenario = plan[i].scenario;
    failed_over |= row.failed_over;
    if (!by_name.contains(row.name)) names.push_back(row.name);
    by_name[row.name].push_back(row);
    all.push_back(row);
  }
  all.push_back(found.calm);
  for (const std::string& name : names) found.partitions.push_back(typical_trial(by_name[name]));
  const ServiceSettings& service = store.scenario.services[store.position()];
  found.name = store.name;
  found.service = store.service;
  found.setup = setup_of(store, timing(0));
  found.runs = all.size();
  found.guarantee = strongest_guarantee(all);
  if (found.calm.guaranteed == found.guarantee && !store.by_itself)
    found.guaranteed = found.guarantee;
  found.is_pair = service.hosts.size() == 2 && !before.front().is_null() && !failed_over;
  found.too_short = timing(0).length < longest_timer_of(store) + 10;
  found.clients_on_all_sides = store.clients_at_sites;
  found.needs_clocks = found.calm.writes_lost_by.contains("clock_skew");
  return found;
}

/// The harms that are worse without a partition, or in any partition that both surveys have.
Names worse_in(const Survey& before, const Survey& after) {
  Names names;
  const auto compare = [&](const Observed& was, const Observed& is) {
    for (const summary::WorseHarm& harm : summary::worse_harms(was.harms, is.harms)) {
      const std::string& kind = harm.is.kind().kind;
      // In a partition, latency is that of the side which happens to be served.
      if (kind == "latency" && !is.name.empty()) continue;
      const std::string name = kind == "guarantee" ? "consistency" : harm.name;
      if (!std::ranges::contains(names, name)) names.push_back(name);
    }
  };
  compare(before.calm, after.calm);
  for (const Row& was : before.partitions) {
    for (const Row& is : after.partitions) {
      if (was.name == is.name) compare(was, is);
    }
  }
  return names;
}

std::vector<Names> edits_between(const TestedStore& from, const TestedStore& to) {
  std::vector<Names> edits;
  for (const Json& edit :
       Json::diff(from.base["services"][from.service], to.base["services"][to.service])) {
    edits.push_back({edit.at("path").get<std::string>().substr(1),
                     edit.contains("value") ? edit["value"].dump() : ""});
  }
  return edits;
}

}  // namespace

StoreAnswer survey(const TestedStore& store, const Registry& registry,
                   const PartitionOptions& options, Progress& progress) {
  StoreAnswer answer{run_partitions(store, registry, options, progress)};
  if (store.by_itself)
    answer.by_itself = run_partitions(*store.by_itself, registry, options, progress);
  return answer;
}

void add_alternatives(StoreAnswer& answer, const TestedStore& store, const Registry& registry,
                      const PartitionOptions& options, Progress& progress) {
  if (answer.setup.broker && answer.cap_class() == "CP") {
    for (const TestedStore& each : reconfigured(store, registry)) {
      answer.lossy = run_partitions(each, registry, options, progress);
      if (answer.lossy->anomalous() != nullptr) return;
    }
    answer.lossy.reset();
  }
  if (answer.direct().cap_class() != "neither") return;
  std::vector<Alternative>& tried = answer.alternatives.emplace();
  for (const TestedStore& each :
       reconfigured(store.by_itself ? *store.by_itself : store, registry)) {
    if (std::ranges::count_if(tried, &Alternative::has_class) == 2) break;
    const auto run = [&](std::size_t trials) {
      const Survey other =
          run_partitions(each, registry, {options.jobs, trials, options.length}, progress);
      return Alternative{each.name, other.cap_class(), other.needs_clocks,
                         worse_in(answer.direct(), other)};
    };
    const auto is_new = [&](const Alternative& other) {
      return other.has_class() && !std::ranges::contains(tried, other.cap, &Alternative::cap);
    };
    Alternative other = run(1);  // one seed rules out most of them
    if (is_new(other) && options.trials > 1) other = run(options.trials);
    if (store.of_design || answer.setup.broker) other.edits = edits_between(store, each);
    if (is_new(other) || !other.has_class()) tried.push_back(other);
  }
}

}  // namespace faultline::cap

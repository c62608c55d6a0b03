#include "sim/experiment/trials/trials.hpp"

#include <algorithm>
#include <cmath>
#include <stdexcept>

#include <fmt/format.h>

#include "sim/core/lists.hpp"
#include "sim/core/random.hpp"
#include "sim/experiment/trials/merging.hpp"
#include "sim/experiment/trials/resamples.hpp"
#include "sim/model/seeded_parameters.hpp"
#include "sim/record/record_json.hpp"
#include "sim/run/result/caveats.hpp"
#include "sim/run/result/measured_class.hpp"
#include "sim/run/result/verdicts.hpp"
#include "sim/summary/look_up.hpp"

namespace faultline {
namespace {

using Pointer = Json::json_pointer;

bool is_share(std::string_view name) {
  return name.ends_with("availability") || name.starts_with("stale_fraction") ||
         name.ends_with("utilisation") || name == "served_fraction" || name == "success_fraction" ||
         name == "ended_early";
}

Json bound(double value) { return std::isfinite(value) ? Json(value) : Json(nullptr); }

/// Replaces each number at or below `at` with its estimate over the trials that have it.
Json gather(const std::vector<const Trial*>& trials, const std::vector<const Json*>& nodes,
            const Pointer& at, PooledLatencies& pool) {
  const auto is_figure = [](const Json* node) { return node->is_number() || node->is_null(); };
  if (std::all_of(nodes.begin(), nodes.end(), is_figure)) {
    Json estimate = estimate_json(estimate_of(trials, at.to_string(), &pool));
    double lowest = NAN;
    double highest = NAN;
    for (const Json* node : nodes) {
      lowest = std::fmin(lowest, number_at(*node, {}));
      highest = std::fmax(highest, number_at(*node, {}));
    }
    if (lowest < highest) estimate.update({{"lowest", lowest}, {"highest", highest}});
    return estimate;
  }
  Json all = Json::object();
  for (const Json* node : nodes) {
    if (!node->is_object()) continue;
    for (const auto& [key, value] : node->items()) {
      if (all.contains(key)) continue;
      std::vector<const Json*> below;
      for (const Json* each : nodes) {
        if (each->contains(key)) below.push_back(&(*each)[key]);
      }
      all[key] = gather(trials, below, at / key, pool);
    }
  }
  return all;
}

/// All latencies of a summary; of trials without any there is nothing to add.
const Latencies& pooled(std::span<const Trial* const> trials, const std::string& pointer,
                        PooledLatencies& pool) {
  if (pool.pointer == pointer) return pool.together;
  pool.pointer = pointer;
  pool.together = {};
  for (const Trial* trial : trials) pool.together.add(trial->latencies(pointer));
  return pool.together;
}

Json share_json(std::uint64_t successes, std::uint64_t trials) {
  return estimate_json(proportion_interval(successes, trials));
}

Json checks_json(const std::vector<Trial>& trials) {
  Json checks = Json::object();
  for (const Trial& trial : trials) {
    for (const auto& [name, verdict] : trial.verdicts.items()) {
      if (!checks.contains(name)) {
        checks[name] = {{"valid", 0U}, {"invalid", 0U}, {"unknown", 0U}};
      }
      Json& count = checks[name][verdict.get<std::string>()];
      count = (count.is_null() ? 0U : count.get<std::uint64_t>()) + 1;
    }
  }
  for (auto& [name, counts] : checks.items()) {
    const auto sampled = counts.value(valid_in_sample, std::uint64_t{0});
    const auto valid = counts["valid"].get<std::uint64_t>() + sampled;
    const auto decided = valid + counts["invalid"].get<std::uint64_t>();
    counts["held"] = decided == 0 ? estimate_json(std::nullopt) : share_json(valid, decided);
    if (sampled > 0) counts["held"]["sampled"] = true;
  }
  return checks;
}

Json expectations_json(const std::vector<Trial>& trials) {
  Json list = Json::array();
  for (std::size_t i = 0; i < trials.front().expectations.size(); ++i) {
    const auto met = std::count_if(trials.begin(), trials.end(), [&](const Trial& trial) {
      return trial.expectations[i]["met"].get<bool>();
    });
    list.push_back({{"text", trials.front().expectations[i]["text"]},
                    {"met", share_json(static_cast<std::uint64_t>(met), trials.size())}});
    const auto in_sample = [&](const Trial& trial) {
      return trial.expectations[i]["met"] == true &&
             trial.expectations[i].value("value", Json()) == valid_in_sample;
    };
    if (std::ranges::any_of(trials, in_sample)) list.back()["met"]["sampled"] = true;
  }
  return list;
}

/// By service: how many trials measured it to be of each class, and the figures behind that.
Json classes_json(const std::vector<Trial>& trials) {
  Json services = Json::object();
  for (const auto& [service, first] : trials.front().classes.items()) {
    Json& found = services[service];
    found["classes"] = Json::object();
    for (const Trial& trial : trials) {
      const Json& its = trial.classes[service];
      Json& count = found["classes"][pacelc_word(its["partition"], its["else"])];
      count = (count.is_null() ? 0U : count.get<std::uint64_t>()) + 1;
      if (its.contains("sampled")) found["sampled"] = true;
    }
    const Json& by_abadi = member_at(first, {"partition_by_abadi"});

    const auto agrees = [&](const Trial& trial) {
      return member_at(trial.classes, {service, "partition_by_abadi"}) == by_abadi;
    };
    if (!by_abadi.is_null() && std::ranges::all_of(trials, agrees))
      found["partition_by_abadi"] = by_abadi;
    for (const char* name : {"worst_region_availability", "stale_fraction_during",
                             "stale_fraction_otherwise", "median_latency_otherwise"}) {
      std::vector<double> each;
      for (const Trial& trial : trials) {
        const Json& figure = trial.classes[service][name];
        if (figure.is_number()) each.push_back(figure.get<double>());
      }
      const bool median = std::string_view(name).starts_with("median");
      found[name] = estimate_json(
          each.empty() ? std::nullopt
                       : std::optional(within_range(
                             median ? middle_trial(std::move(each)) : mean_interval(each), name)));
    }
  }
  return services;
}

/// Replaces what monitors said of the first trial with what they said of all.
void add_monitors_of_all(Json& summary, const std::vector<Trial>& trials) {
  const Json monitors = monitors_of_trials(collect(trials, [](const Trial& trial) {
    return MonitoredTrial{trial.seed, &member_at(trial.outline, {"services"}),
                          &member_at(trial.measured, {"services"})};
  }));
  for (const auto& [name, monitor] : monitors.items()) {
    summary["monitors"][name] = monitor;
    for (const auto& [key, unused] : monitor.items()) {
      summary["first_trial"]["services"][name].erase(key);
    }
  }
}

/// Gives each workload the longest deadline that it had in any trial.
void add_deadlines_of_trials(Json& summary, const std::vector<Trial>& trials) {
  for (const Trial& trial : trials) {
    for (const auto& [name, deadline] : member_at(trial.outline, {"deadlines"}).items()) {
      Json& longest = summary["workloads"][name]["deadline"];
      if (longest.is_null() || longest < deadline) longest = deadline;
    }
  }
  if (summary["first_trial"].contains("deadlines")) summary["first_trial"].erase("deadlines");
}

/// Adds the "sampling" of the largest trial, if any was large.
void add_sampling_of_trials(Json& summary, const std::vector<Trial>& trials) {
  for (const Trial& trial : trials) {
    if (!trial.outline.contains("sampling")) continue;
    const Json& sampling = trial.outline["sampling"];
    if (summary["sampling"].is_null() ||
        summary["sampling"]["operations"] < sampling["operations"]) {
      summary["sampling"] = sampling;
    }
  }
}

}  // namespace

std::uint64_t seed_of_trial(std::uint64_t seed, std::size_t trial) {
  if (trial == 1) return seed;
  return RandomStream(seed, fmt::format("trial/{}", trial)).next() >> 11U;
}

Scenario with_seed(Scenario scenario, std::uint64_t seed) {
  scenario.seed = seed;
  scenario.as_run["seed"] = seed;
  for (ServiceSettings& service : scenario.services) {
    draw_parameters(*service.model, service.parameters, seed);
    for (Release& each : service.releases) draw_parameters(*service.model, each.parameters, seed);
  }
  return scenario;
}

TrialFigure figure_of(std::span<const Trial* const> trials, const std::string& pointer,
                      PooledLatencies* pool) {
  const Pointer at(pointer);
  const auto quantile_of = quantile_named(at);
  TrialFigure figure;
  for (const Trial* trial : trials) {
    if (!trial->measured.contains(at) || !trial->measured.at(at).is_number()) continue;
    figure.each.push_back(trial->measured.at(at).get<double>());
  }
  if (figure.each.empty()) return figure;
  if (quantile_of) {
    PooledLatencies own;
    const std::string parent = at.parent_pointer().to_string();
    const Latencies& together = pooled(trials, parent, pool != nullptr ? *pool : own);
    if (together.empty()) {
      throw std::invalid_argument(fmt::format("{}: a quantile without latencies", pointer));
    }
    figure.whole = seconds(quantile(together, *quantile_of));
  } else {
    figure.whole = mean_interval(figure.each).value;
  }
  return figure;
}

std::vector<double> sections_of(double whole, std::vector<double> each, bool resampled) {
  if (!resampled) return each;
  const double stretch = std::sqrt(static_cast<double>(each.size() + 1));
  for (double& value : each) value = whole + stretch * (value - whole);
  return each;
}

std::optional<Estimate> estimate_of(std::span<const Trial* const> trials,
                                    const std::string& pointer, PooledLatencies* pool,
                                    double confidence) {
  const TrialFigure figure = figure_of(trials, pointer, pool);
  if (figure.each.empty()) return std::nullopt;
  const auto sections = sections_of(figure.whole, figure.each, trials.front()->resampled);
  return within_range(sectioned(figure.whole, sections, confidence), Pointer(pointer).back());
}

Estimate middle_trial(std::vector<double> values, double confidence) {
  std::sort(values.begin(), values.end());
  return quantile_interval(values, 0.5, confidence);
}

Estimate within_range(Estimate estimate, std::string_view name) {
  if (!std::isfinite(estimate.low)) return estimate;
  estimate.low = std::max(estimate.low, 0.0);
  // An extrapolated utilisation may be above 1.
  if (is_share(name) && estimate.value <= 1 + 1e-3) estimate.high = std::min(estimate.high, 1.0);
  return estimate;
}

Json estimate_json(const std::optional<Estimate>& estimate) {
  if (!estimate) return {{"value", nullptr}, {"low", nullptr}, {"high", nullptr}, {"trials", 0}};
  return {{"value", estimate->value},
          {"low", bound(estimate->low)},
          {"high", bound(estimate->high)},
          {"trials", estimate->values}};
}

std::vector<const Trial*> pointers_to(const std::vector<Trial>& trials) {
  return collect(trials, [](const Trial& trial) { return &trial; });
}

Json summarise_trials(const Scenario& scenario, const std::vector<Trial>& trials) {
  Json summary = {{"faultline", version},
                  {"scenario", scenario.name},
                  {"trials", trials.size()},
                  {"confidence", usual_confidence},
                  {"seeds", collect(trials, &Trial::seed)}};
  if (!scenario.warmup_detection.is_null()) {
    summary["warmup"] = seconds(scenario.warmup);
    summary["warmup_detection"] = scenario.warmup_detection;
  }
  if (Json resamples = resamples_summary(scenario); !resamples.is_null()) {
    summary["resamples"] = std::move(resamples);
  }
  add_sampling_of_trials(summary, trials);
  if (scenario.scaled) {
    Json& scaled = summary["extrapolation"] = trials.front().outline["extrapolation"];
    for (const Trial& trial : trials) {
      scaled["overloaded"].update(trial.outline["extrapolation"]["overloaded"]);
    }
  }
  PooledLatencies pool;
  const auto roots = collect(trials, [](const Trial& trial) { return &trial.measured; });
  const Json figures = gather(pointers_to(trials), roots, Pointer(), pool);
  for (const auto& [kind, of_kind] : figures.items()) summary[kind] = of_kind;
  summary["first_trial"] = trials.front().outline;
  add_deadlines_of_trials(summary, trials);
  add_monitors_of_all(summary, trials);
  const auto diagnosis = [](const Trial& trial) {
    return summary::read_record<summary::Diagnosis>(member_at(trial.outline, {"diagnosis"}));
  };
  summary["first_trial"]["diagnosis"] =
      summary::json_of<summary::Form::result>(diagnosis_of_trials(collect(trials, diagnosis)));
  summary["checks"] = checks_json(trials);
  summary["measured"] = classes_json(trials);
  summary["expectations"] = expectations_json(trials);
  return summary;
}

Json judge_precision(const Scenario& scenario, const std::vector<Trial>& trials,
                     const Precision& precision) {
  Json figures = Json::array();
  bool reached = true;
  const std::vector<const Trial*> all = pointers_to(trials);
  PooledLatencies pool;
  for (const WorkloadSettings& workload : scenario.workloads) {
    for (const std::string& metric : precision.metrics) {
      const auto estimate = estimate_of(all, pointer_to(workload.name, "all", metric), &pool);
      if (!estimate) continue;
      const double half = estimate->half_width();
      const double share = half == 0 ? 0 : half / std::abs(estimate->value);
      reached &= share <= precision.share;
      figures.push_back({{"workload", workload.name}, {"metric", metric}, {"share", bound(share)}});
    }
  }
  return {{"target", precision.share}, {"reached", reached}, {"figures", figures}};
}

bool percentile_hides_failures(const std::vector<Trial>& trials, const std::string& pointer) {
  const Json::json_pointer at(pointer);
  const auto quantile = quantile_named(at);
  if (!quantile) return false;
  const TrialFigure availability =
      figure_of(pointers_to(trials), success_fraction_beside(at).to_string());
  return !availability.each.empty() && failures_exceed_tail(availability.whole, *quantile);
}

}  // namespace faultline

#include "sim/experiment/capacity/search.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "sim/core/statistics/interval.hpp"
#include "sim/run/result/service_usage.hpp"
#include "sim/summary/look_up.hpp"

namespace faultline::capacity {
namespace {

constexpr double resolution = 1.025;  // the ratio of a closed bracket's ends
constexpr std::size_t usual_trials = 3;
constexpr std::size_t more_trials = 7;
constexpr double wanted_precision = 0.07;
constexpr double max_step = 10;
constexpr double light_utilisation = 0.1;
constexpr double min_run_operations = 200;       // fewer have no p99
constexpr double max_whole_operations = 60'000;  // a search of larger runs uses short probes
constexpr double large_operations = 200'000;     // larger runs are made only where they are needed
constexpr double probe_operations = 20'000;
constexpr double probe_latencies = 30;    // a probe lasts at least so many times the light p99
constexpr double confirming_length = 10;  // in probes
/// The confirming run has this share of the probes' limit. At the limit, half would fail by chance.
constexpr double confirming_share = 0.95;

class Search {
 public:
  Search(const LoadedScenario& scenario, const SearchOptions& options, Runner& runner,
         TrialLimits& result)
      : scenario_(scenario), options_(options), runner_(runner), result_(result) {}

  void run() {
    const auto needs_checks = [](const Objective& each) {
      return !each.metric.starts_with("latency.") && each.metric != "availability";
    };
    if (std::ranges::none_of(result_.objectives.used, needs_checks)) runner_.skip_checks();
    const Measurement& light = light_run();
    add_default_objectives(result_.objectives, scenario_, light);
    add_lag_objectives(result_.objectives, phase_, light);
    if (may_shorten_) size_probes(light);
    has_objectives_ = true;
    close_brackets(1, 1);
    if (options_.is_rough) return;
    confirm();
    const Bracket first = bracket_of(1);
    if (first.met == nullptr) return;
    if (first.missed != nullptr) {
      close_brackets(2, trials_);
      if (!options_.trials && trials_ > 1 && trials_disagree()) {
        trials_ = more_trials;
        close_brackets(2, trials_);
      }
    }
    fill_curve(first);
  }

  /// Returns the brackets of the trials that have begun.
  std::vector<Bracket> brackets() const {
    std::vector<Bracket> all;
    if (!has_objectives_) return all;
    for (std::size_t trial = 1; trial <= trials_; ++trial) {
      if (runner_.of_trial(trial).empty()) continue;
      all.push_back(bracket_of(trial));
      all.back().closed = !next_factor(trial);
    }
    return all;
  }

 private:
  /// Runs the scenario's own load, sets the range of the search from it, and lowers the load until
  /// hardly any request waits.
  const Measurement& light_run() {
    double offered = 0;
    for (const std::size_t i : scenario_.varied()) offered += scenario_.rate(i);
    const bool capped = options_.max_load && *options_.max_load < offered;
    double start = capped ? *options_.max_load / offered : 1;
    if (may_shorten_ && whole_operations(start) > large_operations) {
      start = probe_operations / whole_operations(1);
    }
    const Measurement* run = &runner_.measure_one({1, start});
    phase_ = normal_phase(scenario_, *run);
    double operations = 0;
    for (const std::size_t i : scenario_.varied()) {
      operations += run->shown.workloads[scenario_.base().workloads[i].name].all().operations;
    }
    operations = std::max(1.0, operations * simulated_fraction(scenario_.base())) / run->factor;
    ceiling_ = options_.max_load && run->load > 0 ? *options_.max_load / run->load * run->factor
                                                  : std::max(4.0, max_run_operations / operations);
    ceiling_ = std::min(ceiling_, scenario_.max_factor());
    floor_ = std::min(run->factor, min_run_operations / operations);
    // A saturated closed loop does not do less with fewer sessions.
    for (const std::size_t i : scenario_.varied()) {
      const auto sessions = static_cast<double>(scenario_.sessions(i, 1));
      if (sessions > 0) floor_ = std::min(floor_, 1 / sessions);
    }
    // Always lower it once: a lock may be saturated and show in no utilisation.
    for (double last = 2; run->factor > floor_;) {
      const double used = run->utilisation(phase_);
      if (last < 2 && (used < 2 * light_utilisation || used > 0.8 * last) && used < saturation &&
          !drops_requests(*run)) {
        break;
      }
      last = std::min(used, 1.0);
      const double share = std::min(0.25, light_utilisation / std::max(used, light_utilisation));
      run = &runner_.measure_one({1, std::max(floor_, run->factor * share)});
    }
    return *run;
  }

  /// Checks, counts and extremes depend on the length of a run.
  static bool suits_short_runs(const Objective& objective) {
    return (objective.unit == Unit::duration || objective.unit == Unit::fraction) &&
           !objective.metric.ends_with("max") && !objective.metric.ends_with("p999");
  }

  double whole_operations(double factor) const {
    return scenario_.simulated_rate(factor) * seconds(scenario_.base().duration);
  }

  /// Turns to short probes if a whole run at the projected bottleneck would be large.
  void size_probes(const Measurement& light) {
    const Scenario& base = scenario_.base();
    const Measurement& heaviest = *runner_.of_trial(1).back();
    const double projected = heaviest.factor / std::max(1e-9, heaviest.utilisation(phase_));
    if (whole_operations(std::min(ceiling_, projected)) <= max_whole_operations) return;
    double latency = 0;
    double failing = 0;
    for (const summary::Workload& workload : light.shown.workloads) {
      latency = std::fmax(latency, workload.all().latency.p99);
      failing = std::fmax(failing, 1 - workload.all().availability);
    }
    for (const summary::Service& service : light.shown.services)
      latency = std::fmax(latency, service.all().numbers("replication_lag_mean"));
    const bool throttles = std::ranges::any_of(base.as_run["services"], [](const Json& each) {
      return !member_at(each, {"key_read_limit"}).is_null() ||
             !member_at(each, {"key_write_limit"}).is_null();
    });
    // A partition's burst is one second's units: 4 % of a confirming run of ten times 2.5 s.
    const double min_length = std::max(throttles ? 2.5 : 0.1, probe_latencies * latency);
    // Requests that fail at light load may have waited for the first election.
    const double startup = seconds(base.warmup) + failing * seconds(base.duration);
    probe_ = {probe_operations, min_length, std::min(30.0, 1 + startup)};
    runner_.set_size(probe_);
    if (options_.max_load) return;
    const double shortest = scenario_.simulated_rate(1) * confirming_length * probe_.min_length;
    ceiling_ = std::clamp(max_run_operations / shortest, ceiling_, scenario_.max_factor());
    if (!throttles && projected > max_step * ceiling_) {
      // The bottleneck is out of reach, so the largest runs would only raise a lower bound.
      ceiling_ = std::min(ceiling_, std::max(4.0, large_operations / shortest));
    }
  }

  /// Tries the first trial's limit in a longer run. If that misses an objective, the probes were
  /// too short: the load falls in growing steps, and the search goes on with longer runs.
  void confirm() {
    const Bracket first = bracket_of(1);
    if (first.met == nullptr || first.met->length == 0) return;
    double factor = first.met->factor * (first.missed != nullptr ? confirming_share : 1);
    runner_.set_size({confirming_length * probe_.operations, confirming_length * probe_.min_length,
                      probe_.idle});
    if (first.missed == nullptr) runner_.forget_shorter(factor);
    if (const Measurement& run = runner_.measure_one({1, factor}); result_.objectives.met(run)) {
      result_.confirmation = run;
      return runner_.set_size(probe_);
    }
    trials_ = options_.trials.value_or(1);
    for (double step = resolution * resolution; factor > floor_; step *= step) {
      factor = std::max(floor_, factor / step);
      runner_.forget_shorter(factor);
      if (result_.objectives.met(runner_.measure_one({1, factor}))) break;
    }
    close_brackets(1, 1);
    if (const Measurement* met = bracket_of(1).met) result_.confirmation = *met;
  }

  bool drops_requests(const Measurement& run) const {
    return std::ranges::any_of(run.shown.workloads, [&](const summary::Workload& workload) {
      return workload.phases[phase_].availability < 0.999;
    });
  }

  /// An objective may be missed at a lower load, too, as when a cache stays cold.
  Bracket bracket_of(std::size_t trial) const {
    Bracket bracket;
    for (const Measurement* run : runner_.of_trial(trial)) {
      if (result_.objectives.met(*run)) {
        bracket = {run, nullptr};
      } else if (bracket.missed == nullptr) {
        bracket.missed = run;
      }
    }
    return bracket;
  }

  /// Where the first trial goes from a load that meets the objectives: to just below the predicted
  /// saturation, then just above it, and further each time the prediction proves too low.
  double predicted_step(const Measurement& met) const {
    const double used = met.utilisation(phase_);
    if (used < 0.75) return 0.88 / std::max(used, 0.88 / max_step);
    const auto near = std::ranges::count_if(runner_.of_trial(1), [&](const Measurement* run) {
      return run->factor < met.factor && run->utilisation(phase_) >= 0.75;
    });
    return std::max(1.01 / used, std::pow(resolution, std::exp2(static_cast<double>(near))));
  }

  /// For a first trial in which no load has met the objectives yet.
  std::optional<double> untried_factor() const {
    const auto runs = runner_.of_trial(1);
    const Measurement& lightest = *runs.front();
    if (lightest.factor > floor_) return std::max(floor_, lightest.factor / max_step);
    for (auto run = runs.rbegin(); run != runs.rend(); ++run) {
      const double used = (*run)->utilisation(phase_);
      if (used <= 0 || used >= saturation) continue;
      // Only more load helps a lower bound, such as one on throughput or on a hit ratio.
      const bool helps = std::ranges::all_of(result_.objectives.used, [&](const Objective& each) {
        return each.met(**run) || (!each.below && !each.metric.ends_with("availability"));
      });
      const double higher = std::min(ceiling_, (*run)->factor * std::min(max_step, 0.7 / used));
      const double tried = nearest_run(runs, higher).factor;
      if (helps && std::max(tried / higher, higher / tried) > 1.2) return higher;
      break;
    }
    return std::nullopt;
  }

  std::optional<double> next_factor(std::size_t trial) const {
    const auto runs = runner_.of_trial(trial);
    if (runs.empty()) return bracket_of(1).met->factor;
    const auto [met, missed, closed] = bracket_of(trial);
    const double step =
        std::min(max_step, std::pow(resolution, std::exp2(static_cast<double>(runs.size() - 1))));
    if (met == nullptr) {
      if (trial == 1) return untried_factor();
      if (missed->factor <= floor_) return std::nullopt;
      return std::max(floor_, missed->factor / step);
    }
    const double up = met->factor * std::min(max_step, trial == 1 ? predicted_step(*met) : step);
    if (missed == nullptr) {
      return met->factor < ceiling_ ? std::optional(std::min(ceiling_, up)) : std::nullopt;
    }
    if (missed->factor <= met->factor * resolution * 1.001) return std::nullopt;
    const bool follows_prediction =
        trial == 1 && up * 1.05 < missed->factor && missed->utilisation(phase_) >= saturation;
    return follows_prediction ? up : std::sqrt(met->factor * missed->factor);
  }

  /// The trials advance in rounds, so that the result does not depend on the number of jobs.
  void close_brackets(std::size_t first, std::size_t last) {
    while (true) {
      std::vector<LoadProbe> probes;
      for (std::size_t trial = first; trial <= last; ++trial) {
        if (const auto factor = next_factor(trial)) probes.push_back({trial, *factor});
      }
      if (probes.empty()) return;
      runner_.measure(probes);
    }
  }

  bool trials_disagree() const {
    std::vector<double> loads;
    for (const Bracket& bracket : brackets()) {
      loads.push_back(bracket.met != nullptr ? bracket.met->load : 0);
    }
    const Estimate load = mean_interval(loads);
    return load.half_width() > wanted_precision * load.value;
  }

  /// Adds the points that the curve of latency against throughput still lacks.
  void fill_curve(const Bracket& first) {
    const auto runs = runner_.of_trial(1);
    std::vector<LoadProbe> probes;
    for (const double share : {0.25, 0.5, 0.75}) {
      const double factor = share * first.met->factor;
      const double gap = std::abs(nearest_run(runs, factor).factor - factor) / first.met->factor;
      if (gap > 0.08 && factor > floor_) probes.push_back({1, factor});
    }
    // The knee, if the objectives are missed well before it.
    const double knee = std::min(ceiling_, 1.2 * first.met->factor);
    // Clients do not notice saturated followers: only a higher load shows what they do to the lag.
    const bool lags =
        std::ranges::any_of(runs.back()->shown.resources(phase_), [](const Limit& each) {
          return each.resource == "apply_threads" && each.utilisation >= saturation;
        });
    if (knee > 1.08 * runs.back()->factor &&
        (lags || runs.back()->utilisation(phase_) < saturation)) {
      runner_.measure_one({1, knee});
    }
    runner_.set_size(probe_);
    runner_.measure(probes);
  }

  const LoadedScenario& scenario_;
  const SearchOptions& options_;
  Runner& runner_;
  TrialLimits& result_;
  std::size_t trials_ = options_.trials.value_or(usual_trials);
  bool may_shorten_ =
      scenario_.is_stationary() && std::ranges::all_of(result_.objectives.used, suits_short_runs);
  RunSize probe_;
  std::string phase_ = "all";
  bool has_objectives_ = false;  ///< The default objectives need the run at light load.
  double floor_ = 1;             ///< the factors between which it searches
  double ceiling_ = 1;
};

}  // namespace

const Measurement& nearest_run(const std::vector<const Measurement*>& runs, double factor) {
  return *std::ranges::min(runs, {}, [&](const Measurement* run) {
    return std::max(run->factor / factor, factor / run->factor);
  });
}

TrialLimits search(const LoadedScenario& scenario, Objectives objectives,
                   const SearchOptions& options, Runner& runner) {
  TrialLimits result{std::move(objectives), {}, exit_ok};
  Search searching(scenario, options, runner, result);
  try {
    searching.run();
  } catch (const Stopped& stopped) {
    result.status = stopped.status;
  }
  result.brackets = searching.brackets();
  return result;
}

}  // namespace faultline::capacity

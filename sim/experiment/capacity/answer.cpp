#include "sim/experiment/capacity/answer.hpp"

#include <algorithm>

#include "sim/core/cold_sort.hpp"
#include "sim/core/statistics/interval.hpp"
#include "sim/summary/guesses.hpp"
#include "sim/summary/look_up.hpp"
#include "sim/summary/read.hpp"

namespace faultline::capacity {
namespace {

/// A service that is less busy than this at capacity says little about where it would saturate.
constexpr double min_ranked_utilisation = 0.01;
constexpr double half_busy = 0.5;

/// The objective that is missed first within a bracket, and how far into the bracket, from 0 to 1.
struct Crossing {
  std::size_t objective = 0;
  double position = 1;
};

Crossing crossing_of(const Bracket& bracket, const Objectives& objectives) {
  std::optional<Crossing> first;
  for (std::size_t i = 0; i < objectives.used.size(); ++i) {
    const Objective& objective = objectives.used[i];
    if (objective.met(*bracket.missed)) continue;
    const Measured from =
        bracket.met != nullptr ? objective.value(*bracket.met).number : Measured();
    const double rise = objective.value(*bracket.missed).number - from;
    const double position =
        std::abs(rise) > 0 ? std::clamp((objective.bound - from) / rise, 0.0, 1.0) : 0;
    if (!first || position < first->position) first = Crossing{i, position};
  }
  return first.value_or(Crossing{});
}

class Evaluation : public SearchAnswer {
 public:
  Evaluation(const LoadedScenario& scenario, const TrialLimits& limits, const Runner& runner)
      : scenario_(scenario), found_(limits), first_(limits.brackets[0]), runs_(runner.of_trial(1)) {
    runs = runner.simulated();
    using enum SearchEnd;
    outcome = !first_.closed             ? incomplete
              : first_.met == nullptr    ? none
              : first_.missed == nullptr ? at_least
                                         : found;
    recorded = {{"limit", nullptr}, {"bottlenecks", Json::array()}};
    phase = normal_phase(scenario_, *runs_.back());
    if (first_.missed != nullptr) {
      limited_by = crossing_of(first_, found_.objectives).objective;
      const std::string& its = found_.objectives.used[*limited_by].phase;
      if (runs_.front()->shown.resources.contains(its)) phase = its;
      is_idle = first_.missed->utilisation(phase) < half_busy;
      diagnose_limit();
    }
    const Measurement& run = first_.met != nullptr ? *first_.met : *first_.missed;
    if (first_.met != nullptr) {
      capacity = estimate();
      rank_bottlenecks(run);
      lag = growing_lag();
      no_cpu = run.shown.services_without_cpu();
      const summary::Bill& bill = run.shown.workloads.front().all().cost;
      if (run.shown.cost && bill.monthly.known())
        cost = {bill.monthly, bill.per_million_requests, run.shown.cost->currency};
    }
    for (const Objective& each : found_.objectives.used) {
      objectives.push_back({each.text, each.source, each.metric, std::string(name_of(each.unit)),
                            each.metric.empty() ? Measured::unknown : each.bound, each.value(run),
                            each.met(run)});
    }
    set_aside = found_.objectives.set_aside;
    for (std::size_t i = 0; i < runs_.size(); ++i) {
      if (i == 0 || !scenario_.same(runs_[i - 1]->factor, runs_[i]->factor))
        curve.push_back(point_of(*runs_[i]));
    }
    find_guesses(run);
  }

 private:
  Capacity estimate() const {
    std::vector<double> loads;
    std::vector<double> factors;
    double bracket_low = 0;
    double bracket_high = 0;
    bool bounded = true;
    for (const Bracket& bracket : found_.brackets) {
      if (!bracket.closed && !loads.empty()) continue;
      const LoadProbe none{1, 0};
      const LoadProbe& from = bracket.met != nullptr ? *bracket.met : none;
      const double low = bracket.met != nullptr ? bracket.met->load : 0;
      const Measurement& to = bracket.missed != nullptr ? *bracket.missed : *bracket.met;
      const double high = std::max(low, to.load);
      const bool between = bracket.closed && bracket.missed != nullptr;
      const double position = between ? crossing_of(bracket, found_.objectives).position : 0;
      loads.push_back(low + position * (high - low));
      factors.push_back(from.factor + position * (to.factor - from.factor));
      bracket_low += low;
      bracket_high += high;
      bounded = bounded && bracket.missed != nullptr;
    }
    const auto trials = static_cast<double>(loads.size());
    const Estimate load = mean_interval(loads);
    const double spread = loads.size() > 1 ? load.half_width() : 0;
    const double factor = mean_interval(factors).value;
    const double high = std::max(load.value + spread, bracket_high / trials);
    double low = std::max(0.0, std::min(load.value - spread, bracket_low / trials));
    if (found_.confirmation) low = std::min(low, found_.confirmation->load);
    Capacity own{load.value, low, bounded ? high : Measured::unknown, trials, factor};
    for (const std::size_t i : scenario_.varied()) {
      // Between two numbers of sessions, only the lower one is known to meet the objectives.
      const std::uint64_t sessions = scenario_.sessions(i, std::min(factor, first_.met->factor));
      const std::string& name = scenario_.base().workloads[i].name;
      if (sessions > 0) {
        own.workloads.add({name, {}, static_cast<double>(sessions)});
      } else if (scenario_.rate(i) > 0) {
        own.workloads.add({name, factor * scenario_.rate(i)});
      }
    }
    return own;
  }

  /// The entry of one of the resources of `run` in its result.
  const Json& entry_of(const Limit& resource, const Measurement& run) const {
    const std::vector<Limit>& all = run.shown.resources(phase);
    const auto at =
        std::ranges::find_if(all, [&](const Limit& each) { return each.is_same(resource); });
    return run.result["resources"][phase][static_cast<std::size_t>(at - all.begin())];
  }

  /// An objective may be missed before anything saturates, so a slightly higher load is used too.
  /// If all resources are idle, the limit is one that has no utilisation, such as a lock.
  void diagnose_limit() {
    constexpr double max_excess = 1.25;
    const auto take = [&](const Limit& own, const Json& entry, const Measurement& run) {
      limit.emplace(own).load = run.load;
      (recorded["limit"] = entry)["load"] = run.load;
    };
    for (const Measurement* run : runs_) {
      if (run->factor < first_.missed->factor) continue;
      if (run->factor > max_excess * first_.missed->factor) break;
      const Json& diagnosis = run->result["diagnosis"];
      if (const summary::Episode* episode = run->shown.limited_episode(phase)) {
        const auto at = static_cast<std::size_t>(episode - run->shown.diagnosis.episodes.data());
        return take(*episode->limit, diagnosis["episodes"][at]["limit"], *run);
      }
      if (const auto& own = run->shown.limit_in(phase))
        return take(*own, diagnosis["bottleneck"], *run);
    }
    for (const Limit& each : first_.missed->shown.resources(phase)) {
      if (is_idle && each.saturated)
        return take(each, entry_of(each, *first_.missed), *first_.missed);
    }
  }

  /// By the utilisation law. A pool whose holders wait for something busy fills faster than in
  /// proportion to the load, and would not without that; a lighter run then gives its demand.
  double saturating_load(const Limit& resource) const {
    const double load = first_.met->load / resource.utilisation;
    const Measurement& lighter = nearest_run(runs_, first_.met->factor / 4);
    for (const Limit& same : lighter.shown.resources(phase)) {
      const double projected = lighter.load / same.utilisation;
      if (same.is_same(resource) && same.utilisation > 0 && projected > 1.25 * load)
        return projected;
    }
    return load;
  }

  void rank_bottlenecks(const Measurement& run) {
    const auto& busiest = run.shown.bottlenecks(phase);
    const auto is_first = [&](const Limit& each) {
      if (limit) return each.is_same(*limit);
      return !busiest.empty() && each.of == busiest[0].of && each.resource == busiest[0].resource &&
             each.to.empty();
    };
    std::vector<Limit> all = run.shown.resources(phase);
    std::erase_if(all, [](const Limit& each) { return each.utilisation < min_ranked_utilisation; });
    for (Limit& each : all)
      each.saturates_at = is_first(each) ? run.load / each.utilisation : saturating_load(each);
    cold_sort(all, {},
              [&](const Limit& each) { return is_first(each) ? 0 : each.saturates_at.value; });
    for (const Limit& resource : all) {
      const auto same = [&](const Limit& each) {
        return each.of == resource.of || std::ranges::contains(each.shared_with, resource.of) ||
               (each.resource == resource.resource &&
                std::ranges::contains(resource.shared_with, each.of));
      };
      if (std::ranges::any_of(bottlenecks, same)) continue;
      bottlenecks.push_back(resource);
      Json& entry = recorded["bottlenecks"].emplace_back(entry_of(resource, run));
      entry["saturates_at"] = resource.saturates_at.value;
    }
  }

  std::optional<SearchAnswer::Lag> growing_lag() const {
    for (const Measurement* run : runs_) {
      for (const Objective& each : found_.objectives.used) {
        if (run->factor > first_.met->factor && each.is_lag_growth() && !each.met(*run))
          return {{Json::json_pointer(each.pointer).back(), run->load, each.value(*run).number}};
      }
    }
    return std::nullopt;
  }

  Point point_of(const Measurement& run) const {
    Point point{run.factor, run.load, 0, run.utilisation(phase)};
    for (const std::size_t i : scenario_.varied()) {
      const std::string& name = scenario_.base().workloads[i].name;
      const summary::Requests& own = run.shown.workloads[name].phases[phase];
      if (!(own.operations > 0)) continue;
      point.goodput += own.goodput;
      point.workloads.add({name, own.latency.p50, own.latency.p99, own.availability});
    }
    for (const Objective& objective : found_.objectives.used) {
      if (!objective.met(run)) point.missed.push_back(point.values.size());
      point.values.push_back(objective.value(run));
    }
    return point;
  }

  void find_guesses(const Measurement& run) {
    Json open = open_guesses(scenario_.base());  // at the scenario's own load
    if (open.is_null()) return;
    const Limit own = limit.value_or(bottlenecks.empty() ? Limit() : bottlenecks[0]);
    summary::Names list = own.rests_on;
    const auto& services = scenario_.base().services;
    for (const ServiceSettings& service : services) {
      if (service.name != own.of || !service.model->consumes()) continue;
      for (const auto source : service.upstreams)
        list.push_back(service_pointer(services[source].name, "partitions"));
    }
    if (first_.missed != nullptr) {
      const auto episodes = first_.missed->shown.episodes_in(phase);
      if (!episodes.empty()) std::ranges::copy(episodes[0]->rests_on, std::back_inserter(list));
    }
    open["busiest"] = member_at(run.result, {"guesses", "busiest"});
    guesses = summary::read_guesses(open);
    rests_on = guesses.among(list).pointers();
    recorded.update({{"guesses", open}, {"rests_on", rests_on}});
  }

  const LoadedScenario& scenario_;
  const TrialLimits& found_;
  const Bracket& first_;
  std::vector<const Measurement*> runs_;  ///< These are the first trial's runs.
};

}  // namespace

SearchAnswer answer_of(const LoadedScenario& scenario, const TrialLimits& found,
                       const Runner& runner) {
  return Evaluation(scenario, found, runner);
}

}  // namespace faultline::capacity

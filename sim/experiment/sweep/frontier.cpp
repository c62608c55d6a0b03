#include "sim/experiment/sweep/frontier.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <limits>
#include <map>

#include <fmt/format.h>

#include "sim/core/same_word.hpp"
#include "sim/core/to_size.hpp"
#include "sim/core/trimmed.hpp"
#include "sim/experiment/sweep/tables.hpp"
#include "sim/run/result/caveats.hpp"
#include "sim/run/result/extrapolation.hpp"
#include "sim/scenario/schema/metric_names.hpp"
#include "sim/summary/look_up.hpp"

namespace faultline {
namespace {

/// "2*/pointer" in two: the weight is empty if there is none.
std::pair<std::string, std::string> weight_and_pointer(const std::string& text) {
  const std::size_t star = text.find('*');
  if (star == std::string::npos || star > text.find('/')) return {"", std::string(trimmed(text))};
  return {text.substr(0, star), std::string(trimmed(text.substr(star + 1)))};
}

bool is_axis_at(const Axis& axis, const std::string& pointer) {
  return upgraded_name(axis.pointer()) == upgraded_name(pointer);
}

/// Where the term that begins a sum ends. A plus without spaces may be part of a pointer, too: it
/// ends the term if a parameter that is varied stands before it.
std::size_t end_of_term(const std::string& sum, const SweepPlan& plan) {
  const auto& axes = plan.settings().axes;
  for (std::size_t plus = sum.find('+'); plus != std::string::npos;
       plus = sum.find('+', plus + 1)) {
    const std::string pointer = weight_and_pointer(sum.substr(0, plus)).second;
    const auto is_it = [&](const Axis& axis) { return is_axis_at(axis, pointer); };
    if (std::any_of(axes.begin(), axes.end(), is_it)) return plus;
  }
  const std::size_t spaced = sum.find(" + ");
  return spaced == std::string::npos ? spaced : spaced + 1;
}

FrontierCost::Term read_term(const std::string& text, const SweepPlan& plan) {
  FrontierCost::Term term;
  const auto [weight, pointer] = weight_and_pointer(text);
  if (!weight.empty()) term.weight = parse_quantity(weight, Unit::none);
  std::vector<std::string> known;
  for (const Axis& axis : plan.settings().axes) {
    if (is_axis_at(axis, pointer)) return term;
    known.push_back(axis.pointer());
    ++term.axis;
  }
  if (const std::string first(trimmed(pointer.substr(0, pointer.find('*'))));
      std::ranges::count(known, first) > 0) {
    throw BadValue(
        fmt::format("put the factor before the parameter (for example \"2*{}\")", first));
  }
  throw BadValue(fmt::format("{} is not varied, so it costs the same everywhere ({})", pointer,
                             suggestion(pointer, known)));
}

}  // namespace

FrontierBound read_frontier_bound(const std::string& text, const Scenario& scenario) {
  // The name of an endpoint may have these signs, too: "GET /orders/<id>".
  const std::size_t sign =
      trimmed(text).starts_with("kinds.") ? text.find_last_of("<>") : text.find_first_of("<>");
  if (sign == std::string::npos) {
    throw BadValue("is not a constraint on a metric (for example \"latency.p99 < 50ms\")");
  }
  FrontierBound bound;
  bound.text = trimmed(text);
  bound.below = text[sign] == '<';
  const std::size_t behind = sign + (text.substr(sign + 1).starts_with("=") ? 2 : 1);
  const std::string limit(trimmed(text.substr(behind)));
  bound.figure = parse_metric(text.substr(0, sign), scenario, limit);
  bound.bound = parse_bound(limit, bound.figure.metric, bound.figure.unit);
  return bound;
}

FrontierCost read_frontier_cost(const std::string& text, const SweepPlan& plan) {
  FrontierCost cost;
  cost.text = trimmed(text);
  if (cost.text.find('/') == std::string::npos) {
    cost.figure = parse_metric(cost.text, plan.base());
    return cost;
  }
  std::string rest = cost.text;
  while (true) {
    const std::size_t plus = end_of_term(rest, plan);
    cost.terms.push_back(read_term(rest.substr(0, plus), plan));
    if (plus == std::string::npos) return cost;
    rest = rest.substr(plus + 1);
  }
}

double cost_of_point(const FrontierCost& cost, const SweepPlan& plan, std::uint64_t point) {
  const std::vector<Json> values = plan.values(point);
  double sum = 0;
  for (const FrontierCost::Term& term : cost.terms) {
    const Json number = number_of_value(values[term.axis]);
    if (!number.is_number()) {
      throw BadValue(fmt::format("{} of {} is not a number, so it cannot be a cost",
                                 values[term.axis].dump(), plan.names()[term.axis]));
    }
    sum += term.weight * number.get<double>();
  }
  return sum;
}

std::vector<std::vector<std::uint64_t>> cost_tiers(const std::vector<FrontierCost>& costs,
                                                   const SweepPlan& plan,
                                                   const std::vector<std::uint64_t>& points) {
  std::map<std::vector<double>, std::vector<std::uint64_t>> by_cost;
  for (const std::uint64_t point : points) {
    std::vector<double> of_point;
    for (const FrontierCost& cost : costs) {
      if (!cost.figure) of_point.push_back(cost_of_point(cost, plan, point));
    }
    by_cost[of_point].push_back(point);
  }
  std::vector<std::vector<std::uint64_t>> tiers;
  for (auto& [cost, tier] : by_cost) tiers.push_back(std::move(tier));
  return tiers;
}

std::vector<std::uint64_t> frontier_looks(std::uint64_t first, std::uint64_t most) {
  std::vector<std::uint64_t> looks;
  for (std::uint64_t trials = first; trials < most; trials *= 2) looks.push_back(trials);
  looks.push_back(most);
  return looks;
}

namespace {

/// A count as it was in the run, before any extrapolation: evidence does not grow with it.
std::uint64_t count_in_run(const Trial& trial, const Json& count) {
  const double scale = number_at(trial.outline, {"extrapolation", "scale"});
  if (std::isnan(scale)) return count.get<std::uint64_t>();
  return static_cast<std::uint64_t>(std::round(count.get<double>() * scale));
}

/// The sum of a count over trials; nothing if a trial does not have it.
std::optional<std::uint64_t> sum_of(const std::vector<Trial>& trials,
                                    const Json::json_pointer& pointer) {
  std::uint64_t sum = 0;
  for (const Trial& trial : trials) {
    if (!trial.measured.contains(pointer)) return std::nullopt;
    const Json& count = trial.measured[pointer];
    if (!count.is_number_unsigned()) return std::nullopt;
    sum += count_in_run(trial, count);
  }
  return sum;
}

/// The interval of a share from the operations that it is of; nothing if the figure is none.
std::optional<Estimate> estimate_from_counts(const NamedMetric& figure,
                                             const std::vector<Trial>& trials, double confidence) {
  const Json::json_pointer at(figure.pointer);
  const Json::json_pointer of = at.parent_pointer();
  std::optional<std::uint64_t> part;
  std::optional<std::uint64_t> whole;
  if (at.back() == "success_fraction") {
    const auto degraded = sum_of(trials, of / "degraded");
    part = sum_of(trials, of / "ok");
    if (part && degraded) *part += *degraded;
    whole = sum_of(trials, of / "operations");
  } else if (at.back() == "availability" || at.back() == "served_fraction") {
    whole = sum_of(trials, of / "operations");
    part = 0;
    for (const Trial& trial : trials) {
      if (!trial.measured.contains(at)) return std::nullopt;
      if (trial.measured[at].is_null()) continue;
      const auto operations = count_in_run(trial, trial.measured[of / "operations"]);
      *part += static_cast<std::uint64_t>(
          std::round(trial.measured[at].get<double>() * static_cast<double>(operations)));
    }
  } else if (at.back() == "degraded_fraction") {
    part = sum_of(trials, of / "degraded");
    whole = sum_of(trials, of / "operations");
  } else if (at.back() == "stale_fraction") {
    part = sum_of(trials, of / "stale_reads");
    whole = sum_of(trials, of / "kinds" / "get" / "ok");
  }
  if (!part || !whole || *whole == 0 || *part > *whole) return std::nullopt;
  return proportion_interval(*part, *whole, confidence);
}

constexpr double for_ever = std::numeric_limits<double>::infinity();

/// The requests behind a latency figure in one trial.
struct RequestCounts {
  std::uint64_t all = 0;
  std::uint64_t answered = 0;
};

/// None if the figure is no workload's latency.
RequestCounts requests_behind(const NamedMetric& figure, const Trial& trial) {
  const auto latency = Json::json_pointer(figure.pointer).parent_pointer();
  if (!figure.pointer.starts_with("/workloads/") || latency.back() != "latency") return {};
  const auto count = [&](const char* name) -> std::uint64_t {
    const auto at = latency.parent_pointer() / name;
    return trial.measured.contains(at) ? count_in_run(trial, trial.measured[at]) : 0;
  };
  return {count("operations"), count("ok") + count("degraded")};
}

Latencies latencies_behind(const NamedMetric& figure, const Trial& trial) {
  return trial.latencies(Json::json_pointer(figure.pointer).parent_pointer().to_string());
}

/// A quantile of `requests`, of which those without a latency take for ever.
double quantile_of_all(const Latencies& latencies, std::uint64_t requests, double quantile) {
  const std::size_t rank = nearest_rank(to_size(requests), quantile);
  if (rank >= latencies.size()) return for_ever;
  return seconds(latencies.at_rank(rank));
}

/// How many are shorter than `bound` seconds.
std::uint64_t count_below(const Latencies& latencies, double bound) {
  std::uint64_t low = 0;
  for (std::uint64_t high = latencies.size(); low < high;) {
    const std::uint64_t middle = low + (high - low) / 2;
    if (seconds(latencies.at_rank(middle)) < bound) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

/// Judges "p99 < 200ms" as "99 % of all requests are answered within 200 ms", which has an interval
/// where the percentile has none.
FrontierVerdict judge_share_in_time(const FrontierBound& bound, double quantile,
                                    const std::vector<Trial>& trials, double confidence) {
  std::vector<double> shares;
  std::uint64_t requests = 0;
  std::uint64_t in_time = 0;
  for (const Trial& trial : trials) {
    const std::uint64_t all = requests_behind(bound.figure, trial).all;
    if (all == 0) continue;
    const std::uint64_t fast = count_below(latencies_behind(bound.figure, trial), bound.bound);
    shares.push_back(static_cast<double>(fast) / static_cast<double>(all));
    requests += all;
    in_time += fast;
  }
  const Estimate of_trials = mean_interval(shares, confidence);
  const Estimate counted = proportion_interval(in_time, requests, confidence);
  if (std::max(of_trials.high, counted.high) < quantile) return FrontierVerdict::fails;
  if (std::min(of_trials.low, counted.low) > quantile) return FrontierVerdict::meets;
  return FrontierVerdict::undecided;
}

/// Whether, in some trial, the figure's workload ended before its phase did. The figures of a
/// service depend on all workloads.
bool is_cut_short(const NamedMetric& figure, const std::vector<Trial>& trials) {
  const auto steps = *steps_of(figure.pointer);  // kind, subject, "phases", phase, ...
  for (const Trial& trial : trials) {
    for (const auto& [name, workload] : trial.measured["workloads"].items()) {
      if (steps[0] == "workloads" && steps[1] != name) continue;
      const Json& phases = workload["phases"];
      if (phases.contains(steps[3]) && share_cut_short(phases[steps[3]]) > 0) return true;
    }
  }
  return false;
}

}  // namespace

std::optional<Estimate> estimate_of_figure(const NamedMetric& figure,
                                           const std::vector<Trial>& trials, double confidence,
                                           PooledLatencies* pool) {
  auto estimate = estimate_of(pointers_to(trials), figure.pointer, pool, confidence);
  const auto counted = estimate_from_counts(figure, trials, confidence);
  if (estimate && counted) {
    estimate->low = std::min(estimate->low, counted->low);
    estimate->high = std::max(estimate->high, counted->high);
  }
  return estimate;
}

double share_unanswered(const NamedMetric& figure, const std::vector<Trial>& trials) {
  RequestCounts sum;
  for (const Trial& trial : trials) {
    const RequestCounts counts = requests_behind(figure, trial);
    sum.all += counts.all;
    sum.answered += counts.answered;
  }
  if (sum.all <= sum.answered) return 0;
  return static_cast<double>(sum.all - sum.answered) / static_cast<double>(sum.all);
}

std::optional<Estimate> estimate_of_bound(const FrontierBound& bound,
                                          const std::vector<Trial>& trials, double confidence,
                                          PooledLatencies* pool) {
  if (!bound.below || share_unanswered(bound.figure, trials) == 0) {
    return estimate_of_figure(bound.figure, trials, confidence, pool);
  }
  const auto quantile = quantile_named(Json::json_pointer(bound.figure.pointer));
  if (!quantile) return Estimate{for_ever, for_ever, for_ever, trials.size()};  // mean, max
  std::vector<double> each;
  Latencies together;
  std::uint64_t requests = 0;
  for (const Trial& trial : trials) {
    const std::uint64_t all = requests_behind(bound.figure, trial).all;
    if (all == 0) continue;
    const Latencies latencies = latencies_behind(bound.figure, trial);
    each.push_back(quantile_of_all(latencies, all, *quantile));
    together.add(latencies);
    requests += all;
  }
  const double whole = quantile_of_all(together, requests, *quantile);
  if (*std::max_element(each.begin(), each.end()) == for_ever) {
    return Estimate{whole, -for_ever, for_ever, each.size()};
  }
  return within_range(sectioned(whole, each, confidence), bound.figure.metric);
}

namespace {

FrontierVerdict judge_bound(const FrontierBound& bound, const std::vector<Trial>& trials,
                            double confidence, PooledLatencies& pool) {
  if (is_cut_short(bound.figure, trials)) return FrontierVerdict::cut_short;
  const auto overloads = [&](const Trial& trial) {
    return !overloaded_at_full_size(member_at(trial.outline, {"extrapolation"}), bound.figure.phase)
                .empty();
  };
  const auto is_null = [at = Json::json_pointer(bound.figure.pointer)](const Trial& trial) {
    return trial.measured.contains(at) && trial.measured[at].is_null();
  };
  if (std::ranges::any_of(trials, overloads) || std::ranges::any_of(trials, is_null))
    return FrontierVerdict::fails;
  const auto estimate = estimate_of_bound(bound, trials, confidence, &pool);
  if (!estimate) return FrontierVerdict::undecided;
  const auto quantile = quantile_named(Json::json_pointer(bound.figure.pointer));
  if (quantile && bound.below && estimate->high == for_ever &&
      share_unanswered(bound.figure, trials) > 0) {
    return judge_share_in_time(bound, *quantile, trials, confidence);
  }
  const bool surely_below = estimate->high < bound.bound;
  const bool surely_above = estimate->low > bound.bound;
  if (!surely_below && !surely_above) return FrontierVerdict::undecided;
  return surely_below == bound.below ? FrontierVerdict::meets : FrontierVerdict::fails;
}

}  // namespace

FrontierVerdict judge_point(const std::vector<FrontierBound>& bounds,
                            const std::vector<Trial>& trials, double confidence) {
  PooledLatencies pool;
  FrontierVerdict verdict = FrontierVerdict::meets;
  for (const FrontierBound& bound : bounds) {
    const FrontierVerdict of_bound = judge_bound(bound, trials, confidence, pool);
    if (of_bound == FrontierVerdict::fails) return of_bound;
    if (of_bound != FrontierVerdict::meets && verdict != FrontierVerdict::cut_short)
      verdict = of_bound;
  }
  return verdict;
}

const char* name_of(FrontierVerdict verdict) {
  switch (verdict) {
    case FrontierVerdict::meets:
      return "meets";
    case FrontierVerdict::fails:
      return "fails";
    case FrontierVerdict::undecided:
      return "undecided";
    case FrontierVerdict::cut_short:
      return "cut short";
  }
  return "";
}

}  // namespace faultline

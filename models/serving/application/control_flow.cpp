#include "models/serving/application/control_flow.hpp"

#include <algorithm>
#include <cmath>
#include <span>

#include <fmt/format.h>

namespace faultline::application {
namespace {

/// Bounds of a mean that depends on hits, misses and failures, which only a run can tell.
struct Bounds {
  double min = 1;
  double max = 1;

  Bounds operator*(Bounds other) const { return {min * other.min, max * other.max}; }
  Bounds operator*(double factor) const { return {min * factor, max * factor}; }
  Bounds operator+(Bounds other) const { return {min + other.min, max + other.max}; }
  /// If either may apply.
  Bounds either(Bounds other) const { return {std::min(min, other.min), std::max(max, other.max)}; }
};

template <class Predicate>
bool any_step(std::span<const Step> steps, const Predicate& holds) {
  bool found = false;
  for_each_step(steps, [&](const Step& step) { found = found || holds(step); });
  return found;
}

bool is_always_zero(const Distribution& distribution) { return distribution.cdf(0) >= 1; }

/// Whether the step itself waits for an event.
bool waits(const Step& step) {
  return step.route || step.callee.waits || step.delay ||
         (step.work && !is_always_zero(*step.work));
}

/// Follows the steps of one endpoint as Application runs them.
class FlowWalk {
 public:
  struct Visit {
    Step* step;
    Bounds runs;  ///< for each request
    bool paced;   ///< in a loop that takes time, so a run may end before the loop does
  };
  std::vector<Visit> visits;  ///< It covers the steps that can run.
  std::vector<std::string> notes;

  explicit FlowWalk(bool deadlines) : deadlines_(deadlines) {}

  void walk(std::vector<Step>& steps, Bounds reached, bool paced) {
    for (std::size_t i = 0; i < steps.size(); ++i) {
      walk(steps[i], reached, paced);
      const Bounds share = continuing(steps[i]);
      reached = reached * share;
      if (share.max > 0 || i + 1 == steps.size()) continue;
      return never_runs(steps[i + 1].place,
                        R"(the step before it always ends the request (move it up, with "wait": )"
                        "false if the response is not to wait for it)");
    }
  }

  /// The share of requests that go on after these steps.
  Bounds continuing(const std::vector<Step>& steps) const {
    Bounds share;
    for (const Step& step : steps) share = share * continuing(step);
    return share;
  }

 private:
  void never_runs(const std::string& place, std::string_view why) {
    notes.push_back(fmt::format("{} never runs: {}", place, why));
  }

  void walk(Step& step, Bounds reached, bool paced) {
    const double probability = step.probability.value_or(1);
    if (probability < 1) {
      walk(step.otherwise, reached * (1 - probability), paced);
    } else if (!step.otherwise.empty()) {
      never_runs(step.place + "/otherwise", R"(the step's "probability" is 1)");
    }
    if (probability == 0) return never_runs(step.place, R"(its "probability" is 0)");
    Bounds runs = reached * probability;
    if (step.for_each) {
      if (is_always_zero(*step.for_each)) return never_runs(step.place, R"(its "for_each" is 0)");
      const double items = std::clamp(step.for_each->mean(), 0.0, max_items);
      // An item that ends the request also ends the loop.
      runs = runs * Bounds{continuing_once(step).min < 1 ? std::min(items, 1.0) : items, items};
      paced = paced || any_step({&step, 1}, waits);
    }
    step.min_runs = runs.min;
    visits.push_back({&step, runs, paced});
    walk(step.steps, runs, paced);
    for (Step& branch : step.parallel) walk(branch, runs, paced);
    const Bounds perhaps{0, runs.max};
    walk(step.on_hit, perhaps, paced);
    walk(step.on_miss, perhaps, paced);
    for (const auto& [key, handler] : Step::handlers(step)) {
      if (can_fail(step)) {
        walk(*handler, perhaps, paced);
      } else if (!handler->empty()) {
        never_runs(step.place + "/" + key,
                   R"(no nested step calls a service, and "fail" ends the request at once)");
      }
    }
  }

  /// In a way that on_failure and optional catch.
  bool can_fail(const Step& step) const {
    const auto sends = [](const Step& each) { return each.route || each.call; };
    return deadlines_ || sends(step) || any_step(step.steps, sends) ||
           any_step(step.parallel, sends);
  }

  Bounds continuing(const Step& step) const {
    Bounds share = step.wait == false ? Bounds{} : continuing_once(step);
    if (step.for_each) {
      share = {std::pow(share.min, std::max(step.for_each->mean(), 0.0)),
               step.for_each->lowest() >= 1 ? share.max : 1};
    }
    const double probability = step.probability.value_or(1);
    return share * probability + continuing(step.otherwise) * (1 - probability);
  }

  /// Returns the share that goes on after one run of the step's action, with its branches.
  Bounds continuing_once(const Step& step) const {
    if (step.respond || step.fail) return {0, 0};
    Bounds share = continuing(step.steps) * continuing(step.parallel) *
                   continuing(step.on_hit).either(continuing(step.on_miss));
    if (step.callee.may_refuse) share = {0, step.callee.always_refuses ? 0.0 : 1.0};
    if (step.is_conditional()) share = {0, 1};
    if (!can_fail(step)) return share;
    for (const auto& [key, handler] : Step::handlers(step)) {
      if (!handler->empty()) share = share.either(continuing(*handler));
    }
    return step.optional ? share.either({}) : share;
  }

  bool deadlines_;
};

class FlowAnalysis {
 public:
  explicit FlowAnalysis(Parameters& parameters)
      : parameters_(parameters), endpoints_(parameters.endpoints), count_(endpoints_.size()) {
    for (std::size_t i = 0; i < count_; ++i) reached_.push_back(endpoints_reached(parameters, i));
  }

  FlowReport analyze() {
    summarize_outcomes();
    for (NamedList<Step>& endpoint : endpoints_) {
      FlowWalk walk(parameters_.call.deadlines);
      walk.walk(endpoint.items, {}, false);
      report_.notes.insert(report_.notes.end(), walk.notes.begin(), walk.notes.end());
      std::ranges::copy_if(walk.visits, std::back_inserter(calls_.emplace_back()),
                           [](const Visit& visit) { return visit.step->is_local_call(); });
      visits_.push_back(std::move(walk.visits));
    }
    refuse_endless_recursion();
    if (!report_.problems.empty()) return std::move(report_);
    mark_open_recursion();
    count_steps();
    return std::move(report_);
  }

 private:
  using Visit = FlowWalk::Visit;
  using ByEndpoint = std::vector<double>;
  static constexpr double negligible = 1e-6;

  void summarize_outcomes() {
    const auto refuses = [](const Step& step) {
      return step.fail || step.is_conditional() || step.callee.may_refuse;
    };
    const auto responds = [](const Step& step) { return step.respond.has_value(); };
    for (std::size_t i = 0; i < count_; ++i) {
      FlowSummary& summary = parameters_.info[i].summary;
      const std::vector<Step>& steps = endpoints_[i].items;
      summary.always_refuses = !any_step(steps, responds) &&
                               FlowWalk(parameters_.call.deadlines).continuing(steps).max == 0;
      const bool own_waits = any_step(steps, waits);
      const bool own_refuses = any_step(steps, refuses);
      for (std::size_t caller = 0; caller < count_; ++caller) {
        if (!reached_[caller][i]) continue;
        parameters_.info[caller].summary.waits |= own_waits;
        parameters_.info[caller].summary.may_refuse |= own_refuses;
      }
    }
    for (NamedList<Step>& endpoint : endpoints_) {
      for_each_step(endpoint.items, [&](Step& step) {
        if (step.is_local_call()) step.callee = parameters_.info[step.endpoint].summary;
      });
    }
  }

  /// Repeats x[caller] = own[caller] + the sum of weight(caller, call) * x[callee], `levels` times.
  template <class Weight>
  ByEndpoint follow_calls(ByEndpoint x, const ByEndpoint& own, std::uint32_t levels,
                          const Weight& weight) const {
    constexpr double plenty = 1e30;
    for (std::uint32_t level = 0; level < levels; ++level) {
      ByEndpoint next = own;
      for (std::size_t i = 0; i < count_; ++i) {
        for (const Visit& call : calls_[i]) next[i] += weight(i, call) * x[call.step->endpoint];
        next[i] = std::min(next[i], plenty);
      }
      if (next == x) break;
      x = std::move(next);
    }
    return x;
  }

  bool is_recursive(std::size_t caller, const Visit& call) const {
    return reached_[call.step->endpoint][caller];
  }

  /// The mean number of recursive calls that a request makes at this depth.
  ByEndpoint calls_at(std::uint32_t depth, double Bounds::*bound) const {
    return follow_calls(ByEndpoint(count_, 1), ByEndpoint(count_, 0), depth,
                        [&](std::size_t caller, const Visit& call) {
                          return is_recursive(caller, call) ? call.runs.*bound : 0;
                        });
  }

  /// Recursion is endless if, whatever hits or fails, a deeper level has no fewer calls.
  void refuse_endless_recursion() {
    constexpr std::uint32_t depth = 240;  // a multiple of the lengths of short cycles
    const ByEndpoint shallow = calls_at(depth, &Bounds::min);
    const ByEndpoint deep = calls_at(2 * depth, &Bounds::min);
    for (std::size_t i = 0; i < count_; ++i) {
      if (deep[i] <= negligible || deep[i] < shallow[i] * (1 - 1e-9)) continue;
      const auto call = std::ranges::max_element(calls_[i], {}, [&](const Visit& each) {
        return is_recursive(i, each) ? each.runs.min : 0;
      });
      report_.problems.push_back(
          {call->step->place + "/call",
           fmt::format(R"(the endpoint "{}" calls itself for ever (lower the "probability" of )"
                       "the call, or move it under on_hit, on_miss or on_failure)",
                       endpoints_[i].name)});
      return;
    }
  }

  void mark_open_recursion() {
    const ByEndpoint deepest = calls_at(max_call_depth, &Bounds::max);
    for (std::size_t i = 0; i < count_; ++i) {
      for (const Visit& call : calls_[i]) {
        call.step->may_not_end = deepest[i] > negligible && is_recursive(i, call);
        parameters_.limits_recursion |= call.step->may_not_end;
      }
    }
  }

  /// The sum includes the steps of the endpoints that it calls, here and in other services.
  template <class Weight>
  ByEndpoint sum_steps(double FlowSummary::*of_callee, const Weight& weight) const {
    ByEndpoint own(count_);
    for (std::size_t i = 0; i < count_; ++i) {
      for (const Visit& visit : visits_[i]) {
        own[i] += weight(visit) * (1 + (visit.step->route ? visit.step->callee.*of_callee : 0));
      }
    }
    return follow_calls(own, own, max_call_depth,
                        [&](std::size_t, const Visit& call) { return weight(call); });
  }

  void count_steps() {
    const ByEndpoint all = sum_steps(&FlowSummary::steps, [](const Visit& visit) {
      return visit.step->may_not_end ? visit.runs.min : visit.runs.max;
    });
    const ByEndpoint instant = sum_steps(&FlowSummary::instant_steps, [](const Visit& visit) {
      return visit.paced ? 0 : visit.runs.min;
    });
    for (std::size_t i = 0; i < count_; ++i) {
      parameters_.info[i].summary.steps = all[i];
      parameters_.info[i].summary.instant_steps = instant[i];
    }
    const auto longest = std::ranges::max_element(all);
    if (*longest <= max_request_steps) return;
    report_.problems.push_back(
        {endpoints_[static_cast<std::size_t>(longest - all.begin())].place,
         fmt::format(R"(a request would run about {:.2g} steps, and the limit is 20 million )"
                     R"((lower "for_each" here or in the endpoints that it calls))",
                     *longest)});
  }

  Parameters& parameters_;
  std::vector<NamedList<Step>>& endpoints_;
  std::size_t count_;
  std::vector<std::vector<bool>> reached_;  ///< by caller, then by callee
  std::vector<std::vector<Visit>> visits_;  ///< by endpoint
  std::vector<std::vector<Visit>> calls_;   ///< the local calls among them
  FlowReport report_;
};

}  // namespace

FlowReport analyze_control_flow(Parameters& parameters) {
  return FlowAnalysis(parameters).analyze();
}

std::vector<bool> endpoints_reached(const Parameters& parameters, std::size_t from) {
  std::vector<bool> reached(parameters.endpoints.size(), false);
  std::vector<std::size_t> unvisited{from};
  while (!unvisited.empty()) {
    const std::size_t at = unvisited.back();
    unvisited.pop_back();
    if (reached[at]) continue;
    reached[at] = true;
    for_each_step(parameters.endpoints[at].items, [&](const Step& step) {
      if (step.is_local_call()) unvisited.push_back(step.endpoint);
    });
  }
  return reached;
}

}  // namespace faultline::application

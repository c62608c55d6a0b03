// What a search has found. Members are named as in capacity.json
// (docs/reference/tools/capacity.md).
#pragma once

#include "sim/experiment/capacity/search.hpp"

namespace faultline::capacity {

/// An objective, with its value at capacity, or else at the lowest load.
struct Standing {
  std::string text;
  Objective::Source source{};
  std::string metric, unit;
  Measured bound;
  ObjectiveValue value;
  bool met = false;
  FAULTLINE_FIELDS(text, source, metric, unit, bound, value, met)
};

/// The mean of the trials' limits. Its interval covers their spread and their brackets.
struct Capacity {
  struct Share {
    std::string name;
    std::optional<Measured> rate{}, sessions{};
    FAULTLINE_FIELDS(rate, sessions)
  };
  Measured value{}, low{}, high{}, trials{}, factor{};
  summary::Named<Share> workloads{};
  FAULTLINE_FIELDS(value, low, high, trials, factor, workloads)
};

/// A run of the first trial.
struct Point {
  struct Served {
    std::string name;
    Measured p50, p99, availability;
    FAULTLINE_FIELDS(p50, p99, availability)
  };
  double factor = 0, load = 0, goodput = 0, utilisation = 0;
  summary::Named<Served> workloads{};
  std::vector<ObjectiveValue> values{};  ///< by objective
  std::vector<std::size_t> missed{};     ///< their positions
  FAULTLINE_FIELDS(factor, load, goodput, utilisation, workloads, values, missed)
};

struct Cost {
  Measured monthly, per_million_requests;
  std::string currency;
  FAULTLINE_FIELDS(monthly, per_million_requests, currency)
};

enum class SearchEnd : std::uint8_t { found, at_least, none, incomplete };
constexpr auto names_of(SearchEnd) { return std::array{"found", "at_least", "none", "incomplete"}; }

struct SearchAnswer {
  struct Lag {
    std::string service;
    Measured load, growth;
    FAULTLINE_FIELDS(service, load, growth)
  };
  SearchEnd outcome{};
  std::size_t runs = 0;
  std::string phase;  ///< The curve and the bottlenecks are measured in this phase.
  std::optional<Capacity> capacity;
  std::optional<std::size_t> limited_by;  ///< the objective that the first trial misses first
  std::vector<Standing> objectives;
  std::vector<Objectives::SetAside> set_aside;
  std::vector<Point> curve;
  std::optional<Cost> cost;
  FAULTLINE_FIELDS(outcome, runs, phase, capacity, limited_by, objectives, set_aside, curve, cost)

  /// In the diagnosis of the first run that missed the objectives, with that run's load.
  std::optional<Limit> limit;
  /// One resource of each service and link at capacity: the limit, then the others in the order of
  /// saturation. A service that shares a saturated host does not appear again.
  std::vector<Limit> bottlenecks;
  std::optional<Lag> lag;  ///< at the lowest load above the capacity at which followers fall behind
  summary::Names no_cpu;   ///< services whose requests cost nothing
  bool is_idle = false;    ///< no resource is half busy where the objectives are first missed
  summary::Guesses guesses;  ///< These are all open guesses.
  summary::Names rests_on;   ///< those that decide the capacity
  /// "limit", "bottlenecks", "guesses" and "rests_on", with all keys that they have in result.json.
  Json recorded;
};

/// Precondition: the search has a bracket.
SearchAnswer answer_of(const LoadedScenario& scenario, const TrialLimits& found,
                       const Runner& runner);

}  // namespace faultline::capacity

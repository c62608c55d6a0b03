// What `resilience` finds out about a design. Members are named as in resilience.json
// (docs/reference/tools/resilience.md). sim/findings/resilience.hpp puts them into words.
#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/scenario/settings/resilience_settings.hpp"
#include "sim/summary/harms.hpp"

namespace faultline::resilience {

using summary::Measured, summary::Names;

inline double nines_of(double downtime) {
  constexpr double max_nines = 12;  // stands for no downtime at all, since JSON has no infinity
  return std::clamp(0 - std::log10(downtime / seconds_per_year), 0.0, max_nines);
}

/// What the diagnosis says about the worst episode of some failed requests.
struct ErrorCause {
  std::vector<summary::Cause> reasons;
  std::optional<summary::Limit> limit;
  std::optional<summary::Episode::Amplifier> amplifier;
  std::optional<summary::Event> ended_by;  ///< before the repair; `at` counts from the failure
  std::optional<summary::Delay> delay;
  FAULTLINE_FIELDS(reasons, limit, amplifier, ended_by, delay)
};

/// What a failure that requests survive does to a consumer.
struct ConsumerHarm {
  std::string consumer;
  bool stalls = false, falls_behind = false, gives_up = false;
  FAULTLINE_FIELDS(consumer, stalls, falls_behind, gives_up)

  bool operator==(const ConsumerHarm&) const = default;
};

struct ModeCause {
  ErrorCause errors;
  bool lasting = false;  ///< they go on until the repair
  Names wiped_out;       ///< services of which no node is left
  bool wipes_out_all = false, is_overlap = false, unrecovered = false;
  std::vector<ConsumerHarm> consumers;
  FAULTLINE_FIELDS(errors, lasting, wiped_out, wipes_out_all, is_overlap, unrecovered, consumers)
};

/// A failure mode, or an overlap of several.
struct Mode {
  struct Single {
    double outage, transient;
    std::size_t count;
    double mtbf, mttr;
    bool default_rate;
    double per_year;
    Names nodes{};
    Names targets{};  ///< See FailureMode::targets.
    FAULTLINE_FIELDS(outage, transient, count, mtbf, mttr, default_rate, per_year, nodes, targets)
  };
  std::string name, kind = "overlap";
  bool single_point_of_failure = false;
  double availability = 1, lasting_loss = 0, downtime = 0, share = 0;
  double lost_writes = 0, rolled_back_writes = 0, discarded_writes = 0;
  Names violated, rests_on;
  ModeCause cause;
  std::vector<summary::WorseHarm> harms;
  std::optional<Single> single;  ///< none for an overlap
  FAULTLINE_FIELDS(name, kind, single_point_of_failure, availability, lasting_loss, downtime, share,
                   lost_writes, rolled_back_writes, discarded_writes, violated, rests_on)
};

struct MonthlyCost {
  Measured monthly;
  std::string currency;
  FAULTLINE_FIELDS(monthly, currency)
};

struct Year {
  struct Downtime {
    double value, low, high, not_simulated;
    FAULTLINE_FIELDS(value, low, high, not_simulated)
  };
  struct WithoutFailures {
    Measured requests, failed, downtime;
    Names violated;
    ErrorCause cause;
    FAULTLINE_FIELDS(requests, failed, downtime, violated)
  };
  struct Drills {
    std::size_t runs;
    double hold;
    bool thinned;
    double window;
    std::vector<double> rates;
    double failed_without_failure;
    FAULTLINE_FIELDS(runs, thinned, window, rates, failed_without_failure)
  };
  struct Metrics {
    double nines, availability, downtime;
    std::size_t single_points_of_failure = 0;
    double lost_writes = 0;
    FAULTLINE_FIELDS(nines, availability, downtime, single_points_of_failure, lost_writes)
  };
  struct Judged {
    std::string text, metric;
    double value;
    bool met;
    FAULTLINE_FIELDS(text, value, met)
  };
  std::string scenario;
  std::uint64_t seed = 0;
  Downtime downtime{};
  WithoutFailures without_failures;
  std::vector<Mode> modes;  ///< single points of failure first; then by downtime, and lost data
  Names managed;
  std::optional<MonthlyCost> cost;
  Drills drills{};
  Metrics metrics{};
  std::vector<Judged> expectations;
  FAULTLINE_FIELDS(scenario, seed, downtime, without_failures, managed, cost, drills, metrics)

  // These members hold the assumptions.
  ResilienceSettings settings;
  summary::Guesses guesses;  ///< The estimate depends on these guesses.
  Names failover_assumptions;
  Measured missed_deadline;  ///< unknown if no answer came too late
  bool imported = false, has_cache = false;
  Names left_out;                                          ///< keys of the scenario
  std::size_t run_expectations = 0;                        ///< Only `run` checks these.
  std::vector<std::pair<std::string, double>> mean_rates;  ///< These workloads have a varying rate.
};

/// Ranks the modes that a survey of `scenario` has measured, and adds all that follows from them.
void complete(Year& year, const Scenario& scenario);

}  // namespace faultline::resilience

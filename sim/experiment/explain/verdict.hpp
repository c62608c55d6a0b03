// The reruns ranked, and what they say of the diagnosis (docs/reference/tools/explain.md).
#pragma once

#include "sim/experiment/explain/reruns.hpp"

namespace faultline::explain {

enum class Verdict : std::uint8_t {
  confirmed,
  not_confirmed,
  trigger_confirmed,
  not_tested,
  healthy
};
constexpr auto names_of(Verdict) {
  return std::array{"confirmed", "not_confirmed", "trigger_confirmed", "not_tested", "healthy"};
}

enum class Rating : std::uint8_t {
  removes,
  reduces,
  adds_nothing,
  no_effect,
  worsens,
  saves_writes,
  loses_writes,
  cures_other,
  leaves_other
};
constexpr auto names_of(Rating) {
  return std::array{"removes it",         "reduces it",         "adds nothing",
                    "no effect",          "worsens it",         "saves writes",
                    "still loses writes", "cures another harm", "leaves another harm"};
}

struct SideEffects {
  std::optional<Measured> slow_requests{};  ///< the latency that takes the place of errors
  std::optional<Measured> other_outage{};   ///< the length of one at another time
  std::vector<summary::WorseHarm> worse{};  ///< but for the cost
  Names risks{};                            ///< declared prices, which no run shows
  FAULTLINE_FIELDS(slow_requests, other_outage, worse, risks)

  std::size_t count() const {
    return worse.size() + (slow_requests ? 1 : 0) + (other_outage ? 1 : 0);
  }
};

/// A rerun, judged. One with an obstacle has only its `change`.
struct Attempt {
  /// Of the symptom, or of what a safeguard is to lower.
  struct Shift {
    std::string label, unit, count;
    Measured from, to;
    FAULTLINE_FIELDS(label, unit, count, from, to)
  };
  std::string change;
  const Rerun* rerun = nullptr;
  Rating outcome{};
  bool best = false, safeguard = false;
  bool omits = false;  ///< a workload or one of several faults
  Shift shift{};
  Measured cost_change{};
  std::string currency{};
  SideEffects price{};
  FAULTLINE_FIELDS(change, outcome, safeguard, omits, shift, cost_change, currency, price)
};

struct Answer {
  Verdict verdict{};
  std::vector<Attempt> remedies, no_help, triggers, not_tried;
  Measured starved;                     ///< single changes to suspects that got no run
  std::optional<Attempt> proof{};       ///< a change to a suspect that helps
  std::optional<Attempt> trigger{};     ///< a test of the trigger that helps
  std::optional<Attempt> competitor{};  ///< a workload without which the symptom is gone
};

/// The answer points into `evidence`. Precondition: that has a baseline.
Answer rank_reruns(const Outcomes& evidence);

}  // namespace faultline::explain

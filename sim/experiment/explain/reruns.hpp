// The runs that test a diagnosis: the scenario, then one change at a time, then combinations.
#pragma once

#include <deque>

#include "sim/experiment/explain/suspects.hpp"
#include "sim/experiment/jobs/jobs.hpp"
#include "sim/scenario/json/document.hpp"

namespace faultline::explain {

/// Effects are shares of the problem (effect_on()). One below `min_noise` never counts, and one
/// above `max_noise` always does. Between them, runs with other seeds decide.
inline constexpr double min_noise = 0.1;
inline constexpr double max_noise = 0.5;

/// What is clearly worse than in the original scenario, apart from the cost.
struct SideEffects {
  Measured slow_requests{};  ///< the latency that takes the place of errors
  Measured other_outage{};   ///< An outage at another time lasts this long.
  std::vector<summary::WorseHarm> worse{};
  Names risks{};    ///< declared prices, which no run shows
  Names stopped{};  ///< kinds of operation that were served in some phase, and no longer are
  FAULTLINE_FIELDS(slow_requests, other_outage, worse, risks, stopped)
};

struct Rerun {
  enum class Purpose : std::uint8_t {
    remedy,   ///< It begins with a possible cause from the diagnosis.
    control,  ///< It is a combination without that cause.
    trigger,
    safeguard  ///< a cure of lost writes, or of another count, beside the episode
  };

  Purpose purpose = Purpose::remedy;
  std::vector<Intervention> steps{};
  std::vector<Assignment> assignments{};  ///< They come from all steps.
  std::size_t depth = 1;                  ///< steps, counting those that repeat a subject
  std::string obstacle{};                 ///< why it was not run, or did not finish
  std::optional<Observation> observed{};  ///< unless there is an obstacle
  double effect = 0;
  bool starved = false;   ///< no run was left for it
  bool followed = false;  ///< It has been extended with the causes in its own diagnosis.
  std::string count{};    ///< A safeguard should lower this count. See Observation::count().

  // Set by rank_reruns(). The values are those of the problem, or of a safeguard's count.
  std::string change{}, outcome{}, label{}, unit{}, currency{};
  Measured from{}, to{}, cost_change{};
  SideEffects price{};
  FAULTLINE_FIELDS(change, outcome, label, unit, from, to, effect, cost_change, currency, price)

  bool is_safeguard() const { return purpose == Purpose::safeguard; }
  /// Whether the problem is gone, even if errors have only turned into latency.
  bool removes(double noise) const;
  /// Whether the problem is gone, and the episode with it.
  bool cures(double noise) const;
};

using Reruns = std::vector<const Rerun*>;

/// How the findings of a run rank its harms.
struct Triage {
  bool is_harmed = false;
  std::string service{}, metric{};  ///< They are set if lost data is the worst harm.
};

struct Outcomes {
  std::optional<Observation> baseline;  ///< It is set if the original run finished.
  Json result;                          ///< This is the baseline's result.
  Triage triage;
  std::optional<Concern> concern;  ///< unless the run is healthy
  std::deque<Rerun> reruns;
  std::optional<double> noise;  ///< if it was measured
  std::size_t runs = 0;
  bool out_of_runs = false;
  int status = exit_ok;

  // Set by rank_reruns().
  const char* verdict = "";
  Reruns remedies, no_help, triggers, not_tried;
  std::size_t best = 0;               ///< This many of the first remedies really differ.
  double starved = 0;                 ///< This many changes to possible causes got no run.
  const Rerun* proof = nullptr;       ///< This change to a possible cause helps.
  const Rerun* trigger = nullptr;     ///< a test of the trigger that helps
  const Rerun* competitor = nullptr;  ///< Without this workload, the problem is gone.

  /// An effect counts only above it.
  double level() const { return noise.value_or(min_noise); }
  /// Whether `rerun` does more than nothing, and more than each rerun that has a part of its steps.
  bool helps(const Rerun& rerun) const;
};

struct RerunOptions {
  std::size_t max_runs = 20;
  std::size_t jobs = 1;
  Triage (*triage)(const Summary&) = nullptr;
};

/// Paths in `document` are relative to `folder`. Precondition: it is a valid scenario.
Outcomes gather_evidence(const Document& document, const Registry& registry,
                         const std::string& folder, const RerunOptions& options,
                         Progress& progress);

/// Evaluates and ranks the reruns (verdict.cpp). Precondition: there is a baseline.
void rank_reruns(Outcomes& found);

}  // namespace faultline::explain

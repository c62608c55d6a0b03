// What `explain` keeps of a run: the problem during one episode, and what a remedy may harm.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"
#include "sim/summary/harms.hpp"

namespace faultline::explain {

using summary::Diagnosis, summary::Episode, summary::Limit, summary::Measured, summary::Names,
    summary::Summary;

/// The metric by which the run and all reruns are compared.
struct Indicator {
  /// The first four kinds measure an episode, and the others the whole run.
  enum class Kind : std::uint8_t { errors, latency, staleness, lag, loss, count };

  Kind kind{};
  std::string of{}, metric{}, label{}, unit = "none";
  Measured from{}, to{}, value{}, usual = 0;
  Names kinds{}, regions{};             ///< For latency, these select the affected requests.
  Measured failed{};                    ///< For latency, this share of the requests is left out.
  std::optional<Measured> min_value{};  ///< A mild problem matters only above this value.
  std::string count{};                  ///< the name of a count: "lost updates of users"
  bool is_harm = false;                 ///< Whether a count is worth a cure in its run.
  std::vector<std::vector<Measured>> series{};
  summary::Keyed<Measured> by_kind{};  ///< For errors, this is the availability by operation.
  FAULTLINE_FIELDS(kind, of, metric, label, unit, from, to, value, usual, kinds, regions, failed,
                   min_value, count, series, by_kind)
};

constexpr auto names_of(Indicator::Kind) {
  return std::array{"errors", "latency", "staleness", "lag", "loss", "count"};
}

/// A problem to be cured. Its episode is empty for a loss or a count.
struct Concern {
  Episode episode{};
  Indicator symptom{};
  std::optional<std::size_t> position{};  ///< The episode's index, if the diagnosis has it.
};

struct Observation {
  Summary run;
  Indicator symptom;
  summary::Harms harms;           ///< They cover the whole run, but medians precede any fault.
  std::vector<Indicator> counts;  ///< They cover the whole run.

  /// The empty name stands for all lost writes and records. A harm that the run lacks counts 0.
  const Indicator& count(const std::string& name) const;
  /// The episode that the run still has in place of the tested one; null if there is none.
  const Episode* remaining() const;
  bool meets_a_limit() const { return remaining() != nullptr && remaining()->limit; }
};

/// The position of the worst episode. Stale reads after a crash take the place of those that are
/// always there, since they show whether a replica catches up. Precondition: there is an episode.
std::size_t episode_to_test(const std::vector<Episode>& episodes);

/// Simulates `scenario`, in a child process, and returns its "result" and its "symptom". Without
/// `tested`, that is the symptom of episode_to_test().
Json observe(const Scenario& scenario, const std::optional<Indicator>& tested);
Observation read_observation(const Json& observed);

/// Why `after` cannot be compared with `before`; empty if it can.
std::string measurement_problem(const Indicator& before, const Indicator& after);

/// Returns the share of the problem that is gone in `after`, or a negative one if it has grown. If
/// one kind of operation clearly fails more often, that loss of availability is the effect. Not
/// finite if either has no value.
double effect_on(const Indicator& before, const Indicator& after);

}  // namespace faultline::explain

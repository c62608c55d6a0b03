// What went wrong in a run, and why. This is the only ranking: every screen tells harms in its
// order. docs/internals/summary.md has the rules.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/summary/harms.hpp"

namespace faultline::summary {

/// Harms are told in this order.
enum class HarmClass : std::uint8_t { loss, failures, wrong_answers, backlog, slowness };
constexpr auto names_of(HarmClass) {
  return std::array{"loss", "failures", "wrong_answers", "backlog", "slowness"};
}

/// A smaller share of stale reads gets no sentence of its own.
inline constexpr double min_told_staleness = 0.001;

/// A metric that any run can be asked for.
struct MetricRef {
  std::string of;  ///< It names a workload or a service, and is empty for the sum of all services.
  std::string path;
  std::string phase = "all";
  std::string kind{};    ///< The metric is of these requests only, unless this is empty.
  std::string region{};  ///< Likewise, it is of the clients in this region only.
  std::string tenant{};  ///< A metric of a tenant has no kind and no region.
  FAULTLINE_FIELDS(of, path, phase, kind, region, tenant)

  /// "availability" gives the share that was not served. A service that the run lacks counts zero.
  Measured value_in(const Summary& run) const;
  const Requests& requests_in(const Summary& run) const;
  /// Returns the same metric before the first fault.
  MetricRef before() const { return {of, path, "before", kind, region}; }
};

/// When a harm occurred, and whom it hit. An empty list stands for all.
struct Scope {
  Measured from{}, to{};
  bool ongoing = false;
  Names kinds{}, places{};
  FAULTLINE_FIELDS(from, to, ongoing, kinds, places)
};

/// A harm that a run has suffered.
struct RunHarm : Harm {
  HarmClass group{};
  Scope scope{};
  MetricRef quantity{};
  /// Its `reason` is that of a model, or "limit", "amplifier", "delay", "loss", "stale", "monitor",
  /// "conflict", "apply", one of latency_cause(), or "unknown".
  Cause cause{};
  bool is_trifle = false;
  bool is_usual = false;             ///< It was about as large before the first fault.
  const Episode* episode = nullptr;  ///< It points into the summary.
  FAULTLINE_FIELDS(group, value, scope, quantity, cause, is_trifle)
};

/// Returns the worst harm first. What the faults did comes before what is usual, and trifles last.
std::vector<RunHarm> harms_of(const Summary& run);

/// The causes of an episode's failures, or else its reasons. Reads and writes may have one reason
/// and two settings, which count as one cause.
std::vector<Cause> distinct_causes(const Episode& episode);
/// Whether those are the causes of failures. The stages of an outage are told in order of time.
bool is_told_by_failures(const Episode& episode);
/// Precondition: the episode has reasons.
Cause largest_cause(const Episode& episode);

/// Such an episode is no harm: the clients of a lost node only go to another zone, or it has only a
/// few of the requests of a phase that is slow throughout.
bool is_minor_slowness(const Episode& episode, const Summary& run);

/// The percentile that stands for an episode of slow requests: the lowest that doubled in its
/// phase, or else p99.
MetricRef risen_percentile(const Episode& episode, const Summary& run);

/// Why a store aborted requests, as a clause.
std::string abort_cause(const Summary& run, const std::string& service);

}  // namespace faultline::summary

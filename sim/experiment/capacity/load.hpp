// A scenario at a multiple of its own load. Unlike --scale (scale_load.hpp), this leaves keys and
// services as they are.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/json/document.hpp"
#include "sim/scenario/scenario.hpp"

namespace faultline::capacity {

/// The length of a run that is sized by its operations. Times are in seconds.
struct RunSize {
  double operations = 0;  ///< 0: the scenario's whole duration
  double min_length = 0;
  double idle = 0;  ///< before the load begins, for first elections
};

/// What is done to a workload, other than multiplying a steady load.
enum class Treatment : std::uint8_t { fixed, unlimited, sampled, peak_sessions, mean_load };

/// Multiplies the rates of open-loop workloads and the sessions of closed loops, and samples or
/// repeats the requests of traces. Workloads that only listen stay as they are.
class LoadedScenario {
 public:
  /// `base` was read from `document`, whose paths are relative to `folder`. `workloads` are those
  /// to multiply; empty: all. Throws BadInput.
  LoadedScenario(Document document, Scenario base, const Registry& registry, std::string folder,
                 const std::vector<std::string>& workloads);

  const Scenario& base() const { return base_; }
  /// The positions of the workloads that are multiplied.
  const std::vector<std::size_t>& varied() const { return varied_; }
  /// Runs at a higher load then end sooner. For steady arrivals, without faults or a warm-up.
  void shorten_runs() { short_runs_ = true; }
  /// `latency`: the longest at light load, which a shortened run must outlast. Throws BadInput.
  Scenario at(double factor, double latency = 0, const RunSize& size = {}) const;
  /// Whether load and services are constant, so that a short run represents a long one.
  bool is_stationary() const;
  /// The simulated requests a second of the varied open loops.
  double simulated_rate(double factor) const;
  /// The seconds that a run of this size measures; 0 if the whole duration is no longer.
  double length(double factor, const RunSize& size) const;
  /// Whether two factors give the same scenario, as they may where sessions are rounded.
  bool same(double factor, double other) const { return settings(factor) == settings(other); }
  /// The largest factor that a scenario can state.
  double max_factor() const;
  /// The mean requests a second of a workload while it is active, at full size. It is 0 for a
  /// closed loop, and for a workload that ends within the warm-up.
  double rate(std::size_t workload) const;
  /// Returns the sessions of a closed loop at full size, and 0 for any other workload.
  std::uint64_t sessions(std::size_t workload, double factor) const;
  bool has_short_runs() const { return short_runs_; }
  /// By the name of the workload.
  std::vector<std::pair<std::string, Treatment>> treatments() const;

 private:
  /// Values by JSON pointer.
  Json settings(double factor) const;
  /// Whether its warm-up is for the search to choose.
  bool is_steady_import() const;

  Document document_;
  Scenario base_;
  const Registry& registry_;
  std::string folder_;
  std::vector<std::size_t> varied_;
  bool short_runs_ = false;
};

/// The fraction of the full size that is simulated.
double simulated_fraction(const Scenario& scenario);

}  // namespace faultline::capacity

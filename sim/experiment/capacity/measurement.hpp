// One run of a capacity search, and the process pool that makes them.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "sim/experiment/capacity/load.hpp"
#include "sim/experiment/jobs/progress.hpp"
#include "sim/summary/summary.hpp"

namespace faultline::capacity {

using summary::Limit, summary::Measured;

struct LoadProbe {
  std::size_t trial = 1;  ///< counts from 1, as in seed_of_trial()
  double factor = 1;      ///< It multiplies the scenario's load.
};

struct Measurement : LoadProbe {
  /// Requests a second of the varied workloads: offered by open loops, reached by closed ones.
  double load = 0;
  /// Holds a part of result.json: the metrics, "expectations", "cost", "phases", and the diagnosis
  /// with its resources. Under a varying load, the resources are those at its peak.
  Json result;
  summary::Summary shown;  ///< This is the summary of `result`.
  double length = 0;       ///< the seconds measured, if the run was sized by operations

  /// The utilisation of the busiest resource. `with_queue` leaves out those that only refuse.
  double utilisation(const std::string& phase, bool with_queue = false) const;
};

/// The phase before the first fault, if every varied workload is active in it; else "all".
std::string normal_phase(const LoadedScenario& scenario, const Measurement& run);

/// A run did not finish; the reason has been reported.
struct Stopped {
  int status;
};

class Runner {
 public:
  Runner(const LoadedScenario& scenario, std::size_t jobs, Progress& progress)
      : scenario_(scenario), jobs_(jobs), progress_(progress) {}

  /// In the order of `probes`. Throws Stopped, and keeps the runs that have finished.
  std::vector<const Measurement*> measure(const std::vector<LoadProbe>& probes);
  const Measurement& measure_one(const LoadProbe& probe) { return *measure({probe}).front(); }
  /// The runs of a trial, by ascending load.
  std::vector<const Measurement*> of_trial(std::size_t trial) const;
  std::size_t simulated() const { return simulated_; }
  void skip_checks() { checks_ = false; }
  /// Applies to the runs from now on.
  void set_size(const RunSize& size) { size_ = size; }
  /// Drops the runs from `factor` up that are shorter than they would be now. Invalidates pointers
  /// to all runs.
  void forget_shorter(double factor);

 private:
  const Measurement* find(const LoadProbe& probe) const;
  void warn_of_size(const Scenario& run, double factor);
  void add(const LoadProbe& probe, Json result);

  const LoadedScenario& scenario_;
  std::size_t jobs_;
  Progress& progress_;
  RunSize size_;
  bool checks_ = true;
  std::deque<Measurement> done_;
  std::size_t simulated_ = 0;
  bool warned_of_size_ = false;
};

}  // namespace faultline::capacity

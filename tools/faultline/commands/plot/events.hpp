// What the nodes of a run do over time, in the format of probe.hpp.
#pragma once

#include <functional>

#include "sim/run/result/replica_views.hpp"

#include "tools/faultline/commands/plot/measures.hpp"

namespace faultline::plot {

/// The events that a metric counts; null if it is no counter.
const EventKind* counter_named(const Figures& figures, const std::string& metric);

/// Notes the counters and the traffic of every service at the end of each interval.
class CounterSampler {
 public:
  explicit CounterSampler(Run& run);
  CounterSampler(const CounterSampler&) = delete;
  CounterSampler& operator=(const CounterSampler&) = delete;

  /// Follows a measure that is_sampled, or the load by the shards or nodes that `series` asks for.
  Json over_time(const PlotMeasure& measure, const std::string& series) const;

 private:
  struct Totals {
    std::vector<std::uint64_t> counts;
    Recorder::Traffic traffic;
  };
  void sample();
  EventTally events_in(std::size_t service, std::size_t interval) const;

  const Run& run_;
  std::vector<std::vector<Totals>> totals_;  ///< by service, then by the start of each interval
};

/// Notes each change of a node's role or term.
class RoleSampler {
 public:
  RoleSampler(Run& run, const std::vector<std::string>& services);
  RoleSampler(const RoleSampler&) = delete;
  RoleSampler& operator=(const RoleSampler&) = delete;

  /// For each service: {of, nodes, rows: [{node, x, role, term}]}, with rows for its first nodes.
  const Json& parts() const { return parts_; }

 private:
  static void on_sample(void* sampler, std::uint64_t);

  Run& run_;
  std::vector<std::pair<const Service*, std::vector<ReplicaRole>>> latest_;
  Json parts_ = Json::array();
};

/// The seconds from the start of each fault that `counts` to the election that followed it, in each
/// replica group. It is -1 where the leader stepped down and got no successor.
std::vector<double> election_times(const Run& run, const std::string& service,
                                   const std::function<bool(Time)>& counts);

}  // namespace faultline::plot

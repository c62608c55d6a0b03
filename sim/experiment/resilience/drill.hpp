// A drill is one run in which components fail, stay down until the design has reached a steady
// state, and are repaired.
#pragma once

#include <utility>
#include <vector>

#include "sim/experiment/resilience/failure_modes.hpp"
#include "sim/experiment/resilience/year.hpp"

namespace faultline::resilience {

/// The instants of a drill, in seconds. A thinned drill has the full load only around the failure
/// and the repair, and in the window. In between, its rate falls as 1 / the time from those, which
/// measures outages of any length to the same relative precision.
struct Schedule {
  std::vector<double> rates;  ///< by workload: requests a second at full load
  double lead = 0;            ///< The failure begins after this time.
  double full_lead = 0;       ///< the last part of that, which has the full load
  double hold = 0;            ///< from the failure to the window, and from the repair to the end
  double window = 0;          ///< the steady state is measured in its second half
  double tail = 0;            ///< from the window to the repair, for its requests to end
  double resolution = 0;      ///< requests for each e-fold of time; 0 unless it is thinned
  bool autoscaled = false;
  std::vector<std::pair<double, double>> also_full{};  ///< These spans have the full load, too.

  double window_start() const { return lead + hold; }
  double window_end() const { return window_start() + window; }
  double repair() const { return window_end() + tail; }
  double end() const { return repair() + hold; }
};

/// The scenario's own run, after the system has started.
struct Baseline {
  Measured requests, failed;
  std::vector<Measured> rates;  ///< by workload
  std::optional<MonthlyCost> cost;
  Names violated;  ///< checks
  ErrorCause cause;
  Measured missed_deadline;  ///< unknown if no answer came too late
  FAULTLINE_FIELDS(requests, failed, rates, cost, violated, cause, missed_deadline)
};

/// What a drill shows. Its `requests` are those of the second half of the window, and its `cause`
/// explains the worst errors.
struct DrillResult : Baseline {
  /// A few requests, of which a `share` failed.
  struct Errors {
    Measured from, to, share;
    FAULTLINE_FIELDS(from, to, share)
  };
  struct Consumer {
    std::string name;
    Measured lag, dead_letters;
    Measured processed, answered;  ///< records and requests, during the failure if there is one
    FAULTLINE_FIELDS(lag, dead_letters, processed, answered)
  };
  bool backlog_grows = false;  ///< latency was still rising in the window
  Measured hold;
  std::vector<Errors> onset;  ///< in seconds after the failure
  Measured settled;           ///< the share that failed in the last third of the hold
  Measured after_repair;      ///< the seconds of full outage that the errors then amount to
  Measured unrecovered;       ///< the share that failed at the end
  /// Requests failed or were retried until so long after the failure, and after the repair. Each is
  /// unknown if they were not, or if no caller retries.
  Measured retried_after_failure, retried_after_repair;
  Measured lost_writes, rolled_back_writes, discarded_writes;  ///< at full load
  Measured max_lag;          ///< This is the maximum over all replicas.
  ErrorCause lasting_cause;  ///< It explains the errors in the window.
  summary::Named<Consumer> consumers;
  summary::Harms harms;
  NodeRoles roles;  ///< at the end
  FAULTLINE_FIELDS(requests, failed, violated, cause, missed_deadline, backlog_grows, hold, onset,
                   settled, after_repair, unrecovered, retried_after_failure, retried_after_repair,
                   lost_writes, rolled_back_writes, discarded_writes, max_lag, lasting_cause,
                   consumers, harms, roles)
};

Schedule schedule_for(const Scenario& scenario, const ResilienceSettings& settings,
                      const Baseline& baseline, bool full_load);

/// Moves the failure to when the replicas have fallen `lag` seconds behind, as they are in the
/// steady state. The writes that it can lose are sent at full load, as far as that is affordable.
void allow_for_lag(Schedule& schedule, double lag);

/// A retry storm needs the full load at the end of an outage, where a thinned drill has little.
/// This schedule has it there, and no window. There is none if the drill cannot have hidden a
/// storm.
std::optional<Schedule> storm_probe(Schedule schedule, const DrillResult& thinned);

// Each of these functions simulates, and so needs a process of its own.
Baseline observe_baseline(const Scenario& scenario);
DrillResult observe_drill(const Scenario& base, const Schedule& schedule, const Failures& failures,
                          double slow_factor);

/// The seconds of full outage that a drill's errors amount to before its steady state, beyond those
/// of that state. A repair after an exponential time with the mean `mttr` may cut them short.
double onset_loss(const DrillResult& observed, double mttr);

/// The longest timeout, interval or TTL of a service. Those above ten minutes are about retention
/// and housekeeping, and not about failover.
double longest_timer(const ServiceSettings& service, double max_timer = 600);

}  // namespace faultline::resilience

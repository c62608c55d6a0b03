// What a run or a set of trials showed. Members are named as in result.json, and every fact that
// follows from them is decided here, once. docs/internals/summary.md has the design.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/record/diagnosis.hpp"
#include "sim/run/metrics/same_outage.hpp"

namespace faultline::summary {

struct Bill {
  Measured monthly, per_million_requests, compute, storage, requests;
  Measured between_zones, between_regions, internet, stored_bytes, daily_growth_bytes;
  FAULTLINE_FIELDS(monthly, per_million_requests, compute, storage, requests, between_zones,
                   between_regions, internet, stored_bytes, daily_growth_bytes)
};

/// The outages of some requests. An empty `kind`, `region` or `side` stands for all.
struct OutageGroup {
  std::string kind{}, region{}, side{};
  Measured count{}, longest{}, total{}, longest_from{};
  bool ongoing = false;
  FAULTLINE_FIELDS(kind, region, side, count, longest, total, longest_from, ongoing)

  const std::string& place() const { return side.empty() ? region : side; }
  bool is_start_up() const { return faultline::is_start_up(longest_from, ongoing); }
};

using faultline::is_same_outage;

/// The requests of a workload in one phase, or those of one kind, region or side among them. That
/// is the scope of each number, and `operations` is its count of samples.
struct Requests {
  struct Latency {
    Measured mean, p50, p99, max;
    FAULTLINE_FIELDS(mean, p50, p99, max)
  };
  struct Staleness {
    Measured time_max;
    FAULTLINE_FIELDS(time_max)
  };
  struct Outages {
    /// `full` is the longest outage of all requests. A result from before 0.10 calls it `longest`.
    Measured longest, full;
    FAULTLINE_FIELDS(longest, full)

    Measured of_all() const { return full.known() ? full : longest; }
  };
  std::string name;
  Measured operations, ok, failed, unknown, availability, success_fraction, goodput, recovery_time;
  Measured stale_reads, stale_fraction, lost_updates, rolled_back_writes, discarded_writes;
  Measured in_flight_at_fault;
  Latency latency;
  Staleness staleness;
  Outages outage;
  Bill cost;
  Named<Requests> kinds, regions, sides, tenants;
  Keyed<Measured> numbers;  ///< all metrics by their paths, for tables that metrics.json declares
  FAULTLINE_FIELDS(operations, ok, failed, unknown, availability, success_fraction, goodput,
                   recovery_time, stale_reads, stale_fraction, lost_updates, rolled_back_writes,
                   discarded_writes, in_flight_at_fault, latency, staleness, outage, cost, kinds,
                   regions, sides, tenants)

  /// Whether more requests failed than lie above a percentile, such as "latency.p99".
  bool understates(const std::string& path) const;
  /// The region or side that was served least; all requests if none was served less.
  const Requests& least_served() const;
  /// The longest outage of all of them, and of each kind, region and side that had one.
  std::vector<OutageGroup> outage_groups() const;
};

/// The longest outage of any clients of a workload, apart from that of the start-up.
struct Outage {
  Measured length = 0;
  std::string kind;      ///< It is empty if the outage hit all kinds of operation.
  Names places;          ///< regions or sides; empty if it hit all
  std::string phase;     ///< that has the largest part of it
  Measured clients = 1;  ///< Those places sent this share of the requests.
  Measured keys = 1;     ///< This share of the keys was unavailable.
  FAULTLINE_FIELDS(length, kind, places, phase, clients, keys)
};

struct Workload {
  struct Recovery {
    std::string fault;
    Measured recovered_after;
    FAULTLINE_FIELDS(fault, recovered_after)
  };
  struct Hop {
    std::string service;
    Measured queue, network, work;
    FAULTLINE_FIELDS(service, queue, network, work)
  };
  struct Path {
    Measured total, client;
    std::vector<Hop> hops;
    FAULTLINE_FIELDS(total, client, hops)
  };
  struct Paths {
    Path p50, p99;
    FAULTLINE_FIELDS(p50, p99)
  };
  struct PathsOfPhase : Paths {
    Keyed<Paths> kinds;
    FAULTLINE_FIELDS(p50, p99, kinds)
  };
  struct Timeline {
    Names places;
    std::vector<Measured> served;
    FAULTLINE_FIELDS(places, served)
  };
  struct Intervals {
    Keyed<Measured> numbers;
    Keyed<std::string> why_none;  ///< It has the reason for each metric that has no interval.
    FAULTLINE_FIELDS()
  };
  std::string name, target;
  Named<Requests> phases;
  std::vector<OutageGroup> outages;  ///< with those of sides
  std::vector<Recovery> recoveries;
  std::vector<Timeline> timeline;
  Keyed<PathsOfPhase> latency_by_hop;
  Keyed<Intervals> intervals;  ///< The confidence intervals within one run are by phase.
  Measured ended_at, deadline;
  bool closed_loop = false;
  Names read_endpoints;
  Keyed<std::string> examples;  ///< It has a clause for each anomaly of its transactions.
  FAULTLINE_FIELDS(target, phases, outages, recoveries, timeline, latency_by_hop, intervals,
                   ended_at, deadline, closed_loop, read_endpoints, examples)

  const Requests& all() const { return phases["all"]; }
  const Requests& before() const { return phases["before"]; }
  /// The time before the first fault; the whole run if no request was sent then.
  const Requests& baseline() const { return before().operations > 0 ? before() : all(); }
  /// The phase with the lowest availability; the whole run if it has only one.
  const Requests& worst_phase() const;
  /// The phase with the largest share of stale reads; the whole run if faults hardly changed them.
  const Requests& stalest_phase() const;
  Outage longest_outage() const;
  /// Its length by the same rule, within one phase.
  Measured longest_outage_in(const std::string& phase) const;
};

struct ServicePhase {
  std::string name;
  Measured requests, request_rate, request_rate_max, lost_writes, rolled_back_writes;
  Measured discarded_writes, cpu_utilisation, thread_utilisation;
  Bill cost;
  Keyed<Measured> numbers;  ///< all metrics by their names, those that a model declares included
  FAULTLINE_FIELDS(requests, request_rate, request_rate_max, lost_writes, rolled_back_writes,
                   discarded_writes, cpu_utilisation, thread_utilisation, cost)
};

/// How a model declares one of its metrics.
struct MetricStyle {
  std::string name, type, unit, chart, better;
  bool headline = false;
  FAULTLINE_FIELDS(type, unit, chart, better, headline)
};

enum class Tone : std::uint8_t { plain, good, bad };
constexpr auto names_of(Tone) { return std::array{"plain", "good", "bad"}; }

/// A finding in a model's own words. "{metric}" in its text stands for that metric's value.
struct MonitorFinding {
  std::string text, metric;
  Tone tone{};
  bool caveat = false, rests_on_timeouts = false;
  Names quotes;               ///< the metrics that its text quotes
  Keyed<std::string> causes;  ///< why some of those metrics are high, as clauses
  FAULTLINE_FIELDS(text, metric, tone, caveat, rests_on_timeouts, quotes, causes)
};

/// The letters of PACELC. Each is "-" for neither, and empty if the run does not show it.
struct Pacelc {
  std::string name, partition, otherwise;
  std::string partition_by_abadi;  ///< where Abadi's definition differs from the measured letter
  bool sampled = false;
  Measured region_round_trip{};  ///< the shortest, if the store spans regions
  FAULTLINE_FIELDS(partition, otherwise, partition_by_abadi, sampled, region_round_trip)
};

struct ApplyBacklog {
  std::string node;
  Measured from, max_lag, apply_rate, write_rate, threads, caught_up;
  bool lacked_cpu = false;
  FAULTLINE_FIELDS(node, from, max_lag, apply_rate, write_rate, threads, caught_up, lacked_cpu)
};

struct FullCopy {
  std::string node;
  Measured from, bytes, length;
  bool was_empty = false;
  FAULTLINE_FIELDS(node, from, bytes, length, was_empty)
};

struct SlowFsync {
  Measured mean;
  bool blocks_reads = false;
  FAULTLINE_FIELDS(mean, blocks_reads)
};

struct Service {
  struct Guarantee {
    std::string name, measured, claimed;
    FAULTLINE_FIELDS(measured, claimed)
  };
  struct Part {
    std::string name, description;
    Keyed<Measured> at_end, peak;
    FAULTLINE_FIELDS(name, description, at_end, peak)
  };
  struct Healing {
    std::string fault;
    Measured diverged_keys, converged_after;
    FAULTLINE_FIELDS(fault, diverged_keys, converged_after)
  };
  struct Convergence {
    std::vector<Healing> after;
    Measured diverged_keys_at_end, not_measured;
    FAULTLINE_FIELDS(after, diverged_keys_at_end, not_measured)
  };
  struct Election {
    std::string node;
    Measured at;
  };
  std::string name, consumes, claims_caveat, guaranteed, not_guaranteed, record_loss_risk;
  Measured copies, stranded_writes, unacknowledged_writes_applied, dirty_reads, peak_request_rate;
  bool writes_untracked = false, embedded = false, keeps_siblings = false;
  Names upstream, notes, figures;
  Keyed<std::string> waits_for;  ///< by kind of operation
  Measured size;        ///< its nodes or hosts at the start; 0 if it is a part of another service
  Measured peak_nodes;  ///< An autoscaler or a change ordered up to this many.
  Pacelc claims;
  std::optional<Keyed<std::string>> risks;  ///< why its settings allow each anomaly
  Keyed<std::string> writes_lost_by;        ///< These faults lose writes, whatever `risks` says.
  Keyed<std::string> guarantee_assumes;     ///< These clauses are the conditions of `guaranteed`.
  Keyed<std::string> isolation;             ///< See Settlement.
  Named<MetricStyle> metrics;
  Named<ServicePhase> phases;
  Keyed<Names> understated_percentiles;
  std::optional<SlowFsync> slow_fsync;
  std::optional<ApplyBacklog> apply_backlog;
  std::optional<FullCopy> full_copy;
  std::vector<MonitorFinding> findings;
  Named<Guarantee> guarantees;
  std::optional<std::vector<Part>> parts;  ///< Only a service with a monitor has them.
  /// Those that it calls through a client library. The wait for them counts as its own work.
  Names untraced;
  std::optional<std::string> preset;  ///< empty if it has none; older results lack the key
  Keyed<std::string> assumes;         ///< by setting, a clause of its preset: "assuming that ..."
  std::string preset_assumes;         ///< the first of them, with its setting
  bool needs_no_cpu = false;          ///< it took requests, but used neither CPU time nor a thread
  std::string model;
  Names nodes, leader_regions;
  Measured hosts, members, initial_size, spare_nodes;
  Convergence convergence;
  Measured full_nodes;              ///< A scaled-down service would have this many at full size.
  std::vector<Election> elections;  ///< It is empty if the result omits any events.
  Names part_metrics;               ///< The metrics of its parts are in the order of the result.
  bool keeps_data = false;
  FAULTLINE_FIELDS(consumes, claims_caveat, guaranteed, not_guaranteed, record_loss_risk, copies,
                   stranded_writes, unacknowledged_writes_applied, dirty_reads, writes_untracked,
                   embedded, upstream, notes, figures, waits_for, claims, risks, metrics, phases,
                   understated_percentiles, slow_fsync, apply_backlog, full_copy, findings,
                   guarantees, parts, peak_request_rate, keeps_siblings, preset, assumes,
                   peak_nodes, writes_lost_by, guarantee_assumes, isolation, model, nodes,
                   leader_regions, hosts, members, initial_size, spare_nodes, convergence)

  const ServicePhase& all() const { return phases["all"]; }
  std::string risk(const std::string& anomaly) const { return risks ? (*risks)(anomaly) : ""; }
  /// Rates, latencies, gauges, then the rest.
  Names headline_metrics() const;
  /// The text of one of its findings, with the values of `phase`.
  std::string filled_in(const MonitorFinding& finding, const ServicePhase& phase) const;
};

enum class Verdict : std::uint8_t { unknown, valid, valid_in_sample, invalid };
constexpr auto names_of(Verdict) {
  return std::array{"unknown", "valid", "valid_in_sample", "invalid"};
}

struct Check {
  struct Witness {
    std::string explanation;
    FAULTLINE_FIELDS(explanation)
  };
  std::string name, reason;
  std::string checker;  ///< empty if it checked the whole run, and not one service
  std::string subject;  ///< the service that it checked
  std::string service;  ///< whose monitor made it; empty for a consistency model
  Verdict verdict{};    ///< Trials are invalid if any one was.
  Measured checked, violations;
  Measured invalid, held;             ///< So many trials violated it, and this share did not.
  Measured unknown, valid_in_sample;  ///< So many trials had these verdicts.
  std::vector<Witness> witness;
  Names anomalies;          ///< What broke an isolation level, such as "G2-item".
  bool guaranteed = false;  ///< It passed, and the settings guarantee that.
  FAULTLINE_FIELDS(reason, checker, subject, service, verdict, checked, violations, invalid, held,
                   unknown, valid_in_sample, witness, anomalies)

  bool passed() const { return verdict == Verdict::valid || verdict == Verdict::valid_in_sample; }
  bool violated() const { return verdict == Verdict::invalid; }
  /// Its name without " of SERVICE".
  std::string model() const { return checker.empty() ? name : checker; }
};

/// An entry of "bottlenecks": a resource, and the load at which it would saturate.
struct Busiest {
  std::string resource, of, calls, pool;
  Measured utilisation, on, out_of, load, saturates_at, from, to;
  Measured follow_up_reads;  ///< This rate is part of the goodput, but not of the load.
  bool saturated = false, waits_for_calls = false;
  Names shared_with, rests_on;
  Basis basis;           ///< derived
  bool resized = false;  ///< derived: some of its hosts had no node for a part of the time
  FAULTLINE_FIELDS(resource, of, calls, pool, utilisation, on, out_of, load, saturates_at, from, to,
                   saturated, waits_for_calls, shared_with, rests_on, basis, follow_up_reads)
};

struct TcpStall {
  std::string from, to;
  Measured healed, length;
  bool ongoing = false;
  FAULTLINE_FIELDS(from, to, healed, length, ongoing)
};

/// The course of some metrics in equal steps, by workload or service and by metric.
using Trends = Keyed<Keyed<std::vector<Measured>>>;

struct Summary {
  struct Phase {
    std::string name;
    Measured from, to;
    Names faults{};  ///< The labels of the faults that were in force.
    FAULTLINE_FIELDS(name, from, to, faults)
  };
  struct IdleFault {
    std::string label, text;
    FAULTLINE_FIELDS(label, text)
  };
  struct Partial {
    Measured stopped_at, planned_duration, in_flight;
    FAULTLINE_FIELDS(stopped_at, planned_duration, in_flight)
  };
  struct Extrapolation {
    Keyed<std::string> overloaded;  ///< by phase: what would saturate at full size
    FAULTLINE_FIELDS(overloaded)
  };
  struct Tcp {
    TcpStall longest_stall;
    Measured on_lossy_paths, overflows;
    FAULTLINE_FIELDS(longest_stall, on_lossy_paths, overflows)
  };
  struct Prices {
    std::string currency, prices, date;
    Measured storage_month;
    Measured steady_from, steady_to;  ///< The bill is that of a month like this time of the run.
    Measured one_off;                 ///< The rest of the run cost this much more, once.
    Keyed<std::string> hosts;         ///< by service
    Names notes, borrowed_prices, not_billed;
    FAULTLINE_FIELDS(currency, prices, date, storage_month, hosts, notes, borrowed_prices,
                     not_billed, steady_from, steady_to, one_off)
  };
  struct Resamples {
    Measured values;
    FAULTLINE_FIELDS(values)
  };
  Measured duration, warmup, trials;
  Resamples resamples;
  std::vector<Phase> phases;
  std::vector<Fault> faults;
  std::vector<IdleFault> idle_faults;
  Names faults_not_fired;
  std::optional<Partial> partial;
  Named<Workload> workloads;
  Named<Service> services;
  Named<Check> checks;     ///< the strongest first
  Named<Pacelc> measured;  ///< by service that keeps data
  Diagnosis diagnosis;
  Keyed<std::vector<Busiest>> bottlenecks;  ///< by phase, or "peak"; the busiest first
  Keyed<std::vector<Limit>> resources;      ///< by phase
  Extrapolation extrapolation;
  Tcp tcp;
  std::optional<Prices> cost;
  std::optional<Trends> trends;
  Guesses guesses;
  /// An imported scenario says for each service whether a failed call is a "miss" or an "error".
  Keyed<std::string> on_failure;
  FAULTLINE_FIELDS(duration, warmup, trials, resamples, phases, faults, idle_faults,
                   faults_not_fired, partial, workloads, services, checks, measured, diagnosis,
                   bottlenecks, resources, extrapolation, tcp, cost, trends)

  /// The sum of a metric of the whole run over all services. Lost and rolled-back writes include
  /// those that were never stored. It is unknown if no service counts that metric.
  Measured total(const std::string& metric) const;
  /// Returns nothing unless a request has waited for a row lock of the service.
  std::optional<LockHold> lock_hold(const std::string& service) const;
  /// The acknowledged writes and records that are known to be lost.
  double losses_found() const;
  /// The acknowledged writes that a cache or a queue lost before any store had them.
  double writes_never_stored() const;
  /// Counts the nodes of all services, each at its largest size.
  Measured nodes() const;
  /// Why the settings of some store allow the anomaly; empty if those of none do.
  std::string risk(const std::string& anomaly) const;
  /// The load at which the busiest resource saturates without faults, by the utilisation law, or
  /// the goodput if it is saturated. Unknown where that service is given no CPU time, or
  /// has a quota that its preset only assumes.
  Measured capacity() const;
  /// The longest outage of a workload, which may be that of some shards only.
  Outage longest_outage(const Workload& workload) const;
  /// Whether a fault took nodes away, and so put replication to the test.
  bool loses_nodes() const;
  /// The first fault that takes a whole zone or region; null if there is none.
  const Fault* site_loss() const;
  /// The time to recover from it. Infinite if clients did not recover while it lasted.
  Measured site_recovery(const Workload& workload) const;
  const std::string& baseline_phase() const { return workloads.front().baseline().name; }
  /// The whole run has the bill of its steady state. In older results it includes the faults.
  std::string billed_phase() const {
    return cost && cost->steady_to.known() ? "all" : baseline_phase();
  }
  /// Returns the bill of the whole design.
  const Bill& bill() const { return workloads.front().phases[billed_phase()].cost; }
  /// Without both, a check of consistency has nothing to find.
  bool has_reads_and_writes() const;
  /// Null if the service has none.
  const Check* strongest_check(const std::string& service) const;
  /// "CP" or "AP" if its one store was measured to be that; else empty.
  std::string cap_class() const;
  /// What the first store with an isolation level says of it (Settlement). Empty if there is none.
  std::string isolation(const std::string& key) const;
  const Check* isolation_check(const std::string& model) const;

  /// The episodes that lie mostly within a phase, or cover most of it; the worst first.
  std::vector<const Episode*> episodes_in(const std::string& phase) const;
  /// The worst of them that has a limit; null if there is none.
  const Episode* limited_episode(const std::string& phase) const;
  /// The limit of that episode, or else what was saturated throughout a phase without faults.
  std::optional<Limit> limit_in(const std::string& phase) const;
  /// Whose load is shown: the one with most of the worst limited episode, or else
  /// bottleneck_phase().
  std::string load_phase() const;
  /// The whole run if something was saturated throughout; else the longest phase in which something
  /// was; else the baseline, from which a projection is surest.
  std::string bottleneck_phase() const;
  /// Those whose requests cost nothing, so that a capacity may be too high.
  Names services_without_cpu() const;
  /// Returns what it assumes to call the resource with these guesses saturated, or not saturated.
  Basis basis_of(const Names& rests_on, bool saturated) const;
  /// Behind the worst episode, or else behind the busiest resource.
  Guesses leading_guesses() const;
};

}  // namespace faultline::summary

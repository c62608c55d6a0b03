// Listens to the nodes of a run and keeps what the metrics need: events, replica states, and
// samples of what nodes show of themselves.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "sim/engine/simulation.hpp"
#include "sim/model/observer.hpp"
#include "sim/model/service.hpp"
#include "sim/run/metrics/backlog_tracker.hpp"
#include "sim/run/metrics/charted_counters.hpp"
#include "sim/run/metrics/connection_use.hpp"
#include "sim/run/metrics/lag_sampler.hpp"
#include "sim/run/metrics/leader_tracker.hpp"
#include "sim/run/metrics/losses.hpp"
#include "sim/run/metrics/part_series.hpp"
#include "sim/run/metrics/reason_log.hpp"
#include "sim/run/metrics/replica_tracker.hpp"
#include "sim/run/metrics/resource_series.hpp"
#include "sim/run/metrics/series.hpp"
#include "sim/run/metrics/service_series.hpp"
#include "sim/run/metrics/service_tally.hpp"
#include "sim/run/metrics/usage.hpp"
#include "sim/run/result/service_usage.hpp"
#include "sim/scenario/fault/settings.hpp"

namespace faultline {

class FaultInjector;

struct NodeEvent {
  Time at{};
  EndpointId node{};
  EventKind kind;
  std::uint64_t number = 0;
};

class Recorder : public Observer {
 public:
  /// The earliest events are kept: so many of any kind, more of leadership, and always the first
  /// election of a node.
  static constexpr std::size_t most_events = 1000;
  static constexpr std::size_t max_leader_events = 100'000;

  Recorder(Simulation& simulation, std::vector<Service*> services, std::vector<Phase> phases,
           Duration interval, std::vector<double> load_factors);

  void event(Time at, EndpointId node, const EventKind& kind, std::uint64_t number) override;
  void holds(EndpointId node, Key key, Value value) override;
  void received(EndpointId node, Key key, Value value) override;
  void emptied(EndpointId node) override;
  void members_changed(EndpointId node) override;
  void restarts(EndpointId node) override;
  void restarted(EndpointId node) override;
  void moved(Key key, EndpointId node, CameAlong what) override;
  void cleared(Key key, Value value, EndpointId node) override;

  /// Schedules the samples: one every interval up to `end`, and one at every phase edge.
  void start(Time end);
  /// Before start(). `listener` is called at every phase edge.
  void listen_to_phases(std::function<void()> listener) { phase_listener_ = std::move(listener); }
  /// `listener` is called at the end of every interval, when that has been sampled.
  void listen_to_intervals(std::function<void()> listener) {
    interval_listener_ = std::move(listener);
  }
  /// After start().
  void watch_peak(LoadWindow peak) { service_usage_.watch(peak); }
  /// Clients of a workload, whose messages count as the service's own (their requests).
  void count_client(std::size_t service, std::size_t workload, const Endpoint& client);
  /// From now on: how long the service's diverged keys need to converge. The fault that has just
  /// ended.
  void watch_convergence(std::size_t fault);
  /// Before finish(), if the run was stopped: `phases` are the first phases, as far as they were
  /// run. What monitors conclude from the end of a run is left out.
  void stop(std::vector<Phase> phases);
  /// After the run: closes the last phase.
  void finish();
  /// Before the run: keeps what count_losses() needs.
  void watch_writes(const RunHistory& history, std::size_t max_in_memory);
  /// Undoes watch_writes().
  void ignore_writes();
  /// After finish(). `workloads`: those that write the service's data. Unless all do so `directly`,
  /// a write that no node ever had is not laid to the service. One that a failure has lost counts
  /// in the phase of the latest fault before that, any other where it was dropped.
  void count_losses(std::size_t service, std::span<const std::uint16_t> workloads, bool directly,
                    bool keeps_siblings, const std::vector<FaultSpan>& faults,
                    const FaultInjector& injector);

  struct Healing {
    std::size_t service = 0;
    std::size_t fault = 0;
    ReplicaLedger::Watch watch;
  };
  std::vector<Healing> healings() const;
  /// By service, then by phase; the last entry is the sum of the phases ("all").
  const std::vector<std::vector<ServiceTally>>& services() const { return tallies_; }
  /// After finish(), by service; empty of one without a monitor.
  const std::vector<MonitorReport>& reports() const { return reports_; }
  const Usage& usage() const { return usage_; }
  const ServiceUsage& service_usage() const { return service_usage_; }
  const ResourceSeries& resource_series() const { return resource_series_; }
  const ReasonLog& reason_log() const { return reason_log_; }
  /// By number of the service, and of the workload.
  const ConnectionUse& service_connections() const { return service_connections_; }
  const ConnectionUse& workload_connections() const { return workload_connections_; }
  /// Whether the service has leaders at all.
  bool led(std::size_t service) const { return leaders_[service].ever(); }
  const std::vector<NodeEvent>& events() const { return events_; }
  std::uint64_t events_dropped() const { return events_dropped_; }
  /// After count_losses(), without the writes that were lost during the warm-up.
  const Losses& losses(std::size_t service) const { return losses_[service]; }
  const LeaderTracker& leaders(std::size_t service) const { return leaders_[service]; }
  const BacklogTracker& backlogs(std::size_t service) const { return backlogs_[service]; }
  const Series& series() const { return series_; }
  const ReplicaTracker& replicas(std::size_t service) const { return replicas_[service]; }
  std::size_t service_of(EndpointId node) const { return places_[index_of(node)].service; }

  struct Traffic {
    std::uint64_t messages = 0;
    Bytes bytes = 0;
    std::vector<std::uint64_t> requests;  ///< by node
  };
  /// Since the start of the run.
  Traffic traffic(std::size_t service) const;

 private:
  struct Place {
    std::uint32_t service;
    std::uint32_t copy;
    std::uint32_t region;
  };
  /// Where the events of one unlisted kind of one service count during the current phase.
  struct Route {
    const EventKind* kind = nullptr;
    std::uint64_t* in_phase = nullptr;
    std::uint64_t* in_interval = nullptr;
    std::uint32_t position = 0;  ///< of the kind, among the service's
    bool adds = false;
    bool only_counts = false;  ///< it has no histogram and no reason, and is not counted by region
  };
  /// A direct-mapped cache, by the address of the kind.
  using Routes = std::array<Route, 256>;

  Route& route_of(std::uint32_t service, const EventKind& kind);
  void record_routed(Time at, EndpointId node, const Route& route, std::uint64_t number);
  void record_unrouted(Time at, EndpointId node, const EventKind& kind, std::uint64_t number);
  static void on_sample(void* recorder, std::uint64_t);
  static void on_phase_edge(void* recorder, std::uint64_t phase);
  void sample();
  void sample_levels(std::size_t service, std::optional<Time> interval);
  void sample_monitor(std::size_t service, Time interval);
  void sample_hosts();
  std::size_t nearest_phase(Time at) const;
  void count_unfinished(std::size_t service, const MonitorReport::Event& work, Time now,
                        bool still_waits);
  void count_lost_write(std::size_t service, const LostWrite& lost);
  void enter_phase(std::size_t phase);
  void start_lag_samplers();
  void account_leaderless(std::size_t service, Time now);
  void judge_detector(Place accuser, Time now, const EventKind& kind, std::uint64_t number);
  void settle_ledgers();
  ReplicaLedger& settled_ledger(EndpointId node);
  ServiceTally* current(std::size_t service);
  void add(Time at, std::string_view scope, const std::string& name, std::string_view metric,
           double value);

  Simulation& simulation_;
  std::vector<Service*> services_;
  std::vector<Phase> phases_;
  Duration interval_;
  Time end_{};
  std::size_t phase_;                     ///< the current one; phases_.size() outside all
  std::vector<Place> places_;             ///< by endpoint
  std::vector<ReplicaTracker> replicas_;  ///< by service
  std::vector<std::vector<const Endpoint*>> clients_;
  std::vector<Traffic> traffic_at_edge_;
  std::vector<LeaderTracker> leaders_;  ///< by service
  std::map<EndpointId, Time> noticed_;  ///< the latest crash of each node that somebody noticed
  std::vector<Figures> figures_;        ///< by service
  std::vector<std::vector<ServiceTally>> tallies_;
  std::vector<MonitorReport> reports_;
  std::vector<NodeEvent> events_;
  std::uint64_t events_dropped_ = 0;
  std::set<EndpointId> have_led_;
  std::vector<std::pair<std::size_t, std::size_t>>
      watches_;  ///< (watch number, fault), all services
  Series series_;
  std::vector<HostUsage> host_samples_;  ///< the latest of each
  Usage usage_;
  ResourceSeries resource_series_;
  ReasonLog reason_log_;
  ServiceUsage service_usage_;
  ConnectionUse service_connections_;
  ConnectionUse workload_connections_;
  std::function<void()> phase_listener_;
  std::function<void()> interval_listener_;
  bool stopped_ = false;
  std::vector<std::unique_ptr<WriteLedger>> write_ledgers_;  ///< by service; null without data
  std::vector<Losses> losses_;                               ///< by service
  std::vector<ChartedCounters> charted_;                     ///< by service
  std::vector<Routes> routes_;                               ///< by service
  std::vector<PartSeries> parts_;                            ///< by service
  std::vector<ServiceLoadSeries> loads_;                     ///< by service
  std::vector<LagSampler> lags_;                             ///< by service
  std::vector<BacklogTracker> backlogs_{services_.size()};   ///< by service
};

}  // namespace faultline

// Listens to the nodes of a run and keeps what the metrics need: events, replica states, and
// samples of what nodes show of themselves.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/core/flat_map.hpp"
#include "sim/engine/simulation.hpp"
#include "sim/model/observer.hpp"
#include "sim/model/service.hpp"
#include "sim/run/metrics/connection_use.hpp"
#include "sim/run/metrics/ledger.hpp"
#include "sim/run/metrics/lost_writes.hpp"
#include "sim/run/metrics/series.hpp"
#include "sim/run/metrics/usage.hpp"
#include "sim/run/result/service_usage.hpp"
#include "sim/scenario/fault/settings.hpp"

namespace faultline {

struct NodeEvent {
  Time at{};
  EndpointId node{};
  EventKind kind;
  std::uint64_t number = 0;
};

/// How well nodes tell the dead from the living (EventKind::member_suspected and the like). Who
/// stands still counts as neither.
struct Detection {
  std::uint64_t false_suspicions = 0;  ///< of nodes that were up
  std::uint64_t false_deaths = 0;      ///< how often a node held one for dead that was up
  std::uint64_t crashes = 0;           ///< that somebody has noticed
  Duration first_total{0};  ///< from each of these crashes to the first who held the node for dead
  Duration last{0};         ///< the longest from a crash to anybody who did

  void add(const Detection& other);
};

/// How often what a model counts has happened.
struct EventTally {
  explicit EventTally(const Figures& counted) : figures(&counted), counts(counted.kinds().size()) {}

  const Figures* figures;             ///< of the model
  std::vector<std::uint64_t> counts;  ///< of figures->kinds(): events, or the sum of their numbers

  /// Of a kind that the model counts.
  std::uint64_t count(const EventKind& kind) const { return counts.at(figures->position(kind)); }
  /// One of figures->ratios(); none if nothing has happened of which it could be a share.
  std::optional<double> ratio(std::string_view figure) const;
  void add(const EventTally& other);
};

/// A service's figures in one phase.
struct ServiceTally : EventTally {
  using EventTally::EventTally;

  /// Of the nodes in each region that has some, if the figures tell that.
  std::map<std::uint32_t, EventTally> regions;
  std::uint64_t messages = 0;
  Bytes bytes = 0;
  /// That each node took, whoever sent them; of a service in several copies, that each copy took.
  std::vector<std::uint64_t> requests;
  std::vector<std::uint64_t> by_node;  ///< the same, by node also where there are copies
  Duration leaderless{0};              ///< time in which some key had no leader
  double lag_total = 0;                ///< seconds, over lag_samples
  double lag_max = 0;
  std::uint64_t lag_samples = 0;
  ReplicaLedger::Divergence divergence;
  Detection detection;
};

class Recorder : public Observer {
 public:
  /// Leadership events are all kept; of the others this many, the earliest.
  static constexpr std::size_t most_events = 1000;

  Recorder(Simulation& simulation, std::vector<Service*> services, std::vector<Phase> phases,
           Duration interval);

  void event(Time at, EndpointId node, const EventKind& kind, std::uint64_t number) override;
  void holds(EndpointId node, Key key, Value value) override;
  void emptied(EndpointId node) override;
  void restarts(EndpointId node) override;
  void restarted(EndpointId node) override;
  void moved(Key key, EndpointId node, CameAlong what) override;
  void cleared(Key key, Value value, EndpointId node) override;

  /// Schedules the samples: one every interval up to `end`, and one at every phase edge.
  void start(Time end);
  /// Calls `progress` with the share of the run that is over, at every sample.
  void set_progress(std::function<void(double)> progress) { progress_ = std::move(progress); }
  /// Clients of a workload, whose messages count as the service's own (their requests).
  void count_client(std::size_t service, std::size_t workload, const Endpoint& client);
  /// From now on: how long the service's diverged keys need to converge. The fault that has just
  /// ended.
  void watch_convergence(std::size_t fault);
  /// After the run: closes the last phase.
  void finish();
  /// Before the run: keeps what count_lost_writes() needs.
  void watch_writes();
  /// After finish(): adds the writes that were lost with a node to those that models have counted,
  /// each in the phase of the latest fault before its loss.
  void count_lost_writes(const History& history, const std::vector<FaultSpan>& faults);

  struct Healing {
    std::size_t service = 0;
    std::size_t fault = 0;
    ReplicaLedger::Watch watch;
  };
  std::vector<Healing> healings() const;
  /// By service, then by phase; the last entry is the sum of the phases ("all").
  const std::vector<std::vector<ServiceTally>>& services() const { return tallies_; }
  const Usage& usage() const { return usage_; }
  const ServiceUsage& service_usage() const { return service_usage_; }
  /// By number of the service, and of the workload.
  const ConnectionUse& service_connections() const { return service_connections_; }
  const ConnectionUse& workload_connections() const { return workload_connections_; }
  /// Whether the service has leaders at all.
  bool led(std::size_t service) const { return leadership_[service].ever; }
  const std::vector<NodeEvent>& events() const { return events_; }
  std::uint64_t events_dropped() const { return events_dropped_; }
  const Series& series() const { return series_; }
  /// By copy of the service.
  const std::vector<ReplicaLedger>& ledgers(std::size_t service) const { return ledgers_[service]; }
  /// Which copy of a service a key has been moved to last; nothing if it never was.
  std::optional<std::uint32_t> moved_to(std::size_t service, Key key) const;
  /// Of which value a copy of a service has only the name left under a key; nil if of none.
  Value cleared_at(std::size_t service, std::uint32_t copy, Key key) const;
  std::size_t service_of(EndpointId node) const { return places_[index_of(node)].service; }

 private:
  struct Traffic {
    std::uint64_t messages = 0;
    Bytes bytes = 0;
    std::vector<std::uint64_t> requests;  ///< by node
  };
  struct Place {
    std::uint32_t service;
    std::uint32_t copy;
    std::uint32_t region;
  };
  /// Who leads a service, by their own words.
  struct Leadership {
    /// By number of the node. Those that hold the same keys have a leader together: all nodes of a
    /// copy, as a rule. Empty before anybody leads.
    std::vector<std::size_t> groups;
    std::vector<std::vector<EndpointId>> leaders;  ///< by group
    std::size_t without = 1;                       ///< groups that have none
    Time accounted{};  ///< up to when the time without a leader is counted
    bool ever = false;
  };
  static void on_sample(void* recorder, std::uint64_t);
  static void on_phase_edge(void* recorder, std::uint64_t phase);
  void sample();
  void sample_levels(std::size_t service, std::optional<Time> interval);
  void sample_hosts();
  void enter_phase(std::size_t phase);
  void account_leaderless(std::size_t service, Time now);
  void judge_detector(Place accuser, Time now, const EventKind& kind, std::uint64_t number);
  /// Tells a ledger what was reported since the last time.
  ReplicaLedger& settle(std::size_t service, std::uint32_t copy);
  void settle_ledgers();
  ReplicaLedger& settled_ledger(EndpointId node);
  static void divide(const Service& service, Leadership& leadership);
  void change_leaders(Place place, Time now, EndpointId node, bool leads);
  std::size_t diverged(std::size_t service) const;
  Traffic traffic(std::size_t service) const;
  ServiceTally* current(std::size_t service);
  void add(Time at, std::string_view scope, const std::string& name, std::string_view metric,
           double value);

  Simulation& simulation_;
  std::vector<Service*> services_;
  std::vector<Phase> phases_;
  Duration interval_;
  Time end_{};
  std::size_t phase_;          ///< the current one; phases_.size() outside all
  std::vector<Place> places_;  ///< by endpoint
  std::vector<std::vector<ReplicaLedger>> ledgers_;  ///< by service, by copy
  /// What the ledgers do not know yet.
  std::vector<std::vector<std::vector<ReplicaLedger::Report>>> reports_;
  std::vector<FlatMap<Key, std::uint32_t>>
      moved_;  ///< by service: keys, and the copies they went to
  std::vector<std::vector<const Endpoint*>> clients_;
  std::vector<Traffic> traffic_at_edge_;
  std::vector<Leadership> leadership_;
  std::map<EndpointId, Time> noticed_;  ///< the latest crash of each node that somebody noticed
  std::vector<Figures> figures_;        ///< by service
  std::vector<std::vector<ServiceTally>> tallies_;
  std::vector<NodeEvent> events_;
  std::uint64_t events_dropped_ = 0;
  std::vector<std::pair<std::size_t, std::size_t>>
      watches_;  ///< (watch number, fault), all services
  Series series_;
  std::vector<HostUsage> host_samples_;  ///< the latest of each
  Usage usage_;
  ServiceUsage service_usage_;
  ConnectionUse service_connections_;
  ConnectionUse workload_connections_;
  std::function<void(double)> progress_;
  std::vector<std::optional<LostWriteFinder>> lost_writes_;  ///< by service
  /// By service, by copy: under which keys only the name of a value is left over there.
  std::vector<std::vector<FlatMap<Key, Value>>> cleared_;
};

}  // namespace faultline

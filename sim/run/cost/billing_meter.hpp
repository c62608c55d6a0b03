// Meters what the services of a run are billed for: the time of hosts, traffic, requests and newly
// stored keys.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "sim/engine/traffic_meter.hpp"
#include "sim/run/diagnosis/charges.hpp"

namespace faultline {

/// What a service has taken since the start of the run. Bytes are those of the first value of each
/// key, on all its replicas.
struct RequestTotals {
  double reads = 0;  ///< in the units of its tariff, like the next
  double writes = 0;
  double written_bytes = 0;  ///< Each write counts once.
  double first_bytes = 0;    ///< Reads have found these in rows from before the run.
  double new_bytes = 0;      ///< These went to inserted keys, whose number has no bound.
  double bounded_bytes = 0;  ///< These went to keys that are drawn from a key space.
  double full_bytes = 0;     ///< what those would come to if all were written
};

/// What the nodes of one service used in one region. All but `requests` are bytes that they sent.
struct RegionalUse {
  double between_zones = 0;
  std::map<std::uint32_t, double> to_regions;
  double internet = 0;
  double sent = 0;
  double requests = 0;
};

/// What one service used between two readings.
struct BilledUse {
  double host_cost = 0;  ///< price per hour x seconds
  std::map<std::uint32_t, RegionalUse> regions;
  RequestTotals before;
  RequestTotals after;
  std::vector<std::uint64_t> counts;  ///< These are the events of its model, as in EventTally.
};

class BillingMeter {
 public:
  /// All four must outlive it. Precondition: the scenario has a pricing.
  BillingMeter(const Scenario& scenario, Simulation& simulation,
               const std::vector<std::unique_ptr<Service>>& services, const Recorder& recorder);
  ~BillingMeter();

  /// Takes a reading. The meter takes its own where the load changes and where a resharding ends.
  void read() { readings_.try_emplace(simulation_.queue().now(), totals()); }
  /// Returns the times from each reading to the next, within `time`.
  std::vector<TimeWindow> stretches(TimeWindow time) const;
  /// Returns the use of each service. Precondition: there are readings at both ends of `time`.
  std::vector<BilledUse> use(TimeWindow time) const;

 private:
  class RequestCounter;
  struct BilledNode {
    HostId host;
    std::size_t service;
    std::size_t number;
    bool answers_clients;
  };
  struct NodeTotals {
    Duration core_time;
    Bytes sent;
    std::uint64_t requests;
    TrafficMeter::Sent of_host;
  };
  struct Totals {
    std::vector<NodeTotals> nodes;  ///< as `nodes_`
    std::vector<RequestTotals> services;
    std::vector<std::vector<std::uint64_t>> counts;
  };

  std::vector<TrafficMeter::Party> parties() const;
  Totals totals() const;
  /// Takes a reading when a resharding has ended, beyond the `known` ones, and comes back later.
  static void watch_reshardings(void* meter, std::uint64_t known);
  /// Divides the cost of a host among its nodes, which are those from `begin` to before `end`.
  void split_host(std::size_t begin, std::size_t end, const Totals& from, const Totals& to,
                  std::vector<BilledUse>& uses) const;

  const Scenario& scenario_;
  Simulation& simulation_;
  const std::vector<std::unique_ptr<Service>>& services_;
  const Recorder& recorder_;
  TrafficMeter& traffic_;
  std::vector<std::unique_ptr<RequestCounter>> counters_;  ///< by service
  std::vector<BilledNode> nodes_;                          ///< by host
  std::map<Time, Totals> readings_;
};

}  // namespace faultline

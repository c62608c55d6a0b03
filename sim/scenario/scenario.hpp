// A scenario as read, checked and resolved: everything a run needs, in the simulator's own terms.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/consistency/check.hpp"
#include "sim/engine/topology.hpp"
#include "sim/scenario/fault/settings.hpp"
#include "sim/scenario/json/json.hpp"
#include "sim/scenario/service_settings.hpp"
#include "sim/scenario/settings/axis.hpp"
#include "sim/scenario/workload/settings.hpp"

namespace faultline {

/// A bound that a run must meet.
struct Expectation {
  std::string text;    ///< "latency.p99 of shoppers, before: below 120 ms"
  std::string metric;  ///< dotted path into a workload's or service's phase in result.json; or
  std::string check;   ///< the name of a check
  std::string of;      ///< a workload or service; empty: the only workload
  std::string phase = "all";
  std::optional<double> below;  ///< base units (seconds, fractions, counts)
  std::optional<double> above;
  std::string verdict = "valid";  ///< for a check
  StalenessBound staleness{};     ///< for the check bounded_staleness
};

enum class SweepPlanKind { grid, latin_hypercube, one_at_a_time };

/// Which of its parameters a sweep of the scenario varies, and how.
struct SweepSettings {
  std::vector<Axis> axes;
  SweepPlanKind plan = SweepPlanKind::grid;
  std::uint64_t points = 100;  ///< of a Latin hypercube
  std::uint64_t trials = 10;   ///< of each point
};

struct Pricing;
struct ScaledDown;

struct Scenario {
  std::string name;
  std::string description;
  std::uint64_t seed = 1;
  Duration duration = std::chrono::seconds(60);  ///< workloads ask until then
  Duration warmup{0};                            ///< metrics begin here
  /// The warm-up is not known: it is to be found before the run (experiment/trials/warmup.hpp).
  bool detect_warmup = false;
  Json warmup_detection;  ///< how it was found, for results; null if it was given
  /// How long the run goes on after the workloads have ended, so that what is in flight can arrive
  /// and replicas can converge.
  Duration settle = std::chrono::seconds(10);
  Duration interval{0};  ///< of the time series; a readable span near duration / 120 unless given
  Topology topology;
  std::shared_ptr<const Tenants> tenants;  ///< It is null unless a workload has tenants.
  /// The host from which a region's clients ask, by region, and then those of clients in other
  /// zones than a region's first. They are the last of topology.hosts.
  std::vector<HostId> client_hosts;
  std::vector<ServiceSettings> services;
  std::vector<WorkloadSettings> workloads;
  std::vector<FaultSettings> faults;
  std::vector<Expectation> expectations;
  std::optional<SweepSettings> sweep;
  std::map<std::string, std::string> files;  ///< that it reads: their paths, by what it calls them
  /// The scenario as run: the file with overrides applied and all defaults filled in.
  Json as_run;
  /// Null at full size. Otherwise only `as_run` describes the full size (scale_down.hpp).
  std::shared_ptr<const ScaledDown> scaled;
  /// Null unless the scenario asks for a bill (pricing.hpp).
  std::shared_ptr<const Pricing> pricing;
};

/// The position of the service that a workload asks.
std::uint32_t target_of(const Scenario& scenario, std::size_t workload);

std::optional<std::uint32_t> position_of_service(const Scenario& scenario, std::string_view name);

/// The positions of the workloads whose requests may reach a service, in ascending order.
std::vector<std::uint16_t> workloads_reaching(const Scenario& scenario, std::uint32_t service);

bool spans_regions(const Scenario& scenario, const ServiceSettings& service);

/// The position of the service whose data is seen by a workload, or by the clients of a service,
/// of this name. Nothing if there is no such name, or if nobody there keeps data.
std::optional<std::uint32_t> keeper_seen_by(const Scenario& scenario, const std::string& subject);

/// The services whose `check` is meant if it is expected of a workload or service of this name:
/// that service if it has such a registered checker, else all that are reached and do, else the
/// keeper.
std::vector<std::uint32_t> checked_services(const Scenario& scenario, const std::string& subject,
                                            std::string_view check);

}  // namespace faultline

// Faults as plain data: dated changes for the worse, and what they make of the run's phases.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "sim/core/distribution.hpp"
#include "sim/core/time.hpp"
#include "sim/engine/topology.hpp"
#include "sim/model/key_layout.hpp"
#include "sim/model/service.hpp"

namespace faultline {

/// A node of a service: the service's position in the scenario and the node's number.
struct NodeRef {
  std::uint32_t service = 0;
  std::uint32_t number = 0;
};

/// In the order in which the roles of one fault choose their nodes.
enum class Role : std::uint8_t { leader, follower, any };

/// A target that is resolved each time its fault fires: "etcd/leader", "shard.3/followers".
struct RoleTarget {
  std::uint32_t service = 0;
  std::optional<std::uint32_t> copy;  ///< none: the whole service
  Role role = Role::any;
  bool all = false;      ///< every node with the role, rather than one at random
  std::size_t side = 0;  ///< the group of a partition, or the end of a link
  /// The services whose nodes on the same host run in the process of the node with the role.
  std::vector<std::uint32_t> same_process{};
};

/// What the operator of a store is told to do (store_operator.hpp).
struct StoreOrder {
  StoreOperation::Kind kind = StoreOperation::Kind::replicas;
  std::size_t size = 0;
  Duration start_up{0};          ///< New hosts are ready after so long.
  std::string place{};           ///< The leaders are to be here.
  bool is_site = false;          ///< The place is a region or a zone.
  std::vector<bool> may_lead{};  ///< This says of each node whether it is there, and can lead.
};

/// Processes die; they restart when the fault ends. A host dies with all nodes on it.
struct CrashFault {
  std::vector<NodeRef> nodes;
  std::vector<HostId> hosts;
  DiskFate disk = DiskFate::kept;
  /// They know so long before, and tell whoever checks their health that they want no more requests
  /// (a planned stop, a virtual machine that is taken back).
  Duration notice{0};
  /// The hosts of the named nodes die too. Optional, so that scenarios as run omit it unless given.
  std::optional<bool> whole_host = std::nullopt;
};
/// Processes stand still (a stop-the-world pause, a stopped virtual machine) and go on as if
/// nothing was.
struct PauseFault {
  std::vector<NodeRef> nodes;
  std::vector<HostId> hosts;
};
/// Cores run at `factor` of their speed.
struct SlowFault {
  std::vector<HostId> hosts;
  double factor = 0.1;
};
/// Groups of hosts that cannot reach each other; hosts in no group reach all (a partial partition,
/// with a bridge). One-way: members of the first group cannot send to the others, but hear them.
struct PartitionFault {
  std::vector<std::vector<HostId>> groups;
  bool one_way = false;
};
/// Paths between two sets of hosts (both ways unless `one_way`) get worse.
struct LinkFault {
  std::vector<HostId> from;
  std::vector<HostId> to;
  bool one_way = false;
  double latency_factor = 1;
  Duration extra_latency{0};
  double loss = 0;
  double duplication = 0;
  double reordering = 0;
  double bandwidth_factor = 1;
};
/// Clocks jump by `step` and gain `drift` seconds per second while the fault lasts.
struct ClockFault {
  std::vector<HostId> hosts;
  Duration step{0};
  double drift = 0;
};
/// The disk runs at `factor` of its speed, or reports syncs that did not happen.
struct DiskFault {
  std::vector<HostId> hosts;
  double factor = 1;
  bool lose_syncs = false;
};
/// Requests to these nodes are delayed, or fail.
struct RequestFault {
  std::vector<NodeRef> nodes;
  Injection injection{};
  std::optional<std::uint32_t> caller{};  ///< only the requests of this service
};
/// Caches lose their entries.
struct FlushFault {
  std::vector<NodeRef> nodes;
};
/// One entry of the scenario's "changes". Its span lasts until its nodes are replaced.
struct Change {
  /// What is done to one service.
  struct Step {
    std::uint32_t service = 0;
    std::vector<std::pair<std::string, ParameterValue>> live{};  ///< see ParameterInfo::live
    std::optional<std::size_t> nodes{};
    std::optional<Deployment::Rollout> rollout{};
    Deployment::Pace pace{};
    std::optional<std::uint32_t> reshard_to{};  ///< shards, or the members of a ring
    std::optional<std::uint32_t> isolates{};    ///< This tenant gets the new shard.
    std::vector<StoreOrder> orders{};
  };
  std::vector<Step> steps;
  bool of_workloads = false;  ///< it changes some, too (WorkloadSettings::later)
  /// When it has no effect any more: it is rolled back or set again, or it only replaced nodes.
  Time undone = never;
};
using FaultKind = std::variant<CrashFault, PauseFault, SlowFault, PartitionFault, LinkFault,
                               ClockFault, DiskFault, RequestFault, FlushFault, Change>;

/// One entry of the scenario's "faults". It begins at `at` and lasts `length` (never ends without
/// one); with `every` it comes back; with `between_failures` and `to_repair` it comes at random
/// instants from the stream "fault/LABEL", between `at` and `until`.
struct FaultSettings {
  std::string label;  ///< for charts and phases: "partition", "crash store/1"; unique in a scenario
  std::string kind;  ///< the key that the scenario used: "partition", "crash", "region_outage", ...
  std::string what;  ///< whom it strikes, in words: "us-east-1 | eu-west-1"
  Time at{};
  std::optional<Duration> length;
  std::optional<Duration> every;
  std::optional<Distribution> between_failures;  ///< MTBF: from one repair to the next failure
  std::optional<Distribution> to_repair;         ///< MTTR
  Time until = never;
  FaultKind fault;
  std::vector<RoleTarget> roles = {};        ///< further targets, beside the fixed ones in `fault`
  std::optional<std::size_t> position = {};  ///< in the scenario's "faults", if it is written there
};

/// One stretch of a fault in the run.
struct FaultSpan {
  std::size_t fault = 0;  ///< index into the scenario's faults
  Time from{};
  Time to = never;
};

/// A stretch of the run between fault edges. Names: "before", "during LABEL", "after LABEL"; two
/// stretches of one name get a number: "during LABEL 2". See phases() in timeline.hpp.
struct Phase {
  std::string name;
  Time from{};
  Time to{};
  std::vector<std::size_t> active;  ///< faults that last through it
};

}  // namespace faultline

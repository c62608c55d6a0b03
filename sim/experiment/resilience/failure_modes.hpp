// What can fail in a design: its hosts by the services and roles on them, its zones, its regions
// and the links between them.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/scenario/settings/resilience_settings.hpp"

namespace faultline::resilience {

/// What a node does while nothing has failed.
enum class NodeRole : std::uint8_t { absent, leader, follower, active, idle };
constexpr auto names_of(NodeRole) {
  return std::array{"absent", "leader", "follower", "active", "idle"};
}
/// By service and node.
using NodeRoles = std::vector<std::vector<NodeRole>>;

/// One thing that fails, and is repaired, as a whole.
struct Component {
  FailureKind kind = FailureKind::crash;
  std::vector<HostId> hosts;
  std::vector<HostId> other_side{};  ///< Only a link has another side.
  std::string name{};                ///< "db/0", "us-east-1/a"
};

/// Components whose failures are alike. The first is simulated for all.
struct FailureMode {
  std::string name;  ///< "crash of db leader"
  FailureRate rate;
  std::vector<Component> components;
  /// Its zone, region or managed service, or the two sides of its link. Empty for a host.
  std::vector<std::string> targets{};

  FailureKind kind() const { return components.front().kind; }
};

/// Components that are down at the same time.
using Failures = std::vector<const Component*>;

/// What failures take away, up to symmetry: for each replica group that they hit, the sorted kinds
/// of the nodes that it loses. The groups are sorted too, the largest first.
using Footprint = std::vector<std::vector<std::uint32_t>>;
/// Whether `whole` takes away all that `part` does.
bool covers(const Footprint& whole, const Footprint& part);

/// Moves managed nodes off the hosts that they share, so that failures of those spare them.
void separate_managed_nodes(Scenario& scenario, const std::vector<bool>& managed);

class Design {
 public:
  /// `scenario` must outlive the design.
  Design(const Scenario& scenario, const ResilienceSettings& settings, std::vector<bool> managed,
         NodeRoles roles);

  const std::vector<FailureMode>& modes() const { return modes_; }
  Footprint footprint(const Failures& failures) const;
  /// The mode that a component of modes() belongs to.
  std::size_t mode_of(const Component* component) const;
  /// Equal for two components of a mode if they are in the same zone and replica groups.
  std::vector<std::size_t> relations_of(const Component& component) const;
  /// For each service, the crash of two hosts of one replica group, that of its leader first.
  std::vector<Failures> replica_pairs() const;
  /// The nodes that run on these hosts.
  std::vector<NodeRef> nodes_on(const std::vector<HostId>& hosts) const;
  /// The services, or replica groups, of which the failures leave no running node.
  std::vector<std::string> wiped_out(const Failures& failures) const;
  /// "db leader + db follower", "zone us-east-1/a + web"
  std::string name_of(const Failures& failures) const;

 private:
  const Host& host(HostId id) const { return scenario_.topology.hosts[index_of(id)]; }
  std::string tenants_of(HostId id) const;
  FailureRate crash_rate(HostId id) const;
  void add_hosts(FailureKind kind);
  void add_managed_services();
  void add_places();
  void add(std::string name, const FailureRate& rate, Component component,
           std::vector<std::string> targets = {});

  const Scenario& scenario_;
  const ResilienceSettings& settings_;
  std::vector<bool> managed_;
  NodeRoles roles_;
  std::vector<std::vector<NodeRef>> running_;  ///< by host
  std::vector<bool> fails_;                    ///< by host: it has, or may get, an unmanaged node
  std::vector<std::vector<std::uint32_t>> node_kinds_;  ///< Footprint uses these kinds.
  std::uint32_t kinds_ = 0;
  std::vector<FailureMode> modes_;
};

}  // namespace faultline::resilience

// Resolves the roles that a fault names ("etcd/leader") to the nodes that have them when it fires.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/core/random.hpp"
#include "sim/scenario/fault/settings.hpp"

namespace faultline {

/// Whether nodes of this model report a leader in Node::gauges(). Such a model keeps data and has
/// gauges even with default parameters, that is, not only for a storage engine.
bool has_leader(const Model& model);

/// A fault whose roles have been replaced by nodes and hosts.
struct ResolvedFault {
  FaultKind fault;
  std::vector<std::string> nodes;  ///< names of the nodes that had the roles
};

class RoleResolver {
 public:
  /// `services` are indexed by their position in the scenario and must outlive the resolver.
  RoleResolver(std::vector<Service*> services, std::span<const FaultSettings> faults);

  /// Records which nodes claim to lead. Call it before each change of the active faults: a deposed
  /// leader that is paused or cut off keeps its claim, and the more recent claim must win.
  void observe_leaders();

  /// Returns nothing if some role of the fault is vacant.
  std::optional<ResolvedFault> resolve(const FaultSettings& fault);

 private:
  /// The nodes that share a leader: a shard of a service, or one replica group within it.
  struct Group {
    std::uint32_t copy = 0;
    std::vector<std::uint32_t> nodes;
    bool had_leader = false;
  };
  struct Layout {
    std::vector<Group> groups;
    std::vector<bool> is_replica;           ///< by node; false for a view service or a spare
    std::vector<std::uint64_t> claim_seen;  ///< by node: first observation of its claim, or 0
  };
  struct Pick {
    NodeRef node;
    HostId host;
    const Group* group;
    std::size_t side;
  };

  static Layout layout_of(const Service& service);
  std::optional<std::uint32_t> leader_of(std::uint32_t service, const Group& group) const;
  std::vector<Pick> holders(const RoleTarget& target) const;
  std::optional<std::vector<Pick>> pick(const FaultSettings& fault);
  std::vector<HostId> fixed_hosts(const FaultKind& fault) const;
  void add_rest_of_process(const RoleTarget& target, std::vector<Pick>& picks) const;
  static void add_picks(FaultKind& fault, std::span<const Pick> picks);

  std::vector<Service*> services_;
  std::map<std::uint32_t, Layout> layouts_;      ///< It has the services that roles name.
  std::map<std::string, RandomStream> streams_;  ///< by label of the fault
  std::uint64_t observations_ = 0;
};

}  // namespace faultline

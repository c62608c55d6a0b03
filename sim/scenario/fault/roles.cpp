#include "sim/scenario/fault/roles.hpp"

#include <algorithm>
#include <utility>

#include "sim/core/cold_sort.hpp"
#include "sim/core/lists.hpp"
#include "sim/core/to_size.hpp"
#include "sim/model/key_layout.hpp"
#include "sim/scenario/fault/replica_groups.hpp"

namespace faultline {
namespace {

bool lists(const std::vector<HostId>& hosts, HostId host) {
  return std::ranges::contains(hosts, host);
}

/// Whether the node was no member at the start, and is one now.
bool is_added(const Service& service, std::uint32_t number) {
  return service.settings().members <= number % service.view().nodes.size() &&
         service.settings().members && service.state_of(number) == MemberState::member;
}

}  // namespace

bool has_leader(const Model& model) {
  return model.keeps_data() && model.has_gauges(model.make_parameters().get());
}

RoleResolver::RoleResolver(std::vector<Service*> services, std::span<const FaultSettings> faults)
    : services_(std::move(services)) {
  for (const FaultSettings& fault : faults) {
    for (const RoleTarget& target : fault.roles) {
      const Service& service = *services_[target.service];
      if (!layouts_.contains(target.service)) layouts_[target.service] = layout_of(service);
      streams_.try_emplace(fault.label, service.endpoint(0).world().seed,
                           "fault target/" + fault.label);
    }
  }
}

RoleResolver::Layout RoleResolver::layout_of(const Service& service) {
  ReplicaGroups found = replica_groups_of(service, has_leader(*service.settings().model));
  Layout layout{{}, std::move(found.is_replica), std::vector<std::uint64_t>(service.size())};
  for (std::vector<std::uint32_t>& nodes : found.groups) {
    const std::uint32_t copy = service.copy_of(nodes.front());
    layout.groups.push_back({copy, std::move(nodes)});
  }
  return layout;
}

void RoleResolver::observe_leaders() {
  ++observations_;
  for (auto& [service, layout] : layouts_) {
    for (Group& group : layout.groups) {
      for (const std::uint32_t number : group.nodes) {
        const Node* node = services_[service]->node(number);
        std::uint64_t& seen = layout.claim_seen[number];
        if (node == nullptr || !node->gauges().leads) {
          seen = 0;
        } else if (seen == 0) {
          seen = observations_;
          group.had_leader = true;
        }
      }
    }
  }
}

std::optional<std::uint32_t> RoleResolver::leader_of(std::uint32_t service,
                                                     const Group& group) const {
  const std::vector<std::uint64_t>& seen = layouts_.at(service).claim_seen;
  const auto newest = std::max_element(group.nodes.begin(), group.nodes.end(),
                                       [&](auto a, auto b) { return seen[a] < seen[b]; });
  return seen[*newest] > 0 ? std::optional(*newest) : std::nullopt;
}

std::vector<RoleResolver::Pick> RoleResolver::holders(const RoleTarget& target) const {
  const Service& service = *services_[target.service];
  const Layout& layout = layouts_.at(target.service);
  std::vector<Pick> found;
  for (const Group& group : layout.groups) {
    if (target.copy && *target.copy != group.copy) continue;
    const bool has_keys = !service.view().initial_size ||
                          std::ranges::binary_search(service.view().layout->owners, group.copy);
    if (!target.copy && !target.all && !has_keys) continue;
    // Before the first election any node may still become the leader.
    if (target.role != Role::any && !group.had_leader) {
      if (target.all) return {};
      continue;
    }
    const auto leader = leader_of(target.service, group);
    for (const std::uint32_t number : group.nodes) {
      const bool running = service.up(number) && !service.endpoint(number).paused();
      bool holds = target.all || running;
      if (target.role == Role::leader) holds = number == leader;
      if (target.role == Role::follower)
        holds &= number != leader && (layout.is_replica[number] || is_added(service, number));
      if (!holds) continue;
      found.push_back(
          {{target.service, number}, service.settings().hosts[number], &group, target.side});
    }
  }
  return found;
}

/// The hosts that the fault names directly, or by a node's number.
std::vector<HostId> RoleResolver::fixed_hosts(const FaultKind& fault) const {
  std::vector<HostId> hosts;
  const auto add = [&](const std::vector<HostId>& more) {
    hosts.insert(hosts.end(), more.begin(), more.end());
  };
  std::visit(
      [&](const auto& kind) {
        if constexpr (requires { kind.groups; }) {
          for (const auto& group : kind.groups) add(group);
        } else if constexpr (requires { kind.from; }) {
          add(kind.from);
          add(kind.to);
        } else if constexpr (requires { kind.hosts; }) {
          add(kind.hosts);
        }
        if constexpr (requires { kind.nodes; }) {
          for (const NodeRef node : kind.nodes) {
            hosts.push_back(services_[node.service]->settings().hosts[node.number]);
          }
        }
      },
      fault);
  return hosts;
}

/// Adds the other nodes in the process of the last pick.
void RoleResolver::add_rest_of_process(const RoleTarget& target, std::vector<Pick>& picks) const {
  const Pick holder = picks.back();
  for (const std::uint32_t service : target.same_process) {
    const std::vector<HostId>& hosts = services_[service]->settings().hosts;
    for (std::uint32_t number = 0; number < hosts.size(); ++number) {
      if (hosts[number] == holder.host &&
          (service != target.service || number != holder.node.number))
        picks.push_back({{service, number}, holder.host, nullptr, holder.side});
    }
  }
}

/// No node is picked twice, so the most specific roles choose first.
std::optional<std::vector<RoleResolver::Pick>> RoleResolver::pick(const FaultSettings& fault) {
  std::vector<RoleTarget> targets = fault.roles;
  cold_sort(targets, [](const RoleTarget& a, const RoleTarget& b) {
    return std::pair(a.role, a.all) < std::pair(b.role, b.all);
  });
  const std::vector<HostId> fixed = fixed_hosts(fault.fault);
  std::vector<Pick> picks;
  const auto picked = [&](auto matches) {
    return std::any_of(picks.begin(), picks.end(), matches);
  };
  for (const RoleTarget& target : targets) {
    std::vector<Pick> candidates = holders(target);
    std::erase_if(candidates, [&](const Pick& candidate) {
      return picked([&](const Pick& pick) {
        return pick.node.service == target.service && pick.node.number == candidate.node.number;
      });
    });
    if (candidates.empty()) return std::nullopt;
    if (target.all) {
      picks.insert(picks.end(), candidates.begin(), candidates.end());
      continue;
    }
    if (target.role == Role::follower) {  // "shard/leader" and "shard/follower" mean one shard
      prefer(candidates, [&](const Pick& candidate) {
        return picked([&](const Pick& pick) { return pick.group == candidate.group; });
      });
    }
    if (target.role != Role::leader) {
      prefer(candidates, [&](const Pick& candidate) { return !lists(fixed, candidate.host); });
    }
    picks.push_back(candidates[to_size(streams_.at(fault.label).below(candidates.size()))]);
    add_rest_of_process(target, picks);
  }
  return picks;
}

void RoleResolver::add_picks(FaultKind& fault, std::span<const Pick> picks) {
  std::vector<HostId> placed;
  for (const Pick& pick : picks) {
    std::visit(
        [&]<class Kind>(Kind& kind) {
          if constexpr (std::is_same_v<Kind, PartitionFault>) {
            // A host is on one side only: that of its most specific role, not that of its region.
            if (lists(placed, pick.host)) return;
            for (auto& group : kind.groups) std::erase(group, pick.host);
            kind.groups[pick.side].push_back(pick.host);
          } else if constexpr (std::is_same_v<Kind, LinkFault>) {
            if (!lists(placed, pick.host)) {
              std::erase(pick.side == 0 ? kind.to : kind.from, pick.host);
            }
            add_once(pick.side == 0 ? kind.from : kind.to, pick.host);
          } else if constexpr (std::is_same_v<Kind, CrashFault>) {
            kind.nodes.push_back(pick.node);
            if (kind.whole_host.value_or(false)) add_once(kind.hosts, pick.host);
          } else if constexpr (requires { kind.nodes; }) {
            kind.nodes.push_back(pick.node);
          } else if constexpr (requires { kind.hosts; }) {
            add_once(kind.hosts, pick.host);
          }
        },
        fault);
    placed.push_back(pick.host);
  }
}

std::optional<ResolvedFault> RoleResolver::resolve(const FaultSettings& fault) {
  observe_leaders();
  const auto picks = pick(fault);
  if (!picks) return std::nullopt;
  ResolvedFault resolved{fault.fault, {}};
  add_picks(resolved.fault, *picks);
  for (const Pick& each : *picks) {
    resolved.nodes.push_back(services_[each.node.service]->endpoint(each.node.number).name());
  }
  return resolved;
}

}  // namespace faultline

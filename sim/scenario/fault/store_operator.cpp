#include "sim/scenario/fault/store_operator.hpp"

#include <algorithm>
#include <chrono>
#include <span>
#include <tuple>
#include <utility>

#include "sim/scenario/fault/replica_plan.hpp"

namespace faultline {
namespace {

constexpr Duration operator_poll = std::chrono::milliseconds(20);
/// Clients have so long to finish their requests at a node that leaves, and to go elsewhere.
constexpr Duration leaving_notice = std::chrono::seconds(1);
/// A switchover that has left a group without a leader for so long is completed by force.
constexpr Duration switchover_timeout = std::chrono::seconds(5);

}  // namespace

StoreOperator::StoreOperator(Service& service)
    : service_(service), operations_(service.view().layout->operations) {
  for (std::uint32_t copy = 0; copy < service.copies(); ++copy) {
    groups_.push_back({copy});
    for (std::uint32_t number = 0; number < service.view().nodes.size(); ++number) {
      const bool is_member = service.view(copy).roster.serves(number);
      nodes_on_[host(groups_.back(), number)] += is_member ? 1 : 0;
      if (is_member) service.view().layout->stays.push_back({node(groups_.back(), number)});
    }
  }
  for (const auto& [each, nodes] : nodes_on_) {
    if (nodes == 0) service.deployment().use_host(each, false);
  }
}

void StoreOperator::carry_out(const StoreOrder& order) {
  if (order.kind == StoreOperation::Kind::leader) {
    move_leaders(order);
  } else {
    resize(order);
  }
  if (!std::exchange(polls_, true)) service_.world().queue.after(Duration{1}, on_poll, this, 0);
}

void StoreOperator::resize(const StoreOrder& order) {
  std::vector<std::uint32_t> leaders;
  leaders.reserve(groups_.size());
  for (const Group& group : groups_)
    leaders.push_back(
        leader_of(group).value_or(service_.view(group.copy).roster.leader.value_or(0)));
  ReplicaPlan plan(service_, std::move(leaders));
  const bool of_hosts = order.kind == StoreOperation::Kind::hosts;
  StoreOperation operation{order.kind, now()};
  std::set<HostId> serving;
  for (const Group& group : std::span(groups_).first(of_hosts ? groups_.size() : 1)) {
    for (const std::uint32_t number : plan.members(group.copy)) {
      if (service_.view(group.copy).roster.serves(number)) serving.insert(host(group, number));
    }
  }
  operation.before = serving.size();
  operation.after = order.size;
  if (of_hosts) {
    plan.set_hosts(order.size);
  } else {
    plan.set_replicas(order.size);
  }
  for (Group& group : groups_) {
    group.members = plan.members(group.copy);
    const Roster& roster = service_.view(group.copy).roster;
    for (const std::uint32_t number : plan.members(group.copy)) {
      if (roster[number] == MemberState::leaving) set_state(group, number, MemberState::member);
      operation.planned_copies += roster.is_member(number) ? 0 : 1;
    }
    operation.replicas += plan.members(group.copy).size();
    if (of_hosts && !group.move) group.successors = {plan.leader(group.copy)};
  }
  const std::set<HostId> staying = plan.hosts();
  for (const auto& [each, nodes] : nodes_on_)
    service_.deployment().register_host(each, staying.contains(each));
  hosts_ready_ = now() + order.start_up;
  std::tie(operation.fullest, operation.fullest_share) = plan.lone_host();
  if (resizing_) operations_[*resizing_].superseded = now();
  resizing_ = operations_.size();
  operations_.push_back(std::move(operation));
}

void StoreOperator::move_leaders(const StoreOrder& order) {
  std::map<std::uint32_t, std::set<std::uint32_t>> named;
  std::set<std::uint32_t> with_replica;
  for (const Group& group : groups_) {
    for (std::uint32_t number = 0; number < service_.view().nodes.size(); ++number) {
      if (!order.may_lead[node(group, number)]) continue;
      named[group.copy].insert(number);
      if (group.members ? group.members->contains(number)
                        : service_.view(group.copy).roster.serves(number))
        with_replica.insert(group.copy);
    }
  }
  for (auto& [copy, successors] : named) {
    // A host takes over only the shards that have a replica on it, or are about to get one.
    if (!order.is_site && !with_replica.empty() && !with_replica.contains(copy)) continue;
    Group& group = groups_[copy];
    if (group.move) operations_[*group.move].superseded = now();
    group.successors = std::move(successors);
    group.move = operations_.size();
    group.is_promoting = false;
    group.predecessor.reset();
  }
  operations_.push_back({.kind = order.kind, .at = now(), .place = order.place});
}

void StoreOperator::on_poll(void* target, std::uint64_t) {
  auto& self = *static_cast<StoreOperator*>(target);
  bool resizes = false;
  bool moves = false;
  for (Group& group : self.groups_) {
    if (!group.successors.empty()) self.pursue_leader(group);
    if (group.members) self.pursue_members(group);
    resizes = resizes || group.members || (!group.successors.empty() && !group.move);
    moves = moves || group.move;
  }
  if (!resizes && self.resizing_) self.operations_[*self.resizing_].ended = self.now();
  if (!resizes) self.resizing_.reset();
  self.polls_ = resizes || moves;
  if (self.polls_) self.service_.world().queue.after(operator_poll, on_poll, target, 0);
}

void StoreOperator::end_move(Group& group) {
  group.successors.clear();
  group.predecessor.reset();
  const auto move = std::exchange(group.move, std::nullopt);
  if (!move) return;
  StoreOperation& operation = operations_[*move];
  if (std::exchange(group.is_promoting, false))
    operation.promoted = service_.roster(group.copy).has_promoted = true;
  if (operation.superseded == never && !std::ranges::contains(groups_, move, &Group::move))
    operation.ended = now();
}

void StoreOperator::pursue_leader(Group& group) {
  Roster& roster = service_.roster(group.copy);
  const auto leader = leader_of(group);
  const bool has_arrived = leader && group.successors.contains(*leader);
  const bool is_begun = group.predecessor && roster.leader &&
                        running(group, *roster.leader) != nullptr && roster.serves(*roster.leader);
  const auto successor = is_begun ? roster.leader : best_of(group, group.successors);
  const auto next = has_arrived ? leader : successor;
  if (next && std::exchange(roster.leader, next) != next) service_.reconfigure(group.copy);
  // The balancing of hosts does not wait for a member that is down.
  if (has_arrived || (!next && !group.move && !group.members)) return end_move(group);
  // A new leader would begin the copy to a joining node again.
  if (!next || (!group.move && std::ranges::contains(roster.states, MemberState::joining))) return;
  if (leader && are_connected(group, *leader, *next)) {
    if (group.move && !group.predecessor) ++operations_[*group.move].switchovers;
    group.predecessor = leader;
    group.is_promoting = false;
    group.led_at = now();
    return running(group, *leader)->hand_over_to(*next);
  }
  const bool is_handing_over = group.predecessor && running(group, *group.predecessor) != nullptr &&
                               are_connected(group, *group.predecessor, *next);
  Operable& replica = *running(group, *next);
  if (!group.move || replica.leading_term() ||
      (is_handing_over && now() < group.led_at + switchover_timeout))
    return;
  const bool is_accepted = replica.promote();
  group.is_promoting = is_accepted && !is_handing_over;
  operations_[*group.move].needed_majority |= !is_accepted && !is_handing_over;
}

/// One node changes at a time. Nodes that are down leave first, since a larger group needs a larger
/// majority. Other nodes leave last, so that their successors are there.
void StoreOperator::pursue_members(Group& group) {
  const Roster& roster = service_.view(group.copy).roster;
  std::optional<std::tuple<bool, bool, bool, std::uint32_t>> next;
  for (std::uint32_t number = 0; number < roster.states.size(); ++number) {
    const bool is_wanted = group.members && group.members->contains(number);
    if (roster[number] == (is_wanted ? MemberState::member : MemberState::absent)) continue;
    const bool is_dead = service_.has_crashed(node(group, number));
    const bool is_begun = roster[number] != MemberState::absent && !roster.serves(number);
    const std::tuple step(!is_begun, is_wanted || !is_dead, !is_wanted, number);
    next = std::min(next.value_or(step), step);
  }
  const auto leader = leader_of(group);
  if (!next) return group.members.reset();
  if (!leader || !group.members) return;
  const std::uint32_t number = std::get<3>(*next);
  if (group.members->contains(number)) return add(group, *leader, number);
  remove(group, *leader, number);
}

void StoreOperator::add(Group& group, std::uint32_t leader, std::uint32_t number) {
  if (service_.view(group.copy).roster[number] == MemberState::absent) {
    if (now() < hosts_ready_ || !receiving_.insert(host(group, number)).second) return;
    group.copy_so_far = {};
    set_state(group, number, MemberState::joining);
  }
  const Operable* const joiner = running(group, number);
  if (joiner == nullptr || !resizing_) return;
  StoreOperation& operation = operations_[*resizing_];
  const JoinProgress progress = joiner->join_progress();
  // A copy that begins again takes its progress back.
  operation.copied_bytes += static_cast<double>(progress.copied) -
                            static_cast<double>(std::exchange(group.copy_so_far, progress).copied);
  operation.bytes_each = std::max(operation.bytes_each, progress.total);
  if (!running(group, leader)->add_member(number) || progress.has_backlog) return;
  receiving_.erase(host(group, number));
  set_state(group, number, MemberState::member);
}

void StoreOperator::remove(Group& group, std::uint32_t leader, std::uint32_t number) {
  const Roster& roster = service_.view(group.copy).roster;
  if (roster.serves(number)) {
    group.leaving_since = now();
    set_state(group, number, MemberState::leaving);
  }
  if (number == leader) {
    group.leaving_since = now();
    std::set<std::uint32_t> eligible = group.members.value_or(std::set<std::uint32_t>());
    std::erase_if(eligible, [&](std::uint32_t each) {
      return running(group, each) == nullptr || !running(group, each)->is_eligible();
    });
    const auto successor = best_of(group, eligible);
    // An order for the leader decides first, if it names a node that can take over.
    if (successor && !best_of(group, group.successors))
      running(group, leader)->hand_over_to(*successor);
    return;
  }
  // Clients of shards ask only leaders and routers.
  const bool has_clients = service_.copies() == 1 && service_.up(node(group, number));
  if (has_clients && now() < group.leaving_since + leaving_notice) return;
  if (!running(group, leader)->remove_member(number)) return;
  if (roster[number] == MemberState::joining) receiving_.erase(host(group, number));
  set_state(group, number, MemberState::absent);
}

void StoreOperator::set_state(const Group& group, std::uint32_t number, MemberState state) {
  Roster& roster = service_.roster(group.copy);
  const bool arrives = std::exchange(roster.states[number], state) == MemberState::absent;
  std::vector<Stay>& stays = service_.view().layout->stays;
  if (arrives) stays.push_back({node(group, number), now()});
  if (state == MemberState::absent) {
    std::ranges::find(stays.rbegin(), stays.rend(), node(group, number), &Stay::node)->left = now();
    if (roster.leader == number) roster.leader.reset();
  }
  if (arrives && nodes_on_[host(group, number)]++ == 0)
    service_.deployment().use_host(host(group, number), true);
  service_.follow_roster(node(group, number));
  if (state == MemberState::absent && --nodes_on_[host(group, number)] == 0)
    service_.deployment().use_host(host(group, number), false);
}

Operable* StoreOperator::running(const Group& group, std::uint32_t number) const {
  if (service_.endpoint(node(group, number)).paused()) return nullptr;
  return dynamic_cast<Operable*>(service_.node(node(group, number)));
}

bool StoreOperator::are_connected(const Group& group, std::uint32_t one,
                                  std::uint32_t other) const {
  const std::vector<EndpointId>& nodes = service_.view(group.copy).nodes;
  return service_.world().connected(nodes[one], nodes[other]);
}

std::optional<std::uint32_t> StoreOperator::leader_of(const Group& group) const {
  std::optional<std::uint32_t> leader;
  std::optional<std::uint64_t> highest;
  for (std::uint32_t number = 0; number < service_.view().nodes.size(); ++number) {
    const Operable* const each = running(group, number);
    if (each == nullptr || each->leading_term() <= highest) continue;
    highest = each->leading_term();
    leader = number;
  }
  return leader;
}

std::optional<std::uint32_t> StoreOperator::best_of(
    const Group& group, const std::set<std::uint32_t>& candidates) const {
  std::optional<std::uint32_t> best;
  Duration least = Duration::max();
  for (const std::uint32_t number : candidates) {
    if (!service_.view(group.copy).roster.serves(number) || running(group, number) == nullptr)
      continue;
    const Duration lag =
        service_.node(node(group, number))->gauges().replication_lag.value_or(Duration::zero());
    if (lag >= least) continue;
    least = lag;
    best = number;
  }
  return best;
}

}  // namespace faultline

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
    for (std::uint32_t number = 0; number < service.view().nodes.size(); ++number)
      nodes_on_[host(groups_.back(), number)] += service.view(copy).roster.serves(number) ? 1 : 0;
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

void StoreOperator::begin(std::optional<std::size_t>& current, StoreOperation operation) {
  if (current) operations_[*current].superseded = now();
  current = operations_.size();
  operation.at = now();
  operations_.push_back(std::move(operation));
}

void StoreOperator::resize(const StoreOrder& order) {
  std::vector<std::uint32_t> leaders;
  leaders.reserve(groups_.size());
  for (const Group& group : groups_)
    leaders.push_back(
        leader_of(group).value_or(service_.view(group.copy).roster.leader.value_or(0)));
  ReplicaPlan plan(service_, std::move(leaders));
  const bool of_hosts = order.kind == StoreOperation::Kind::hosts;
  StoreOperation operation{order.kind};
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
    if (of_hosts && !group.is_ordered) group.successors = {plan.leader(group.copy)};
  }
  const std::set<HostId> staying = plan.hosts();
  for (const auto& [each, nodes] : nodes_on_)
    service_.deployment().register_host(each, staying.contains(each));
  hosts_ready_ = now() + order.start_up;
  begin(resizing_, std::move(operation));
}

void StoreOperator::move_leaders(const StoreOrder& order) {
  for (Group& group : groups_) {
    group.successors.clear();
    for (std::uint32_t number = 0; number < service_.view().nodes.size(); ++number) {
      if (order.may_lead[node(group, number)]) group.successors.insert(number);
    }
    group.is_ordered = !group.successors.empty();
    group.is_promoting = false;
    group.predecessor.reset();
  }
  begin(moving_, {.kind = order.kind, .place = order.place});
}

void StoreOperator::on_poll(void* target, std::uint64_t) {
  auto& self = *static_cast<StoreOperator*>(target);
  bool resizes = false;
  bool moves = false;
  for (Group& group : self.groups_) {
    if (!group.successors.empty()) self.pursue_leader(group);
    if (group.members) self.pursue_members(group);
    resizes = resizes || group.members || (!group.successors.empty() && !group.is_ordered);
    moves = moves || group.is_ordered;
  }
  const auto end = [&](std::optional<std::size_t>& current) {
    if (current) self.operations_[*current].ended = self.now();
    current.reset();
  };
  if (!resizes) end(self.resizing_);
  if (!moves) end(self.moving_);
  self.polls_ = resizes || moves;
  if (self.polls_) self.service_.world().queue.after(operator_poll, on_poll, target, 0);
}

void StoreOperator::pursue_leader(Group& group) {
  Roster& roster = service_.roster(group.copy);
  const auto leader = leader_of(group);
  const bool has_arrived = leader && group.successors.contains(*leader);
  const bool is_begun = group.predecessor && roster.leader && running(group, *roster.leader) &&
                        roster.serves(*roster.leader);
  const auto next = has_arrived ? leader
                    : is_begun  ? roster.leader
                                : best_of(group, group.successors);
  if (next && std::exchange(roster.leader, next) != next) service_.reconfigure(group.copy);
  if (has_arrived && std::exchange(group.is_promoting, false) && moving_)
    operations_[*moving_].promoted = roster.has_promoted = true;
  // The balancing of hosts does not wait for a member that is down.
  if (has_arrived || (!next && !group.is_ordered && !group.members)) {
    group.successors.clear();
    group.predecessor.reset();
    group.is_ordered = false;
    return;
  }
  // A new leader would begin the copy to a joining node again.
  if (!next || (!group.is_ordered && std::ranges::count(roster.states, MemberState::joining) > 0))
    return;
  if (leader && are_connected(group, *leader, *next)) {
    if (group.is_ordered && !group.predecessor && moving_) ++operations_[*moving_].switchovers;
    group.predecessor = leader;
    group.is_promoting = false;
    group.led_at = now();
    return running(group, *leader)->hand_over_to(*next);
  }
  const bool is_handing_over = group.predecessor && running(group, *group.predecessor) &&
                               are_connected(group, *group.predecessor, *next);
  Operable& successor = *running(group, *next);
  if (!group.is_ordered || !moving_ || successor.leading_term() ||
      (is_handing_over && now() < group.led_at + switchover_timeout))
    return;
  const bool is_accepted = successor.promote();
  group.is_promoting = is_accepted && !is_handing_over;
  operations_[*moving_].needed_majority |= !is_accepted && !is_handing_over;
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
    const auto successor = group.members ? best_of(group, *group.members) : std::nullopt;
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
  if (state == MemberState::absent && roster.leader == number) roster.leader.reset();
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
    if (!service_.view(group.copy).roster.serves(number) || !running(group, number)) continue;
    const Duration lag =
        service_.node(node(group, number))->gauges().replication_lag.value_or(Duration::zero());
    if (lag >= least) continue;
    least = lag;
    best = number;
  }
  return best;
}

}  // namespace faultline

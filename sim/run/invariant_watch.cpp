#include "sim/run/invariant_watch.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/engine/after_event.hpp"
#include "sim/run/metrics/leader_changes.hpp"

namespace faultline {

void InvariantWatch::attach(const Run& run, Listener listener) {
  if (!std::ranges::contains(run.scenario().expectations, check_name, &Expectation::check)) return;
  World& world = run.services().front()->world();
  auto& watch = world.shared_state<InvariantWatch>(check_name);
  watch.world_ = &world;
  watch.recorder_ = &run.recorder();
  watch.listener_ = std::move(listener);
  watch.members_.resize(world.endpoints.size());
  for (const auto& service : run.services()) {
    for (std::size_t i = 0; i < service->size(); ++i)
      watch.members_[index_of(service->endpoint(i).id())] = {service.get(),
                                                             &service->view(service->copy_of(i))};
  }
  after_event = [&watch] { watch.check_step(); };
}

const InvariantWatch* InvariantWatch::of(const Run& run) {
  for (const auto& [name, state] : run.world().shared) {
    if (name == check_name) return static_cast<const InvariantWatch*>(state.get());
  }
  return nullptr;
}

const Invariants* InvariantWatch::invariants_of(EndpointId id) {
  if (index_of(id) >= members_.size()) return nullptr;
  Member& member = members_[index_of(id)];
  if (member.service == nullptr) return nullptr;
  const Node* node = member.service->node(member.service->number_of(id));
  if (std::exchange(member.node, node) != node)
    member.invariants = dynamic_cast<const Invariants*>(node);
  return member.invariants;
}

void InvariantWatch::check_election(const NodeEvent& event) {
  // A model that has no terms reports 0.
  if (!begins_to_lead(event.kind) || event.number == 0) return;
  const Invariants* declared = invariants_of(event.node);
  if (declared != nullptr && !declared->has_one_leader_per_term()) return;
  ++checked_;
  const EndpointId group = members_[index_of(event.node)].group->nodes.front();
  const NodeEvent& first = elections_.try_emplace({group, event.number}, event).first->second;
  if (first.node == event.node) return;
  world_->running = event.node;
  listener_({"one leader in a term",
             fmt::format("{} became leader of term {}, as {} did at {:.3f} s.",
                         world_->endpoint(event.node).name(), event.number,
                         world_->endpoint(first.node).name(), seconds(first.at))});
}

void InvariantWatch::check_step() {
  while (next_event_ < recorder_->events().size())
    check_election(recorder_->events()[next_event_++]);
  const Invariants* declared = invariants_of(world_->running);
  if (declared == nullptr || !declared->has_invariants()) return;
  const Member& member = members_[index_of(world_->running)];
  group_.clear();
  for (const EndpointId id : member.group->nodes)
    group_.push_back(member.service->node(member.service->number_of(id)));
  ++checked_;
  if (const auto broken = declared->check_invariants(group_)) listener_(*broken);
  world_->running = no_endpoint;  // so that an event of no node is not taken for another step
}

}  // namespace faultline

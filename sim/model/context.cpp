#include "sim/model/context.hpp"

#include <algorithm>

namespace faultline {

Upstream Upstream::copy(std::uint32_t number) const {
  const auto each = static_cast<std::ptrdiff_t>(nodes.size() / copies);
  const auto part_of = [&](const auto& all) {
    const auto first = all.begin() + each * static_cast<std::ptrdiff_t>(number);
    return std::vector(first, first + each);
  };
  Upstream one;
  one.name = name_of_copy(name, copies, number);
  one.keeper = keeper == name ? one.name : keeper;
  one.nodes = part_of(nodes);
  one.regions = part_of(regions);
  one.zones = part_of(zones);
  one.contact = contact;
  one.resolver = resolver;
  one.window = window;
  one.front_door = front_door;
  one.members = members;
  return one;
}

std::string name_of_copy(const std::string& service, std::uint32_t copies, std::uint32_t number) {
  return copies == 1 ? service : service + "." + std::to_string(number);
}

std::uint32_t Context::number_of(EndpointId node) const {
  // A service's nodes are created one after the other, so their numbers follow from the first's.
  return static_cast<std::uint32_t>(index_of(node) - index_of(service_.nodes.front()));
}

std::vector<EndpointId> Context::peers() const {
  std::vector<EndpointId> others;
  others.reserve(service_.nodes.size());
  for (const EndpointId node : service_.nodes) {
    if (node != self()) others.push_back(node);
  }
  return others;
}

Duration Context::distance(EndpointId node) const {
  const World& world = endpoint_.world();
  return world.distance(endpoint_.host(), world.endpoint(node).host());
}

void Context::emit(const EventKind& kind, std::uint64_t number) {
  Observer* observer = endpoint_.world().observer;
  if (observer != nullptr) observer->event(endpoint_.queue().now(), self(), kind, number);
}

void Context::moved(Key key, EndpointId node, CameAlong what) {
  Observer* observer = endpoint_.world().observer;
  if (observer != nullptr) observer->moved(key, node, what);
}

void Context::cleared(Key key, Value value, EndpointId node) {
  Observer* observer = endpoint_.world().observer;
  if (observer != nullptr) observer->cleared(key, value, node);
}

void Context::holds(Key key, Value value) {
  Observer* observer = endpoint_.world().observer;
  if (observer != nullptr) observer->holds(self(), key, value);
  if (service_.change_feed == nullptr) return;
  for (const auto& listener : *service_.change_feed) listener(key, value);
}

void Context::received(Key key, Value value) {
  Observer* observer = endpoint_.world().observer;
  if (observer != nullptr) observer->received(self(), key, value);
}

void Context::Occupy::submit() {
  Machine& machine = endpoint_.machine();
  waiter_.charge_to(device_ == Device::cpu ? resources::cpu : resources::disk);
  switch (device_) {
    case Device::cpu:
      job_ = machine.compute(work_, on_done, this);
      break;
    case Device::disk_write:
      job_ = machine.disk_write(size_, endpoint_.disk(), on_done, this);
      break;
    case Device::disk_sync:
      covered_ = state_->position();
      job_ = machine.disk_sync(endpoint_.disk(), on_done, this);
      break;
    case Device::disk_access:
      job_ = machine.disk_access(size_, endpoint_.disk(), on_done, this);
      break;
    case Device::overlapping_sync:
      job_ = machine.overlapping_sync(size_, endpoint_.disk(), on_done, this);
      break;
  }
}

[[gnu::flatten]] void Context::Occupy::on_done(void* target, std::uint64_t) {
  auto& self = *static_cast<Occupy*>(target);
  self.waiter_.prefetch();
  self.job_ = {};
  Endpoint& endpoint = self.endpoint_;
  const JobTimes job = self.device_ == Device::overlapping_sync
                           ? JobTimes{endpoint.queue().now()}
                           : endpoint.machine().finished_job(self.device_ != Device::cpu);
  if (self.device_ == Device::cpu) {
    endpoint.meter().add_cpu(job.busy);
  } else if (self.device_ == Device::disk_sync) {
    endpoint.meter().add_sync(job.busy);
  } else {
    endpoint.meter().add_disk(job.busy);
  }
  self.waiter_.end_charge(job.busy);
  MessageObserver* const tracer = endpoint.world().tracer;
  if (tracer != nullptr && !self.waiter_.cause().none()) {
    tracer->worked(self.waiter_.cause(), endpoint.queue().now() - job.submitted - job.busy,
                   job.busy);
  }
  if (self.device_ == Device::disk_sync && !self.endpoint_.machine().loses_syncs()) {
    self.state_->made_stable(self.covered_);
  }
  if (self.endpoint_.paused()) {
    self.waiter_.arm(
        Duration::zero());  // expires into the endpoint's list of what waits for resume
  } else {
    self.waiter_.wake();
  }
}

}  // namespace faultline

#include "models/naming/service_discovery/service_discovery.hpp"

#include <algorithm>

#include "models/naming/dead_address.hpp"
#include "sim/components/naming/name_server.hpp"
#include "sim/model/companion.hpp"

namespace faultline::service_discovery {
namespace {

/// How it calls its store.
CallSettings calls_within(Duration timeout) {
  CallSettings calls;
  calls.timeout = timeout;
  return calls;
}

/// Services start one after the other, and an operator may take nodes away again at once: an
/// autoscaler does, which begins with few. All of that is over with the first instant.
constexpr Duration first_instant{1};

/// The library in the process of an instance.
Task<> keep_registered(Endpoint& process, std::uint32_t instance, const Parameters& parameters,
                       std::vector<EndpointId> registries, RandomStream& random) {
  const World& world = process.world();
  const NodeOrder nearest = NodeOrder::of(Contact::nearest, registries, [&](EndpointId node) {
    return world.distance(process.host(), world.endpoint(node).host());
  });
  const Node& node = *process.node();
  Duration pause = parameters.heartbeat;
  if (world.queue.now() == Time{}) {
    co_await Sleep(process, first_instant);
    // What starts together with everything else does not go on in step.
    pause = from_seconds(random.uniform(0, seconds(pause)));
  }
  for (;; pause = parameters.heartbeat) {
    const Time next = world.queue.now() + process.machine().real(pause);
    const bool ready = node.on(process.id(), HealthCheck{}).ready;
    // Always the same registry, and another only if that does not answer.
    Route way(nearest, instance, 0, 0);
    bool heard = false;
    for (std::size_t asked = 0; !heard && asked < way.choices(); ++asked) {
      const auto answer = co_await call<ServiceDiscovery>(
          process, way.next(), Heartbeat{instance, ready}, parameters.timeout);
      heard = answer && answer->accepted();
    }
    co_await Sleep(process, std::max(next - world.queue.now(), Duration::zero()));
  }
}

}  // namespace

ServiceDiscovery::ServiceDiscovery(Context& context, const Parameters& parameters)
    : ModelNode(context),
      parameters_(parameters),
      instances_(context.service().upstreams.front()),
      store_calls_(calls_within(parameters.timeout)),
      leases_(instances_.nodes.size(),
              {parameters.heartbeat, parameters.lease, parameters.self_preservation}) {
  const std::vector<Upstream>& behind = context.service().upstreams;
  if (behind.size() > 1) store_.emplace(context, behind[1], store_calls_);
}

void ServiceDiscovery::start() {
  const bool first_boot = elapsed() == Time{};
  if (first_boot && context_.number() == 0) introduce_instances();
  informed_ = first_boot;
  if (first_boot) return spawn(begin_with_all());
  if (store_) return;  // that tells it
  ready_ = false;
  spawn(catch_up());
}

/// An operator brings all up together: nobody is to find an empty registry.
Task<> ServiceDiscovery::begin_with_all() {
  co_await Sleep(context_.endpoint(), first_instant);
  for (std::uint32_t instance = 0; instance < leases_.size(); ++instance) {
    const Endpoint& process = context_.endpoint().world().endpoint(instances_.nodes[instance]);
    if (process.up()) leases_.renew(instance, elapsed());
  }
}

/// Gives each instance the library with which it registers. What that refers to outlives the nodes
/// of the registry.
void ServiceDiscovery::introduce_instances() {
  const std::vector<EndpointId> registries(nodes().begin(), nodes().end());
  const std::size_t first = index_of(instances_.nodes.front());  // they are numbered from there
  accompany(context_.endpoint().world(), instances_.nodes,
            [registries, first, &parameters = parameters_, &draws = random()](Endpoint& process) {
              const auto instance = static_cast<std::uint32_t>(index_of(process.id()) - first);
              return keep_registered(process, instance, parameters, registries, draws);
            });
}

/// It has been away, and knows nobody. Others can tell it; or else it waits until everybody who
/// lives has been heard. Until then it says nothing: half of a list would have all of the load.
Task<> ServiceDiscovery::catch_up() {
  const std::vector<EndpointId> others = context_.peers();
  if (!others.empty()) {
    Replies<Registered> answers = ask(others, WhoIsThere{});
    ready_ = co_await answers.until(1, parameters_.timeout);
    for (const auto& answer : answers) {
      for (const auto& [instance, silence] : answer.reply.silences) {
        leases_.renew(instance, elapsed() - silence);
      }
    }
  }
  if (ready_) co_return;
  co_await sleep(parameters_.heartbeat + parameters_.timeout);
  ready_ = true;
}

// ---- what it hears ------------------------------------------------------------------------------

Task<Heard> ServiceDiscovery::on(EndpointId, Heartbeat heartbeat) {
  if (store_) co_return co_await write_down(heartbeat);
  take(heartbeat);
  for (const EndpointId peer : context_.peers()) tell(peer, PassedOn{heartbeat});
  co_return Heard{};
}

void ServiceDiscovery::on(EndpointId, PassedOn heard) { take(heard.heartbeat); }

void ServiceDiscovery::take(Heartbeat heartbeat) {
  if (!heartbeat.ready) {
    if (leases_.end(heartbeat.instance)) emit(instance_left, heartbeat.instance);
  } else if (leases_.renew(heartbeat.instance, elapsed())) {
    emit(instance_registered, heartbeat.instance);
  }
  expire();
}

Registered ServiceDiscovery::on(EndpointId, WhoIsThere) const {
  Registered all;
  all.known = ready_;
  for (std::uint32_t instance = 0; instance < leases_.size(); ++instance) {
    if (const auto heard = leases_.heard(instance)) {
      all.silences.emplace_back(instance, elapsed() - *heard);
    }
  }
  return all;
}

void ServiceDiscovery::expire() {
  const bool suspended = leases_.suspended();
  for (const std::uint32_t instance : leases_.expire(elapsed())) emit(instance_expired, instance);
  if (leases_.suspended() && !suspended) emit(expiry_suspended, leases_.silent());
}

// ---- what it says -------------------------------------------------------------------------------

Task<Addresses> ServiceDiscovery::look_up(EndpointId) {
  co_await compute(parameters_.work.sample_duration(random()));
  const bool known = store_ ? co_await read_store() : ready_;
  if (!known) co_return not_known();
  expire();
  std::vector<EndpointId> registered;
  for (std::uint32_t instance = 0; instance < leases_.size(); ++instance) {
    if (leases_.heard(instance)) registered.push_back(instances_.nodes[instance]);
  }
  Addresses answer = name_in_turn(registered, turn_++);
  if (naming::has_dead_address(answer, context_.endpoint().world())) emit(dead_instance);
  answer.ttl = parameters_.ttl;
  co_return answer;
}

Obstacle ServiceDiscovery::obstacle(const Inquiry& inquiry) const {
  const auto instance = naming::dead_address_in(instances_.nodes, inquiry);
  if (!instance) return {};
  const bool is_registered = leases_.heard(*instance).has_value();
  return {.kind = &naming::stale_record,
          .setting = is_registered ? "lease" : "ttl",
          .remedy = "x0.5",
          .node = inquiry.asked,
          .behind = context_.endpoint().id()};
}

}  // namespace faultline::service_discovery

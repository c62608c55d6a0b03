#include "sim/model/service.hpp"

#include <utility>

#include "sim/model/companion.hpp"
#include "sim/model/key_layout.hpp"
#include "sim/model/planned_restart.hpp"

namespace faultline {

struct Service::Instance {
  Instance(World& world, const std::string& name, HostId host, const ServiceView& service,
           std::uint32_t number)
      : random(world.seed, name),
        endpoint(world, name, host),
        context(endpoint, service, number, random) {}

  RandomStream random;
  std::unique_ptr<DurableState> durable;
  Process endpoint;
  Context context;
  std::unique_ptr<Node> node;
  const Release* release = nullptr;  ///< null: the first
  bool installed = true;
  bool crashed = false;
  std::vector<Time> starts_and_stops;
};

Service::Service(World& world, const Topology& topology, Settings settings)
    : world_(world),
      settings_(std::move(settings)),
      views_(settings_.copies),
      layout_(std::make_unique<KeyLayout>()) {
  const std::size_t each = settings_.hosts.size() / settings_.copies;
  for (std::size_t position = 0; position < settings_.hosts.size(); ++position) {
    const auto copy = static_cast<std::uint32_t>(position / each);
    const auto number = static_cast<std::uint32_t>(position % each);
    ServiceView& view = views_[copy];
    if (number == 0) {
      view.name = name_of_copy(settings_.name, settings_.copies, copy);
      view.region_names = topology.regions;
      view.first_rows = {&first_rows_, copy};
      view.initial_size = settings_.initial_size;
      view.layout = layout_.get();
      view.groups = &views_;
      view.roster = Roster::initial(settings_.members, each);
      if (copy < settings_.initial_size.value_or(settings_.copies)) layout_->owners.push_back(copy);
    }
    const HostId host = settings_.hosts[position];
    const std::string node_name = view.name + "/" + std::to_string(number);
    nodes_.push_back(std::make_unique<Instance>(world, node_name, host, view, number));
    Instance& instance = *nodes_.back();
    instance.endpoint.stop();
    instance.durable = settings_.model->make_durable();
    instance.durable->set_journaled(settings_.journaled);
    view.nodes.push_back(instance.endpoint.id());
    view.regions.push_back(topology.hosts[index_of(host)].region);
    view.zones.push_back(topology.hosts[index_of(host)].zone);
    instance.installed = position + settings_.spare < settings_.hosts.size();
    instance.endpoint.refuse_connections(!instance.installed || !view.roster.serves(number));
    view.running += instance.installed;
  }
  deployment_ = std::make_unique<Deployment>(*this);
  layout_->deployment = deployment_.get();
  monitor_ = settings_.model->make_monitor(settings_.parameters.get(), *this);
  for (ServiceView& view : views_) {
    view.monitor = monitor_.get();
    view.change_feed = &change_feed_;
  }
}

Service::~Service() { end(); }

void Service::end() {
  for (const auto& instance : nodes_) {
    instance->endpoint.stop();  // tasks refer to the node: they go first
    instance->node.reset();
  }
}

void Service::start() {
  for (std::size_t number = 0; number < nodes_.size(); ++number) boot(number);
}

void Service::boot(std::size_t number) {
  nodes_[number]->crashed = false;
  if (!up(number) && deployment_->is_wanted(number) && nodes_[number]->installed)
    deployment_->set_registered(number, true);
  run_if_due(*nodes_[number]);
}

void Service::install(std::size_t number, std::size_t release) {
  Instance& instance = *nodes_[number];
  if (instance.installed) return;
  auto& injections = instance.endpoint.injections();
  if (instance.release != nullptr) std::erase(injections, &instance.release->defect);
  instance.release = release > 0 ? &settings_.releases[release - 1] : nullptr;
  if (release > 0 && instance.release->defect.has_effect())
    injections.push_back(&instance.release->defect);
  instance.installed = true;
  ++views_[copy_of(number)].running;
  run_if_due(instance);
}

void Service::remove(std::size_t number) {
  Instance& instance = *nodes_[number];
  if (!instance.installed) return;
  instance.installed = false;
  --views_[copy_of(number)].running;
  shut_down(instance);
}

void Service::shut_down(Instance& instance) {
  if (instance.node) instance.node->hang_up();
  if (!instance.crashed) instance.endpoint.refuse_connections(true);
  stop(instance);
}

void Service::run_if_due(Instance& instance) {
  if (instance.node || instance.crashed || !instance.installed) return;
  if (instance.context.service().roster[instance.context.number()] == MemberState::absent)
    return instance.endpoint.refuse_connections(true);
  const bool had_replica = !instance.starts_and_stops.empty() && settings_.model->keeps_data();
  instance.starts_and_stops.push_back(world_.queue.now());
  Observer* const told = had_replica ? world_.observer : nullptr;
  if (told != nullptr) told->restarts(instance.endpoint.id());
  const void* const parameters =
      instance.release != nullptr ? instance.release->parameters.get() : settings_.parameters.get();
  world_.running = instance.endpoint.id();
  world_.cause = {};
  instance.node = settings_.model->make_node(instance.context, parameters, *instance.durable);
  if (world_.queue.now() > Time{})
    instance.endpoint.set_cold(settings_.lifecycle.cold_for, settings_.lifecycle.cold_factor);
  instance.endpoint.start(instance.node.get());
  instance.node->start();
  if (told != nullptr) told->restarted(instance.endpoint.id());
  instance.endpoint.start_companions();
}

void Service::stop(Instance& instance) {
  if (!instance.node) return;
  world_.running = instance.endpoint.id();
  const bool led = instance.node->gauges().leads;
  instance.endpoint.stop();
  instance.node.reset();
  instance.starts_and_stops.push_back(world_.queue.now());
  if (led && world_.observer != nullptr) {  // the dead cannot say it themselves
    world_.observer->event(world_.queue.now(), instance.endpoint.id(),
                           EventKind::leader_stepped_down, 0);
  }
}

void Service::crash(std::size_t number, DiskFate fate, bool with_host) {
  Instance& instance = *nodes_[number];
  instance.crashed = true;
  if (instance.node && fate == DiskFate::kept && !with_host) instance.node->hang_up();
  const bool host_is_up = fate != DiskFate::unsynced_lost && !with_host;
  if (instance.node || !host_is_up) instance.endpoint.refuse_connections(host_is_up);
  stop(instance);
  switch (fate) {
    case DiskFate::kept:
      break;
    case DiskFate::unsynced_lost:
      instance.durable->lose_unstable();
      break;
    case DiskFate::lost:
      erase_disk(instance);
      break;
  }
}

void Service::erase_disk(Instance& instance) {
  instance.durable = settings_.model->make_durable();
  instance.durable->set_journaled(settings_.journaled);
  if (world_.observer != nullptr) world_.observer->emptied(instance.endpoint.id());
}

void Service::follow_roster(std::size_t number) {
  Instance& instance = *nodes_[number];
  if (world_.observer != nullptr) world_.observer->members_changed(instance.endpoint.id());
  deployment_->set_registered(number, true);
  if (state_of(number) == MemberState::absent) {
    shut_down(instance);
    erase_disk(instance);
  }
  reconfigure(copy_of(number));
  run_if_due(instance);
}

bool Service::has_crashed(std::size_t number) const { return nodes_[number]->crashed; }

void Service::reconfigure(std::uint32_t copy) {
  for (const EndpointId each : views_[copy].nodes) {
    if (Node* const running = node(number_of(each))) running->reconfigure();
  }
}

void Service::expect_stop(std::size_t number) {
  deployment_->set_registered(number, false);
  Node* const node = nodes_[number]->node.get();
  if (node == nullptr) return;
  auto* const planned = dynamic_cast<PlannedRestart*>(node);
  if (planned != nullptr && !deployment_->is_wanted(number)) planned->prepare_restart();
  node->expect_stop();
}

void Service::reconfigure() {
  for (std::uint32_t copy = 0; copy < copies(); ++copy) reconfigure(copy);
}

void Service::settle_accounts() {
  for (const auto& instance : nodes_) {
    if (instance->node) instance->node->settle_accounts();
  }
}

bool Service::up(std::size_t number) const { return nodes_[number]->node != nullptr; }
Endpoint& Service::endpoint(std::size_t number) const { return nodes_[number]->endpoint; }
const Node* Service::node(std::size_t number) const { return nodes_[number]->node.get(); }
Node* Service::node(std::size_t number) { return nodes_[number]->node.get(); }
bool Service::was_up(std::size_t number, Time at) const {
  const std::vector<Time>& times = nodes_[number]->starts_and_stops;
  return (std::ranges::upper_bound(times, at) - times.begin()) % 2 == 1;
}

const DurableState& Service::durable(std::size_t number) const { return *nodes_[number]->durable; }

Upstream Service::as_upstream() {
  Upstream upstream;
  upstream.name = name();
  if (keeper_ != nullptr) upstream.keeper = keeper_->name();
  if (keeper_ != nullptr) upstream.change_feed = &keeper_->change_feed_;
  upstream.model = settings_.model;
  upstream.parameters = settings_.parameters.get();
  upstream.monitor = monitor_.get();
  upstream.contact = contact();
  upstream.copies = copies();
  if (copies() == 1) upstream.deployment = deployment_.get();
  if (settings_.members) upstream.members = deployment_.get();
  upstream.library = settings_.library;
  upstream.drivers = settings_.drivers;
  upstream.initial_size = settings_.initial_size;
  upstream.layout = layout_.get();
  upstream.first_rows = &first_rows_;
  upstream.written_keys = &written_keys_;
  upstream.resolver = resolver();
  upstream.window = settings_.model->window(settings_.parameters.get());
  upstream.front_door = settings_.model->front_door(upstream.parameters);
  for (const ServiceView& view : views_) {
    upstream.nodes.insert(upstream.nodes.end(), view.nodes.begin(), view.nodes.end());
    upstream.regions.insert(upstream.regions.end(), view.regions.begin(), view.regions.end());
    upstream.zones.insert(upstream.zones.end(), view.zones.begin(), view.zones.end());
  }
  return upstream;
}

Claims Service::claims() const {
  return settings_.model->claims(settings_.parameters.get(), views_.front());
}
Contact Service::contact() const { return settings_.model->contact(settings_.parameters.get()); }
TokenRules Service::token_rules() const {
  if (keeper_ == nullptr) return {};
  const Model& model = *keeper_->settings_.model;
  const void* parameters = keeper_->settings_.parameters.get();
  return {model.token_scope(parameters), model.join_tokens(parameters)};
}
std::unique_ptr<KeyMap> Service::key_map() const {
  return settings_.model->key_map(settings_.parameters.get());
}
std::vector<EndpointId> Service::replica_nodes(Key key, std::uint32_t copy) const {
  return settings_.model->replica_nodes(settings_.parameters.get(), views_[copy], key);
}

void Service::add_streams(StreamDigests& digests) const {
  for (const auto& node : nodes_) digests[node->endpoint.name()] = node->random.digest();
}

}  // namespace faultline

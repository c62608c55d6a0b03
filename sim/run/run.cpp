#include "sim/run/run.hpp"

#include <algorithm>
#include <chrono>
#include <stdexcept>

#include "sim/components/transport/tcp_layer.hpp"
#include "sim/core/to_size.hpp"
#include "sim/run/cost/billing_meter.hpp"
#include "sim/run/history_queries.hpp"
#include "sim/run/store_log.hpp"
#include "sim/run/tcp.hpp"
#include "sim/scenario/changes/rollouts.hpp"
#include "sim/scenario/fault/timeline.hpp"
#include "sim/scenario/scaling/scale_down.hpp"
#include "sim/scenario/settings/exact_operations.hpp"
#include "sim/scenario/settings/interval.hpp"
#include "sim/scenario/workload/population.hpp"

namespace faultline {
namespace {

/// Whether some fault can take back what was written but not synced.
bool can_lose_unsynced(const Scenario& scenario) {
  return std::any_of(scenario.faults.begin(), scenario.faults.end(), [](const FaultSettings& f) {
    const auto* crash = std::get_if<CrashFault>(&f.fault);
    return crash != nullptr && crash->disk == DiskFate::unsynced_lost;
  });
}

void schedule_crashes(Workload& workload, const Scenario& scenario,
                      std::span<const FaultSpan> spans) {
  auto* const owner = dynamic_cast<WithClients*>(&workload);
  if (owner == nullptr) return;
  for (const FaultSpan& span : spans) {
    if (const auto* crash = std::get_if<CrashFault>(&scenario.faults[span.fault].fault))
      owner->clients().schedule_crash(crash->hosts, span.from + crash->notice, span.to);
  }
}

/// How many requests whoever asks a service may have at one of its nodes. A name has no nodes that
/// do anything: it is what the services say that it stands for; if they differ, the least.
std::optional<std::int64_t> window_of(const Scenario& scenario, std::uint32_t position) {
  const ServiceSettings& service = scenario.services[position];
  const void* const parameters = service.parameters.get();
  if (service.model->resolver(parameters) == nullptr) return service.model->window(parameters);
  std::optional<std::int64_t> least;
  for (std::size_t i = 0; i < service.upstreams.size(); ++i) {
    if (!service.model->passes_on(parameters, i, OperationKind::get)) continue;
    const auto window = window_of(scenario, service.upstreams[i]);
    if (window) least = std::min(*window, least.value_or(*window));
  }
  return least;
}

/// For how long the most patient client may go on with one request.
Duration longest_wait(const Scenario& scenario) {
  double longest = 0;
  for (const WorkloadSettings& workload : scenario.workloads) {
    if (is_passive(workload)) continue;
    const double attempts = workload.retry.attempts;
    // A read-modify-write is two requests.
    longest = std::max(longest, 2 * (attempts * seconds(workload.timeout) +
                                     (attempts - 1) * seconds(workload.retry.cap)));
  }
  return from_seconds(std::min(longest, seconds(std::chrono::hours(24))));
}

World world_of(Simulation& simulation, std::uint64_t seed) {
  return {simulation.queue(),
          simulation.network(),
          [&simulation](HostId host) -> Machine& { return simulation.machine(host); },
          [&simulation](HostId from, HostId to) { return simulation.typical_latency(from, to); },
          nullptr,
          nullptr,
          seed};
}

}  // namespace

Run::Run(const Scenario& scenario, std::optional<FilmSettings> film)
    : scenario_(scenario),
      interval_(interval_of(scenario)),
      spans_(unfold(scenario.faults, end(), scenario.seed)),
      phases_(faultline::phases(scenario.faults, spans_, Time{scenario.warmup},
                                Time{scenario.duration})),
      simulation_(std::make_unique<Simulation>(scenario.topology)),
      world_(world_of(*simulation_, scenario.seed)),
      history_(to_size(exact_operations_of(scenario))) {
  if (scenario.detect_warmup) throw std::invalid_argument("the warm-up is not known yet");
  world_.cut = [this](HostId from, HostId to) { return simulation_->cut(from, to); };
  if (!scenario.topology.zone_aware) {
    world_.equally_near =
        from_seconds(scenario.topology.between_zones.latency.mean()) + Duration{1};
  }
  if (film) film_.emplace(*film).instrument(world_);
  build_services();
  tcp_ = make_tcp_layer(*this, world_);
  world_.tcp = tcp_.get();
  build_sampler();
  build_workloads();
  store_log_ = make_store_log(*this, history_, numbers_);
  world_.store_log = store_log_.get();
}

Run::~Run() {
  if (TcpLayer* const tcp = TcpLayer::of(world_)) tcp->shut_down();
  workloads_.clear();
  for (const auto& service : services_) service->end();
}

void Run::build_services() {
  const bool journaled = can_lose_unsynced(scenario_);
  std::vector<Service*> services;
  for (const ServiceSettings& settings : scenario_.services) {
    services_.push_back(std::make_unique<Service>(
        world_, simulation_->topology(),
        Service::Settings{
            settings.name, settings.model, settings.parameters, settings.hosts, settings.copies,
            journaled, settings.spare, settings.surge, settings.lifecycle, settings.releases,
            settings.library, settings.initial_size, settings.members,
            settings.shards_share_process && settings.is_cluster(), settings.drivers.get()}));
    services.push_back(services_.back().get());
  }
  std::vector<const Service*> keepers;
  for (std::size_t i = 0; i < services_.size(); ++i) {
    const auto keeper = keeper_of(scenario_.services, static_cast<std::uint32_t>(i));
    keepers.push_back(keeper ? services[*keeper] : nullptr);
    services_[i]->set_keeper(keepers.back());
  }
  for (std::size_t i = 0; i < services_.size(); ++i) {
    std::vector<Upstream> upstreams;
    for (const std::uint32_t behind : scenario_.services[i].upstreams) {
      upstreams.push_back(services_[behind]->as_upstream());
      upstreams.back().name = scenario_.services[behind].written_name();
      upstreams.back().window = window_of(scenario_, behind);
    }
    services_[i]->set_upstreams(upstreams, keepers[i]);
  }
  recorder_ = std::make_unique<Recorder>(*simulation_, services, phases_, interval_,
                                         load_factors(scenario_));
  world_.observer = recorder_.get();
  if (scenario_.pricing) {
    billing_meter_ = std::make_shared<BillingMeter>(scenario_, *simulation_, services_, *recorder_);
    recorder_->listen_to_phases([this] { billing_meter_->read(); });
  }
  recorder_->watch_writes(history_, to_size(exact_operations_of(scenario_)));
  injector_ = std::make_unique<FaultInjector>(*simulation_, services, scenario_.faults, spans_);
  set_drain_limits(scenario_, services);
  operator_ = std::make_unique<Operator>(simulation_->queue(), services, scenario_.services,
                                         scenario_.faults);
}

void Run::build_sampler() {
  std::vector<std::uint32_t> service_of_node;
  for (const Endpoint* node : world_.endpoints) {
    service_of_node.push_back(static_cast<std::uint32_t>(recorder_->service_of(node->id())));
  }
  world_.tracer =
      &sampler_.emplace(world_, history_, std::move(service_of_node),
                        CallCounter(phases_, services_.size(), scenario_.workloads.size()),
                        film_ ? &*film_ : nullptr);
  std::vector<bool> of_store;
  for (const ServiceSettings& each : scenario_.services)
    of_store.push_back(each.model->keeps_data() || (!each.part_of.empty() && !each.embedded));
  sampler_->watch_obstacles(scenario_, services_, std::move(of_store),
                            spans_.empty() ? never : spans_.front().from);
}

void Run::build_workloads() {
  history_.regions = scenario_.topology.regions;
  for (std::size_t i = 0; i < scenario_.workloads.size(); ++i) {
    history_.workloads.push_back(scenario_.workloads[i].name);
    const std::size_t first_client = world_.endpoints.size();
    workloads_.push_back(make_workload(static_cast<std::uint16_t>(i)));
    schedule_crashes(*workloads_.back(), scenario_, spans_);
    const std::size_t target = target_of(scenario_, i);
    for (std::size_t client = first_client; client < world_.endpoints.size(); ++client) {
      recorder_->count_client(target, i, *world_.endpoints[client]);
    }
  }
}

std::unique_ptr<Workload> Run::make_workload(std::uint16_t index) {
  const WorkloadSettings& settings = scenario_.workloads[index];
  const std::uint32_t target = target_of(scenario_, index);
  WorkloadContext context{world_,   settings, *services_[target], scenario_.client_hosts, history_,
                          numbers_, index};
  for (const std::uint16_t other : workloads_reaching(scenario_, target)) {
    if (!is_passive(scenario_.workloads[other])) context.senders.push_back(other);
  }
  if (settings.type != nullptr) return settings.type->make(context);
  return std::make_unique<Population>(context);
}

/// When a fault ends, the keys that it left diverged are watched until they have converged.
void Run::watch_healing() {
  for (std::size_t i = 0; i < spans_.size(); ++i) {
    if (spans_[i].to < end()) simulation_->queue().at(spans_[i].to, on_healing, this, i);
  }
}

void Run::on_healing(void* run, std::uint64_t span) {
  auto& self = *static_cast<Run*>(run);
  self.recorder_->watch_convergence(self.spans_[to_size(span)].fault);
}

void Run::shorten(Time end) {
  shortened_ = scenario_;
  overtime_ = Duration::zero();
  shortened_->duration = std::min(scenario_.duration, end - Time{});
  shortened_->settle = end - Time{shortened_->duration};
  std::erase_if(spans_, [&](const FaultSpan& span) { return span.from > end; });
  std::erase_if(phases_, [&](const Phase& phase) { return phase.from >= end; });
  if (phases_.empty()) return;
  phases_.back().to = std::min(phases_.back().to, end);
  recorder_->stop(phases_);
  finish();
}

void Run::finish() {
  recorder_->finish();
  auto workloads = workloads_by_keeper();
  for (std::uint32_t i = 0; i < services_.size(); ++i) {
    const bool directly = std::ranges::all_of(workloads[i], [&](std::uint16_t workload) {
      return workload < scenario_.workloads.size() && target_of(scenario_, workload) == i;
    });
    recorder_->count_losses(i, workloads[i], directly, scenario_.services[i].keeps_siblings, spans_,
                            *injector_);
  }
}

std::map<std::uint32_t, std::vector<std::uint16_t>> Run::workloads_by_keeper() const {
  std::map<std::uint32_t, std::vector<std::uint16_t>> seen;
  for (std::uint16_t workload = 0; workload < history_.scenario_workloads(); ++workload) {
    if (!accesses_data(scenario_.workloads[workload])) continue;
    const auto keeper = keeper_of(scenario_.services, target_of(scenario_, workload));
    if (!keeper) continue;
    const ServiceSettings& service = scenario_.services[*keeper];
    if (has_replicas(*service.model, service.parameters.get())) seen[*keeper].push_back(workload);
  }
  auto workload = static_cast<std::uint16_t>(history_.scenario_workloads());
  for (const RunHistory::Derived& derived : history_.derived) {
    seen[derived.store].push_back(workload++);
  }
  return seen;
}

std::vector<bool> Run::checked_for_staleness() const {
  std::vector<bool> checked(history_.workloads.size());
  for (const auto& [keeper, workloads] : workloads_by_keeper()) {
    const ServiceSettings& store = scenario_.services[keeper];
    const DataKind kind = store.model->data_kind(store.parameters.get());
    if (kind != DataKind::registers && kind != DataKind::transactional) continue;
    if (!has_writes(history_, workloads)) continue;
    for (const std::uint16_t workload : workloads) checked[workload] = true;
  }
  return checked;
}

/// The run goes on in steps while a client waits for an answer.
void Run::on_end(void* run, std::uint64_t) {
  auto& self = *static_cast<Run*>(run);
  const auto& operations = self.history_.operations;
  const auto is_awaited = [&](const Operation& operation) {
    return operation.completed == never && operation.workload < self.scenario_.workloads.size() &&
           !is_passive(self.scenario_.workloads[operation.workload]) && !operation.part;
  };
  while (self.first_awaited_ < operations.size() && !is_awaited(operations[self.first_awaited_])) {
    ++self.first_awaited_;
  }
  const Duration step = std::min<Duration>(self.interval_, std::chrono::seconds(1));
  if (self.first_awaited_ == operations.size() || self.end() == self.latest_end()) {
    return self.simulation_->end_now();
  }
  self.overtime_ += std::min(step, self.latest_end() - self.end());
  self.simulation_->queue().at(self.end(), on_end, run);
}

Time Run::latest_end() const {
  return Time{scenario_.duration + std::max(scenario_.settle, longest_wait(scenario_))};
}

void Run::count_in_metrics(const std::vector<OperationId>& operations, bool counted) {
  // That is how the parts of a transaction are treated.
  for (const OperationId id : operations) history_.operations[id].part = !counted;
}

void Run::simulate(Time until) {
  const auto begun = std::chrono::steady_clock::now();
  recorder_->start(latest_end());
  if (const auto load = find_peak_load(scenario_, interval_)) recorder_->watch_peak(*load);
  for (const auto& service : services_) service->start();
  for (const auto& workload : workloads_) workload->start();
  watch_healing();
  if (end() < latest_end()) simulation_->queue().at(end(), on_end, this);
  simulation_->run(std::min(until, latest_end()));
  operator_->restore();
  for (const auto& workload : workloads_) workload->finish();
  wall_seconds_ = std::chrono::duration<double>(std::chrono::steady_clock::now() - begun).count();
  if (const Time reached = simulation_->queue().now(); reached < end()) {
    shorten(reached);
    return;
  }
  finish();
}

std::optional<Time> Run::cut_short_at(std::size_t workload) const {
  if (!workloads_[workload]->exhausted()) return std::nullopt;
  Time last{};
  for (const Operation& operation : history_.operations) {
    if (operation.workload == workload) last = std::max(last, operation.intended);
  }
  return last;
}

StreamDigests Run::stream_digests() const {
  StreamDigests digests;
  for (const Endpoint* endpoint : world_.endpoints) endpoint->add_streams(digests);
  for (const auto& service : services_) service->add_streams(digests);
  for (const auto& workload : workloads_) workload->add_streams(digests);
  return digests;
}

namespace {

/// What a copy of a service holds of a key that it has never heard of.
ReplicaLedger::Replicas nothing_of(Key key, std::uint32_t copy, const Service& service) {
  ReplicaLedger::Replicas replicas{key, {}, {}, {}};
  const std::size_t each = service.size() / service.copies();
  for (std::size_t node = copy * each; node < (copy + 1) * each; ++node) {
    replicas.nodes.push_back(service.endpoint(node).id());
    replicas.values.push_back(nil);
  }
  return replicas;
}

}  // namespace

ReplicaStates Run::replica_states(std::size_t service) const {
  if (stopped_early()) return {};
  const Service& of = *services_[service];
  const ReplicaTracker& tracker = recorder_->replicas(service);
  std::vector<ReplicaLedger::Replicas> all;
  for (std::uint32_t copy = 0; copy < of.copies(); ++copy) {
    for (ReplicaLedger::Replicas& some : tracker.ledgers()[copy].replicas()) {
      // A key that has moved from one copy to another has left something behind, perhaps no more
      // than a name. Where it should be now there may be nothing of it, if it was lost on the way.
      const Value cleared = tracker.cleared_at(copy, some.key);
      std::replace(some.values.begin(), some.values.end(), cleared, nil);
      const std::uint32_t keeper = tracker.moved_to(some.key).value_or(copy);
      if (keeper != copy) some = nothing_of(some.key, keeper, of);
      all.push_back(std::move(some));
    }
  }
  // A write that was late may have brought a key where it is not any more. It is where the newest
  // value is: clients write ascending numbers.
  if (of.copies() > 1) {
    const auto newest = [](const ReplicaLedger::Replicas& replicas) {
      return std::pair(*std::max_element(replicas.values.begin(), replicas.values.end()),
                       replicas.changed);
    };
    std::stable_sort(all.begin(), all.end(), [&](const auto& a, const auto& b) {
      return a.key != b.key ? a.key < b.key : newest(a) > newest(b);
    });
    const auto same_key = [](const auto& a, const auto& b) { return a.key == b.key; };
    all.erase(std::unique(all.begin(), all.end(), same_key), all.end());
  }
  ReplicaStates states;
  for (const auto& replicas : all) {
    KeyState state{replicas.key, {}};
    for (std::size_t i = 0; i < replicas.nodes.size(); ++i) {
      if (of.up(of.number_of(replicas.nodes[i]))) state.held.push_back(replicas.values[i]);
    }
    states.push_back(std::move(state));
  }
  return states;
}

}  // namespace faultline

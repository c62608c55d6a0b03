#include "sim/run/metrics/recorder.hpp"

#include <algorithm>
#include <bit>
#include <stdexcept>
#include <utility>

#include "sim/components/replication/overruled_writes.hpp"
#include "sim/components/replication/store_interfaces.hpp"
#include "sim/core/cold_sort.hpp"
#include "sim/core/to_size.hpp"
#include "sim/model/key_layout.hpp"
#include "sim/model/leader_events.hpp"
#include "sim/run/history_queries.hpp"
#include "sim/run/metrics/leader_changes.hpp"
#include "sim/run/metrics/tally.hpp"
#include "sim/scenario/fault/injector.hpp"
#include "sim/scenario/fault/timeline.hpp"
#include "sim/scenario/schema/parameter_roles.hpp"

namespace faultline {
namespace {

/// The start of the fault that has caused the loss, or else the time of the loss.
Time time_of_cause(const LostWrite& lost, const std::vector<FaultSpan>& faults) {
  const auto next = std::ranges::upper_bound(faults, lost.at, {}, &FaultSpan::from);
  return lost.by_failure && next != faults.begin() ? std::prev(next)->from : lost.at;
}

std::size_t position_in(const Figures& figures, const EventKind& kind) {
  const std::size_t position = figures.position(kind);
  if (position < figures.kinds().size()) return position;
  throw std::logic_error(std::string(kind.name) +
                         ": a model's figures() must list what its nodes emit");
}

}  // namespace

Recorder::Recorder(Simulation& simulation, std::vector<Service*> services,
                   std::vector<Phase> phases, Duration interval, std::vector<double> load_factors)
    : simulation_(simulation),
      services_(std::move(services)),
      phases_(std::move(phases)),
      interval_(interval),
      phase_(phases_.size()),
      clients_(services_.size()),
      traffic_at_edge_(services_.size()),
      host_samples_(simulation.topology().hosts.size()),
      usage_(simulation, phases_.size()),
      resource_series_(simulation, services_, load_factors, interval),
      service_usage_(simulation, services_, phases_.size(), std::move(load_factors)),
      service_connections_(phases_.size()),
      workload_connections_(phases_.size()),
      write_ledgers_(services_.size()),
      losses_(services_.size()),
      routes_(services_.size()),
      parts_(services_.size()) {
  figures_.reserve(services_.size());  // tallies point at them
  for (std::size_t i = 0; i < services_.size(); ++i) {
    const Service* service = services_[i];
    const Service::Settings& settings = service->settings();
    figures_.push_back(settings.model->figures(settings.parameters.get()));
    tallies_.emplace_back(phases_.size() + 1, ServiceTally(figures_.back()));
    replicas_.emplace_back(*service);
    leaders_.emplace_back(*service);
    charted_.emplace_back(figures_.back());
    loads_.emplace_back(*service);
    lags_.emplace_back(simulation.queue(), *service);
    for (std::uint32_t copy = 0; copy < service->copies(); ++copy) {
      const ServiceView& view = service->view(copy);
      for (std::size_t number = 0; number < view.nodes.size(); ++number) {
        const std::size_t node = index_of(view.nodes[number]);
        if (places_.size() <= node) places_.resize(node + 1);
        places_[node] = {static_cast<std::uint32_t>(i), copy, view.regions[number]};
        if (!figures_.back().tell_regions()) continue;
        for (ServiceTally& tally : tallies_[i]) {
          tally.regions.emplace(view.regions[number], EventTally(figures_.back()));
        }
      }
    }
    for (std::size_t node = 0; node < service->size(); ++node) {
      service_connections_.count(i, service->endpoint(node));
    }
  }
}

ServiceTally* Recorder::current(std::size_t service) {
  return phase_ == phases_.size() ? nullptr : &tallies_[service][phase_];
}

std::size_t Recorder::nearest_phase(Time at) const {
  return phase_at(phases_, std::clamp(at, phases_.front().from, phases_.back().to - closest))
      .value_or(0);
}

Recorder::Route& Recorder::route_of(std::uint32_t service, const EventKind& kind) {
  // Kinds lie side by side in memory, so those of one model rarely collide.
  Routes& routes = routes_[service];
  return routes[std::bit_cast<std::uintptr_t>(&kind) / std::bit_floor(sizeof(EventKind)) %
                routes.size()];
}

[[gnu::flatten]] void Recorder::event(Time at, EndpointId node, const EventKind& kind,
                                      std::uint64_t number) {
  const Route& route = route_of(places_[index_of(node)].service, kind);
  if (route.kind != &kind) return record_unrouted(at, node, kind, number);
  if (!route.only_counts) return record_routed(at, node, route, number);
  const std::uint64_t amount = route.adds ? number : 1;
  *route.in_phase += amount;
  *route.in_interval += amount;
}

[[gnu::flatten, gnu::noinline]] void Recorder::record_routed(Time at, EndpointId node,
                                                             const Route& route,
                                                             std::uint64_t number) {
  const Place place = places_[index_of(node)];
  ServiceTally& tally = tallies_[place.service][phase_];
  tally.record(route.position, number);
  if (tally.figures->tell_regions()) tally.regions.at(place.region).record(route.position, number);
  charted_[place.service].tally().record(route.position, number);
  if (const Reason* reason = route.kind->reason)
    reason_log_.add(place.service, *reason, at, node, number);
}

[[gnu::noinline]] void Recorder::record_unrouted(Time at, EndpointId node, const EventKind& kind,
                                                 std::uint64_t number) {
  const Place place = places_[index_of(node)];
  WriteLedger* const ledger = write_ledgers_[place.service].get();
  if (ledger != nullptr && kind == EventKind::lost_write) return ledger->report({at, node, number});
  ServiceTally* tally = current(place.service);
  if (tally == nullptr && kind.counts_while_settling && at >= phases_.back().to) {
    tally = &tallies_[place.service][phases_.size() - 1];
  }
  if (tally != nullptr) {
    const std::size_t position = position_in(*tally->figures, kind);
    tally->record(position, number);
    if (tally->figures->tell_regions()) tally->regions.at(place.region).record(position, number);
    // A copy of a kind may be a temporary, whose address says nothing.
    if (!kind.listed && phase_ < phases_.size() && tally->figures->kinds()[position] == &kind) {
      route_of(place.service, kind) = {&kind,
                                       &tally->counts[position],
                                       &charted_[place.service].tally().counts[position],
                                       static_cast<std::uint32_t>(position),
                                       kind.adds,
                                       !tally->histograms[position] && kind.reason == nullptr &&
                                           !tally->figures->tell_regions()};
    }
  } else if (at >= phases_.back().to && is_duration(kind)) {
    count_unfinished(place.service, {at - Duration(static_cast<Duration::rep>(number)), &kind}, at,
                     false);
  }
  charted_[place.service].count(kind, number);
  if (kind.reason != nullptr) reason_log_.add(place.service, *kind.reason, at, node, number);
  if (!kind.listed) return;
  if (ledger != nullptr) {
    if (begins_to_lead(kind)) ledger->elected(at, node);
    if (kind == EventKind::leader_stepped_down) ledger->deposed(at, node);
    if (kind == EventKind::conflict) ledger->conflict(at, number);
  }
  if (about_leaders(kind)) {
    account_leaderless(place.service, at);
    leaders_[place.service].change(node, begins_to_lead(kind));
  }
  if (kind == EventKind::member_suspected || kind == EventKind::member_dead) {
    judge_detector(place, at, kind, number);
  }
  const bool first_lead = begins_to_lead(kind) && have_led_.insert(node).second;
  const bool explains_losses = about_leaders(kind) || kind == replication_stopped;
  if (first_lead || events_.size() < (explains_losses ? max_leader_events : most_events)) {
    events_.push_back({at, node, kind, number});
  } else {
    ++events_dropped_;
  }
}

/// What the nodes cannot know: whether the one of whom they speak is up.
void Recorder::judge_detector(Place accuser, Time now, const EventKind& kind,
                              std::uint64_t number) {
  ServiceTally* tally = current(accuser.service);
  const Service& service = *services_[accuser.service];
  const EndpointId named = service.view(accuser.copy).nodes[to_size(number)];
  const Endpoint& accused = service.endpoint(service.number_of(named));
  if (tally == nullptr || accused.paused()) return;
  Detection& detection = tally->detection;
  if (accused.up()) {
    ++(kind == EventKind::member_dead ? detection.false_deaths : detection.false_suspicions);
    return;
  }
  if (kind != EventKind::member_dead) return;
  const Duration took = now - accused.since();
  detection.last = std::max(detection.last, took);
  const auto [noticed, first] = noticed_.try_emplace(accused.id(), accused.since());
  if (!first && noticed->second == accused.since()) return;
  noticed->second = accused.since();
  ++detection.crashes;
  detection.first_total += took;
}

void Recorder::account_leaderless(std::size_t service, Time now) {
  const Duration leaderless = leaders_[service].take_leaderless(now);
  if (ServiceTally* tally = current(service)) tally->leaderless += leaderless;
}

void Recorder::holds(EndpointId node, Key key, Value value) {
  const Place place = places_[index_of(node)];
  const Time now = simulation_.queue().now();
  if (const auto& ledger = write_ledgers_[place.service]) ledger->holds(now, node, key, value);
  replicas_[place.service].holds(place.copy, {now, node, key, value});
}

void Recorder::received(EndpointId node, Key key, Value value) {
  if (const auto& ledger = write_ledgers_[service_of(node)]) {
    ledger->received(simulation_.queue().now(), node, key, value);
    return;
  }
  // A service without replicas only buffers the write. Each store later picks out its own writes.
  const Time started = services_[service_of(node)]->world().endpoint(node).since();
  for (const auto& ledger : write_ledgers_) {
    if (ledger) ledger->buffered({node, started, key}, value);
  }
}

void Recorder::settle_ledgers() {
  for (ReplicaTracker& replicas : replicas_) replicas.flush_all();
}

/// The one that has the replica on `node`.
ReplicaLedger& Recorder::settled_ledger(EndpointId node) {
  const Place place = places_[index_of(node)];
  return replicas_[place.service].flush(place.copy);
}

void Recorder::emptied(EndpointId node) {
  if (const auto& ledger = write_ledgers_[service_of(node)])
    ledger->loses_disk(simulation_.queue().now(), node);
  settled_ledger(node).emptied(simulation_.queue().now(), node);
}

void Recorder::members_changed(EndpointId node) {
  const Place place = places_[index_of(node)];
  replicas_[place.service].follow_members(*services_[place.service], place.copy);
}

void Recorder::restarts(EndpointId node) {
  if (const auto& ledger = write_ledgers_[service_of(node)])
    ledger->forgets(simulation_.queue().now(), node);
  settled_ledger(node).restarts(node);
}

void Recorder::restarted(EndpointId node) {
  settled_ledger(node).restarted(simulation_.queue().now(), node);
}

void Recorder::moved(Key key, EndpointId node, CameAlong what) {
  const Place place = places_[index_of(node)];
  replicas_[place.service].moved(key, place.copy, what);
  if (const auto& ledger = write_ledgers_[place.service]; ledger && what == CameAlong::lost)
    ledger->abandon(simulation_.queue().now(), key,
                    services_[place.service]->view(place.copy).nodes);
}

void Recorder::cleared(Key key, Value value, EndpointId node) {
  const Place place = places_[index_of(node)];
  replicas_[place.service].cleared(key, value, place.copy);
}

void Recorder::count_client(std::size_t service, std::size_t workload, const Endpoint& client) {
  clients_[service].push_back(&client);
  workload_connections_.count(workload, client);
  resource_series_.add_client(workload, client);
}

void Recorder::watch_convergence(std::size_t fault) {
  std::size_t number = 0;
  for (ReplicaTracker& replicas : replicas_) number = replicas.watch(simulation_.queue().now());
  if (!replicas_.empty() && number < replicas_.front().ledgers().front().watches().size()) {
    watches_.emplace_back(number, fault);
  }
}

std::vector<Recorder::Healing> Recorder::healings() const {
  std::vector<Healing> all;
  for (std::size_t service = 0; service < services_.size(); ++service) {
    for (const auto& [number, fault] : watches_) {
      all.push_back({service, fault, replicas_[service].watched(number)});
    }
  }
  return all;
}

void Recorder::start(Time end) {
  end_ = end;
  EventQueue& queue = simulation_.queue();
  for (std::size_t i = 0; i < phases_.size(); ++i) {
    if (phases_[i].from <= queue.now()) {
      enter_phase(i);  // before anyone sends anything
    } else {
      queue.at(phases_[i].from, on_phase_edge, this, i);
    }
  }
  if (!phases_.empty()) queue.at(phases_.back().to, on_phase_edge, this, phases_.size());
  queue.after(interval_, on_sample, this);
  // A monitor sees a fault at once, and the fault that ends a phase strikes before its edge.
  const auto sample_monitored = [](void* recorder, std::uint64_t service) {
    static_cast<Recorder*>(recorder)->sample_levels(to_size(service), std::nullopt);
  };
  for (std::size_t service = 0; service < services_.size(); ++service) {
    if (services_[service]->monitor() == nullptr) continue;
    for (const Phase& phase : phases_) {
      if (phase.from == phase.to) continue;
      if (&phase == &phases_.front() && phase.from > queue.now()) {
        queue.at(phase.from - closest, sample_monitored, this, service);
      }
      queue.at(phase.to - closest, sample_monitored, this, service);
    }
  }
}

void Recorder::on_phase_edge(void* recorder, std::uint64_t phase) {
  static_cast<Recorder*>(recorder)->enter_phase(to_size(phase));
}

Recorder::Traffic Recorder::traffic(std::size_t service) const {
  Traffic total;
  const auto add = [&](const Endpoint& endpoint) {
    total.messages += endpoint.messages_sent();
    total.bytes += endpoint.bytes_sent();
  };
  const Service& of = *services_[service];
  for (std::size_t node = 0; node < of.size(); ++node) {
    add(of.endpoint(node));
    total.requests.push_back(of.endpoint(node).requests_taken());
  }
  for (const Endpoint* client : clients_[service]) add(*client);
  return total;
}

void Recorder::enter_phase(std::size_t phase) {
  settle_ledgers();
  for (Service* service : services_) service->settle_accounts();
  for (std::size_t service = 0; service < services_.size(); ++service) {
    account_leaderless(service, simulation_.queue().now());
    loads_[service].begin_phase(simulation_.queue().now());
    if (services_[service]->monitor() == nullptr) sample_levels(service, std::nullopt);
    Traffic now = traffic(service);
    if (ServiceTally* tally = current(service)) {
      const Traffic& before = traffic_at_edge_[service];
      tally->length = phases_[phase_].to - phases_[phase_].from;
      for (auto& [region, of_region] : tally->regions) of_region.length = tally->length;
      tally->messages = now.messages - before.messages;
      tally->bytes = now.bytes - before.bytes;
      const Service& of = *services_[service];
      const bool by_copy = of.copies() > 1;
      tally->requests.resize(by_copy ? of.copies() : of.size());
      for (std::size_t node = 0; node < of.size(); ++node) {
        tally->by_node.push_back(now.requests[node] - before.requests[node]);
        tally->requests[by_copy ? of.copy_of(node) : node] += tally->by_node.back();
      }
    }
    const auto divergence = replicas_[service].take_divergence(simulation_.queue().now());
    const LagTally lag = lags_[service].take();
    if (ServiceTally* tally = current(service)) {
      tally->divergence = divergence;
      tally->lag.add(lag);
    }
    traffic_at_edge_[service] = std::move(now);
  }
  usage_.close_phase(phase_);
  service_usage_.close_phase(phase_);
  service_connections_.close_phase(phase_);
  workload_connections_.close_phase(phase_);
  if (phase_listener_) phase_listener_();
  phase_ = phase;
  std::ranges::fill(routes_, Routes{});
  if (phase_ < phases_.size()) start_lag_samplers();
}

void Recorder::start_lag_samplers() {
  constexpr int samples_per_run = 100;
  constexpr int samples_per_phase = 8;
  const Phase& phase = phases_[phase_];
  const Duration max_step = std::min((phases_.back().to - phases_.front().from) / samples_per_run,
                                     (phase.to - phase.from) / samples_per_phase);
  for (std::size_t i = 0; i < services_.size(); ++i) {
    const Service::Settings& settings = services_[i]->settings();
    // A round step would meet a periodic flush at the same point of every cycle. The golden ratio
    // spreads the samples over the cycle.
    const bool flushes =
        value_in_role(settings, ParameterInfo::Role::flush_interval) != ParameterValue();
    const Duration step = flushes ? max_step / 987 * 610 : max_step;
    if (services_[i]->has_gauges() && has_replicas(*settings.model, settings.parameters.get()))
      lags_[i].start(phase.to, step);
  }
}

void Recorder::stop(std::vector<Phase> phases) {
  stopped_ = true;
  for (std::size_t service = 0; service < services_.size(); ++service) {
    if (services_[service]->monitor() != nullptr) sample_levels(service, std::nullopt);
  }
  phases_ = std::move(phases);
  phase_ = std::min(phase_, phases_.size());
  std::ranges::fill(routes_, Routes{});
  for (auto& by_phase : tallies_) drop_phases(by_phase, phases_.size());
  usage_.keep_phases(phases_.size());
  service_usage_.keep_phases(phases_.size());
  service_connections_.keep_phases(phases_.size());
  workload_connections_.keep_phases(phases_.size());
}

/// It counts in the means and quantiles of every phase since it began.
void Recorder::count_unfinished(std::size_t service, const MonitorReport::Event& work, Time now,
                                bool still_waits) {
  std::vector<ServiceTally>& tallies = tallies_[service];
  const std::size_t position = figures_[service].position(*work.kind);
  if (work.at >= phases_.back().to || position == figures_[service].kinds().size() ||
      !tallies.back().histograms[position])
    return;
  for (std::size_t phase = nearest_phase(work.at); phase < tallies.size(); ++phase) {
    tallies[phase].add_unfinished(position, now - work.at, work.number, still_waits);
  }
}

void Recorder::finish() {
  enter_phase(phases_.size());
  for (std::size_t i = 0; i < services_.size(); ++i) {
    Monitor* const monitor = services_[i]->monitor();
    reports_.push_back(monitor != nullptr ? monitor->finish() : MonitorReport{});
    if (stopped_) reports_.back() = {{}, std::move(reports_.back().checks), {}, {}};
    for (const MonitorReport::Event& work : reports_.back().unfinished) {
      count_unfinished(i, work, simulation_.queue().now(), true);
    }
    for (const MonitorReport::Event& event : reports_.back().events) {
      std::size_t phase = nearest_phase(event.at);
      // What began before any fault and went wrong was caught by the first one.
      const bool caught = event.kind->counts_while_settling && phase == 0 && phases_.size() > 1;
      if (caught && phases_.front().active.empty()) ++phase;
      tallies_[i][phase].record(position_in(figures_[i], *event.kind), event.number);
    }
  }
  for (auto& phases : tallies_) {
    for (std::size_t i = 0; i + 1 < phases.size(); ++i) phases.back().add_phase(phases[i]);
  }
}

void Recorder::watch_writes(const RunHistory& history, std::size_t max_in_memory) {
  for (std::size_t i = 0; i < services_.size(); ++i) {
    const Service::Settings& settings = services_[i]->settings();
    if (!has_replicas(*settings.model, settings.parameters.get())) continue;
    write_ledgers_[i] = std::make_unique<WriteLedger>(history, max_in_memory);
  }
}

void Recorder::ignore_writes() {
  for (auto& ledger : write_ledgers_) ledger.reset();
}

void Recorder::count_losses(std::size_t service, std::span<const std::uint16_t> workloads,
                            bool directly, bool keeps_siblings,
                            const std::vector<FaultSpan>& faults, const FaultInjector& injector) {
  const std::unique_ptr<WriteLedger> ledger = std::move(write_ledgers_[service]);
  if (ledger == nullptr) return;
  const Service& of = *services_[service];
  const bool in_memory = has_durability(of.settings(), "memory");
  bool has_crashed = false;
  for (std::size_t node = 0; node < of.size(); ++node) {
    has_crashed |= of.endpoint(node).since() > Time{};
    if (!of.up(node) && in_memory)
      ledger->forgets(of.endpoint(node).since(), of.endpoint(node).id());
    if (!of.up(node)) ledger->down(of.endpoint(node).since(), of.endpoint(node).id());
    const auto* const replica = dynamic_cast<const RollsBack*>(of.endpoint(node).node());
    if (replica != nullptr && replica->has_taken_over()) ledger->prevails(of.endpoint(node).id());
  }
  const auto copy_of = [&](EndpointId node) { return places_[index_of(node)].copy; };
  const ReplicaTracker& replicas = replicas_[service];
  const Time now = simulation_.queue().now();
  const DataKind kind = of.settings().model->data_kind(of.settings().parameters.get());
  FinalState end{
      now,
      workload_mask(ledger->history(), workloads),
      [&](Key key, EndpointId node) {
        if (node != no_endpoint) return of.replica_nodes(key, copy_of(node));
        // Without a node that held it, the key may belong to any shard.
        std::vector<EndpointId> all;
        for (std::uint32_t copy = 0; copy < of.copies(); ++copy) {
          for (const EndpointId each : of.replica_nodes(key, copy)) all.push_back(each);
        }
        return all;
      },
      [&](Key key, EndpointId node, Value value) {
        const std::uint32_t copy = copy_of(node);
        if (of.view().initial_size && std::ranges::count(of.replica_nodes(key, copy), node) == 0)
          return true;
        return replicas.moved_to(key).value_or(copy) != copy ||
               replicas.cleared_at(copy, key) == value;
      },
      stopped_ || kind == DataKind::transactional,
      std::ranges::all_of(faults, [&](const FaultSpan& fault) { return fault.to < now; })};
  // With version vectors, a write replaces only what its client knew of, so no partition hid that.
  end.was_cut = [&](EndpointId from, EndpointId to, Time since, Time until) {
    if (keeps_siblings) return false;
    const auto host_of = [&](EndpointId node) { return of.world().endpoint(node).host(); };
    return std::ranges::any_of(faults, [&](const FaultSpan& fault) {
      return fault.from <= until && since < fault.to &&
             injector.was_cut(host_of(from), host_of(to), std::max(since, fault.from));
    });
  };
  end.has_stopped = [&](EndpointId node, Time started) {
    return !of.world().endpoint(node).up() || of.world().endpoint(node).since() != started;
  };
  for (std::size_t node = 0; node < of.size() && has_crashed; ++node) {
    const auto* const log = dynamic_cast<const LogsWrites*>(&of.durable(node));
    if (log != nullptr && (of.up(node) || !in_memory))
      end.logs.emplace_back(of.endpoint(node).id(), log->unapplied_writes());
  }
  Losses& losses = losses_[service] = find_losses(*ledger, end);
  // The history lacks what services write for their own coordination, such as leases.
  losses.is_untracked |= losses.writes.empty() && !has_writes(ledger->history(), workloads, 0);
  if (ledger->has_conflicts()) {
    const OverruledWrites& overruled = OverruledWrites::of(of.world());
    double count = 0;
    for (const WriteLedger::Origin& each : ledger->origins())
      count += overruled.contains(Value{each.write} + 1) ? 1 : 0;
    if (count > 0) losses.overruled = count / static_cast<double>(ledger->origins().size());
  }
  const std::size_t listed = events_.size();
  for (LostWrite& lost : losses.writes) {
    if (lost.at == never) {  // no node had it: the next fault has caught it on its way
      const Operation write = ledger->history().operations[lost.write];
      lost.at = write.completed;
      const auto next = std::ranges::lower_bound(faults, lost.at, {}, &FaultSpan::from);
      if (next != faults.end()) lost.at = next->from;
      // The store counts it unless a workload can count it as never stored.
      if (directly || !ledger->history().origin_of(write.workload)) lost.node = of.endpoint(0).id();
    }
    if (lost.at < phases_.front().from) continue;
    lost.phase = static_cast<std::uint32_t>(nearest_phase(time_of_cause(lost, faults)));
    count_lost_write(service, lost);
  }
  std::erase_if(losses.writes, [&](const auto& lost) { return lost.at < phases_.front().from; });
  if (events_.size() > listed) cold_sort(events_, {}, &NodeEvent::at);
}

void Recorder::count_lost_write(std::size_t service, const LostWrite& lost) {
  const std::size_t position = figures_[service].position(EventKind::lost_write);
  if (lost.node == no_endpoint || position == figures_[service].kinds().size()) return;
  for (ServiceTally* tally : {&tallies_[service][lost.phase], &tallies_[service].back()}) {
    tally->record(position, lost.value);
    ++(lost.how == Loss::discarded ? tally->discarded_writes : tally->rolled_back_writes);
    if (!tally->figures->tell_regions()) continue;
    tally->regions.at(places_[index_of(lost.node)].region).record(position, lost.value);
  }
  if (tallies_[service].back().counts[position] <= most_events) {
    events_.push_back({lost.at, lost.node, EventKind::lost_write, lost.value});
  } else {
    ++events_dropped_;
  }
}

void Recorder::add(Time at, std::string_view scope, const std::string& name,
                   std::string_view metric, double value) {
  series_.push_back({at, scope, name, metric, value});
}

void Recorder::on_sample(void* recorder, std::uint64_t) {
  static_cast<Recorder*>(recorder)->sample();
}

void Recorder::sample() {
  settle_ledgers();
  const Time now = simulation_.queue().now();
  const Time at = now - interval_;
  for (std::size_t i = 0; i < services_.size(); ++i) {
    sample_monitor(i, at);
    sample_levels(i, at);
    charted_[i].close_interval(at, interval_, services_[i]->name(), series_);
    loads_[i].close_interval(at, interval_, series_);
    const Service& service = *services_[i];
    std::vector<std::size_t> leading;
    double lag = -1;
    const std::size_t shown = service.has_gauges() ? service.size() : 0;
    for (std::size_t number = 0; number < shown; ++number) {
      const Node* node = service.node(number);
      service.world().running = service.endpoint(number).id();
      const Gauges gauges = node != nullptr ? node->gauges() : Gauges();
      const auto* follower =
          gauges.replication_lag ? dynamic_cast<const AppliesLog*>(node) : nullptr;
      if (current(i) != nullptr) {
        backlogs_[i].sample(number, now, gauges.replication_lag.value_or(Duration::zero()),
                            follower != nullptr ? follower->apply_progress() : std::nullopt);
      }
      if (gauges.leads) leading.push_back(number);
      if (gauges.replication_lag) lag = std::max(lag, seconds(*gauges.replication_lag));
    }
    const std::size_t leaders = leaders_[i].leaders_of_worst_group(leading);
    if (!has_replicas(*service.settings().model, service.settings().parameters.get())) continue;
    add(at, "service", service.name(), "diverged_keys",
        static_cast<double>(replicas_[i].diverged_keys()));
    add(at, "service", service.name(), "leaders", static_cast<double>(leaders));
    if (lag >= 0) add(at, "service", service.name(), "replication_lag", lag);
    if (ServiceTally* tally = current(i)) tally->lag.max = std::max(tally->lag.max, lag);
  }
  sample_hosts();
  resource_series_.close_interval();
  reason_log_.close_interval();
  if (interval_listener_) interval_listener_();
  if (now + interval_ <= end_) simulation_.queue().after(interval_, on_sample, this);
}

void Recorder::sample_monitor(std::size_t service, Time interval) {
  Monitor* const monitor = services_[service]->monitor();
  if (monitor == nullptr) return;
  monitor->sample();
  const bool settling = !phases_.empty() && interval >= phases_.back().to;
  parts_[service].close_interval(*monitor, interval, settling, series_);
}

/// What the nodes of a service have now of what comes and goes. `interval`: of the time series, if
/// it is to be told, too.
void Recorder::sample_levels(std::size_t service, std::optional<Time> interval) {
  const Figures& figures = figures_[service];
  const auto& kinds = figures.kinds();
  const auto is_level = [](const EventKind* kind) { return kind->level; };
  if (std::none_of(kinds.begin(), kinds.end(), is_level)) return;
  std::vector<std::uint64_t> sums(kinds.size());
  const auto add_up = [&](const Monitor::Gauges& levels) {
    for (const auto& [kind, amount] : levels) {
      std::uint64_t& sum = sums[position_in(figures, *kind)];
      sum = is_duration(*kind) ? std::max(sum, amount) : sum + amount;
    }
  };
  for (std::size_t number = 0; number < services_[service]->size(); ++number) {
    if (const Node* node = services_[service]->node(number)) add_up(node->gauges().levels);
  }
  if (const Monitor* monitor = services_[service]->monitor()) add_up(monitor->gauges());
  ServiceTally* tally = current(service);
  for (std::size_t i = 0; i < kinds.size(); ++i) {
    if (!kinds[i]->level) continue;
    if (tally != nullptr) tally->counts[i] = std::max(tally->counts[i], sums[i]);
    if (!interval) continue;
    add(*interval, "service", services_[service]->name(), kinds[i]->figure,
        in_base_unit(*kinds[i], sums[i]));
  }
}

void Recorder::sample_hosts() {
  const auto& hosts = simulation_.topology().hosts;
  const Time at = simulation_.queue().now() - interval_;
  const double span = seconds(interval_);
  for (const HostId host : simulation_.hosts_at_work()) {
    const HostUsage now = usage_of(simulation_, host);
    const HostUsage before = std::exchange(host_samples_[index_of(host)], now);
    const auto report = [&](const char* metric, Duration busy, double servers) {
      // Hosts by the thousand that do nothing would drown the file.
      if (busy > Duration::zero()) {
        add(at, "host", hosts[index_of(host)].name, metric,
            std::min(1.0, seconds(busy) / span / servers));
      }
    };
    report("cpu_utilisation", now.core - before.core, simulation_.machine(host).cores());
    report("disk_utilisation", now.disk - before.disk, 1);
    report("uplink_utilisation", now.uplink - before.uplink, 1);
  }
}

}  // namespace faultline

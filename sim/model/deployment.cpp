#include "sim/model/deployment.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "sim/core/to_size.hpp"
#include "sim/model/key_layout.hpp"
#include "sim/model/service.hpp"

namespace faultline {
namespace {

constexpr Duration drain_poll_interval = std::chrono::milliseconds(100);

void begin_drain(Service& service, std::size_t number, Duration drain) {
  Draining& draining = service.deployment().draining();
  const Time now = service.world().queue.now();
  draining.deadlines[number] = {now, now + drain, "drain"};
  const auto next = draining.limits.upper_bound(now);
  if (next == draining.limits.begin()) return;
  const Draining::Limit& limit = std::prev(next)->second;
  // Another drain than the change's is an autoscaler's.
  if (limit.deregistration_delay && limit.drain == drain)
    draining.deadlines[number] = {now, now + *limit.deregistration_delay, "deregistration_delay"};
}

/// How much longer the node drains; zero if it stops now. `together`: it waits for the others, too.
Duration extend_drain(Service& service, std::size_t number, bool together) {
  Draining& draining = service.deployment().draining();
  const Time now = service.world().queue.now();
  Draining::Harm drain = draining.deadlines.at(number);
  drain.requests = service.up(number) ? draining.in_flight(number) : 0;
  const auto is_busy = [&](const auto& other) { return draining.in_flight(other.first) > 0; };
  if (now < drain.to &&
      (drain.requests > 0 || (together && std::ranges::any_of(draining.deadlines, is_busy)))) {
    draining.extended_until = std::min(drain.to, now + drain_poll_interval);
    return draining.extended_until - now;
  }
  if (drain.requests > 0) draining.cut_off.push_back(drain);
  draining.deadlines.erase(number);
  return Duration::zero();
}

void record_downtime(Service& service, bool is_down, std::string_view setting) {
  auto& downtimes = service.deployment().draining().downtimes;
  const Time now = service.world().queue.now();
  const bool was_down = !downtimes.empty() && downtimes.back().to == never;
  if (is_down && !was_down) downtimes.push_back({now, never, setting});
  if (was_down && !is_down) downtimes.back().to = now;
}

}  // namespace

std::size_t Deployment::Rollout::wanted(std::size_t nodes) const {
  if (canary == 0) return nodes;
  const auto share =
      static_cast<std::size_t>(std::ceil(canary * static_cast<double>(nodes) - 1e-9));
  return std::min(std::max<std::size_t>(share, 1), nodes - 1);
}

Deployment::Deployment(Service& service)
    : service_(service),
      nodes_(service.size() - service.settings().spare),
      places_(service.size()) {
  for (std::size_t number = 0; number < places_.size(); ++number) {
    places_[number].cores = service.endpoint(number).machine().cores();
    most_cores_ = std::max(most_cores_, places_[number].cores);
    set_registered(number, true);
    if (number < nodes_) continue;
    places_[number].stage = Stage::away;
    set_registered(number, false);
  }
  cores_ = most_cores_;
  if (service.copies() > 1) restart_with_hosts(*this);
}

void Deployment::restart_with_hosts(Deployment& part) {
  std::map<HostId, std::size_t> first;
  for (std::size_t number = 0; number < places_.size(); ++number)
    first.emplace(service_.endpoint(number).host(), number);
  for (std::size_t number = 0; number < part.places_.size(); ++number) {
    const auto host = first.find(part.service_.endpoint(number).host());
    if (host == first.end()) continue;
    std::vector<Cohosted>& others = cohosted_[host->second];
    if (&part == this) {
      if (number == host->second) continue;
      places_[number].counted = false;
      --nodes_;
    }
    others.push_back({&part, number});
  }
}

template <class Visit>
void Deployment::for_host(std::size_t number, Visit visit) {
  visit(*this, number);
  if (const auto others = cohosted_.find(number); others != cohosted_.end()) {
    for (const Cohosted& other : others->second) visit(*other.deployment, other.number);
  }
}

std::size_t Deployment::first_on(HostId host) const {
  const std::vector<HostId>& hosts = service_.settings().hosts;
  return static_cast<std::size_t>(std::ranges::find(hosts, host) - hosts.begin());
}

void Deployment::use_host(HostId host, bool is_used) {
  const std::size_t number = first_on(host);
  if (is_used) {
    places_[number].release = stable_release_;
    prepare(number, Stage::starting);
    start(number);
  } else {
    register_host(host, false);
    stop(number);
  }
  places_[number].counted = is_used;
  nodes_ = static_cast<std::size_t>(std::ranges::count(places_, true, &Place::counted));
  if (is_used) peak_nodes_ = std::max(peak_nodes_, nodes_);
}

void Deployment::register_host(HostId host, bool registered) {
  for_host(first_on(host), [&](Deployment& owner, std::size_t each) {
    if (&owner != this) owner.set_registered(each, registered);
  });
}

bool Deployment::is_registered(EndpointId node) const {
  return is_registered(service_.number_of(node));
}

/// A host whose shards have not joined, or have left, takes the release at once.
void Deployment::skip_unused_hosts() {
  const ServiceView& view = service_.view();
  if (service_.copies() == 1 || !view.initial_size) return;
  std::uint32_t shards = *view.initial_size;
  for (const Resharding& each : view.layout->reshardings)
    shards = each.ended == never ? std::max(shards, each.after) : each.after;
  nodes_ = 0;
  for (const auto& [number, others] : cohosted_) {
    Place& place = places_[number];
    place.counted = service_.copy_of(number) < shards || place.stage != Stage::running;
    nodes_ += place.counted;
    if (place.counted || std::exchange(place.release, stable_release_) == stable_release_) continue;
    stop(number);
    prepare(number, Stage::starting);
    start(number);
  }
}

bool Deployment::has_leader(std::size_t number) {
  bool found = false;
  for_host(number, [&](Deployment& owner, std::size_t each) {
    const Node* const node = owner.service_.node(each);
    found = found || (&owner == this && node != nullptr && node->gauges().leads);
  });
  return found;
}

void Deployment::set_nodes(std::size_t nodes, Pace pace) {
  nodes_ = std::clamp<std::size_t>(nodes, 1, max_nodes());
  peak_nodes_ = std::max(peak_nodes_, nodes_);
  const auto is_replaced = [&](const Place& place) {
    return place.stage != Stage::away && place.stage != Stage::standby &&
           wanted(place.release) == 0;
  };
  if (std::ranges::none_of(places_, is_replaced)) pace_ = pace;  // a rollout keeps its own
  reconcile();
}

void Deployment::set_cores(int cores, Pace pace) {
  cores_ = std::clamp(cores, 1, most_cores_);
  pace_ = pace;
  reconcile();
}

void Deployment::roll_out(const Rollout& rollout) {
  rollout_ = rollout;
  pace_ = rollout.pace;
  if (rollout.canary == 0) stable_release_ = rollout.release;
  ++revision_;
  skip_unused_hosts();
  for (std::size_t number = 0; number < places_.size(); ++number) {
    if (places_[number].stage != Stage::standby) continue;
    if (places_[number].release == rollout.release) {
      places_[number].stage = Stage::running;
      set_registered(number, true);
    } else {
      stop(number);
    }
  }
  reconcile();
}

std::size_t Deployment::max_nodes() const { return places_.size() - service_.settings().surge; }

bool Deployment::is_wanted(std::size_t number) const {
  return places_[number].stage == Stage::starting || places_[number].stage == Stage::running;
}

bool Deployment::is_canary(std::size_t number) const {
  return rollout_.canary > 0 && places_[number].release == rollout_.release;
}

double Deployment::canary_share() const {
  for (std::size_t number = 0; number < places_.size(); ++number) {
    if (is_canary(number) && is_registered(number)) return rollout_.canary;
  }
  return 0;
}

void Deployment::set_registered(std::size_t number, bool registered) {
  registered = registered && places_[number].stage == Stage::running &&
               service_.state_of(number) == MemberState::member;
  if (std::exchange(places_[number].registered, registered) != registered) ++revision_;
}

Duration Deployment::bill() {
  const Duration before = std::exchange(billed_, core_time());
  return billed_ - before;
}

/// From the beginning.
Duration Deployment::core_time() const {
  Duration total{0};
  for (std::size_t number = 0; number < places_.size(); ++number) total += core_time(number);
  return total;
}

Duration Deployment::core_time(std::size_t number) const {
  const Place& place = places_[number];
  if (place.stage == Stage::away) return place.core_time;
  return place.core_time + (service_.endpoint(number).queue().now() - place.since) * place.cores;
}

/// Begins whatever brings the nodes nearer to what they should be; each change that ends comes here
/// again.
void Deployment::reconcile() {
  retire();
  order();
  resize_next();
  record_downtime(service_, count(Stage::running) == 0,
                  rollout_.recreate ? "strategy" : "max_unavailable");
}

/// Takes away running nodes that are too many for their release: followers first, since the loss of
/// a leader costs an election.
void Deployment::retire() {
  std::size_t running = count(Stage::running);
  const std::size_t min_running =
      rollout_.recreate ? 0 : nodes_ - std::min(nodes_, rollout_.max_unavailable);
  std::vector<std::size_t> serving(service_.releases());
  for (const Place& place : places_)
    serving[place.release] += place.counted && place.stage == Stage::running;
  for (const bool leaders : {false, true}) {
    for (std::size_t number = places_.size(); number-- > 0 && running > min_running;) {
      Place& place = places_[number];
      if (place.stage != Stage::running || serving[place.release] <= wanted(place.release))
        continue;
      if (!place.counted || (!leaders && has_leader(number))) continue;
      --serving[place.release];
      --running;
      if (rollout_.blue_green && place.release != rollout_.release) {
        place.stage = Stage::standby;
        set_registered(number, false);
      } else {
        begin(number, Stage::leaving, pace_.drain);
      }
    }
  }
}

void Deployment::order() {
  std::size_t in_use = count(Stage::starting) + count(Stage::running) + count(Stage::leaving);
  for (std::size_t number = 0; number < places_.size(); ++number) {
    if (places_[number].stage != Stage::away || !places_[number].counted) continue;
    const auto release = missing_release();
    if (!release || in_use++ >= nodes_ + rollout_.surge) return;
    places_[number].release = *release;
    begin(number, Stage::starting, pace_.start_up);
  }
}

void Deployment::resize_next() {
  if (count(Stage::starting) + count(Stage::leaving) > 0) return;
  for (std::size_t number = 0; number < places_.size(); ++number) {
    if (places_[number].stage == Stage::running && places_[number].cores != cores_at(number)) {
      return begin(number, Stage::leaving, pace_.drain);
    }
  }
}

std::optional<std::size_t> Deployment::missing_release() const {
  for (const std::size_t release : {rollout_.release, stable_release_}) {
    if (count(release) < wanted(release)) return release;
  }
  return std::nullopt;
}

std::size_t Deployment::wanted(std::size_t release) const {
  if (release == rollout_.release) return rollout_.wanted(nodes_);
  return release == stable_release_ ? nodes_ - rollout_.wanted(nodes_) : 0;
}

std::size_t Deployment::count(std::size_t release) const {
  std::size_t found = 0;
  for (std::size_t number = 0; number < places_.size(); ++number) {
    found += places_[number].counted && is_wanted(number) && places_[number].release == release;
  }
  return found;
}

std::size_t Deployment::count(Stage stage) const {
  const auto is_at = [&](const Place& place) { return place.counted && place.stage == stage; };
  return static_cast<std::size_t>(std::ranges::count_if(places_, is_at));
}

void Deployment::prepare(std::size_t number, Stage stage) {
  for_host(number, [&](Deployment& owner, std::size_t each) {
    Place& place = owner.places_[each];
    place.stage = stage;
    if (stage == Stage::leaving) return owner.service_.expect_stop(each);
    if (&owner == this) place.release = places_[number].release;
    place.cores = cores_at(number);
    place.since = service_.endpoint(number).queue().now();
  });
}

void Deployment::begin(std::size_t number, Stage stage, Duration lasts) {
  if (stage == Stage::leaving) begin_drain(service_, number, lasts);
  prepare(number, stage);
  service_.endpoint(number).queue().after(lasts, on_end, this, number);
}

void Deployment::on_end(void* deployment, std::uint64_t number) {
  auto& self = *static_cast<Deployment*>(deployment);
  const Place& place = self.places_[to_size(number)];
  if (place.stage == Stage::leaving) {
    const Duration longer = extend_drain(self.service_, to_size(number), self.rollout_.recreate);
    if (longer > Duration::zero()) {
      self.service_.world().queue.after(longer, on_end, deployment, number);
      return;
    }
  }
  const auto serves_alike = [&](const Place& other) {
    return other.counted && other.stage == Stage::running && other.release == place.release;
  };
  const auto serving = static_cast<std::size_t>(std::ranges::count_if(self.places_, serves_alike));
  if (place.stage == Stage::starting && serving < self.wanted(place.release)) {
    self.start(to_size(number));
  } else {
    self.stop(to_size(number));  // or it was never wanted in the end
  }
  self.reconcile();
}

void Deployment::start(std::size_t number) {
  service_.endpoint(number).machine().set_cores(places_[number].cores);
  for_host(number, [](Deployment& owner, std::size_t each) {
    owner.places_[each].stage = Stage::running;
    owner.set_registered(each, true);  // a router without a shard revokes this as it starts
    owner.service_.install(each, owner.places_[each].release);
  });
}

void Deployment::stop(std::size_t number) {
  for_host(number, [](Deployment& owner, std::size_t each) {
    Place& place = owner.places_[each];
    place.core_time = owner.core_time(each);
    if (place.stage != Stage::starting) owner.service_.remove(each);
    place.stage = Stage::away;
  });
}

int Deployment::cores_at(std::size_t number) const {
  return std::min(cores_, service_.endpoint(number).machine().most_cores());
}

}  // namespace faultline

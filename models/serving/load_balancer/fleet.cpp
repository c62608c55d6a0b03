#include "models/serving/load_balancer/fleet.hpp"

#include <algorithm>
#include <utility>

namespace faultline::load_balancer {
namespace {

std::vector<bool> members(std::span<const ServerNumber> some, std::size_t servers) {
  std::vector<bool> is_member(servers);
  for (const ServerNumber server : some) is_member[server] = true;
  return is_member;
}

}  // namespace

Fleet::Fleet(const FleetSettings& settings, const std::vector<Place>& places, MakeRule make_rule)
    : settings_(settings),
      servers_(places.size()),
      states_(places.size()),
      make_rule_(std::move(make_rule)) {
  for (ServerNumber server = 0; server < places.size(); ++server) {
    states_[server].place = places[server];
    states_[server].fit = places[server].weight > 0;
    servers_[server].weight = places[server].weight;
  }
  fill_tiers();
}

// ---- who gets a request -------------------------------------------------------------------------

std::optional<ServerNumber> Fleet::choose(std::uint64_t client, std::span<const ServerNumber> asked,
                                          Time now, RandomStream& random) {
  if (const auto somebody_new = choose_new(client, asked, now, random)) return somebody_new;
  if (asked.empty()) return std::nullopt;
  return choose_new(client, {}, now, random);  // all have been asked: anybody
}

std::optional<ServerNumber> Fleet::choose_new(std::uint64_t client,
                                              std::span<const ServerNumber> asked, Time now,
                                              RandomStream& random) {
  warm_up(now);
  const bool canary = is_canary_turn();
  const auto chosen = choose_in(canary ? canary_tiers_ : tiers_, client, asked, now, random);
  return chosen ? chosen : choose_in(canary ? tiers_ : canary_tiers_, client, asked, now, random);
}

bool Fleet::is_canary_turn() {
  canary_credit_ += canary_share_;
  if (canary_credit_ < 1 - 1e-9) return false;
  canary_credit_ -= 1;
  return true;
}

std::optional<ServerNumber> Fleet::choose_in(const Tiers& tiers, std::uint64_t client,
                                             std::span<const ServerNumber> asked, Time now,
                                             RandomStream& random) {
  const std::size_t first = draw_tier(tiers, random);
  for (std::size_t step = 0; step < tiers.size(); ++step) {
    const Tier& tier = tiers[(first + step) % tiers.size()];
    const auto among = without(tier.fit, asked);
    if (!among.empty()) return tier.rule->choose({servers_, among, client, now, random});
  }
  return std::nullopt;
}

std::span<const ServerNumber> Fleet::without(std::span<const ServerNumber> servers,
                                             std::span<const ServerNumber> asked) {
  if (asked.empty()) return servers;
  const std::vector<bool> excluded = members(asked, states_.size());
  left_.clear();
  std::copy_if(servers.begin(), servers.end(), std::back_inserter(left_),
               [&](ServerNumber server) { return !excluded[server]; });
  return left_;
}

/// The share of all load that a tier can bear.
double Fleet::health(const Tier& tier) const {
  if (tier.weight == 0) return 0;
  return std::min(1.0, settings_.overprovisioning * tier.fit_weight / tier.weight);
}

std::size_t Fleet::draw_tier(const Tiers& tiers, RandomStream& random) const {
  double all = 0;
  for (const Tier& tier : tiers) all += health(tier);
  if (all == 0 || health(tiers.front()) == 1) return 0;
  double point = random.uniform() * std::min(1.0, all);
  for (std::size_t tier = 0; tier + 1 < tiers.size(); ++tier) {
    point -= health(tiers[tier]);
    if (point < 0) return tier;
  }
  return tiers.size() - 1;
}

/// Those that are back get their weight little by little, a tenth at first.
void Fleet::warm_up(Time now) {
  std::erase_if(warming_, [&](ServerNumber server) {
    const State& state = states_[server];
    const double warm = seconds(now - state.back_at) / seconds(settings_.slow_start);
    servers_[server].weight = state.place.weight * std::clamp(warm, 0.1, 1.0);
    return warm >= 1;
  });
}

// ---- who is fit ---------------------------------------------------------------------------------

bool Fleet::any_fit() const { return std::ranges::any_of(states_, &State::fit); }

bool Fleet::any_in_rotation_but(std::span<const ServerNumber> others) const {
  const std::vector<bool> excluded = members(others, states_.size());
  for (ServerNumber server = 0; server < states_.size(); ++server) {
    if (in_rotation(server) && !excluded[server]) return true;
  }
  return false;
}

std::optional<Time> Fleet::drained_since(ServerNumber server) const {
  const State& state = states_[server];
  return state.health.alive() && !state.ejected ? state.drained_since : std::nullopt;
}

bool Fleet::update(ServerNumber server, Time now) {
  const bool changed = update_fitness(server, now);
  if (changed) fill_tiers();
  return changed;
}

bool Fleet::update_fitness(ServerNumber server, Time now) {
  State& state = states_[server];
  const bool fit =
      state.place.weight > 0 && state.health.alive() && !state.drained_since && !state.ejected;
  if (fit == state.fit) return false;
  state.fit = fit;
  if (fit) {
    state.back_at = now;
    const bool warms = std::find(warming_.begin(), warming_.end(), server) != warming_.end();
    if (settings_.slow_start > Duration::zero() && !warms) warming_.push_back(server);
  }
  return true;
}

void Fleet::reconfigure(const FleetSettings& settings) {
  settings_ = settings;
  fill_tiers();
}

void Fleet::fill_tiers() {
  const auto fit = static_cast<double>(std::ranges::count_if(states_, &State::fit));
  const auto usable = static_cast<double>(std::ranges::count_if(states_, is_usable));
  fails_open_ = fit < settings_.panic_threshold * usable - 1e-9;
  fill(tiers_, false);
  fill(canary_tiers_, true);
}

void Fleet::fill(Tiers& tiers, bool canaries) {
  for (Tier& tier : tiers) tier.weight = tier.fit_weight = 0;
  std::vector<std::vector<ServerNumber>> fit(tiers.size());
  for (ServerNumber server = 0; server < states_.size(); ++server) {
    const State& state = states_[server];
    if (!state.registration.registered || state.registration.canary != canaries) continue;
    while (tiers.size() <= state.place.tier) tiers.push_back({make_rule_(), {}, 0, 0});
    fit.resize(tiers.size());
    Tier& tier = tiers[state.place.tier];
    tier.weight += state.place.weight;
    if (!in_rotation(server)) continue;
    tier.fit_weight += state.place.weight;
    fit[state.place.tier].push_back(server);
  }
  for (std::size_t i = 0; i < tiers.size(); ++i) {
    if (tiers[i].fit == fit[i]) continue;
    tiers[i].fit = std::move(fit[i]);
    tiers[i].rule->changed(tiers[i].fit);
  }
}

void Fleet::set_registrations(std::span<const Registration> registrations, double canary_share,
                              Time now) {
  canary_share_ = canary_share;
  for (ServerNumber server = 0; server < states_.size(); ++server) {
    State& state = states_[server];
    const bool was_registered = std::exchange(state.registration, registrations[server]).registered;
    if (!registered(server)) {
      if (!state.drained_since) state.drained_since = now;
      if (std::exchange(state.ejected, false)) --ejected_;
    } else if (!was_registered) {
      state.health = {};
      state.drained_since.reset();
      state.failures = state.ejections = 0;
    }
    update_fitness(server, now);
  }
  fill_tiers();
}

bool Fleet::checked(ServerNumber server, std::optional<bool> wants_requests, Time now) {
  State& state = states_[server];
  state.health.checked(wants_requests.has_value(), settings_.check);
  if (wants_requests == true && registered(server)) state.drained_since.reset();
  if (wants_requests == false && !state.drained_since) state.drained_since = now;
  return update(server, now);
}

std::optional<Duration> Fleet::answered(ServerNumber server, bool well, Duration took, Time now) {
  State& state = states_[server];
  if (!registered(server)) return std::nullopt;
  const Tiers& tiers = state.registration.canary ? canary_tiers_ : tiers_;
  tiers[state.place.tier].rule->answered(server, took, now);
  if (well) {
    if (!settings_.bans || now - state.failed_at > settings_.eject_for) state.failures = 0;
    // It has been good for as long as it was away: the past is forgotten.
    if (now - state.back_at > settings_.eject_for * state.ejections) state.ejections = 0;
    return std::nullopt;
  }
  if (!settings_.failures || state.ejected) return std::nullopt;
  state.failed_at = now;
  if (++state.failures < *settings_.failures) return std::nullopt;
  const auto servers = std::ranges::count_if(
      states_, [](const State& each) { return each.registration.registered; });
  const double most = settings_.most_ejected * static_cast<double>(servers);
  if (static_cast<double>(ejected_ + 1) > most || (settings_.bans && servers == 1))
    return std::nullopt;
  ++ejected_;
  state.ejected = true;
  state.failures = 0;
  update(server, now);
  return settings_.eject_for * (settings_.bans ? 1 : ++state.ejections);
}

bool Fleet::readmit(ServerNumber server, Time now) {
  if (std::exchange(states_[server].ejected, false)) --ejected_;
  return update(server, now);
}

}  // namespace faultline::load_balancer

#include "models/serving/load_balancer/fleet.hpp"

#include <algorithm>

namespace faultline::load_balancer {
namespace {

std::vector<bool> members(std::span<const ServerNumber> some, std::size_t servers) {
  std::vector<bool> is_member(servers);
  for (const ServerNumber server : some) is_member[server] = true;
  return is_member;
}

}  // namespace

Fleet::Fleet(const FleetSettings& settings, const std::vector<Place>& places,
             const MakeRule& make_rule)
    : settings_(settings), servers_(places.size()), states_(places.size()) {
  for (ServerNumber server = 0; server < places.size(); ++server) {
    const Place& place = places[server];
    while (tiers_.size() <= place.tier) tiers_.push_back({make_rule(), {}, 0, 0});
    tiers_[place.tier].weight += place.weight;
    states_[server].place = place;
    servers_[server].weight = place.weight;
    if (place.weight == 0) continue;
    states_[server].fit = true;
    tiers_[place.tier].fit.push_back(server);
    tiers_[place.tier].fit_weight += place.weight;
  }
  for (Tier& tier : tiers_) tier.rule->changed(tier.fit);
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
  const std::size_t first = draw_tier(random);
  for (std::size_t step = 0; step < tiers_.size(); ++step) {
    const Tier& tier = tiers_[(first + step) % tiers_.size()];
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

std::size_t Fleet::draw_tier(RandomStream& random) const {
  double all = 0;
  for (const Tier& tier : tiers_) all += health(tier);
  if (all == 0 || health(tiers_.front()) == 1) return 0;
  double point = random.uniform() * std::min(1.0, all);
  for (std::size_t tier = 0; tier + 1 < tiers_.size(); ++tier) {
    point -= health(tiers_[tier]);
    if (point < 0) return tier;
  }
  return tiers_.size() - 1;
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

bool Fleet::any_fit() const {
  return std::any_of(tiers_.begin(), tiers_.end(),
                     [](const Tier& tier) { return !tier.fit.empty(); });
}

bool Fleet::any_fit_but(std::span<const ServerNumber> others) const {
  const std::vector<bool> excluded = members(others, states_.size());
  for (ServerNumber server = 0; server < states_.size(); ++server) {
    if (fit(server) && !excluded[server]) return true;
  }
  return false;
}

std::optional<Time> Fleet::drained_since(ServerNumber server) const {
  const State& state = states_[server];
  return state.health.alive() && !state.ejected ? state.drained_since : std::nullopt;
}

bool Fleet::update(ServerNumber server, Time now) {
  State& state = states_[server];
  const bool fit =
      state.place.weight > 0 && state.health.alive() && !state.drained_since && !state.ejected;
  if (fit == state.fit) return false;
  state.fit = fit;
  Tier& tier = tiers_[state.place.tier];
  const auto place = std::lower_bound(tier.fit.begin(), tier.fit.end(), server);
  if (fit) {
    tier.fit.insert(place, server);
    state.back_at = now;
    const bool warms = std::find(warming_.begin(), warming_.end(), server) != warming_.end();
    if (settings_.slow_start > Duration::zero() && !warms) warming_.push_back(server);
  } else {
    tier.fit.erase(place);
  }
  tier.fit_weight = 0;
  for (const ServerNumber each : tier.fit) tier.fit_weight += states_[each].place.weight;
  tier.rule->changed(tier.fit);
  return true;
}

bool Fleet::checked(ServerNumber server, std::optional<bool> wants_requests, Time now) {
  State& state = states_[server];
  state.health.checked(wants_requests.has_value(), settings_.check);
  if (wants_requests == true) state.drained_since.reset();
  if (wants_requests == false && !state.drained_since) state.drained_since = now;
  return update(server, now);
}

std::optional<Duration> Fleet::answered(ServerNumber server, bool well, Duration took, Time now) {
  State& state = states_[server];
  tiers_[state.place.tier].rule->answered(server, took, now);
  if (well) {
    state.failures = 0;
    // It has been good for as long as it was away: the past is forgotten.
    if (now - state.back_at > settings_.eject_for * state.ejections) state.ejections = 0;
    return std::nullopt;
  }
  if (!settings_.failures || state.ejected) return std::nullopt;
  if (++state.failures < *settings_.failures) return std::nullopt;
  const double most = settings_.most_ejected * static_cast<double>(servers_.size());
  if (static_cast<double>(ejected_ + 1) > most) return std::nullopt;
  ++ejected_;
  state.ejected = true;
  state.failures = 0;
  update(server, now);
  return settings_.eject_for * ++state.ejections;
}

bool Fleet::readmit(ServerNumber server, Time now) {
  states_[server].ejected = false;
  --ejected_;
  return update(server, now);
}

}  // namespace faultline::load_balancer

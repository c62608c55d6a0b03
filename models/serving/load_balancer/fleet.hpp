// The servers behind a balancer: who is fit to be asked, and who of them gets a request.
//
// A server leaves the rotation
//   when it does not answer `fall` health checks in a row, until it has answered `rise` (*active*
//   checks: they find who is dead, before or after a request does);
//   when its operator deregisters it, or it says that it wants no requests (it is *drained*): at
//   once, and those who are with it may finish;
//   when `failures` requests in a row have failed there, for a while (*outlier ejection*, *passive*
//   checks: they find who is alive and useless). Never more than a share of all: if everybody
//   fails, the fault is elsewhere, and to send all load to the last few would finish them, too.
// When it is back it may be cold; *slow start* raises its weight little by little.
// While less than `panic_threshold` of the registered servers are fit, the fleet *fails open*: all
// of them are in rotation.
//
// Servers stand in tiers, the nearest first. The next tier gets what the one before has lost, but
// no more than that: with `overprovisioning` 1.4 a tier serves everything until less than 1 / 1.4 =
// 71 % of it are fit, and then 1.4 times the share that is (the rule of Envoy's priority levels).
// Canaries have tiers of their own, and get an exact share of all choices.
//
// Knows no Context: the balancer tells it what happens, and asks it.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "models/serving/load_balancer/rule.hpp"
#include "sim/components/rpc/health.hpp"

namespace faultline::load_balancer {

struct FleetSettings {
  HealthSettings check{};
  std::optional<std::int64_t> failures{};  ///< none: nobody is ejected
  Duration eject_for = std::chrono::seconds(30);
  double most_ejected = 0.5;
  Duration slow_start{0};
  double overprovisioning = 1.4;
  double panic_threshold = 0;
  /// Ejects as nginx does: failures count for `eject_for` whatever succeeds between them, every
  /// ejection is equally long, and a lone server is never ejected.
  bool bans = false;
};

class Fleet {
 public:
  struct Place {
    double weight;       ///< 0: never asked
    std::uint32_t tier;  ///< 0: the nearest
  };
  /// What the operator says of a server.
  struct Registration {
    bool registered = true;
    bool canary = false;
  };
  using MakeRule = std::function<std::unique_ptr<Rule>()>;

  Fleet(const FleetSettings& settings, const std::vector<Place>& places, MakeRule make_rule);

  /// Who gets a request of `client` that has been with `asked` before, in vain. Nobody if nobody is
  /// in rotation.
  std::optional<ServerNumber> choose(std::uint64_t client, std::span<const ServerNumber> asked,
                                     Time now, RandomStream& random);
  /// The same, but nobody who was asked before.
  std::optional<ServerNumber> choose_new(std::uint64_t client, std::span<const ServerNumber> asked,
                                         Time now, RandomStream& random);
  /// A task begins or ends there: a request, or a connection.
  void add_task(ServerNumber server) { ++servers_[server].tasks; }
  void remove_task(ServerNumber server) { --servers_[server].tasks; }

  bool fit(ServerNumber server) const { return states_[server].fit; }
  bool any_fit() const;
  bool any_ejected() const { return ejected_ > 0; }
  bool fails_open() const { return fails_open_; }
  bool in_rotation(ServerNumber server) const {
    return fails_open_ ? is_usable(states_[server]) : fit(server);
  }
  bool any_in_rotation_but(std::span<const ServerNumber> others) const;
  /// Since when it has wanted no more requests, if it is alive.
  std::optional<Time> drained_since(ServerNumber server) const;

  void reconfigure(const FleetSettings& settings);
  /// `registrations`: of all servers. One that registers is fit at once, whatever it did before.
  void set_registrations(std::span<const Registration> registrations, double canary_share,
                         Time now);
  bool registered(ServerNumber server) const { return states_[server].registration.registered; }
  /// A health check has ended. `wants_requests`: its answer, if one came. Whether this has changed
  /// if it is fit.
  bool checked(ServerNumber server, std::optional<bool> wants_requests, Time now);
  /// A request has ended. For how long the server is ejected, if it is: then readmit() it.
  std::optional<Duration> answered(ServerNumber server, bool well, Duration took, Time now);
  /// Whether it is fit again.
  bool readmit(ServerNumber server, Time now);

  std::span<const Server> servers() const { return servers_; }

 private:
  struct State {
    Place place{};
    Registration registration{};
    bool fit = false;
    Liveness health;
    std::optional<Time> drained_since;
    bool ejected = false;
    std::int64_t failures = 0;   ///< in a row
    std::int64_t ejections = 0;  ///< in a row
    Time back_at{};
    Time failed_at{};
  };
  struct Tier {
    std::unique_ptr<Rule> rule;
    std::vector<ServerNumber> fit;
    double weight = 0;
    double fit_weight = 0;
  };

  using Tiers = std::vector<Tier>;

  static bool is_usable(const State& state) {
    return state.registration.registered && state.place.weight > 0;
  }
  bool update(ServerNumber server, Time now);
  bool update_fitness(ServerNumber server, Time now);
  void fill(Tiers& tiers, bool canaries);
  void fill_tiers();
  bool is_canary_turn();
  std::optional<ServerNumber> choose_in(const Tiers& tiers, std::uint64_t client,
                                        std::span<const ServerNumber> asked, Time now,
                                        RandomStream& random);
  void warm_up(Time now);
  std::size_t draw_tier(const Tiers& tiers, RandomStream& random) const;
  double health(const Tier& tier) const;
  std::span<const ServerNumber> without(std::span<const ServerNumber> servers,
                                        std::span<const ServerNumber> asked);

  FleetSettings settings_;
  std::vector<Server> servers_;  ///< what rules see
  std::vector<State> states_;
  MakeRule make_rule_;
  Tiers tiers_;
  Tiers canary_tiers_;
  double canary_share_ = 0;
  double canary_credit_ = 0;           ///< requests that the canaries are owed
  std::vector<ServerNumber> warming_;  ///< who is in its slow start
  std::vector<ServerNumber> left_;     ///< what without() has left, for its caller
  std::size_t ejected_ = 0;
  bool fails_open_ = false;
};

}  // namespace faultline::load_balancer

// Which server gets the next request. A rule knows the servers as numbers, with a weight and what
// they have to do; who may be asked at all, the fleet decides (fleet.hpp).
//
//   turns.hpp    in turn: round robin, weighted, smooth weighted
//   loads.hpp    by chance or by load: random, d choices, least requests, least response time
//   hashes.hpp   the same server for the same client: a hash, a ring with bounded loads, Maglev
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <span>

#include "sim/core/random.hpp"
#include "sim/core/time.hpp"

namespace faultline::load_balancer {

/// A server's number in its service: 2 for "app/2".
using ServerNumber = std::uint32_t;

/// A server as rules see it.
struct Server {
  double weight = 1;        ///< the share that it should get, next to the others'; above 0
  std::uint32_t tasks = 0;  ///< requests that it has not answered yet; or connections to it
};

/// What a rule decides on.
struct Choice {
  std::span<const Server> servers;      ///< all, by number
  std::span<const ServerNumber> among;  ///< who may be asked: in ascending order, at least one
  std::uint64_t client;                 ///< equal for what should go to the same server
  Time now;
  RandomStream& random;

  /// Tasks after this one, by weight: how long the server is busy if weights are speeds.
  double load_with_one_more(ServerNumber number) const {
    return (servers[number].tasks + 1) / servers[number].weight;
  }
  bool may_ask(ServerNumber number) const {
    return std::binary_search(among.begin(), among.end(), number);
  }
  /// The first of them from `number` on, or else the very first.
  std::span<const ServerNumber>::iterator from(ServerNumber number) const {
    const auto place = std::lower_bound(among.begin(), among.end(), number);
    return place == among.end() ? among.begin() : place;
  }
};

class Rule {
 public:
  virtual ~Rule() = default;
  virtual ServerNumber choose(const Choice& choice) = 0;
  /// A server has answered, or was given up, after so long.
  virtual void answered(ServerNumber /*server*/, Duration /*took*/, Time /*now*/) {}
  /// From now on these may be asked, unless a request has been there already.
  virtual void changed(std::span<const ServerNumber> /*fit*/) {}
};

enum class RuleKind : std::uint8_t {
  round_robin,
  weighted_round_robin,
  smooth_weighted_round_robin,
  random,
  random_choices,
  independent_choices,
  least_requests,
  least_response_time,
  hash,
  bounded_ring,
  maglev
};
/// Whether it gives heavier servers more.
bool heeds_weights(RuleKind kind);
/// Whether it sends a client to the same server again.
bool keeps_clients(RuleKind kind);

struct RuleSettings {
  RuleKind kind = RuleKind::round_robin;
  std::uint32_t choices = 2;                   ///< random_choices, least_response_time
  Duration memory = std::chrono::seconds(10);  ///< least_response_time
  double bound = 1.25;                         ///< bounded_ring
  double heaviest = 1;                         ///< no server weighs more
};
/// `servers`: how many there are at all.
std::unique_ptr<Rule> make_rule(const RuleSettings& settings, std::uint32_t servers);

}  // namespace faultline::load_balancer

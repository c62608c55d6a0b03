// The addresses that a name server knows, and those of them that an answer has.
//
// Servers of one service in one region are a *site*: one answer names them together. Which site
// that is, the rule says; and within a site all servers are alike, so that each answer begins with
// another one (RFC 1794). Who is dead is left out, once health checks have found it out.
//
// Knows no Context: the name server tells it what happens, and asks it.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "sim/components/rpc/health.hpp"
#include "sim/core/pool.hpp"
#include "sim/core/random.hpp"
#include "sim/model/addresses.hpp"
#include "sim/model/context.hpp"

namespace faultline::dns {

enum class Rule : std::uint8_t { all, weighted, nearest, failover };

/// The site of each server behind a name; numbered in the order in which they first appear.
std::vector<std::uint32_t> sites_of(const std::vector<Upstream>& behind);

class Records {
 public:
  struct Settings {
    Rule rule = Rule::all;
    std::string weights{};  ///< of sites
    HealthSettings check{};
    bool fails_open = true;  ///< if all are dead, all are named: the fault may be in the checks
  };
  /// How far a server is from whoever asks.
  using Distance = std::function<Duration(EndpointId)>;

  /// Precondition: the weights are right.
  Records(const std::vector<Upstream>& behind, const Settings& settings);

  std::span<const EndpointId> servers() const { return nodes_; }
  bool alive(std::size_t server) const { return health_[server].alive(); }
  /// A health check has ended. Whether this changes the answers.
  bool checked(std::size_t server, bool well);

  /// Nobody if nobody is alive. `turn`: whom the answer begins with.
  Addresses answer(std::uint64_t turn, const Distance& distance, RandomStream& random) const;

 private:
  using Sites = std::vector<std::uint32_t, PoolAllocator<std::uint32_t>>;

  Sites sites_alive() const;
  std::uint32_t draw(std::span<const std::uint32_t> sites, RandomStream& random) const;
  std::uint32_t nearest(std::span<const std::uint32_t> sites, const Distance& distance) const;

  Settings settings_;
  std::vector<EndpointId> nodes_;
  std::vector<std::uint32_t> site_;  ///< of each
  std::vector<Liveness> health_;     ///< of each
  std::vector<double> weights_;      ///< of sites
};

}  // namespace faultline::dns

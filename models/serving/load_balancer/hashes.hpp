// Rules by which a client, or a key, comes to the same server again, without a table of who went
// where: so several balancers agree, and one that was restarted has forgotten nothing. How they
// spread keys is told, and measured, in sim/components/placement. They differ in what happens to
// the others when a server is lost.
#pragma once

#include <optional>
#include <vector>

#include "models/serving/load_balancer/rule.hpp"
#include "sim/components/placement/bounded_ring.hpp"
#include "sim/components/placement/hash_modulo.hpp"
#include "sim/components/placement/maglev.hpp"

namespace faultline::load_balancer {

/// The remainder of a hash (nginx's ip_hash and the like): when a server is lost, nearly all
/// clients get another one.
class Hash final : public Rule {
 public:
  ServerNumber choose(const Choice& choice) override {
    return choice.among[placement_hash(choice.client) % choice.among.size()];
  }
};

/// Consistent hashing with bounded loads: clockwise on the ring to the first server that is not
/// full. No server has more than `bound` times the mean of all tasks, rounded up, however popular a
/// client or a key is; the rest goes to its neighbours on the ring. (Mirrokni, Thorup and
/// Zadimoghaddam, SODA 2018; HAProxy's hash-balance-factor.)
class BoundedHashRing final : public Rule {
 public:
  BoundedHashRing(std::uint32_t servers, double bound)
      : ring_(first_buckets(servers), virtual_nodes), bound_(bound) {}

  ServerNumber choose(const Choice& choice) override {
    std::uint64_t tasks = 1;  // the new one
    for (const ServerNumber server : choice.among) tasks += choice.servers[server].tasks;
    const std::uint64_t limit = load_limit(bound_, tasks, choice.among.size());
    const auto has_room = [&](Bucket server) {
      return choice.may_ask(server) && choice.servers[server].tasks < limit;
    };
    return ring_.find_accepted(placement_hash(choice.client), has_room).bucket;
  }

 private:
  static constexpr std::uint32_t virtual_nodes = 100;
  ConsistentRing ring_;
  double bound_;
};

/// Maglev's table, made anew of those that are fit whenever they change: as even as can be, and few
/// clients move besides those of who was lost.
class MaglevTable final : public Rule {
 public:
  static constexpr std::uint32_t places = 65537;  ///< a prime; the paper's smaller table

  void changed(std::span<const ServerNumber> fit) override {
    table_.reset();
    if (!fit.empty()) table_.emplace(std::vector<Bucket>(fit.begin(), fit.end()), places);
  }

  ServerNumber choose(const Choice& choice) override {
    // Who has asked its own server in vain looks where another client would.
    std::uint64_t client = choice.client;
    while (!choice.may_ask(table_->owner(client))) client = scatter(client);
    return table_->owner(client);
  }

 private:
  std::optional<Maglev> table_;
};

}  // namespace faultline::load_balancer

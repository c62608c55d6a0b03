// Which server each client is bound to, by a number of his: that of his connection for a balancer
// on layer 4, that of his session if it is sticky. Whoever has not asked for a while is forgotten.
#pragma once

#include <list>
#include <optional>

#include "models/serving/load_balancer/rule.hpp"
#include "sim/core/flat_map.hpp"

namespace faultline::load_balancer {

class BoundClients {
 public:
  explicit BoundClients(Duration idle) : idle_(idle) {}

  /// The client's server. Counts as use.
  std::optional<ServerNumber> find(std::uint64_t client, Time now) {
    const auto found = places_.find(client);
    if (found == places_.end()) return std::nullopt;
    const auto place = found->second;
    place->used = now;
    by_use_.splice(by_use_.end(), by_use_, place);
    return place->server;
  }
  /// Precondition: it is bound to none.
  void bind(std::uint64_t client, ServerNumber server, Time now) {
    by_use_.push_back({client, server, now});
    places_[client] = std::prev(by_use_.end());
  }
  /// The server that it was bound to, if it was.
  std::optional<ServerNumber> release(std::uint64_t client) {
    const auto found = places_.find(client);
    if (found == places_.end()) return std::nullopt;
    const auto place = found->second;
    const ServerNumber server = place->server;
    places_.erase(found);
    by_use_.erase(place);
    return server;
  }
  /// Releases whom nobody has heard of for too long, and calls `released(server)` for each.
  template <class Released>
  void forget_idle(Time now, Released released) {
    while (!by_use_.empty() && now - by_use_.front().used >= idle_) {
      released(*release(by_use_.front().client));
    }
  }
  std::size_t size() const { return by_use_.size(); }

 private:
  struct Bound {
    std::uint64_t client;
    ServerNumber server;
    Time used;
  };
  Duration idle_;
  std::list<Bound> by_use_;  ///< the longest idle first
  FlatMap<std::uint64_t, std::list<Bound>::iterator> places_;
};

}  // namespace faultline::load_balancer

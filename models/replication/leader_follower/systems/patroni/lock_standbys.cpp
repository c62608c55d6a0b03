// Patroni's choice of synchronous standbys.
#include <algorithm>
#include <tuple>
#include <utility>

#include "models/replication/leader_follower/events.hpp"
#include "models/replication/leader_follower/systems/patroni/lock.hpp"
#include "sim/core/cold_sort.hpp"

namespace faultline::leader_follower {

/// Up to `acks` of `present`, and others up to min_acks: those that may lead, then the `current`
/// ones, then the nearest.
std::vector<EndpointId> Lock::choose_standbys(const std::vector<EndpointId>& present,
                                              const std::vector<EndpointId>& current) const {
  std::vector<EndpointId> standbys = group.peers();
  std::erase_if(standbys, [this](EndpointId each) { return !group.member(each).acknowledges(); });
  if (!parameters_.min_acks) return standbys;
  const auto is_present = [&](EndpointId each) { return std::ranges::contains(present, each); };
  const auto wanted = std::max(std::ranges::count_if(standbys, is_present),
                               static_cast<std::ptrdiff_t>(*parameters_.min_acks));
  cold_sort(standbys, {}, [&](EndpointId each) {
    return std::tuple(!is_present(each), !group.member(each).may_lead,
                      !std::ranges::contains(current, each), context_.distance(each), each);
  });
  standbys.resize(
      std::min({static_cast<std::size_t>(wanted), group.members().acks(), standbys.size()}));
  return standbys;
}

/// Patroni keeps a standby while it has a replication connection and a member key in the store.
/// A dead process loses the first at once, and a silent one after wal_sender_timeout.
bool Lock::is_still_member(const Follower& standby) const {
  if (connections.closed_at(standby.node) > standby.contact) return false;
  const Duration key_lifetime = *parameters_.ttl - loop_wait_ / 2;
  const bool has_key = context_.elapsed() < lock_.member_keys[standby.node] + key_lifetime;
  return now() < standby.contact + (has_key ? wal_sender_timeout : key_lifetime);
}

Task<> Lock::renew_member_key() {
  for (;;) {
    co_await sleep(*parameters_.loop_wait);
    if (leadership.leading()) continue;
    const bool renewed = co_await reaches_store(store_timeout());
    if (renewed) lock_.member_keys[self()] = context_.elapsed();
  }
}

/// Waits only for followers that answered when it `asked` the store, and have what was committed by
/// the last renewal.
void Lock::record_standbys(Time asked) {
  const Time recently = followers.recently() - (now() - asked);
  std::vector<EndpointId> present;
  std::vector<EndpointId> current;
  for (const Follower& each : followers) {
    const bool is_there = each.contact >= recently || (each.waited_for && is_still_member(each));
    if (is_there && each.match >= commit_at_renewal_ && !each.leaving) {
      present.push_back(each.node);
    }
    if (each.waited_for) current.push_back(each.node);
  }
  const std::vector<EndpointId> standbys = choose_standbys(present, current);
  lock_.standbys.clear();
  for (Follower& each : followers) {
    const bool is_standby = std::ranges::contains(standbys, each.node);
    if (std::exchange(each.waited_for, is_standby) && !is_standby && !each.leaving &&
        !std::ranges::contains(present, each.node)) {
      emit(standby_replaced);
    }
    // Strict mode waits for any standby while none is there, and records none.
    if (is_standby && std::ranges::contains(present, each.node) &&
        each.match >= std::max(replica.committed(), leadership.reign_start())) {
      lock_.standbys.push_back(each.node);
    }
  }
  acks_ = standbys.size();
  const auto answers = [&](const Follower& each) {
    return each.has_data && each.contact >= recently;
  };
  if (acks_ == 0 && group.members().acks() > 0 && std::ranges::none_of(followers, answers))
    emit(went_on_alone);
  lock_.acks = lock_.standbys.size();
  commit_at_renewal_ = replica.committed();
  replica.advance_commit();
}

}  // namespace faultline::leader_follower

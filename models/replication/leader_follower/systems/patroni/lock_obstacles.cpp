// Why a group with a leader lock has no primary, or one that cannot commit.
#include <algorithm>

#include "models/replication/leader_follower/systems/patroni/lock.hpp"

namespace faultline::leader_follower {
namespace {

constexpr ObstacleKind lock_store_lost{
    "lock_store",
    "{service} had no primary, since it could not write its leader lock to {upstream}"};
constexpr ObstacleKind lock_store_without_majority{
    "lock_store",
    "{service} had no primary, since its lock store {upstream} had no majority in reach: {have} of "
    "{of} members, and it needs {need}"};
constexpr ObstacleKind failsafe_failed{
    "lock_store",
    "{service} had no primary: its lock store {upstream} had no quorum in reach, and failsafe mode "
    "needs every node, but {node} was {state}"};
constexpr ObstacleKind failsafe_without_majority{
    "lock_store",
    "{service} had no primary: its lock store {upstream} had {have} of {of} members in reach, and "
    "needs {need}; failsafe mode "
    "needs every node, but {node} was {state}"};
constexpr ObstacleKind failsafe_timed_out{
    "lock_store",
    "{service} had no primary: it could not write its leader lock to {upstream}, and the other "
    "nodes had not all answered its failsafe check in time"};
constexpr ObstacleKind lock_not_expired{
    "detection", "the leader lock of {node} had not expired yet", ObstacleKind::Stage::detection};
constexpr ObstacleKind lease_restarted{"detection",
                                       "a new leader of {upstream} had renewed the lock of {node}",
                                       ObstacleKind::Stage::detection};
constexpr ObstacleKind standby_not_recorded{"lock_store",
                                            "{service} kept waiting for its synchronous standby, "
                                            "since {upstream} had not committed its removal"};
constexpr ObstacleKind holder_demoted{"detection",
                                      "{node} could not renew its lock and had demoted itself, and "
                                      "the others waited for it to expire",
                                      ObstacleKind::Stage::detection};
constexpr ObstacleKind promised{"cooldown",
                                "the old primary had failed its failsafe check, which needs every "
                                "node, but {node} had promised in it not to take over for a ttl",
                                ObstacleKind::Stage::catch_up};
constexpr ObstacleKind bound_by_failsafe{
    "detection",
    "in failsafe mode, {node} had to wait a ttl after its restart or the primary's last check",
    ObstacleKind::Stage::detection};
constexpr ObstacleKind lags_too_much{"no_candidate", "{node} was too far behind to be promoted",
                                     ObstacleKind::Stage::refused};
constexpr ObstacleKind standby_barred{
    "no_candidate",
    "only the synchronous standby {node} had every acknowledged write, and it may not be promoted",
    ObstacleKind::Stage::refused};
constexpr ObstacleKind may_lack_writes{
    "no_candidate",
    "{node} was not promoted, since it may lack writes: no synchronous standby was left",
    ObstacleKind::Stage::refused};
constexpr ObstacleKind promotion{"election", "{service} was promoting a standby",
                                 ObstacleKind::Stage::election};
constexpr ObstacleKind keeps_lock{"leader_unreachable",
                                  "{clients} could not reach the leader {node}, which remained "
                                  "leader, as it could still renew its lock"};
constexpr ObstacleKind beyond_lock_store{
    "minority_side",
    "{clients} were on the minority side of the lock store of {service}, with {have} of its {of} "
    "members, and a majority is {need}"};
constexpr ObstacleKind beyond_witness{
    "minority_side",
    "{clients} were on the side of {service} without the leader lock: they had {have} of its {of} "
    "nodes, and the assumed witness was on the other side"};
constexpr ObstacleKind lock_store_split{"no_majority",
                                        "{service} had no primary: its lock store had no majority, "
                                        "as no side had more than {have} of its {of} nodes"};
constexpr ObstacleKind unlinked_standby{
    "silent_replica",
    "commits waited for the synchronous standby {node}, which was cut off from the primary"};

/// The remedy of an Obstacle that waits for a lock. Patroni takes no ttl below 20 s.
std::string_view shorter_ttl(Duration ttl) {
  using std::chrono::seconds;
  return ttl >= seconds(20) && ttl < seconds(40) ? "\"20s\"" : "x0.5";
}

bool is_transient(const ObstacleKind& kind) {
  return kind.stage >= ObstacleKind::Stage::detection || kind.name == obstacles::disk_stall.name;
}

}  // namespace

Obstacle Lock::without_quorum(const Inquiry& inquiry) const {
  if (!store_) return without_coordinator(context_, group.voters());
  Request write;
  write.kind = OperationKind::put;
  Obstacle found = Inquiry{inquiry.world, write, self()}.obstacle_among(
      context_.service().upstreams.front().nodes);
  // While a lost leader's lock lasts, a store that is only slow or electing is no obstacle.
  const bool only_waits = !is_free() && !inquiry.reaches(self(), lock_.holder);
  if (!found || (only_waits && is_transient(*found.kind))) return {};
  for (const EndpointId each : group.peers()) {
    if (!*parameters_.failsafe_mode || inquiry.reaches(self(), each)) continue;
    const ObstacleKind* kind = found.need > 0 ? &failsafe_without_majority : &failsafe_failed;
    return {kind, "", "", each, found.have, found.of, found.need};
  }
  if (*parameters_.failsafe_mode && lock_.demoted) return {&failsafe_timed_out};
  found.kind = found.need > 0 ? &lock_store_without_majority : &lock_store_lost;
  found.setting = lock_.demoted_needlessly ? "failsafe_mode" : "";
  found.remedy = "true";
  return found;
}

Obstacle Lock::as_candidate(const Inquiry& inquiry) const {
  if (lock_.released) return {&obstacles::switchover, "switchover_time", "x0.5"};
  if (is_free() && now() < promised_until_) {
    if (lock_.demoted) return {&promised, "failsafe_mode", "false", self()};
    return {&bound_by_failsafe, "ttl", shorter_ttl(*parameters_.ttl), self()};
  }
  if (!may_compete() || (is_own() && lock_.demoted)) {
    const bool is_near = lock_.demoted && inquiry.reaches(self(), lock_.holder);
    const ObstacleKind* waits =
        context_.elapsed() >= lock_.expires && !is_free() ? &lease_restarted : &lock_not_expired;
    return {is_near ? &holder_demoted : waits, "ttl", shorter_ttl(*parameters_.ttl), lock_.holder};
  }
  std::vector<EndpointId> reached = group.peers();
  std::erase_if(reached, [&](EndpointId each) {
    if (!group.member(each).has_data || !inquiry.reaches(self(), each)) return true;
    const FailoverProtocol& other = *peer(inquiry, each);
    return !other.recovery.has_its_log() || has_lost_own_writes(each, other.log());
  });
  if (!has_every_write(reached)) return {&may_lack_writes, "acks", "0", self()};
  for (const EndpointId each : reached) {
    const FailoverProtocol& other = *peer(inquiry, each);
    if (group.members().acks() > 0 && !other.replica.may_lead() &&
        other.writer.persisted_end() > writer.persisted_end())
      return {&standby_barred, "promote_in", "", each};
  }
  if (lags_too_far()) return {&lags_too_much, "maximum_lag_on_failover", "\"1TB\"", self()};
  return {&promotion};
}

Obstacle Lock::reword(Obstacle found) const {
  if (found.kind == &obstacles::leader_unreachable) found.kind = &keeps_lock;
  if (found.kind == &obstacles::no_majority) found.kind = &lock_store_split;
  if (found.kind == &obstacles::minority_side) found.kind = &beyond_lock_store;
  if (found.kind == &beyond_lock_store && 2 * found.have == found.of) found.kind = &beyond_witness;
  return found;
}

Obstacle Lock::missing_standby(const Inquiry& inquiry, EndpointId silent,
                               std::size_t reached) const {
  if (!parameters_.min_acks) return {};
  const bool is_strict = std::cmp_less(reached, *parameters_.min_acks);
  if (is_strict) return {&silent_standby, "min_acks", "0", silent};
  const Endpoint& standby = inquiry.world.endpoint(silent);
  if (standby.refuses_connections()) return {&silent_standby, "loop_wait", "x0.5", silent};
  const bool has_key = inquiry.runs(silent) && !peer(inquiry, silent)->without_quorum(inquiry);
  return has_key ? Obstacle{.kind = &unlinked_standby, .node = silent}
                 : Obstacle{&silent_standby, "ttl", shorter_ttl(*parameters_.ttl), silent};
}

Obstacle Lock::delay_of_standby_change(const Inquiry& inquiry) const {
  const bool is_overdue = now() > recorded_ + loop_wait_ + poll_timeout();
  if (!store_ || !parameters_.min_acks || !is_overdue) return {};
  const auto others = std::ranges::count_if(followers, [&](const Follower& each) {
    return each.has_data && inquiry.reaches(self(), each.node);
  });
  return others >= *parameters_.min_acks ? Obstacle{&standby_not_recorded} : Obstacle{};
}

}  // namespace faultline::leader_follower

// failover: external. The leader holds a lock in a store, with Patroni's timers. The store is the
// upstream (lock_store.hpp), or else is not deployed (coordinator.hpp).
//
// The leader renews the lock every loop_wait, and it expires ttl after that. Then the followers
// that reach the store compare the logs on their disks, and the one with the newest takes the lock.
// In a store with sessions, the pings renew it instead. A leader whose renewals fail demotes itself
// when its lease ends, since it cannot tell a store that is down from a network partition. In
// failsafe_mode it goes on while every other node confirms it, and each of those promises not to
// take the lock for ttl. With on_partition: availability it goes on in any case, and its writes are
// rolled back when it learns of its successor.
//
// If writes wait for `acks` followers, a candidate has to hear from so many of these that one has
// every acknowledged write. With `min_acks` they are named standbys, which the leader chooses anew
// with each renewal. It records them in the lock, so that no node that may lack a write is
// promoted.
#pragma once

#include <chrono>
#include <optional>
#include <vector>

#include "models/replication/leader_follower/leader_follower.hpp"
#include "models/replication/leader_follower/systems/coordinator.hpp"
#include "models/replication/leader_follower/systems/patroni/lock_store.hpp"
#include "models/replication/leader_follower/systems/shared_volume.hpp"

namespace faultline::leader_follower {

inline constexpr EventKind standby_replaced{"synchronous standby lost", "", true};
inline constexpr EventKind promotion_refused{"promotion refused", "", true};

class Lock;

/// failsafe_mode: a leader that cannot reach the lock store asks for a promise not to replace it.
struct FailsafeCheck {
  static constexpr std::string_view name = "failsafe check";
  using Reply = Vote;
  using Handler = Lock;
  Term term = 0;
};

class Lock final : public FailoverProtocol {
 public:
  explicit Lock(const FailoverContext& context);
  void started(bool first_boot) override;
  void join(bool) override;
  void watch_leader() override { spawn(watch(++watch_)); }

  Task<Vote> vote(EndpointId candidate, VoteRequest request) override;
  Vote on(EndpointId, const FailsafeCheck& check);
  const EventKind* reason_to_step_down() override;
  bool yields() const override { return !is_unaware(); }
  bool lease_holds() const override;
  void log_written() override;
  Index acknowledged() const override;
  void follower_leaves() override;
  Task<bool> can_hand_over() override;
  void members_changed() override;
  bool promote_by_hand() override;
  void release(std::optional<EndpointId> chosen) override;
  void take_over(Term term) override;
  Obstacle without_quorum(const Inquiry& inquiry) const override;
  Obstacle as_candidate(const Inquiry& inquiry) const override;
  Obstacle reword(Obstacle found) const override;
  Obstacle missing_standby(const Inquiry& inquiry, EndpointId silent,
                           std::size_t reached) const override;
  Obstacle delay_of_standby_change(const Inquiry& inquiry) const override;
  std::size_t acks() const override { return acks_; }

 private:
  using Leases = ClientPolicy::Leases;
  static constexpr Duration wal_sender_timeout = std::chrono::seconds(60);
  static constexpr Duration primary_start_timeout = std::chrono::seconds(300);

  // The store (lock.cpp).
  Duration store_timeout() const;
  bool has_leases() const { return store_ && store_->leases() != Leases::none; }
  bool has_session() const { return store_ && store_->leases() == Leases::session; }

  Task<bool> reaches_store(Duration timeout);
  Task<bool> writes_lock(Duration timeout);
  Time expiry() const;

  // Taking the lock (lock.cpp).
  Task<> watch(std::uint64_t watch);
  bool is_own() const { return lock_.holder == self() && !lock_.released; }
  bool is_free() const { return is_own() || context_.elapsed() >= expiry(); }
  void promise_not_to_compete() { promised_until_ = now() + *parameters_.ttl; }
  bool may_compete() const;
  Task<> compete();
  bool resumes_promotion() const;
  bool lags_too_far() const;
  Index shortest_promotable_log() const;
  /// Whether that node is the holder, and its log has nothing of its own term any more.
  bool has_lost_own_writes(EndpointId node, const Log& its_log) const {
    return node == lock_.holder && its_log.end().term != lock_.term;
  }

  bool has_every_write(const std::vector<EndpointId>& compared) const;
  void take_lock(const std::vector<EndpointId>& present);
  const EventKind& election_event() const;

  // Keeping it (lock_renewal.cpp).
  void read_settings();
  bool lease_has_ended() const { return now() >= renewed_ + lease_ && !is_unaware(); }
  /// The database knows nothing of the lock, and goes on after a pause until Patroni stops it.
  bool is_unaware() const {
    return parameters_.demotion_time &&
           context_.elapsed() < context_.endpoint().resumed() + *parameters_.demotion_time;
  }

  Task<> keep_lease(Term term, Duration pause);
  Task<> run_loop(Term term);
  Task<bool> renew();
  bool still_holds(Term term);
  Task<bool> write_status(Term term);
  Task<> write_status_aside(Term term) { co_await write_status(term); }

  void record_status(Time asked);
  void touch_session(Time heard);
  Task<> keep_session();
  Task<> hold_while_starting();

  // Synchronous standbys (lock_standbys.cpp).
  std::vector<EndpointId> choose_standbys(const std::vector<EndpointId>& present,
                                          const std::vector<EndpointId>& current) const;
  bool is_still_member(const Follower& standby) const;
  Task<> renew_member_key();
  void record_standbys(Time asked);

  LeaderLock& lock_ = leader_lock(context_, group.first_leader(), *parameters_.ttl);
  std::optional<LockStore> store_;      ///< none without an upstream
  std::optional<SharedVolume> volume_;  ///< none without shared_storage
  std::uint64_t watch_ = 0;
  Term lagged_in_ = 0;
  std::optional<Term> heir_of_;  ///< the term whose leader has handed its whole log to this node
  Time promised_until_ = Time::min();  ///< failsafe_mode: it does not take the lock before

  // As leader.
  Time renewed_{};
  Time looped_{};         ///< when its last successful pass began
  Time recorded_{};       ///< when the store last committed its status
  Duration loop_wait_{};  ///< This and the next two are as of the last renewal.
  Duration lease_{};
  bool failsafe_ = false;
  std::size_t acks_ = 0;  ///< A write now waits for this many followers.
  Index commit_at_renewal_ = 0;
};

}  // namespace faultline::leader_follower

// The parameters of the model. parameters.cpp describes and checks them.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "models/replication/executor.hpp"
#include "models/replication/places.hpp"
#include "models/replication/replica_costs.hpp"
#include "models/replication/transactions/parameters.hpp"
#include "sim/components/storage/host/storage.hpp"
#include "sim/model/catalog.hpp"

namespace faultline::leader_follower {

enum class Replication : std::uint8_t { asynchronous, semi_synchronous, synchronous };
enum class ReadFrom : std::uint8_t {
  leader,
  nearest,
  any,
  followers,
  prefer_followers,
  prefer_leader
};
enum class Sessions : std::uint8_t { ignore, wait, forward, sticky };
enum class LogSync : std::uint8_t { parallel, before_shipping, blocking, background };
enum class Resync : std::uint8_t { always, unless_empty, never };
enum class Failover : std::uint8_t { none, election, external, sentinel, cluster };
enum class MonitorKind : std::uint8_t { plain, redis };
enum class OnPartition : std::uint8_t { consistency, availability };
enum class Else : std::uint8_t { latency, consistency };

/// Ways to be wrong, for tests (tests/sim/model/flaws.hpp); each is one line.
enum class Flaw : std::uint8_t {
  none,
  acknowledges_early,  ///< It waits for one follower fewer than configured.
  votes_for_any_log,   ///< for a candidate that lacks what is committed, too
  overlong_lease,      ///< trusts its lease as if all clocks were right
  unfenced,            ///< takes entries from a leader of the past
  skips_the_check,     ///< takes entries whatever stands before them
  reads_unconfirmed,   ///< answers a read without making sure that it leads
  shows_uncommitted    ///< to a session, what may yet be taken back
};

/// A snapshot is due once so much time has passed and so many writes were made since the last one.
struct SavePoint {
  Duration after{};
  std::int32_t changes = 0;
};

/// See parameters() for meanings, ranges and defaults in words. After settle() every optional has a
/// value, except the lists of nodes, the delays, and those of a feature that is not in use.
struct Parameters : replication::ServerLimits {
  OnPartition on_partition = OnPartition::consistency;
  Else otherwise = Else::consistency;
  std::optional<Replication> replication;
  std::optional<NodeCount> acks;  ///< A write waits for this many followers.
  std::optional<std::int64_t> min_acks;
  std::optional<Duration> ack_timeout;
  std::int64_t min_replicas_to_write = 0;
  Duration min_replicas_max_lag = std::chrono::seconds(10);
  std::optional<Distribution> ship_delay;
  std::optional<Distribution> apply_delay;
  std::optional<Distribution> lag;
  std::optional<ReadFrom> read_from;
  bool forward = true;
  bool serve_stale = true;
  bool save_on_shutdown = false;
  std::optional<std::string> save;
  Resync resync = Resync::always;
  bool read_uncommitted = false;
  Sessions sessions = Sessions::ignore;
  std::optional<Duration> sticky_for;
  Failover failover = Failover::election;
  std::optional<std::string> promote_in;
  std::optional<std::string> preferred_leader;
  std::optional<std::string> witnesses;
  std::optional<std::string> non_voting;
  std::optional<MonitorKind> monitor;
  std::optional<std::int64_t> sentinel_quorum;
  std::optional<Duration> failover_cooldown;
  std::optional<Duration> failover_timeout;
  std::optional<bool> replicas_confirm;
  std::optional<bool> discard_backlog;
  std::optional<bool> full_coverage;
  std::int64_t first_leader = 0;
  Duration heartbeat = std::chrono::milliseconds(100);
  Duration election_timeout_min = std::chrono::seconds(1);
  Duration election_timeout_max = std::chrono::seconds(2);
  bool pre_vote = true;
  bool pull_replication = false;
  bool elect_on_disconnect = false;
  Duration catch_up_timeout{0};
  std::optional<Duration> lease;  ///< none where the timers of a lock decide it
  // These apply to failover: external.
  std::optional<Duration> ttl;
  std::optional<Duration> loop_wait;
  std::optional<Duration> retry_timeout;
  std::optional<bool> failsafe_mode;
  std::optional<Duration> switchover_time;
  std::optional<Duration> demotion_time;
  std::optional<bool> shared_storage;
  std::optional<Bytes> maximum_lag_on_failover;
  double clock_drift = 0.0002;
  Duration timeout = std::chrono::seconds(1);
  std::optional<bool> keep_deadline;
  Durability durability = Durability::memory;
  LogSync log_sync = LogSync::parallel;
  std::optional<Duration> log_flush_interval;
  std::int64_t catch_up_batch = 1000;
  std::int64_t snapshot_threshold = 100'000;
  StorageSettings storage;
  replication::ReplicaCosts costs;
  FrontDoor front_door;
  replication::TransactionParameters transactions;

  bool of_preset = false;              ///< A preset's user has not chosen `else`.
  std::vector<SavePoint> save_points;  ///< from `save`, if the data is only in memory
  replication::PlaceNames places;
  Distribution zone_latency = Distribution::constant(0);  ///< between zones, one way
  replication::InitialState initial;

  Flaw flaw = Flaw::none;

  /// An acknowledgement would wait for a late entry, but does not wait for its replay.
  bool lags_in_replay() const { return lag && acks && acks->number > 0; }
  const std::optional<Distribution>& shipping_delay() const {
    return lag && !lags_in_replay() ? lag : ship_delay;
  }
  const std::optional<Distribution>& replay_delay() const {
    return lags_in_replay() ? lag : apply_delay;
  }
  const char* replay_setting() const { return lags_in_replay() ? "lag" : "apply_delay"; }
  bool elects() const { return failover != Failover::none; }
  /// Whether the nodes themselves choose the leader, without a lock store or a monitor.
  bool self_governed() const { return failover <= Failover::election; }
  /// Whether each side of a partition elects a leader, and their writes are merged afterwards.
  bool available() const { return on_partition == OnPartition::availability && self_governed(); }
  /// Whether another node may lead without this one knowing it, and must then not be contradicted.
  bool fenced() const { return elects() && on_partition == OnPartition::consistency; }
  bool keeps_sessions() const {
    return sessions == Sessions::wait || sessions == Sessions::forward;
  }
  /// MongoDB's read concern linearizable, which only the leader serves.
  bool has_linearizable_reads() const {
    return pull_replication && !read_uncommitted && lease == Duration::zero();
  }
  /// MongoDB's read concern majority: a node answers as of the last entry that a majority has.
  bool has_majority_reads() const {
    return pull_replication && !read_uncommitted && !has_linearizable_reads() &&
           !keeps_sessions() && failover == Failover::election && !available();
  }
  bool restarts_empty() const { return durability == Durability::memory; }
};

}  // namespace faultline::leader_follower

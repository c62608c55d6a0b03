// The settings of a Raft cluster. Their table and their checks are in parameters.cpp.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "models/replication/executor.hpp"
#include "models/replication/places.hpp"
#include "models/replication/raft/configuration.hpp"
#include "models/replication/replica_costs.hpp"
#include "models/replication/transactions/parameters.hpp"
#include "sim/model/catalog.hpp"

namespace faultline::raft {

enum class Reads : std::uint8_t {
  log,
  read_index,
  lease,
  timestamp,
  serializable,
  follower_read_index
};

enum class LogSync : std::uint8_t { parallel, blocking, liveness };

/// Bounds the waits that have no timeout in a real server.
constexpr Duration longest_stall = std::chrono::hours(1);

/// For tests: one line of the algorithm is wrong. No scenario can reach it.
enum class Flaw : std::uint8_t {
  none,
  votes_twice,                ///< gives a second vote in a term
  forgets_its_vote,           ///< on a restart
  votes_for_any_log,          ///< skips the check of section 5.4.1
  counts_old_terms,           ///< commits an entry of an earlier term by counting
  truncates_matching,         ///< drops entries that fit, too
  skips_the_check,            ///< takes entries whatever stands before them
  reads_unconfirmed,          ///< answers a read without making sure that it leads
  reads_early,                ///< answers before an entry of its own term is committed
  overlong_lease,             ///< trusts its lease as if all clocks were right
  breaks_its_promise,         ///< votes although it hears the leader, whose lease rests on that
  skips_commit_wait,          ///< acknowledges a write before its timestamp is past
  shows_the_future,           ///< answers a read with what is not past yet
  forgets_what_is_under_way,  ///< It takes a follower for safe while entries are in flight.
  one_majority,               ///< in joint consensus, of all together
  executes_twice              ///< takes a second attempt for a new command
};

struct Reconfiguration {
  Duration at{};
  Members members;
};
struct Transfer {
  Duration at{};
  std::uint32_t to = 0;
};

/// See parameters() for meanings, ranges and defaults in words. After settle() every optional but
/// non_voting has a value.
struct Parameters : replication::ServerLimits {
  Duration heartbeat = std::chrono::milliseconds(100);
  Duration election_timeout_min = std::chrono::seconds(1);
  Duration election_timeout_max = std::chrono::seconds(2);
  std::int64_t first_candidate = 0;
  std::optional<Duration> failback_after;
  bool pre_vote = true;
  bool check_quorum = true;
  std::optional<bool> strict_reconfig;
  Reads reads = Reads::read_index;
  std::optional<Duration> lease;
  double clock_drift = 0.0002;
  Duration clock_uncertainty = std::chrono::milliseconds(4);
  Duration read_age{0};
  Duration safe_ahead{0};
  bool forward = true;
  std::optional<std::int64_t> initial_members;
  std::optional<std::string> non_voting;
  std::string reconfigure;
  std::string transfer;
  Duration timeout = std::chrono::seconds(1);
  Durability durability = Durability::fsync;
  LogSync log_sync = LogSync::parallel;
  Duration backend_batch_interval{0};
  std::optional<bool> await_leader;
  std::optional<bool> keep_deadline;
  std::int64_t batch = 1000;
  std::int64_t snapshot_threshold = 10'000;
  std::optional<bool> state_on_disk;
  replication::ReplicaCosts costs;
  replication::TransactionParameters transactions;

  // Read from the text above by settle().
  std::vector<Reconfiguration> reconfigurations;  ///< ascending in time
  std::vector<Transfer> transfers;                ///< ascending in time
  replication::PlaceNames places;
  replication::InitialState initial;

  Flaw flaw = Flaw::none;

  // These say whether reads use clocks, and whether they are correct only while a lease holds.
  bool by_timestamp() const { return reads == Reads::timestamp; }
  bool rest_on_lease() const { return reads == Reads::lease || by_timestamp(); }

  /// Returns the nodes that non_voting names. Each is a learner while no configuration has it.
  Members learners(const ServiceView& service) const;
  Members initial_voters(const ServiceView& service) const;
};

}  // namespace faultline::raft

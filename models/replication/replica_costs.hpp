// What it costs to keep a follower up to date. leader_follower and raft share these settings, and
// the two mechanisms that use them: apply_queue.hpp and full_copy.hpp.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <utility>

#include "sim/model/catalog.hpp"

namespace faultline::replication {

/// See replica_cost_parameters() for the meanings.
struct ReplicaCosts {
  std::optional<Duration> apply_work;
  std::optional<Duration> apply_work_per_kb;
  std::optional<std::int64_t> apply_threads;
  std::optional<bool> apply_sync;
  std::optional<Bytes> retained_log;
  std::optional<double> copy_rate;
  std::optional<Duration> copy_delay;
  std::optional<double> copy_limit;
  std::optional<Bytes> data_size;
};

ParameterTable<ReplicaCosts> replica_cost_parameters();
void settle_replica_costs(const ReplicaCosts& costs, Settlement& out);

/// The state of a replica group when the run begins. A plain model starts empty and leaderless.
struct InitialState {
  bool has_leader = false;
  std::uint64_t rows = 0;
  Bytes row_size = 0;
};

/// After so much silence a replication connection is closed (PostgreSQL: wal_sender_timeout; MySQL:
/// replica_net_timeout; Redis: repl-timeout).
inline constexpr Duration connection_timeout = std::chrono::seconds(60);

/// No request waits for this task, so none is charged with its time.
inline void spawn_in_background(Context& context, Task<> task) {
  Cause& cause = context.endpoint().world().cause;
  const Cause before = std::exchange(cause, {});
  context.spawn(std::move(task));
  cause = before;
}

/// The first entry of the last `bytes` of a log, or `wanted` if that is later.
template <class Log>
std::uint64_t first_retained(const Log& log, Bytes bytes, std::uint64_t wanted = 0) {
  std::uint64_t first = log.last() + 1;
  while (first > wanted && log.has(first - 1) && log.at(first - 1).bytes() <= bytes)
    bytes -= log.at(--first).bytes();
  return first;
}

}  // namespace faultline::replication

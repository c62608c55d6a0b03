#include "models/replication/replica_costs.hpp"

namespace faultline::replication {

ParameterTable<ReplicaCosts> replica_cost_parameters() {
  using C = ReplicaCosts;
  return {
      duration("apply_work", &C::apply_work,
               "CPU time that a follower spends to apply one write; none by default")
          .live(),
      duration("apply_work_per_kb", &C::apply_work_per_kb, "further CPU time per kB applied")
          .live(),
      integer("apply_threads", &C::apply_threads,
              "threads on which a follower applies writes; 1 by default "
              "(MySQL: replica_parallel_workers)")
          .between(1, 1024),
      boolean("apply_sync", &C::apply_sync,
              "an apply thread commits each write with a disk sync of its own; false by default "
              "(MySQL)"),
      number("retained_log", &C::retained_log, Unit::size,
             "how much of the log is kept for a follower that is away; one that has missed more "
             "needs a full copy; by default snapshot_threshold decides (Redis: repl-backlog-size)")
          .between(0, 1e15),
      number("copy_rate", &C::copy_rate, Unit::bandwidth,
             "speed at which one core sends or loads a full copy; by default only disks and "
             "network limit it")
          .between(1e3, 1e13),
      duration("copy_delay", &C::copy_delay,
               "wait before a full copy starts; none by default (Redis: repl-diskless-sync-delay)"),
      number("copy_limit", &C::copy_limit, Unit::bandwidth,
             "throttle on each full copy; none by default (CockroachDB: "
             "kv.snapshot_rebalance.max_rate)")
          .between(1e3, 1e13),
      number("data_size", &C::data_size, Unit::size,
             "data from before the run, in all shards and without replicas, which a new node has "
             "to copy; by default the rows of the keys, or 1GB for a preset whose nodes change")
          .between(0, 1e16),
  };
}

void settle_replica_costs(const ReplicaCosts& costs, Settlement& out) {
  if (costs.apply_work || !(costs.apply_threads || costs.apply_work_per_kb || costs.apply_sync))
    return;
  out.problems.push_back({costs.apply_threads ? "apply_threads"
                          : costs.apply_sync  ? "apply_sync"
                                              : "apply_work_per_kb",
                          R"(has no effect without "apply_work" (set that, or remove it))"});
}

}  // namespace faultline::replication

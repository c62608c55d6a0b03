// The metrics of a log, and those that a group has only on a log.
#pragma once

#include "models/messaging/records/metrics.hpp"

namespace faultline::commit_log {

inline constexpr MetricStyle trouble{.headline = true, .better = MetricStyle::Better::less};

namespace reasons {
inline constexpr auto change = Reason::Role::change;
inline constexpr Reason fenced_broker{change, "{service} gave up on a silent broker",
                                      "session_timeout", "x0.5"};
inline constexpr Reason unclean_election{change, "{service} elected a replica that was out of sync",
                                         "unclean_election", "false"};
inline constexpr Reason request_timeout{
    change, "a producer stopped waiting for a broker of {service}", "request_timeout", "x0.1"};
inline constexpr Reason below_min_in_sync{change,
                                          "partitions of {service} with too few in-sync replicas "
                                          "began to hide new records from consumers",
                                          "min_insync_replicas", "1"};
inline constexpr Reason lagging_follower{
    change, "{service} stopped waiting for a follower that held back new records",
    "replica_lag_time", "x0.25"};

inline constexpr Reason eager_stop{change, "an eager rebalance stopped the consumers of {service}",
                                   "assignor", R"("cooperative_sticky")"};
inline constexpr Reason eviction{
    change, "a consumer of {service} was evicted because one poll took too long",
    "max_poll_interval", "x2"};
inline constexpr Reason expiry{change, "the session of a silent consumer of {service} expired",
                               "session_timeout", "x0.25"};
inline constexpr Reason blocking{change,
                                 "a record that keeps failing blocked its partition at {node}",
                                 "on_failure", R"("dead_letter")"};
}  // namespace reasons

inline constexpr EventKind broker_fenced = EventKind{"broker fenced"}.with(reasons::fenced_broker);
inline constexpr EventKind produce_timed_out =
    EventKind{"produce request timed out"}.with(reasons::request_timeout);
inline constexpr EventKind high_watermark_stalled =
    EventKind{"high watermark stalled"}.with(reasons::below_min_in_sync);
inline constexpr EventKind follower_dropped =
    EventKind{"lagging follower dropped"}.with(reasons::lagging_follower);
inline constexpr EventKind offline_partitions = gauge_metric(
    "offline_partitions",
    {.chart = "Partitions without a live leader", .headline = true, .better = trouble.better});
inline constexpr EventKind under_replicated_partitions = gauge_metric(
    "under_replicated_partitions",
    {.chart = "Under-replicated partitions", .headline = true, .better = trouble.better});
inline constexpr EventKind log_size =
    gauge_metric("log_size", {.unit = Unit::size, .chart = "Size of the log, one replica"});
inline constexpr EventKind leader_elections = sum_metric("leader_elections", trouble);
inline constexpr EventKind unclean_elections =
    sum_metric("unclean_elections", trouble).with(reasons::unclean_election);
inline constexpr EventKind isr_shrinks = sum_metric("isr_shrinks", {.better = trouble.better});
inline constexpr EventKind truncated_records = sum_metric("truncated_records", trouble);
inline constexpr EventKind batches_sent = counter_metric("batches");
inline constexpr EventKind records_batched = samples_of("records batched");
inline constexpr EventKind batching_time = samples_of("time in a batch", Unit::duration);

// These are metrics of consumer groups.
inline constexpr EventKind rebalances = messaging::anomaly_metric("rebalances", "Rebalances");
inline constexpr EventKind partitions_revoked =
    EventKind{"all partitions revoked"}.with(reasons::eager_stop);
inline constexpr EventKind consumer_evicted = EventKind{"consumer evicted"}.with(reasons::eviction);
inline constexpr EventKind session_expired =
    EventKind{"consumer session expired"}.with(reasons::expiry);
inline constexpr EventKind partition_blocked =
    EventKind{"partition blocked"}.with(reasons::blocking);
/// The time for which a partition had no consumer, averaged over the group's partitions.
inline constexpr EventKind rebalance_pause = [] {
  EventKind kind = sum_metric("rebalance_pause",
                              {.unit = Unit::duration, .headline = true, .better = trouble.better});
  kind.counts_while_settling = true;
  return kind;
}();
inline constexpr EventKind idle_consumers = gauge_metric("idle_consumers", {.headline = true});
inline constexpr EventKind committed_transactions = counter_metric("committed_transactions");
inline constexpr EventKind aborted_transactions = messaging::anomaly_metric("aborted_transactions");

inline Figures consumer_metrics() {
  return Figures({&rebalances, &rebalance_pause, &committed_transactions, &aborted_transactions,
                  &partitions_revoked, &consumer_evicted, &session_expired, &partition_blocked,
                  &idle_consumers});
}

}  // namespace faultline::commit_log

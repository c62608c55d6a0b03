// The metrics of a log, and those that a group has only on a log.
#pragma once

#include "models/messaging/records/metrics.hpp"

namespace faultline::commit_log {

inline constexpr MetricStyle trouble{.headline = true, .better = MetricStyle::Better::less};

inline constexpr EventKind offline_partitions = gauge_metric(
    "offline_partitions",
    {.chart = "Partitions without a live leader", .headline = true, .better = trouble.better});
inline constexpr EventKind under_replicated_partitions = gauge_metric(
    "under_replicated_partitions",
    {.chart = "Under-replicated partitions", .headline = true, .better = trouble.better});
inline constexpr EventKind log_size =
    gauge_metric("log_size", {.unit = Unit::size, .chart = "Size of the log, one replica"});
inline constexpr EventKind leader_elections = sum_metric("leader_elections", trouble);
inline constexpr EventKind unclean_elections = sum_metric("unclean_elections", trouble);
inline constexpr EventKind isr_shrinks = sum_metric("isr_shrinks", {.better = trouble.better});
inline constexpr EventKind truncated_records = sum_metric("truncated_records", trouble);
inline constexpr EventKind batches_sent = counter_metric("batches");
inline constexpr EventKind records_batched = samples_of("records batched");
inline constexpr EventKind batching_time = samples_of("time in a batch", Unit::duration);

// Of groups.
inline constexpr EventKind rebalances = messaging::anomaly_metric("rebalances", "Rebalances");
/// The time for which a partition had no consumer, averaged over the group's partitions.
inline constexpr EventKind rebalance_pause = sum_metric(
    "rebalance_pause", {.unit = Unit::duration, .headline = true, .better = trouble.better});
inline constexpr EventKind committed_transactions = counter_metric("committed_transactions");
inline constexpr EventKind aborted_transactions = messaging::anomaly_metric("aborted_transactions");

inline Figures consumer_metrics() {
  return Figures({&rebalances, &rebalance_pause, &committed_transactions, &aborted_transactions});
}

}  // namespace faultline::commit_log

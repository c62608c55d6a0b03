// The metrics that all brokers have, and those of all consumer groups.
#pragma once

#include "sim/model/event_kind.hpp"

namespace faultline::messaging {

/// A counter of something that should not happen, which summaries show if it did.
constexpr EventKind anomaly_metric(std::string_view name, std::string_view chart = {}) {
  EventKind kind =
      counter_metric(name, {.chart = chart, .headline = true, .better = MetricStyle::Better::less});
  kind.counts_while_settling = true;
  return kind;
}

inline constexpr EventKind lost_records = anomaly_metric("lost_records");

// These are metrics of brokers. The numbers are counts of records, and their bytes.
inline constexpr EventKind records_published = sum_metric("published");
inline constexpr EventKind bytes_published = samples_of("bytes published", Unit::size);

// These are metrics of consumer groups.
inline constexpr EventKind records_processed = sum_metric("processed");
inline constexpr EventKind bytes_processed = samples_of("bytes processed", Unit::size);
inline constexpr EventKind end_to_end = samples_of("end-to-end latency", Unit::duration);
inline constexpr EventKind redeliveries = anomaly_metric("redeliveries", "Redeliveries");
inline constexpr EventKind duplicates = anomaly_metric("duplicates");
inline constexpr EventKind duplicate_effects = anomaly_metric("duplicate_effects");
inline constexpr EventKind dead_letters = anomaly_metric("dead_letters", "Dead letters");
inline constexpr EventKind out_of_order = anomaly_metric("out_of_order");
inline constexpr EventKind consumer_lag =
    gauge_metric("consumer_lag",
                 {.chart = "Consumer lag", .headline = true, .better = MetricStyle::Better::less});
inline constexpr EventKind consumer_lag_time =
    gauge_metric("consumer_lag_time", {.unit = Unit::duration,
                                       .chart = "Age of the oldest unprocessed record",
                                       .better = MetricStyle::Better::less});
inline constexpr Reason lagging{Reason::Role::lag, "the consumer lag of {service}"};
/// This is consumer_lag_time for a group that is meant to keep up.
inline constexpr EventKind watched_lag_time = consumer_lag_time.with(lagging);
inline constexpr EventKind backlog_drained{"backlog drained"};
inline constexpr EventKind draining = samples_of("draining", Unit::duration);

const Figures& broker_metrics();
/// The lag of a group that `reads_periodically` is not a problem.
Figures group_metrics(bool reads_periodically = false);

}  // namespace faultline::messaging

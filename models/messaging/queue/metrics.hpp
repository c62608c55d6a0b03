// The metrics of a message queue, beyond those of every broker.
#pragma once

#include "models/messaging/records/metrics.hpp"

namespace faultline::queue {

inline constexpr EventKind ready_messages =
    gauge_metric("ready", {.chart = "Messages ready", .better = MetricStyle::Better::less});
inline constexpr EventKind unacknowledged_messages =
    gauge_metric("unacknowledged", {.chart = "Messages unacknowledged"});
inline constexpr EventKind blocked_messages = gauge_metric(
    "blocked",
    {.chart = "Publishes blocked", .headline = true, .better = MetricStyle::Better::less});
/// It includes prefetched messages that were never begun, which a group's redeliveries leave out.
inline constexpr EventKind requeued = messaging::anomaly_metric("requeued", "Messages requeued");
inline constexpr EventKind dropped = messaging::anomaly_metric("dropped", "Messages dropped");
inline constexpr EventKind rejected = messaging::anomaly_metric("rejected", "Publishes rejected");
inline constexpr EventKind unroutable = messaging::anomaly_metric("unroutable");
inline constexpr EventKind deduplicated = counter_metric("deduplicated");

inline constexpr Reason left_hidden{
    Reason::Role::change,
    "a message that had failed stayed hidden in {service} until its visibility timeout",
    "redelivery_delay", R"("1s")"};
inline constexpr EventKind failure_hidden =
    EventKind{"failed message left hidden"}.with(left_hidden);
inline constexpr Reason left_behind{
    Reason::Role::change,
    "the messages of a crashed consumer stayed hidden in {service} until their visibility timeout",
    "visibility_timeout", "x0.5"};
inline constexpr EventKind orphans_hidden =
    EventKind{"messages left hidden by a crash"}.with(left_behind);
inline constexpr Reason acknowledged_late{
    Reason::Role::change,
    "{service} closed a consumer's channel, since an acknowledgement was overdue",
    "visibility_timeout", "x10"};
inline constexpr EventKind channel_timed_out =
    EventKind{"channel closed by the consumer timeout"}.with(acknowledged_late);
inline constexpr std::uint32_t deliveries_of_poison = 25;
inline constexpr Reason looping{
    Reason::Role::change,
    "a poison message had failed 25 times, and {service} went on delivering it", "max_deliveries",
    "5"};
inline constexpr EventKind poison_requeued = EventKind{"poison message requeued"}.with(looping);
inline constexpr Reason silent_consumer{Reason::Role::change,
                                        "{service} requeued the messages of a closed connection"};
inline constexpr EventKind connection_requeued =
    EventKind{"messages of a connection requeued"}.with(silent_consumer);

}  // namespace faultline::queue

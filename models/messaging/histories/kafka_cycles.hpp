// Cycles among the operations of a Kafka history, in which a sender precedes the operations that
// poll its messages. The order of sends in the log adds no edges: Kafka's transactions do not
// isolate writes.
#pragma once

#include "models/messaging/histories/kafka_history.hpp"

namespace faultline::histories {

/// Reports G1c, and G1c-realtime for cycles that need the order in real time. Each strongly
/// connected component counts once.
void report_cycles(const KafkaHistory& history, Judgement& judgement);

}  // namespace faultline::histories

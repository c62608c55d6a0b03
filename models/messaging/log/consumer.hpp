// The consumers of a node: as many members of the group as its concurrency. Each polls its
// partitions, processes the records one by one, and commits its offsets; a second task sends its
// heartbeats. It learns that it has lost its partitions only between polls, as Kafka's does.
#pragma once

#include <memory>

#include "models/messaging/log/settings.hpp"
#include "models/messaging/records/consumer.hpp"

namespace faultline::commit_log {

std::unique_ptr<messaging::Consumer> make_consumer(const messaging::Subscription& subscription,
                                                   const ConsumerSettings& settings);

}  // namespace faultline::commit_log

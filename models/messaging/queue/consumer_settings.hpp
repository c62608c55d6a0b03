// The settings of a worker that consumes from a queue.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "models/messaging/records/record.hpp"
#include "sim/model/catalog.hpp"

namespace faultline::queue {

/// See consumer_parameters() for meanings, ranges and defaults in words.
struct ConsumerSettings {
  std::optional<std::uint32_t> prefetch;
  std::optional<std::uint32_t> prefetch_multiplier;
  bool requeue = true;
  std::optional<std::string> routing_keys;
};

const ParameterTable<ConsumerSettings>& consumer_parameters();
bool is_queue(const Model& model);
/// Refuses any setting if `broker` is no queue.
void settle_consumer(const ConsumerSettings& settings, const Upstream& broker, Settlement& out);
/// Which records the queue is bound to; empty for all. Precondition: the settings are settled.
std::function<bool(const messaging::Record&)> binding_of(const ConsumerSettings& settings);

}  // namespace faultline::queue

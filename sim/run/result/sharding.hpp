// What a run shows of its shards, as the diagnosis in result.json has it
// (docs/reference/services/sharding.md).
#pragma once

#include "sim/record/diagnosis.hpp"
#include "sim/run/diagnosis/diagnosis.hpp"

namespace faultline {

/// Returns the shards that could not serve in the episode, and their share of the keys.
std::optional<summary::BlockedShards> blocked_shards(const Run& run, const Episode& episode);

/// Returns the moves, the hot shard and the fan-out of each service that had any.
summary::Named<summary::Sharding> sharding_of(const Run& run, std::span<const Episode> episodes);

}  // namespace faultline

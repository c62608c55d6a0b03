// Runs a store through all its partitions.
#pragma once

#include <optional>

#include "sim/experiment/cap/answer.hpp"
#include "sim/experiment/cap/store.hpp"
#include "sim/experiment/jobs/progress.hpp"

namespace faultline::cap {

struct PartitionOptions {
  std::size_t jobs = 1;
  std::size_t trials = 3;
  std::optional<double> length{};  ///< A partition lasts these seconds, or by the store's timers.
};

/// Throws Unfinished, BadInput.
StoreAnswer survey(const TestedStore& store, const Registry& registry,
                   const PartitionOptions& options, Progress& progress);

/// Adds the configurations that are CP or AP, and their costs, for a store that is neither. Throws
/// Unfinished, BadInput.
void add_alternatives(StoreAnswer& answer, const TestedStore& store, const Registry& registry,
                      const PartitionOptions& options, Progress& progress);

}  // namespace faultline::cap

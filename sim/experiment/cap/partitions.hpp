// The network partitions that a store's sites allow, as ordinary scenarios.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/experiment/cap/store.hpp"

namespace faultline::cap {

/// Clients that are in the same position.
struct ClientSide {
  std::string name;
  std::vector<std::size_t> sites;
};

struct NetworkPartition {
  std::string name;
  bool full = false;  ///< nothing passes between its sides
  Json fault;         ///< without a schedule
  std::vector<ClientSide> sides;
};

/// `leader`: the number of that node, if the store has exactly one.
std::vector<NetworkPartition> partitions_of(const TestedStore& store,
                                            std::optional<std::size_t> leader);

/// In seconds.
struct PartitionTiming {
  double at = 0;
  double length = 0;
  double recovery = 0;
};

/// In seconds.
double longest_timer_of(const TestedStore& store);

/// Longer than the timers of the store and of what stands in front of it. Trials begin at
/// different points of those timers' cycles.
PartitionTiming timing_of(const TestedStore& store, std::size_t trial, std::size_t trials);

/// Without `partition`, only the time before it.
Json scenario_of(const TestedStore& store, std::size_t trial, const PartitionTiming& timing,
                 const NetworkPartition* partition);

/// No partition, and so many writes to each key that a lagging replica shows. After its first
/// phase, one site after another has slow links.
Json calm_scenario_of(const TestedStore& store);

/// Returns the names of all rows that the store may have, whichever node leads.
std::set<std::string> scenario_names_of(const TestedStore& store);

}  // namespace faultline::cap

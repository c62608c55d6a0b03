// Turns the entries of "changes" into steps for the operator. Each state of the scenario is read
// whole, and what differs from the state before it is what changes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/changes/change_tables.hpp"
#include "sim/scenario/reader/reading.hpp"

namespace faultline {

/// An entry of "changes" as it stands in the file.
struct ChangeDraft {
  struct Assignment {
    std::string pointer;  ///< into the scenario
    Located value;
  };
  std::string pointer;
  std::string label;
  Time at{};
  std::vector<Assignment> set;
  std::optional<std::uint32_t> service;  ///< This service is deployed or rolled back.
  bool rolls_back = false;
  DeployDraft deploy;
  Lifecycle pace;
  std::optional<Located> max_surge;
  std::optional<Located> max_unavailable;
};

/// Adds a fault for each of `changes`, which are in order of time, and the releases and later
/// workloads that they need. Stops at the first that has a problem, and returns whether none has.
/// Precondition: the rest of the scenario is valid.
bool plan_changes(Reading& reading, const std::vector<ChangeDraft>& changes);

/// Reads a document but for its changes, expectations and sweep. Returns what is wrong with it.
std::vector<Problem> read_state(const Document& document, const Registry& registry,
                                const std::string& folder, Scenario& scenario);

}  // namespace faultline

// Runs a scenario under random fault schedules until a check is violated, then shrinks the scenario
// for as long as the violation remains.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/experiment/jobs/progress.hpp"
#include "sim/model/registry.hpp"
#include "sim/scenario/json/document.hpp"
#include "sim/scenario/scenario.hpp"

namespace faultline {

struct HuntOptions {
  std::string scenario;                ///< a file
  std::string claim = "linearizable";  ///< the name of a check
  std::vector<std::string> hazards;    ///< what to throw; empty = the usual
  std::uint64_t seeds = 100;           ///< schedules to try
  std::uint64_t first_seed = 1;
  std::optional<Document> document;  ///< what to run in place of that file's content
  std::size_t jobs = 1;              ///< runs at the same time
  std::size_t shrinking = 300;       ///< the most runs spent on making it smaller
  std::vector<std::string> drawn;    ///< the settings that each seed chooses (swarm.hpp)
  bool by_default = false;           ///< the user named no check, so invariants are checked too
};

struct HuntNote {
  std::string text;
  std::string advice{};  ///< It continues the text on the command line, and names options.
};

struct HuntResult {
  std::optional<Json> smallest;  ///< the smallest violating scenario found; none if the check held
  std::size_t undecided = 0;     ///< if there is none: the runs that the checker could not decide
  /// What went wrong in the smallest scenario, or else what was and was not tested.
  std::vector<HuntNote> notes;
  std::uint64_t schedules = 0;  ///< that were tried, up to the first that failed
  std::string check{};          ///< the one that was violated, or else the claim
};

/// Receives the first violating scenario, before it is shrunk, and "linearizable is violated".
using HuntFound = std::function<void(const Json& scenario, const std::string& headline)>;

/// The result does not depend on the number of jobs. Precondition: at least one job. Throws
/// BadInput.
HuntResult hunt_for_violation(const HuntOptions& options, const Registry& registry,
                              Progress& progress, const HuntFound& found);

}  // namespace faultline

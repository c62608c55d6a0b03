// The changes to a scenario that test an episode of its diagnosis, as arguments of --set.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "sim/experiment/explain/observation.hpp"

namespace faultline::explain {

struct Assignment {
  std::string pointer;
  Json value;

  /// "/services/db/nodes=4"
  std::string text() const;
};

/// A change that tests one possible cause.
struct Intervention {
  std::string subject;  ///< "db nodes", "no surge"
  std::string from{};   ///< "2"; empty if the subject says it all
  std::string to{};
  std::vector<Assignment> assignments{};
  std::string obstacle{};          ///< why there are no assignments
  std::string group{};             ///< changes of one group are also tried together
  bool other_workload = false;     ///< it tests the trigger, and is no remedy
  bool minor = false;              ///< another one goes further in the same direction
  bool competitor = false;         ///< removes another workload
  bool one_fault = false;          ///< removes one of several faults
  std::vector<std::string> via{};  ///< the values that earlier steps gave the subject
  std::string risk{};              ///< what it gives up that no rerun can show
  std::string allows{};            ///< the anomaly that `risk` names, as in a service's "risks"
  /// A smaller step, in case the reader refuses this one.
  std::shared_ptr<const Intervention> milder{};
  /// For a textbook cure, this is its main subject. It is empty for any other change.
  std::string cure{};

  /// Changes with the same idea are variants of one remedy.
  const std::string& idea() const { return cure.empty() ? subject : cure; }
  /// "db nodes 2 → 4"
  std::string text() const;
};

// `scenario` was read from `file`, at full size.

/// The textbook cures of the episode, then changes to the settings and the hosts that it names.
std::vector<Intervention> remedies_for(const Concern& concern, const Diagnosis& diagnosis,
                                       const Scenario& scenario, const Json& file,
                                       const Registry& registry);

/// What keeps the "independent" settings of each model as they are in `before`, where `assignments`
/// set one of them and the model has derived another from it in `after`.
std::vector<Assignment> held_settings(const Scenario& before, const Scenario& after,
                                      const std::vector<Assignment>& assignments);

/// Returns the scenario without the episode's fault, without each competing workload, and without
/// its surge or with less load.
std::vector<Intervention> trigger_tests(const Episode& episode, const Scenario& scenario,
                                        const Json& file);

}  // namespace faultline::explain

// Runs the scenarios that a hunt tries, each in its own process, and applies one check to them.
#pragma once

#include "sim/experiment/hunt/search.hpp"
#include "sim/experiment/jobs/jobs.hpp"

namespace faultline {

/// What one run showed.
struct HuntFinding {
  enum Kind { passed, passed_in_sample, undecided, violation, no_recovery, model_failure };
  Kind kind = undecided;
  std::string text{};
  double by = 0;             ///< when it had gone wrong, in seconds; 0 if unknown
  Json failing{};            ///< see failing_at_end()
  bool has_refusal = false;  ///< in its counterexample
  bool wrote_nothing = false;
  ProcessEnd end{};
  std::string invariant{};  ///< see ModelFailure
  bool checked_invariants = false;
  Json unserved{};                  ///< see never_served()
  std::vector<std::string> harm{};  ///< see harm_notes()
};

/// A run is checked with the hunt's check, with_probes() or with_read_back().
enum class HuntTest { claim, probes, read_back };

/// The scenario, with the expectation that makes a run check invariants.
Json expecting_invariants(Json scenario);

class CandidateRunner {
 public:
  CandidateRunner(const HuntOptions& options, const Registry& registry, Progress& progress)
      : options_(options), registry_(registry), progress_(progress) {}

  /// Throws BadInput, with places in the document.
  Scenario read(const Document& document) const;
  /// Nothing if `json` is no valid scenario.
  std::optional<Scenario> read(const Json& json) const;

  /// Simulates all at the same time. A candidate that is no valid scenario is undecided.
  /// Without `finds_harm`, the notes on the harm of a violation lack the lost writes.
  std::vector<HuntFinding> simulate(const std::vector<Json>& candidates,
                                    HuntTest test = HuntTest::claim, bool finds_harm = false) const;
  /// Throws if the run met a limit or an internal error. It is apart from simulate(), so that such
  /// a run cannot hide a violation earlier in its batch.
  void require_finished(const Json& candidate, const HuntFinding& finding) const;
  /// Simulates a valid candidate with_probes().
  HuntFinding probe(const Json& candidate) const;

 private:
  const HuntOptions& options_;
  const Registry& registry_;
  Progress& progress_;
};

}  // namespace faultline

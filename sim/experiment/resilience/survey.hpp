// Runs the drills of a design, and extrapolates them to a year.
#pragma once

#include <string>
#include <vector>

#include "sim/experiment/jobs/batch.hpp"
#include "sim/experiment/resilience/year.hpp"
#include "sim/scenario/json/document.hpp"
#include "sim/scenario/scenario.hpp"

namespace faultline::resilience {

struct SurveyOptions {
  std::size_t jobs = 1;
  std::size_t max_overlaps = 8;  ///< runs for overlapping failures, beyond one for each service
  bool full_load = false;
};

/// A scenario that is ready for its survey.
struct Subject {
  Scenario scenario;  ///< as given
  Scenario calm;      ///< without its faults, changes and expectations
};

/// Paths in `document` are relative to `folder`. Throws BadInput.
Subject read_subject(const Document& document, const Registry& registry, const std::string& folder);

/// Throws Unfinished, BadInput.
Year survey(const Subject& subject, const Registry& registry, const SurveyOptions& options,
            Progress& progress);

}  // namespace faultline::resilience

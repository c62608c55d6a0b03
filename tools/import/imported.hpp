// From a recording to a scenario, with what had to be guessed.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/json/json.hpp"

#include "tools/import/formats/deployment_file.hpp"
#include "tools/import/traced_metrics.hpp"

namespace faultline::traces {

struct Question {
  std::string pointer;
  Json guess;
  std::string decides;
};

struct Imported {
  Json scenario;
  Json resamples;
  std::vector<Question> questions;
  std::vector<TracedEndpoint> endpoints;
  std::vector<std::string> lost_services;  ///< The spans have these, but the scenario does not.
  std::set<std::pair<std::string, std::string>> lost_edges;
  bool has_sidecars = false;
  std::set<std::string> with_embedded_database;  ///< These are names of services.
  std::vector<std::string> notes;                ///< for the terminal: they may have addresses
  double rate = 0;                               ///< This is the sum over all workloads.
  double check_seconds = 0;                      ///< a run of this length gives steady percentiles
};

/// `answers`: the overlay, whose rates and TTLs improve the fit. The scenario is null if no request
/// enters the system.
Imported import_recording(Recording recording, const Deployments& deployments, const Json& answers);

}  // namespace faultline::traces

// Whole runs for tests: from the text of a scenario to its history and result.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "models/catalog.hpp"
#include "sim/run/result/result.hpp"
#include "sim/scenario/reader/reader.hpp"

namespace faultline::testing {

/// A scenario that has been run. SimGrid allows one in a process.
class WholeRun {
 public:
  explicit WholeRun(const std::string& text, std::optional<FilmSettings> film = std::nullopt)
      : WholeRun(Document::parse(text, "scenario.json"), std::move(film)) {}
  explicit WholeRun(const Document& document, std::optional<FilmSettings> film = std::nullopt)
      : scenario_(read_scenario(document, registry(), ".")), run_(scenario_, std::move(film)) {
    run_.simulate();
  }
  const Scenario& scenario() const { return scenario_; }
  /// Of a large run, a copy.
  const History& history() const {
    if (!run_.large()) return run_.history().in_memory();
    if (copy_) return copy_->in_memory();
    RunHistory& copy = copy_.emplace();
    copy.workloads = run_.history().workloads;
    copy.regions = run_.history().regions;
    for (const Operation& operation : run_.history().operations) {
      copy.operations.push_back(operation);
      copy.set_siblings(copy.operations.back(), run_.history().siblings(operation));
    }
    return copy.in_memory();
  }
  const Run& run() const { return run_; }
  Json result() const { return analyse(run_).result; }
  Analysis analysis() const { return analyse(run_); }

 private:
  Scenario scenario_;
  Run run_;
  mutable std::optional<RunHistory> copy_;
};

}  // namespace faultline::testing

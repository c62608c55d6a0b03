// A grid of runs. A comparison, a study, a plot and a sweep all make their scenarios here, so that
// the cells share the schedule of their faults and their random numbers.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/reader/reader.hpp"

#include "tools/faultline/what_if/question.hpp"

namespace faultline::what_if {

/// Each is "NAME=VALUE", as --set takes it.
using Edits = std::vector<std::string>;

struct GridCell {
  std::optional<Question> question{};
  std::optional<Scenario> scenario{};
  std::vector<Problem> problems{};  ///< They say why the cell cannot run.
};

class Grid {
 public:
  /// If words are `compared`, their chains share one load, and all get the seed of the first cell.
  explicit Grid(std::vector<std::string> compared = {}) : compared_(std::move(compared)) {}

  /// Adds a cell, whose question has all edits but the faults.
  void add(const std::string& word, const Edits& edits);
  /// Adds the faults, and reads each scenario with `read` unless that is null.
  void finish(std::optional<std::uint64_t> seed, decltype(&read_scenario) read = read_scenario);
  /// The longest timer that the faults outlast, in seconds. It is 0 if the edits add no fault.
  double timer() const { return timer_; }

  std::deque<GridCell> cells;

 private:
  std::vector<std::string> compared_;
  double timer_ = 0;
};

}  // namespace faultline::what_if

#include "tools/faultline/what_if/grid.hpp"

#include <algorithm>

#include "models/catalog.hpp"
#include "sim/core/sandbox.hpp"

namespace faultline::what_if {

void Grid::add(const std::string& word, const Edits& edits) {
  GridCell& cell = cells.emplace_back();
  try {
    timer_ = std::max(timer_, cell.question.emplace(word, edits, compared_).timer());
    if (const auto& first = cells.front().question; first && !compared_.empty())
      cell.question->warn_of_unused_seed(*first);
  } catch (const BadInput& error) {
    cell.problems = error.problems();
  }
}

void Grid::finish(std::optional<std::uint64_t> seed, decltype(&read_scenario) read) {
  for (GridCell& cell : cells) {
    if (!cell.question) continue;
    try {
      cell.question->finish(timer_, seed);
      if (read == nullptr) continue;
      cell.scenario =
          read(cell.question->document(), registry(), folder_of_scenario(cell.question->word()));
      if (!compared_.empty()) seed = cell.scenario->seed;
    } catch (const BadInput& error) {
      cell.problems = error.problems();
    }
  }
}

}  // namespace faultline::what_if

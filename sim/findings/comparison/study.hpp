// The page of a study, and the conditions under which compared designs differ. Each condition is a
// comparison of the designs that ran under it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/findings/comparison/quantities.hpp"

namespace faultline::findings {

/// How one cell of a study stands to one expectation.
struct Objective {
  std::string title, bound;
  std::string unit;
  Measured below, above;
  Measured value, low, high;  ///< Trials have a confidence interval.
  std::string verdict;        ///< A check has this instead of a value.
  Measured met;               ///< This share of the trials met it.
  std::string why;            ///< It says why a value is missing, or proves nothing.
  bool understated = false;
  FAULTLINE_FIELDS(title, bound, unit, below, above, value, low, high, verdict, met, why,
                   understated)

  std::pair<std::string, std::string> name() const { return {title, bound}; }
  bool is_met() const { return met == 1; }
  bool is_unclear() const {
    return (met > 0 && met < 1) || (low < below && below < high) || (low < above && above < high);
  }
};

/// The rows that the user chose with --y and --by, or in the file.
struct RowChoice {
  Names y, by;
  FAULTLINE_FIELDS(y, by)

  bool is_made() const { return !y.empty() || !by.empty(); }
};

struct StudiedCondition {
  std::string name;
  ComparedRuns runs{};  ///< They have the names of their designs.
  std::vector<PageSetup> setups{};
  std::string options{};                  ///< They reproduce it.
  summary::Keyed<std::string> missing{};  ///< It says why each other design has no run.
  std::string when{};                     ///< It begins a sentence: "When the leader crashed".
  summary::Keyed<std::vector<Objective>> objectives{};  ///< Each design has its own.
};

/// Each table has a column for each design, and a group of rows for each condition. The last is
/// "study", after any objectives. The details have the rows of a comparison for each condition.
Page page_of_study(const Names& designs, const std::vector<StudiedCondition>& conditions,
                   const RowChoice& choice);

/// Whether what happened to the clients of some run differs clearly from what happened to others.
bool differ_in_harm(const ComparedRuns& runs);
/// Whether any run showed what a pattern provokes, such as a lost update.
bool shows_anomaly(const ComparedRuns& runs);

/// Returns up to three of the `tried` conditions, with the quantities in which the runs differ
/// otherwise than the `usual` ones do. With `of_anomaly` they are those that showed an anomaly.
std::vector<std::pair<const StudiedCondition*, Quantities>> largest_differences(
    const ComparedRuns& usual, const std::vector<StudiedCondition>& tried, bool of_anomaly);
/// Returns them as a table. If there is none, the table has only a note on what was tried.
Table differences_table(const ComparedRuns& usual, const std::vector<StudiedCondition>& tried,
                        bool of_anomaly);

}  // namespace faultline::findings

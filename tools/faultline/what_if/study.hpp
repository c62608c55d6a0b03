// A study is several designs under several conditions. Each is a name with edits, and each pair is
// an ordinary line.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/findings/comparison/study.hpp"

#include "tools/faultline/what_if/grid.hpp"

namespace faultline::what_if {

struct Variant {
  std::string name;
  Edits edits{};
  std::string word{};  ///< A design starts from this file, store or chain.
  Json expect{};       ///< These are the expectations of a design's file.

  /// Whether it has no edits. The condition "normal" may still have expectations of its own.
  bool is_plain() const;
};

struct Study {
  std::vector<Variant> designs, conditions;
  Edits shared{};  ///< They apply first, so that designs and conditions can replace them.
  std::optional<std::uint64_t> seed{};
  findings::RowChoice rows{};
};

/// One design under one condition.
struct Cell {
  std::optional<Scenario> scenario{};  ///< It is empty if the condition does not fit the design.
  findings::PageSetup setup{};
  std::vector<Problem> problems{};
  std::string word{};  ///< With `edits`, it runs this cell alone.
  Edits edits{};

  std::string command() const;
};

/// Whether the edit adds a fault or a change.
bool is_incident(const std::string& edit);

/// Whether the word is a file that has designs, conditions or rows.
bool holds_study(const std::string& word);

/// The designs are the words, or those of their files. The conditions are those of all files
/// and of `under`, and one of them has no edits. Throws BadInput.
Study study_of(const std::vector<std::string>& words, const Edits& shared,
               const std::vector<std::string>& under, std::optional<std::uint64_t> seed);

/// Returns a cell for each design. They share the seed and the schedule of their faults.
/// Without `has_commands`, its edits are incomplete.
std::vector<Cell> cells_of(const Study& study, const Variant& condition, bool has_commands = false);

/// Returns the cells by condition. Throws BadInput if a design is not valid by itself, or if a
/// condition fits no design.
std::vector<std::vector<Cell>> checked_cells(const Study& study, bool has_commands = false);

/// Returns one cell of a file's study. Without a `condition` it is the one that has no edits, and
/// the only design needs no name. Throws BadInput.
Cell cell_named(const Study& study, const std::string& design, const std::string& condition);

/// Returns the first problem of a cell, without its place and its advice.
std::string why_unfit(const Cell& cell);

/// Returns "--crash leader --set lag=1s".
std::string options_text(const Edits& edits);

/// Appends `later` to `edits`, where it replaces settings of the same name. Faults add up.
Edits merged(Edits edits, const Edits& later);

}  // namespace faultline::what_if

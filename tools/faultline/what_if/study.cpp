#include "tools/faultline/what_if/study.hpp"

#include <algorithm>
#include <filesystem>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "models/catalog.hpp"
#include "sim/core/lists.hpp"
#include "sim/core/sandbox.hpp"
#include "sim/experiment/jobs/command.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/scenario/json/overlay.hpp"
#include "sim/scenario/json/strict.hpp"
#include "sim/scenario/schema/metric_names.hpp"
#include "sim/scenario/schema/metric_ref.hpp"
#include "sim/scenario/schema/study.hpp"
#include "sim/summary/look_up.hpp"

namespace faultline::what_if {
namespace {

std::string name_of_edit(const std::string& edit) { return edit.substr(0, edit.find('=')); }

/// Returns null unless the word is a file that can be read. Whoever reads it as a scenario reports
/// what is wrong, together with the other files.
Json content_of(const std::string& word) {
  if (!names_file(word) || !std::filesystem::is_regular_file(word)) return {};
  try {
    return read_scenario_file(word).root();
  } catch (const BadInput&) {
    return {};
  }
}

/// A list of faults is one edit for each, as a repeated option is.
std::vector<Variant> variants_in(const Json& entries, const std::string& word) {
  std::vector<Variant> all;
  for (const auto& [name, edits] : entries.items()) {
    Variant& own = all.emplace_back(Variant{name, {}, word});
    for (const auto& [setting, value] : edits.items()) {
      for (const Json& each :
           value.is_array() && is_incident(setting) ? value : Json::array({value}))
        own.edits.push_back(fmt::format("{}={}", setting == "expect" ? "/expect" : setting,
                                        each.is_string() ? each.get<std::string>() : each.dump()));
    }
  }
  return all;
}

/// Commas and blanks separate edits only before a name with "=", so a value may be a list.
Variant condition_named(const std::string& text) {
  Edits edits;
  for (std::size_t from = 0; from < text.size();) {
    const std::size_t to = std::min(text.find_first_of(", ", from + 1), text.size());
    const std::string piece = text.substr(from, to - from);
    if (piece.contains('='))
      edits.push_back(piece.substr(piece.find_first_not_of(", ")));
    else if (!edits.empty())
      edits.back() += piece;
    else
      break;
    from = to;
  }
  if (edits.empty())
    refuse("--under " + text, "is no condition (write NAME=VALUE, as in --under crash=leader)");
  for (std::string& each : edits) each.erase(each.find_last_not_of(", ") + 1);
  return {fmt::format("{}", fmt::join(edits, ", ")), edits};
}

/// Adds the edits that put the expectations for this condition in force. A study lengthens a run to
/// fit its faults, so a share or a latency is judged in its worst phase, as its row is.
void add_expectations(Edits& edits, const Variant& design, const Variant& condition) {
  const auto own = std::ranges::find(edits, "/expect", name_of_edit);
  const Json all = own == edits.end() ? design.expect : parse_or_discard(own->substr(8));
  const bool has_phases = !condition.is_plain() || std::ranges::any_of(edits, is_incident);
  for (std::size_t i = 0; all.is_array() && i < all.size(); ++i) {
    const Json& names = member_at(all[i], {"conditions"});
    const bool is_named = std::ranges::contains(names, Json(condition.name)) ||
                          (condition.edits.empty() && std::ranges::contains(names, Json("normal")));
    if (is_named) edits.push_back(fmt::format("/expect/{}/conditions=all", i));
    const std::string name = bare_metric(string_at(all[i], {"metric"}));
    const std::string path = expand_metric_alias(name);
    if (has_phases && (is_named || names.is_null()) && !all[i].contains("phase") &&
        is_diluted_over_time(path, unit_of_metric(path)) && !name.starts_with("resilience.") &&
        (name != "stale_reads" || as_typed(member_at(all[i], {"below"})).ends_with('%')))
      edits.push_back(fmt::format("/expect/{}/phase={}", i, worst_phase_name));
  }
}

/// Without a fault, there is nothing to recover from.
void drop_recovery_objectives(Scenario& scenario) {
  if (std::ranges::all_of(scenario.faults,
                          [](const FaultSettings& each) { return each.kind == "change"; }))
    std::erase_if(scenario.expectations,
                  [](const Expectation& each) { return each.metric == "recovery_time"; });
}

/// Adds the edits that turn `from` into `to`, which are both at `pointer`.
void add_differences(const Json& from, const Json& to, const std::string& pointer, Edits& edits) {
  if (from == to) return;
  const auto is_kept = [&](const auto& each) { return to.contains(each.key()); };
  if (!pointer.empty() && (!from.is_object() || !to.is_object() ||
                           !std::all_of(from.items().begin(), from.items().end(), is_kept)))
    return edits.push_back(pointer + "=" + to.dump());
  for (const auto& [key, value] : to.items())
    add_differences(member_at(from, {key}), value, pointer_to(pointer, key), edits);
}

/// Returns what a design has taken from those that it is compared with, such as a CDN's regions.
Edits borrowed_edits(const Question& question) {
  Json compared = question.document().root();
  Edits borrowed;
  try {
    // An edit of a service may change its defaults, which a second round restores.
    for (int round = 0; round < 2 && (round == 0 || !borrowed.empty()); ++round) {
      Edits all = question.pinned_overrides();
      all.insert(all.end(), borrowed.begin(), borrowed.end());
      Json alone = Question(question.word(), all).document().root();
      alone["duration"] = compared["duration"];
      if (alone.contains("topology")) compared.emplace("topology", Json::object());
      add_differences(alone, compared, "", borrowed);
    }
  } catch (const BadInput&) {
    return {};  // An edit names a part that the design has only in a chain.
  }
  return borrowed;
}

}  // namespace

bool Variant::is_plain() const {
  return edits.empty() ||
         (name == "normal" && edits.size() == 1 && name_of_edit(edits[0]) == "/expect");
}

std::string Cell::command() const {
  return fmt::format("faultline run {}{}{}", shell_word(word), edits.empty() ? "" : " ",
                     options_text(edits));
}

bool is_incident(const std::string& edit) {
  const Shorthand* const shorthand = find_shorthand(name_of_edit(edit));
  return shorthand != nullptr && shorthand->layer == Layer::incident;
}

bool holds_study(const std::string& word) {
  const Json root = content_of(word);
  return root.contains("designs") || root.contains("conditions") || root.contains("rows");
}

Study study_of(const std::vector<std::string>& words, const Edits& shared,
               const std::vector<std::string>& under, std::optional<std::uint64_t> seed) {
  Study study{{}, {}, shared, seed};
  for (const std::string& word : words) {
    std::vector<Variant> own;
    const Json expect = member_at(content_of(word), {"expect"});
    if (holds_study(word)) {
      const Document file = read_scenario_file(word);
      read_stored_scenario(file, registry(), folder_of_scenario(word));
      own = variants_in(member_at(file.root(), {"designs"}), word);
      if (!study.rows.is_made())
        study.rows = summary::read_record<findings::RowChoice>(member_at(file.root(), {"rows"}));
      for (const Variant& each : variants_in(member_at(file.root(), {"conditions"}), "")) {
        const auto same = std::ranges::find(study.conditions, each.name, &Variant::name);
        if (same == study.conditions.end() || same->edits != each.edits)
          study.conditions.push_back(each);
      }
    }
    const bool has_own_stem = std::ranges::count(words, stem_of(word), stem_of) == 1;
    if (own.empty()) own = {{names_file(word) && has_own_stem ? stem_of(word) : word, {}, word}};
    for (Variant& each : own) each.expect = expect;
    study.designs.insert(study.designs.end(), own.begin(), own.end());
  }
  for (const std::string& each : under) study.conditions.push_back(condition_named(each));
  for (const auto& [all, noun] :
       {std::pair(&study.designs, "designs"), {&study.conditions, "conditions"}}) {
    if (all->size() > max_variants)
      refuse("compare", fmt::format("takes at most {} {} (split the study)", max_variants, noun));
    for (const Variant& each : *all) {
      if (std::ranges::count(*all, each.name, &Variant::name) > 1)
        refuse(each.name, fmt::format("is the name of two {} (remove or rename one)", noun));
    }
  }
  if (std::ranges::none_of(study.conditions, &Variant::is_plain)) {
    const bool is_taken = std::ranges::contains(study.conditions, "normal", &Variant::name);
    study.conditions.insert(
        study.conditions.begin(),
        {is_taken || std::ranges::any_of(shared, is_incident) ? "as given" : "normal"});
  }
  return study;
}

std::vector<Cell> cells_of(const Study& study, const Variant& condition, bool has_commands) {
  Grid grid(collect(study.designs, &Variant::word));
  for (const Variant& design : study.designs) {
    Edits edits = merged(merged(study.shared, design.edits), condition.edits);
    add_expectations(edits, design, condition);
    grid.add(design.word, edits);
  }
  // A cell's command must pin what the cell has taken from the others.
  const auto own = collect(grid.cells, [&](const GridCell& cell) {
    return cell.question && has_commands
               ? std::pair(borrowed_edits(*cell.question), cell.question->seed())
               : std::pair(Edits(), Json());
  });
  grid.finish(study.seed);
  std::vector<Cell> cells;
  for (GridCell& each : grid.cells) {
    const auto& [borrowed, seed] = own[cells.size()];
    Cell& cell = cells.emplace_back(Cell{std::move(each.scenario), {}, each.problems});
    if (!cell.scenario || !each.question) continue;
    cell.setup = each.question->outline(*cell.scenario);
    cell.word = each.question->word();
    if (has_commands) cell.edits = each.question->pinned_overrides();
    cell.edits.append_range(borrowed);
    if (study.seed || seed != cell.scenario->seed)
      cell.edits.push_back(fmt::format("/seed={}", cell.scenario->seed));
    if (study.conditions.size() > 1) drop_recovery_objectives(*cell.scenario);
  }
  return cells;
}

std::vector<std::vector<Cell>> checked_cells(const Study& study, bool has_commands) {
  std::vector<std::vector<Cell>> all;
  all.reserve(study.conditions.size());
  for (const Variant& each : study.conditions) all.push_back(cells_of(study, each, has_commands));
  std::vector<Problem> problems;
  for (const bool of_designs : {true, false}) {
    for (std::size_t row = 0; row < all.size(); ++row) {
      const Variant& condition = study.conditions[row];
      const bool fits_some =
          std::ranges::any_of(all[row], [](const Cell& each) { return each.problems.empty(); });
      if (condition.is_plain() != of_designs || (!of_designs && fits_some)) continue;
      for (std::size_t i = 0; i < (of_designs ? all[row].size() : 1); ++i) {
        for (Problem each : all[row][i].problems) {
          each.message += fmt::format(R"(, in the design "{}" under the condition "{}")",
                                      study.designs[i].name, condition.name);
          problems.push_back(each);
        }
      }
    }
    // A design that is not valid would spoil every condition as well.
    if (!problems.empty()) throw BadInput(std::move(problems));
  }
  return all;
}

Cell cell_named(const Study& study, const std::string& design, const std::string& condition) {
  const auto find = [](const std::vector<Variant>& all, const char* option,
                       const std::string& name) {
    const auto found = std::ranges::find(all, name, &Variant::name);
    if (found == all.end())
      refuse(option, fmt::format("needs a name from the file ({})",
                                 fmt::join(collect(all, &Variant::name), ", ")));
    return found;
  };
  const auto column = design.empty() && study.designs.size() == 1
                          ? study.designs.begin()
                          : find(study.designs, "--design", design);
  const auto row = condition.empty() ? std::ranges::find_if(study.conditions, &Variant::is_plain)
                                     : find(study.conditions, "--condition", condition);
  Cell cell = cells_of(study, *row, true)[static_cast<std::size_t>(column - study.designs.begin())];
  if (!cell.problems.empty()) throw BadInput(cell.problems);
  return cell;
}

std::string why_unfit(const Cell& cell) {
  const std::string& message = cell.problems.front().message;
  const std::size_t from = message.starts_with("in ") ? message.find(": ") + 2 : 0;
  return message.substr(from, message.find(" (", from) - from);
}

std::string options_text(const Edits& edits) {
  std::vector<std::string> words;
  for (const std::string& each : edits) {
    const std::string name = name_of_edit(each);
    words.push_back(find_shorthand(name) != nullptr
                        ? fmt::format("--{} {}", name, shell_word(each.substr(name.size() + 1)))
                        : "--set " + shell_word(each));
  }
  return fmt::format("{}", fmt::join(words, " "));
}

Edits merged(Edits edits, const Edits& later) {
  for (const std::string& each : later) {
    std::erase_if(edits, [&](const std::string& other) {
      return !is_incident(each) && name_of_edit(other) == name_of_edit(each);
    });
  }
  edits.insert(edits.end(), later.begin(), later.end());
  return edits;
}

}  // namespace faultline::what_if

#include "tools/faultline/screens/table_files.hpp"

#include <ranges>
#include <set>
#include <sstream>

#include <boost/property_tree/xml_parser.hpp>
#include <fmt/ranges.h>

#include "sim/core/escape.hpp"
#include "sim/core/lists.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/findings/comparison/study_rows.hpp"
#include "sim/findings/page_parts.hpp"
#include "sim/run/result/digest.hpp"
#include "sim/summary/look_up.hpp"

#include "tools/faultline/what_if/label.hpp"

namespace faultline {
namespace {

/// An underscore inside a word starts no emphasis, so the names of settings stay readable.
std::string markdown_text(const std::string& text) {
  std::string plain;
  for (const char each : text) {
    const bool is_in_word = each == '_' && !plain.empty() &&
                            std::isalnum(static_cast<unsigned char>(plain.back())) != 0;
    if (std::string_view("\\`*_[]<>|&~$").contains(each) && !is_in_word) plain += '\\';
    plain += each;
  }
  return plain;
}

std::string markdown_row(const std::string& title, const summary::Names& cells) {
  return fmt::format("| {} | {} |\n", title, fmt::join(collect(cells, markdown_text), " | "));
}

std::string markdown_paragraph(const summary::Names& sentences) {
  if (sentences.empty()) return "";
  return fmt::format("\n{}\n", markdown_text(fmt::format("{}", fmt::join(sentences, " "))));
}

std::string markdown_list(const std::string& heading, const summary::Names& items) {
  if (items.empty()) return "";
  return fmt::format("\n**{}**\n\n- {}\n", heading,
                     fmt::join(collect(items, markdown_text), "\n- "));
}

std::string with_markdown_mark(const std::string& text) {
  return fmt::format("<!-- Written by faultline compare, {}. -->\n{}", digest_of(text), text);
}

}  // namespace

bool is_unedited_markdown(const std::string& text) {
  return text == with_markdown_mark(text.substr(text.find('\n') + 1));
}

std::string study_markdown(const findings::Page& page,
                           const std::vector<findings::StudiedCondition>& conditions,
                           const Json& study) {
  std::string text = page.title.empty() ? "" : fmt::format("\n**{}**\n", markdown_text(page.title));
  const findings::StudiedCondition& first =
      *std::ranges::max_element(conditions, {}, [](const auto& each) { return each.runs.size(); });
  summary::Names about{string_at(study, {"description"}),
                       fmt::format("Set-up: {}.", fmt::join(page.setup.phrases, ", "))};
  if (!first.runs[0].summary.trials.known() && study.contains("seed"))
    about.push_back(fmt::format("Each cell is one run, with the seed {}.", study["seed"].dump()));
  std::erase(about, "");
  text += markdown_paragraph(about);
  summary::Names designs;
  const summary::Names shared = findings::shared_phrases(first.setups);
  for (const auto& [run, setup] : std::views::zip(first.runs, first.setups)) {
    // A design of a file is described by its edits, and any other by its set-up.
    const Json& edits = member_at(study, {"edits", run.name});
    summary::Names own = edits.empty() ? setup.phrases : summary::Names();
    std::erase_if(own, [&](const auto& each) { return std::ranges::contains(shared, each); });
    for (const summary::Service& each : run.summary.services) {
      if (own.empty() && each.keeps_data && !each.preset.value_or("").empty())
        own.push_back(fmt::format("{} is {}", each.name, each.preset.value_or("")));
    }
    for (const Json& edit : edits) {
      std::string label = what_if::label_of(as_typed(edit));
      if (!own.empty()) replace_all(label, own[0].substr(0, own[0].find(" is ")) + " with ", "");
      if (!as_typed(edit).contains("preset=")) own.push_back(label);
    }
    if (!own.empty()) designs.push_back(fmt::format("{}: {}.", run.name, fmt::join(own, ", ")));
  }
  text += markdown_list("Designs", designs);
  for (const findings::Table& table : page.tables) {
    const std::size_t columns = table.columns.size();
    text += "\n" + markdown_row("", table.columns) +
            markdown_row("---", summary::Names(columns, "---:"));
    for (const findings::Row& row : table.rows) {
      text +=
          row.cells.empty()
              ? markdown_row("**" + markdown_text(row.title) + "**", summary::Names(columns))
              : markdown_row(markdown_text(row.title), collect(row.cells, &findings::Cell::text));
    }
    text += markdown_paragraph(table.notes);
  }
  summary::Names found;
  for (const findings::Finding& each : page.findings) {
    if (each.id != "missed_objectives") found.push_back(each.text());  // The table shows them.
  }
  text += markdown_list("Conditions and assumptions", page.remarks);
  text += markdown_list("What went wrong", found);
  return with_markdown_mark(text);
}

std::string study_csv(const findings::Page& page, const summary::Names& designs) {
  std::string text =
      fmt::format("condition,metric,unit,{}\n", fmt::join(collect(designs, csv_field), ","));
  std::string condition;
  std::string above;
  std::set<std::pair<std::string, std::string>> written;
  findings::Tables tables(page.tables.rbegin(), page.tables.rend());
  tables.append_range(page.details);
  for (const findings::Table& table : tables) {
    for (const findings::Row& row : table.rows) {
      if (row.cells.empty()) {
        condition = row.title;
        continue;
      }
      // An indented row continues the title above it, and the bound continues that of an objective.
      const bool is_indented = row.title.starts_with(' ');
      if (!is_indented) above = row.title;
      const auto cells = std::span(row.cells).last(designs.size());
      if (cells.size() < row.cells.size()) above += ": " + row.cells[0].text;
      summary::Names fields{condition, is_indented ? above + row.title.substr(1) : above, ""};
      if (!written.emplace(fields[0], fields[1]).second) continue;
      for (const findings::Cell& cell : cells) {
        const bool is_number = !cell.unit.empty() && std::isfinite(cell.value);
        if (is_number) fields[2] = cell.unit;
        fields.push_back(is_number ? fmt::format("{:.6g}", cell.value)
                                   : (cell.text == "-" ? "" : cell.text));
      }
      text += fmt::format("{}\n", fmt::join(collect(fields, csv_field), ","));
    }
  }
  return text;
}

std::string study_junit(const std::vector<findings::StudiedCondition>& conditions) {
  boost::property_tree::ptree root;
  for (const findings::StudiedCondition& condition : conditions) {
    boost::property_tree::ptree& suite = root.add("testsuites.testsuite", "");
    suite.put("<xmlattr>.name", condition.name);
    const auto add_test = [&](const std::string& design, const std::string& name) -> auto& {
      boost::property_tree::ptree& test = suite.add("testcase", "");
      test.put("<xmlattr>.classname", design);
      test.put("<xmlattr>.name", condition.name + ": " + name);
      return test;
    };
    std::size_t failures = 0;
    for (const summary::ComparedRun& run : condition.runs) {
      for (const findings::Objective& each : condition.objectives(run.name)) {
        auto& test = add_test(run.name, each.title + " " + each.bound);
        if (each.is_met()) continue;
        ++failures;
        test.put("failure.<xmlattr>.message",
                 each.why.empty() ? findings::objective_cell(each).text : each.why);
      }
    }
    for (const auto& [design, why] : condition.missing)
      add_test(design, "not run").put("skipped.<xmlattr>.message", why);
    suite.put("<xmlattr>.tests", suite.count("testcase"));
    suite.put("<xmlattr>.failures", failures);
  }
  std::ostringstream text;
  write_xml(text, root, boost::property_tree::xml_writer_make_settings<std::string>(' ', 2));
  return text.str();
}

}  // namespace faultline

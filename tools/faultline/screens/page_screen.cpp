#include "tools/faultline/screens/page_screen.hpp"

#include <utility>

#include <fmt/ranges.h>

#include "sim/core/plain_text.hpp"

#include "tools/faultline/screens/summary.hpp"
#include "tools/faultline/screens/timeline.hpp"
#include "tools/faultline/terminal/layout.hpp"
#include "tools/faultline/terminal/terminal.hpp"

namespace faultline {
namespace {

/// They look like those of a run.
std::string expectations_text(const findings::Table& table) {
  std::string text;
  for (const findings::Row& row : table.rows)
    text += expectation_line(row.cells[0].text, row.cells[0].tone == summary::Tone::good);
  return text;
}

}  // namespace

std::string findings_text(const findings::Findings& findings, bool verbose) {
  std::string text;
  bool has_product = false;
  for (const findings::Finding& finding : findings) {
    if (finding.is_detail && !verbose) continue;
    if (finding.id == "product" && !std::exchange(has_product, true)) text += "\n";
    const auto tone =
        finding.tone == summary::Tone::bad ? terminal::Tone::bad : terminal::Tone::plain;
    text += tinted(layout::wrap(is_one_of(finding.id, {"note", "product"}) ? "  " : "- ",
                                (finding.sentences() + (verbose ? finding.aside : "")).text(), 2),
                   tone);
  }
  return text;
}

std::string table_text(const findings::Table& table) {
  using Align = terminal::Table::Align;
  terminal::Table drawn;
  // A long title would take the room that a column of words needs.
  const bool is_title_apart = !table.text_columns.empty() && table.id != "paths" &&
                              std::ranges::all_of(table.rows, [&](const findings::Row& row) {
                                return 2 * row.title.size() < table.title.size();
                              });
  const bool has_numbers = std::ranges::all_of(table.rows, [](const findings::Row& row) {
    return row.title.find_first_not_of("0123456789,.") == std::string::npos;
  });
  drawn.add_column(is_title_apart ? "" : table.title, has_numbers ? Align::right : Align::left);
  for (const std::string& each : table.columns)
    drawn.add_column(each,
                     std::ranges::contains(table.text_columns, each) ? Align::left : Align::right);
  for (const findings::Row& row : table.rows) {
    summary::Names texts{(row.cells.empty() || row.is_heading ? "" : "  ") + row.title};
    for (const findings::Cell& cell : row.cells) texts.push_back(cell.text);
    while (texts.size() > 2 && texts.back().empty()) texts.pop_back();
    drawn.add(texts, row.cells.empty() ? terminal::Tone::strong : terminal::Tone::plain);
    for (std::size_t i = 0; i < row.cells.size(); ++i) {
      if (row.cells[i].tone == summary::Tone::bad) drawn.tint(i + 1, terminal::Tone::bad);
      if (row.cells[i].tone == summary::Tone::good) drawn.tint(i + 1, terminal::Tone::good);
    }
  }
  std::string text = (is_title_apart ? table.title + "\n" : "") + drawn.text();
  if (table.rows.empty() && table.id == "differences") text.clear();
  for (std::size_t i = 0; i < table.commands.size(); ++i)
    text += fmt::format("  {}  {}\n", i + 1, table.commands[i]);
  for (const std::string& note : table.notes) text += terminal::paragraph(note);
  return text;
}

std::string details_text(const findings::Page& page, const std::string& id,
                         const std::optional<std::string>& of) {
  std::string text;
  for (const findings::Table& each : page.details) {
    if (each.id == id && each.of == of.value_or(each.of))
      text += (text.empty() ? "" : "\n") + table_text(each);
  }
  return text;
}

std::string notes_text(const findings::Page& page, const std::string& id, const std::string& of) {
  std::string text;
  for (const findings::Note& note : page.notes) {
    if (note.id != id || note.of != of) continue;
    text += tinted(note.clauses.empty() ? terminal::paragraph(note.text)
                                        : terminal::filled(note.clauses, "; "),
                   note.tone == summary::Tone::bad ? terminal::Tone::bad : terminal::Tone::plain);
  }
  return text;
}

std::string page_text(const findings::Page& page) {
  const bool has_both = !page.title.empty() && !page.setup.phrases.empty();
  const std::string setup =
      fmt::format("{}{}{}", page.title, has_both ? ": " : "", fmt::join(page.setup.phrases, ", "));
  std::string text = setup.empty() ? "" : terminal::paragraph(setup, "") + "\n";
  if (const std::string told = findings_text(page.findings, false); !told.empty())
    text += told + "\n";
  text += picture_text(page);
  for (const findings::Table& table : page.tables) {
    text += (table.id == "expectations" ? expectations_text(table) : table_text(table)) + "\n";
  }
  for (const summary::Names* sentences : {&page.events, &page.remarks}) {
    if (!sentences->empty())
      text += terminal::paragraph(fmt::format("{}", fmt::join(*sentences, " ")), "");
  }
  return text;
}

}  // namespace faultline

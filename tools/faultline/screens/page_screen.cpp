#include "tools/faultline/screens/page_screen.hpp"

#include <fmt/ranges.h>

#include "tools/faultline/screens/timeline.hpp"
#include "tools/faultline/terminal/terminal.hpp"

namespace faultline {

std::string findings_text(const findings::Findings& findings, bool verbose) {
  std::string text;
  for (const findings::Finding& finding : findings) {
    if (finding.is_detail && !verbose) continue;
    const auto tone =
        finding.tone == summary::Tone::bad ? terminal::Tone::bad : terminal::Tone::plain;
    text +=
        tinted(terminal::paragraph(finding.text() + (verbose ? finding.aside : ""), "- "), tone);
  }
  return text;
}

std::string table_text(const findings::Table& table) {
  summary::Names headings = table.columns;
  headings.insert(headings.begin(), table.title);
  terminal::Table drawn(headings);
  for (const findings::Row& row : table.rows) {
    summary::Names texts{(row.cells.empty() ? "" : "  ") + row.title};
    for (const findings::Cell& cell : row.cells) texts.push_back(cell.text);
    drawn.add(texts, row.cells.empty() ? terminal::Tone::strong : terminal::Tone::plain);
    for (std::size_t i = 0; i < row.cells.size(); ++i) {
      if (row.cells[i].tone == summary::Tone::bad) drawn.tint(i + 1, terminal::Tone::bad);
    }
  }
  std::string text = drawn.text();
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

std::string page_text(const findings::Page& page) {
  const std::string setup = fmt::format("{}{}{}", page.title, page.title.empty() ? "" : ": ",
                                        fmt::join(page.setup.phrases, ", "));
  std::string text = setup.empty() ? "" : terminal::paragraph(setup, "") + "\n";
  text += findings_text(page.findings, false) + "\n" + picture_text(page);
  for (const findings::Table& each : page.tables) text += table_text(each) + "\n";
  if (page.remarks.empty()) return text;
  return text + terminal::paragraph(fmt::format("{}", fmt::join(page.remarks, " ")), "");
}

}  // namespace faultline

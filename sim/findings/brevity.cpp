// Keeps the findings of a run to three lines. An assumption that decides an answer must stay on the
// screen, so what does not fit becomes a note.
#include "sim/findings/topics.hpp"

namespace faultline::findings {
namespace {

struct NoteFields {
  std::string about;  ///< The ID of the finding that the note belongs to.
  FAULTLINE_FIELDS(about)
};

/// Removes and returns the sentences at the end of `text` that keep it from being brief.
std::string cut_overflow(std::string& text) {
  std::size_t end = text.size();
  while (!is_brief(text.substr(0, end)) && text.rfind(". ", end - 2) != std::string::npos)
    end = text.rfind(". ", end - 2) + 1;
  std::string rest = text.substr(std::min(end + 1, text.size()));
  text.resize(end);
  return rest;
}

}  // namespace

bool is_brief(const std::string& text) {
  constexpr std::size_t width = 98;  // The bullet takes two columns.
  std::size_t start = 0;
  for (int line = 1; line < 3 && text.size() - start > width; ++line) {
    std::size_t blank = text.rfind(' ', start + width);
    // The terminal keeps a number on one line with its unit.
    if (blank != std::string::npos && blank > 0 && text[blank - 1] >= '0' && text[blank - 1] <= '9')
      blank = text.rfind(' ', blank - 1);
    start = blank + 1;
  }
  return text.size() - start <= width;
}

Findings with_notes_apart(const Findings& findings) {
  Findings all;
  for (const Finding& whole : findings) {
    std::string text = whole.text();
    std::string rest = cut_overflow(text);
    Finding& kept = all.emplace_back(whole);
    for (std::string* part : {&kept.caveats, &kept.cause, &kept.harm})
      part->resize(part->size() - std::min(part->size(), kept.text().size() - text.size()));
    while (!rest.empty()) {
      Finding note{.harm = rest, .is_detail = whole.is_detail};
      rest = cut_overflow(note.harm);
      all.push_back(identified(note, "note", NoteFields{std::string(whole.id)}, whole.of));
    }
  }
  return all;
}

}  // namespace faultline::findings

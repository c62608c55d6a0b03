#include "tools/faultline/terminal.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <sstream>

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "sim/experiment/findings/wording.hpp"

namespace faultline::terminal {
namespace {

bool colours() {
  static const bool shown = [] {
    const char* no_color = std::getenv("NO_COLOR");
    const char* term = std::getenv("TERM");
    return isatty(STDOUT_FILENO) != 0 && (no_color == nullptr || *no_color == '\0') &&
           (term == nullptr || std::string(term) != "dumb");
  }();
  return shown;
}

/// Characters, not bytes: continuation bytes of UTF-8 take no room.
std::size_t width(const std::string& text) {
  return static_cast<std::size_t>(std::count_if(text.begin(), text.end(), [](char c) {
    return (static_cast<unsigned char>(c) & 0xC0U) != 0x80U;
  }));
}

}  // namespace

std::size_t page_width() {
  constexpr std::size_t narrowest = 40;
  constexpr std::size_t usual = 100;
  winsize size{};
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-vararg)
  if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_col == 0) return usual;
  return std::max<std::size_t>(size.ws_col, narrowest);
}

std::string tinted(const std::string& text, Tone tone) {
  if (!colours() || tone == Tone::plain) return text;
  const char* code = "0";
  switch (tone) {
    case Tone::strong:
      code = "1";
      break;
    case Tone::good:
      code = "32";
      break;
    case Tone::bad:
      code = "31";
      break;
    case Tone::dim:
      code = "2";
      break;
    case Tone::plain:
      break;
  }
  return fmt::format("\x1b[{}m{}\x1b[0m", code, text);
}

std::string filled(const std::vector<std::string>& parts, const std::string& separator,
                   const std::string& lead) {
  const std::size_t page = std::min<std::size_t>(page_width(), 100);
  const std::string indent(lead == "  " ? 4 : std::max<std::size_t>(width(lead), 2), ' ');
  std::string text = lead;
  std::size_t column = width(lead);
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const std::string part = parts[i] + (i + 1 < parts.size() ? separator : "");
    if (i > 0 && column + width(part) > page + (part.ends_with(' ') ? 1 : 0)) {
      text.resize(text.find_last_not_of(' ') + 1);
      text += "\n" + indent;
      column = indent.size();
    }
    text += part;
    column += width(part);
  }
  return text + "\n";
}

std::string paragraph(const std::string& text, const std::string& lead) {
  std::istringstream stream(text);
  std::vector<std::string> words;
  for (std::string word; stream >> word;) {
    // A unit stays on the line of its number.
    const bool is_unit = word.starts_with('%') ||
                         word.substr(0, word.find_first_of(".,;:)")) == "ms" ||
                         word.substr(0, word.find_first_of(".,;:)")) == "s";
    if (is_unit && !words.empty()) {
      words.back() += " " + word;
    } else {
      words.push_back(std::move(word));
    }
  }
  return filled(words, " ", lead);
}

void Table::add(std::vector<std::string> cells, Tone tone) {
  std::vector<Cell> row;
  for (std::string& cell : cells) row.push_back({std::move(cell), tone});
  rows_.push_back(std::move(row));
}

void Table::tint(std::size_t column, Tone tone) { rows_.back()[column].tone = tone; }

std::string Table::text() const {
  std::vector<std::size_t> widths;
  for (const auto& row : rows_) {
    widths.resize(std::max(widths.size(), row.size()));
    for (std::size_t i = 0; i < row.size(); ++i) {
      widths[i] = std::max(widths[i], width(row[i].text));
    }
  }
  // Columns that do not fit go into further blocks, each with the first column.
  std::string text;
  std::size_t from = 1;
  do {
    std::size_t to = from;
    for (std::size_t used = widths[0]; to < widths.size(); ++to) {
      used += 2 + widths[to];
      if (used > page_width() && to > from) break;
    }
    text += (from > 1 ? "\n" : "") + block(widths, from, to);
    from = to;
  } while (from < widths.size());
  return text;
}

std::string Table::block(const std::vector<std::size_t>& widths, std::size_t from,
                         std::size_t to) const {
  std::string text;
  for (const auto& row : rows_) {
    std::string line;
    for (std::size_t i = 0; i < std::min(row.size(), to); i = std::max(i + 1, from)) {
      const std::string room(widths[i] - width(row[i].text), ' ');
      const std::string cell = tinted(row[i].text, row[i].tone);
      line += (i == 0 ? "" : "  ") + (i == 0 ? cell + room : room + cell);
    }
    while (!line.empty() && line.back() == ' ') line.pop_back();
    text += line + "\n";
  }
  return text;
}

void Table::drop_columns_of(const std::vector<std::string>& blanks, std::size_t from) {
  for (std::size_t column = rows_.front().size(); column-- > from;) {
    const auto is_blank = [&](const std::vector<Cell>& row) {
      return column >= row.size() || std::ranges::count(blanks, row[column].text) > 0;
    };
    if (!std::all_of(rows_.begin() + 1, rows_.end(), is_blank)) continue;
    for (auto& row : rows_) {
      if (column < row.size()) row.erase(row.begin() + static_cast<std::ptrdiff_t>(column));
    }
  }
}

Progress::Progress(std::string label)
    : label_(std::move(label)), visible_(isatty(STDERR_FILENO) != 0) {}

Progress::~Progress() {
  if (visible_ && last_percent_ >= 0) fmt::print(stderr, "\r\x1b[K");
}

void Progress::show(double share) {
  const int now = static_cast<int>(std::clamp(share, 0.0, 1.0) * 100);
  if (!visible_ || now == last_percent_) return;
  last_percent_ = now;
  constexpr int cells = 30;
  const int full = now * cells / 100;
  fmt::print(stderr, "\r{} [{}{}] {:3d} %", label_,
             std::string(static_cast<std::size_t>(full), '#'),
             std::string(static_cast<std::size_t>(cells - full), '.'), now);
  std::fflush(stderr);
}

std::string milliseconds(double seconds) { return wording::duration(seconds); }

std::string percent(double share) { return wording::percent(share); }

std::string count(double number) { return fmt::format("{:.0f}", number); }

}  // namespace faultline::terminal

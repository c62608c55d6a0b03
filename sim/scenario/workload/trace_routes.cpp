#include "sim/scenario/workload/trace_routes.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fnmatch.h>

#include "sim/core/cold_sort.hpp"

namespace faultline {
namespace {

/// Returns "/cart/7" for "GET https://shop.example/cart/7?x=1". Any other name is unchanged.
std::string_view path_in(std::string_view text) {
  if (const std::size_t scheme = text.find("://"); scheme < text.find('?')) {
    const std::size_t slash = text.find('/', scheme + 3);
    text = slash == std::string_view::npos ? "/" : text.substr(slash);
  } else if (const std::size_t blank = text.find(" /"); blank != std::string_view::npos) {
    text.remove_prefix(blank + 1);
  }
  return text.starts_with('/') ? text.substr(0, text.find_first_of("? ")) : text;
}

/// Whatever the letter case, and with blanks, - and _ alike.
bool is_same_name(std::string_view first, std::string_view second) {
  return std::ranges::equal(first, second, [](char a, char b) {
    const auto folded = [](char c) {
      return c == ' ' || c == '-' ? '_' : c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c;
    };
    return folded(a) == folded(b);
  });
}

/// For fnmatch(): "{id}" stands for any text, as "*" does, and nothing else is special.
std::string glob_of(std::string_view pattern) {
  std::string glob;
  for (std::size_t i = 0; i < pattern.size(); ++i) {
    const std::size_t close = pattern[i] == '{' ? pattern.find('}', i) : std::string_view::npos;
    if (close != std::string_view::npos) {
      glob += "?*";
      i = close;
      continue;
    }
    if (pattern[i] != '*') glob += '\\';
    glob += pattern[i];
  }
  return glob;
}

std::size_t literal_length(const std::string& glob) {
  return static_cast<std::size_t>(std::ranges::count(glob, '\\'));
}

}  // namespace

TraceRoutes::TraceRoutes(const CsvTable& table, const TraceLayout& layout,
                         const TraceFormat& format)
    : format_(format), method_column_(layout.columns[TraceFormat::kind]) {
  for (const TraceFormat::Route& route : format.routes) {
    choices_.push_back({route, glob_of(route.pattern)});
  }
  std::ranges::sort(choices_, [](const Choice& a, const Choice& b) {
    return std::pair(literal_length(a.glob), a.glob) > std::pair(literal_length(b.glob), b.glob);
  });
  const bool mix_chooses = format.columns[TraceFormat::kind] && !method_column_;
  for (const OperationKind kind : format.served) {
    if (is_custom(kind) && !mix_chooses)
      choices_.push_back({{std::string(name_of(kind)), kind}, ""});
  }
  if (choices_.empty()) return;
  for (const char* heading :
       {"endpoint", "route", "name", "label", "request", "path", "url", "uri", "request_uri"}) {
    if (const auto column = table.column(heading)) name_columns_.push_back(*column);
  }
  const auto key = layout.columns[TraceFormat::key];
  if (name_columns_.empty() && key && !format.routes.empty()) name_columns_.push_back(*key);
}

std::string_view TraceRoutes::method_of(const CsvRow& row) const {
  return method_column_ ? std::string_view(cell_at(row, *method_column_).text) : "";
}

TraceRoutes::Choice* TraceRoutes::by_pattern(const CsvRow& row) {
  if (format_.routes.empty()) return nullptr;
  const std::string method(method_of(row));
  std::vector<std::string> texts{method};
  for (const std::size_t column : name_columns_) {
    const std::string& text = cell_at(row, column).text;
    const std::string path(path_in(text));
    texts.insert(texts.end(), {text, path, fmt::format("{} {}", method, path)});
  }
  for (Choice& choice : choices_) {
    const auto matches = [&](const std::string& text) {
      return fnmatch(choice.glob.c_str(), text.c_str(), 0) == 0;
    };
    if (!choice.glob.empty() && std::ranges::any_of(texts, matches)) return &choice;
  }
  return nullptr;
}

TraceRoutes::Choice* TraceRoutes::by_name(const CsvRow& row) {
  const auto named = [&](std::string_view name) -> Choice* {
    const auto found = std::ranges::find_if(choices_, [&](const Choice& choice) {
      return choice.glob.empty() && is_same_name(choice.route.pattern, name);
    });
    return found == choices_.end() ? nullptr : &*found;
  };
  if (Choice* choice = named(method_of(row))) return choice;
  for (const std::size_t column : name_columns_) {
    for (std::string_view path = path_in(cell_at(row, column).text); !path.empty();) {
      const std::size_t slash = path.rfind('/');
      if (Choice* choice = named(path.substr(slash + 1))) return choice;
      path = path.substr(0, slash == std::string_view::npos ? 0 : slash);
    }
  }
  return nullptr;
}

const TraceFormat::Route* TraceRoutes::match(const CsvRow& row) {
  Choice* choice = by_pattern(row);
  // "*" is for what nothing else takes.
  if (choice == nullptr || literal_length(choice->glob) == 0) {
    if (Choice* named = by_name(row)) choice = named;
  }
  if (choice == nullptr) return nullptr;
  ++choice->rows;
  return &choice->route;
}

void TraceRoutes::add_unmatched(const CsvRow& row, std::optional<OperationKind> kind) {
  constexpr std::size_t max_groups = 1000;
  if (name_columns_.empty() || std::ranges::none_of(format_.served, is_custom)) return;
  if (!kind) ++left_to_mix_;
  if (!kind || std::ranges::contains(format_.served, *kind)) return;
  const CsvCell& cell = cell_at(row, name_columns_.back());
  if (unserved_.empty()) first_unserved_ = cell;
  const std::string_view path = path_in(cell.text);
  const std::size_t slash = path.find('/', 1);
  const std::string group = fmt::format("{} {}{}", method_of(row), path.substr(0, slash),
                                        slash == std::string_view::npos ? "" : "/*");
  ++unserved_[unserved_.size() < max_groups || unserved_.contains(group) ? group : "*"];
}

void TraceRoutes::finish(std::vector<std::string>& notes) const {
  if (!unserved_.empty()) {
    constexpr std::size_t max_listed = 3;
    std::vector<std::pair<std::string, std::size_t>> groups(unserved_.begin(), unserved_.end());
    cold_sort(groups, std::greater{}, [](const auto& group) { return group.second; });
    std::vector<std::string> listed;
    std::size_t rows = 0;
    for (const auto& [pattern, count] : groups) {
      if (listed.size() < max_listed)
        listed.push_back(fmt::format("{} of {}", count, shown_text(pattern)));
      rows += count;
    }
    std::vector<std::string_view> endpoints;
    endpoints.reserve(format_.served.size());
    for (const OperationKind kind : format_.served) endpoints.push_back(name_of(kind));
    throw CsvError(
        first_unserved_,
        fmt::format(
            R"(no endpoint for {}: {}{} (write "trace": {{"file": ..., "routes": )"
            R"({{"{}": ENDPOINT, "*": false}}}}, where false skips rows; the endpoints are {}))",
            with_count(rows, "row"), fmt::join(listed, ", "),
            groups.size() > max_listed ? ", ..." : "", shown_text(groups.front().first),
            fmt::join(endpoints, ", ")));
  }
  std::map<std::string_view, std::size_t> sent;
  for (const Choice& choice : choices_) {
    if (choice.rows > 0 && choice.route.kind) {
      sent[name_of(*choice.route.kind)] += choice.rows;
    } else if (!choice.glob.empty()) {
      notes.push_back(fmt::format(
          "the route \"{}\" {}", shown_text(choice.route.pattern),
          choice.rows == 0 ? "matches no row" : "skips " + with_count(choice.rows, "row")));
    }
  }
  std::vector<std::string> counts;
  counts.reserve(sent.size());
  for (const auto& [name, rows] : sent)
    counts.push_back(fmt::format("{} to {}", with_count(rows, "row"), name));
  if (!counts.empty()) notes.push_back(fmt::format("routed {}", fmt::join(counts, ", ")));
  if (left_to_mix_ > 0) {
    notes.push_back(fmt::format(R"("mix" chooses the endpoint of {} (give the trace "routes"))",
                                with_count(left_to_mix_, "row")));
  }
}

}  // namespace faultline

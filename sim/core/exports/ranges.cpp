#include "sim/core/exports/ranges.hpp"

#include <algorithm>
#include <utility>

#include "sim/core/csv.hpp"
#include "sim/core/exports/binned.hpp"
#include "sim/core/trimmed.hpp"

namespace faultline {
namespace {

/// Dates, times and the exponent of 1e-3 have marks that no bound has.
bool is_written_bound(std::string_view text) {
  return starts_like_number(text) && text.find_first_of("-+:") == std::string_view::npos &&
         !(text.size() > 1 && in_lower_case(text).ends_with('e') &&
           starts_like_number(text.substr(text.size() - 2)));
}

std::optional<WrittenRange> range_between(std::string_view lower, std::string_view upper) {
  WrittenRange range{std::string(trimmed(lower)), std::string(trimmed(upper))};
  if (names_infinity(range.upper)) range.upper.clear();
  if (range.lower.empty() && range.upper.empty()) return std::nullopt;
  for (const std::string& bound : {range.lower, range.upper}) {
    if (!bound.empty() && !is_written_bound(bound)) return std::nullopt;
  }
  const auto unit_of = [](const std::string& bound) {
    return bound.substr(bound.find_last_of("0123456789") + 1);
  };
  if (!range.lower.empty() && unit_of(range.lower).empty()) range.lower += unit_of(range.upper);
  if (!range.upper.empty() && unit_of(range.upper).empty()) range.upper += unit_of(range.lower);
  return range;
}

}  // namespace

std::optional<WrittenRange> range_named(std::string_view label) {
  const std::string folded = in_lower_case(label);
  for (const std::string_view mark : {"<=", "<", "≤", "under ", "below ", "less than ", "up to "}) {
    if (folded.starts_with(mark)) return range_between("", label.substr(mark.size()));
  }
  for (const std::string_view mark : {">=", ">", "≥", "over ", "above ", "more than "}) {
    if (folded.starts_with(mark)) return range_between(label.substr(mark.size()), "");
  }
  if (label.find_first_of("[(") == 0 && label.find_last_of("])") == label.size() - 1) {
    const std::size_t comma = label.find(',');
    if (comma == std::string_view::npos) return std::nullopt;
    return range_between(label.substr(1, comma - 1),
                         label.substr(comma + 1, label.size() - comma - 2));
  }
  for (const std::string_view mark : {"–", "—", " to ", "..", "-"}) {
    const std::size_t at = folded.find(mark, 1);
    if (at != std::string::npos)
      return range_between(label.substr(0, at), label.substr(at + mark.size()));
  }
  const std::size_t plus = label.find('+', 1);
  if (plus == std::string_view::npos || starts_like_number(label.substr(plus + 1)))
    return std::nullopt;
  return range_between(std::string(label).erase(plus, 1), "");
}

}  // namespace faultline

// Recorded arrivals from a CSV file (docs/csv.md).
#pragma once

#include <array>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "sim/scenario/workload/arrivals.hpp"

namespace faultline {

/// What a scenario says of a trace's file. What it leaves out is found from the header.
struct TraceFormat {
  enum Role : std::size_t { time, kind, key, writes };
  static constexpr std::array<const char*, 4> roles{"time", "kind", "key", "writes"};
  /// A heading, or a position from 1; position 0: the file has no such column.
  using Column = std::variant<std::string, std::size_t>;

  std::array<std::optional<Column>, roles.size()> columns;
  std::optional<Duration> time_unit;  ///< of plain numbers
  std::optional<bool> shift;          ///< whether the earliest row is at 0
  std::optional<bool> spread;         ///< whether rows of one whole second are spread over it
};

/// The numbers of keys that are text. All traces of a scenario share them.
using TextKeys = std::map<std::string, Key, std::less<>>;

struct RecordedTrace {
  std::vector<TraceArrivals::Entry> entries;  ///< in order of time; none if there are problems
  std::vector<TraceProblem> problems;
  std::vector<std::string> notes;  ///< what was skipped, shifted or assumed
};

RecordedTrace read_recorded_trace(std::string bytes, const TraceFormat& format,
                                  TextKeys& text_keys);

}  // namespace faultline

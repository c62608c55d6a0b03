// Recorded arrivals from a CSV file, a log or a monitoring export (docs/reference/input/csv.md).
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
  std::optional<Duration> time_unit;  ///< It applies to plain numbers.
  std::optional<bool> shift;          ///< whether the earliest row is at 0
  std::optional<bool> spread;         ///< whether rows of one whole second are spread over it

  /// What a column of load over time has.
  enum Measure : std::size_t { rate, count, counter };
  static constexpr std::array<const char*, 3> measures{"rate", "count", "counter"};
  struct Load {
    Measure measure = rate;
    std::optional<Column> column;  ///< none: the sum of all columns of numbers
  };
  std::optional<Load> load{};

  struct Route {
    std::string pattern;                ///< It matches a name or a path, optionally after a method.
    std::optional<OperationKind> kind;  ///< none: such rows are skipped
  };
  std::vector<Route> routes{};
  std::vector<OperationKind> served{};    ///< The target serves these, endpoints included.
  Duration from{};                        ///< how much of its beginning is left out
  double factor = 1;                      ///< It multiplies the trace's rates.
  std::optional<Duration> compress_to{};  ///< the time in which all of it is replayed
};

/// The numbers of keys that are text. All traces of a scenario share them.
using TextKeys = std::map<std::string, Key, std::less<>>;

struct RecordedTrace {
  std::vector<TraceArrivals::Entry> entries;  ///< in order of time; none if there are problems
  std::vector<TraceProblem> problems;
  std::vector<std::string> notes;              ///< what was skipped, shifted or assumed
  std::vector<TraceArrivals::Total> totals{};  ///< Load over time has these instead of entries.
};

/// Reads a trace: CSV with the column `time`, and optionally `kind` (get, put, insert, scan,
/// read_modify_write, transaction), `key` and `writes`. A transaction names all its keys, with
/// blanks between them, and `writes` says how many of them it writes, from the first on. What is
/// left empty, the workload chooses.
RecordedTrace read_recorded_trace(std::string bytes, const TraceFormat& format,
                                  TextKeys& text_keys);

}  // namespace faultline

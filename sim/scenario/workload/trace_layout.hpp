// Which column of a trace's file is which.
#pragma once

#include "sim/core/csv.hpp"
#include "sim/scenario/workload/trace.hpp"

namespace faultline {

struct TraceLayout {
  enum class Tool { other, k6, jmeter, libcachesim, hey, ab };

  /// Throws CsvError if a column is missing or ambiguous.
  TraceLayout(const CsvTable& table, const TraceFormat& format);
  /// What the header is recognised by; nothing if the format gives only positions.
  static CsvTable::HeadingTest heading_test(const TraceFormat& format);
  /// What it is recognised by if no row passes that test.
  static bool is_rare_time_heading(std::string_view heading);

  Tool tool = Tool::other;
  std::array<std::optional<std::size_t>, TraceFormat::roles.size()> columns;
  std::optional<std::size_t> metric_column;  ///< Only an export of k6 has it.
  std::optional<Duration> time_unit;         ///< The format or the heading gives it.
  std::vector<std::string> notes;
};

/// Nothing for position 0. Throws CsvError if there is no such column.
std::optional<std::size_t> named_column(const CsvTable& table, const TraceFormat::Column& column);

}  // namespace faultline

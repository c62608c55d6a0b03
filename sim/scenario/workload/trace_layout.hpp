// Which column of a trace's file is which.
#pragma once

#include "sim/core/csv.hpp"
#include "sim/scenario/workload/trace.hpp"

namespace faultline {

struct TraceLayout {
  enum class Tool { other, k6, jmeter, libcachesim };

  /// Throws CsvError if a column is missing or ambiguous.
  TraceLayout(const CsvTable& table, const TraceFormat& format);
  /// What the header is recognised by; nothing if the format gives only positions.
  static CsvTable::HeadingTest heading_test(const TraceFormat& format);

  Tool tool = Tool::other;
  std::array<std::optional<std::size_t>, TraceFormat::roles.size()> columns;
  std::optional<std::size_t> metric_column;  ///< of k6
  std::optional<Duration> time_unit;         ///< that the format or the heading gives
  std::vector<std::string> notes;
};

}  // namespace faultline

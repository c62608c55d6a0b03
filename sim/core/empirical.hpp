// The values of an empirical distribution, from a column of a CSV file.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/distribution.hpp"
#include "sim/core/units.hpp"

namespace faultline {

inline constexpr std::size_t max_empirical_values = 10'000'000;

struct EmpiricalColumn {
  std::vector<double> values;      ///< in the base unit; at least one, unless there is a summary
  std::vector<std::string> notes;  ///< what was skipped or assumed
  std::optional<Distribution> summary{};  ///< Counts, buckets and percentiles give one.
};

/// The column with this heading, or the metric of this name in an export of k6 or Prometheus;
/// labels in braces choose rows. If `heading` is empty: the response times of a known tool, or the
/// first column of a file without a header. Plain numbers are in `stated_unit`, if that is given.
/// Throws BadValue, which calls the file `name`.
EmpiricalColumn read_empirical(std::string bytes, const std::string& name, std::string_view heading,
                               Unit unit, const std::string& stated_unit = "");

struct EmpiricalFile {
  std::string name;  ///< as the distribution calls it
  std::vector<std::string> notes;
};

/// The files that the text of a distribution reads. Throws as Distribution::parse() does.
std::vector<EmpiricalFile> empirical_files(std::string_view text, Unit unit,
                                           const std::string& folder);

}  // namespace faultline

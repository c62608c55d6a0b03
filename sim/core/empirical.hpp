// The values of an empirical distribution, from a column of a CSV file.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/core/units.hpp"

namespace faultline {

inline constexpr std::size_t max_empirical_values = 10'000'000;

struct EmpiricalColumn {
  std::vector<double> values;      ///< in the base unit; at least one
  std::vector<std::string> notes;  ///< what was skipped or assumed
};

/// The column with this heading, or the metric of this name in an export of k6; if `heading` is
/// empty, the first column of a file without a header. Throws BadValue, which calls the file
/// `name`.
EmpiricalColumn read_empirical(std::string bytes, const std::string& name, std::string_view heading,
                               Unit unit);

struct EmpiricalFile {
  std::string name;  ///< as the distribution calls it
  std::vector<std::string> notes;
};

/// The files that the text of a distribution reads. Throws as Distribution::parse() does.
std::vector<EmpiricalFile> empirical_files(std::string_view text, Unit unit,
                                           const std::string& folder);

}  // namespace faultline

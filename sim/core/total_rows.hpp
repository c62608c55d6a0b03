// Finds the rows of totals below a column of numbers by their arithmetic, so in any language.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <limits>
#include <string_view>
#include <unordered_map>

#include "sim/core/csv.hpp"

namespace faultline {

/// Whether a cell says that its row is a total: "Total", "Sum:", "Average".
bool labels_total(std::string_view cell);

/// Makes the table skip its last rows of totals, where `column` places each row of data, as a time
/// or the bound of a bucket does. No row may have been read.
void skip_total_rows(CsvTable& table, std::size_t column);

class TotalRows {
 public:
  /// `number`: the row's value as written, without thousands separators. `labelled`: the row says
  /// itself that it is a total.
  void add(const CsvRow& row, std::string_view number, double value, bool labelled);
  /// How many of the last rows are totals of the rows above them.
  std::size_t count() const;

 private:
  struct Summary {
    std::size_t rows = 0;
    double sum = 0;
    double min = std::numeric_limits<double>::max();
    double max = std::numeric_limits<double>::lowest();
    double resolution = std::numeric_limits<double>::max();  ///< the finest
  };
  struct Row {
    Summary above;
    double value;
    double resolution;  ///< This is the value of its last digit.
    /// The first row with text, numbers and empty cells in the same columns.
    std::size_t first_alike;
    bool labelled;
  };
  bool are_totals(std::size_t begin, std::size_t end) const;

  Summary all_;
  std::deque<Row> last_;
  std::unordered_map<std::uint64_t, std::size_t> first_of_shape_;
};

}  // namespace faultline

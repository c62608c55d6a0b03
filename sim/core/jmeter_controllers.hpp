// The rows of JMeter's transaction controllers. Each sums up requests that have rows of their own.
#pragma once

#include <cstddef>
#include <optional>

#include "sim/core/csv_values.hpp"

namespace faultline {

class JmeterControllers {
 public:
  /// In a file that has only such rows ("Generate parent sample"), they are the requests.
  explicit JmeterControllers(const CsvTable& table) {
    if (!is_jmeter_export(table)) return;
    message_column_ = table.column("responseMessage");
    bool has_requests = false;
    table.preview([&](const CsvRow& row) { has_requests = has_requests || !matches(row.cells); });
    if (!has_requests) message_column_.reset();
  }

  /// Whether to skip the row; counts it if so.
  bool skip(const std::vector<CsvCell>& cells) {
    if (!matches(cells)) return false;
    ++skipped_;
    return true;
  }
  std::size_t skipped() const { return skipped_; }

 private:
  bool matches(const std::vector<CsvCell>& cells) const {
    return message_column_ && *message_column_ < cells.size() &&
           cells[*message_column_].text.starts_with("Number of samples in transaction");
  }

  std::optional<std::size_t> message_column_;
  std::size_t skipped_ = 0;
};

}  // namespace faultline

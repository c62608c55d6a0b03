// How rows fill pages: several to a page, or several pages to a row. None straddles a page that
// could hold it whole.
#pragma once

#include <algorithm>
#include <cstdint>

namespace faultline {

class Packing {
 public:
  /// `room`: what of a page rows may fill. Preconditions: both > 0.
  Packing(std::uint64_t row_size, std::uint64_t room)
      : rows_per_page_(std::max<std::uint64_t>(1, room / row_size)),
        pages_per_row_(std::max<std::uint64_t>(1, (row_size + room - 1) / room)) {}

  std::uint64_t first_page(std::uint64_t row) const {
    return row / rows_per_page_ * pages_per_row_;
  }
  std::uint64_t last_page(std::uint64_t row) const { return first_page(row) + pages_per_row_ - 1; }
  /// That so many rows fill.
  std::uint64_t pages(std::uint64_t rows) const { return rows == 0 ? 0 : last_page(rows - 1) + 1; }

 private:
  std::uint64_t rows_per_page_;
  std::uint64_t pages_per_row_;
};

}  // namespace faultline

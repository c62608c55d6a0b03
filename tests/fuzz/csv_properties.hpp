// What must hold of the readers of CSV for any bytes whatever.
#pragma once

#include <string>

namespace faultline::testing {

/// What `bytes` show to be wrong with the readers, or nothing. Rows that are written again in
/// quotes read the same. A trace has rows in order of time, or problems with a place; an empirical
/// distribution has finite values, or is refused with BadValue. Notes are printable UTF-8.
std::string broken_csv_property(const std::string& bytes);

}  // namespace faultline::testing

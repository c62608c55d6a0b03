// Numbers, lists and names as they stand in sentences and tables.
#pragma once

#include <string>
#include <vector>

namespace faultline::wording {

/// "0.52 ms", "129 ms", "15.2 s"
std::string duration(double seconds);
/// "100 %", "28.5 %", "99.905 %"
std::string percent(double share);
/// "63 %", "<1 %"
std::string whole_percent(double share);
/// "0.25", "498", "100,000": to `digits` significant digits.
std::string rounded(double number, int digits = 3);
/// "2.5", "29,985": whole from 100 on.
std::string number(double value);
/// "1,234.56"; "-" if it is unknown.
std::string money(double amount);
/// "512 B", "16.4 kB", "1.2 GB"
std::string bytes(double size);
/// In a unit of result.json: "1,000/s", "2.63 ms", "16.4 kB"; "-" if it is unknown.
std::string quantity(double value, const std::string& unit);
/// "1 write", "70 writes"; a mean of trials may be "2.5 writes".
std::string counted(double number, const std::string& noun);
/// "a", "a and b", "a, b and c", "a, b, c and 4 more"
std::string listed(std::vector<std::string> names, std::size_t max_names = 4);
/// Turns "read_your_writes" into "read your writes".
std::string in_words(std::string name);
/// With a capital letter and a full stop, unless it is empty.
std::string sentence(std::string text);

/// Returns "reads" for "get", "writes" for "put", and otherwise names such as "scan operations".
std::string operations_of_kind(const std::string& kind);
/// Whether an entry of a result's faults, of this kind, comes from "changes".
inline bool is_change(const std::string& kind) {
  return kind == "change" || kind == "deploy" || kind == "rollback";
}
}  // namespace faultline::wording

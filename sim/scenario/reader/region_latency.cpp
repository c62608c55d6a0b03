#include "sim/scenario/reader/region_latency.hpp"

#include <array>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/core/csv_values.hpp"

namespace faultline {
namespace latency_tables {
// Generated from latency/*.csv by the build.
extern const std::string_view aws;
extern const std::string_view gcp;
}  // namespace latency_tables

namespace {

using Table = std::map<std::pair<std::string, std::string>, Duration, std::less<>>;

void add(Table& table, std::string_view csv) {
  CsvTable rows(std::string(csv), [](std::string_view heading) { return heading == "region"; });
  for (CsvRow row; rows.next(row);) {
    for (std::size_t i = 1; i < row.cells.size(); ++i) {
      const double milliseconds = finite_number(row.cells[i].text).value();
      table[{row.cells[0].text, rows.header()[i].text}] = from_seconds(milliseconds * 1e-3);
    }
  }
}

const Table& table() {
  static const Table all = [] {
    Table result;
    add(result, latency_tables::aws);
    add(result, latency_tables::gcp);
    return result;
  }();
  return all;
}

}  // namespace

std::optional<Duration> measured_round_trip(std::string_view from, std::string_view to) {
  const auto found = table().find(std::pair{std::string(from), std::string(to)});
  if (found == table().end()) return std::nullopt;
  return found->second;
}

std::vector<std::string> regions_measured_from(std::string_view region) {
  const bool is_known = measured_round_trip(region, region).has_value();
  std::vector<std::string> regions;
  for (const auto& [ends, round_trip] : table()) {
    const auto& [from, to] = ends;
    if (is_known ? from == region : from == to) regions.push_back(to);
  }
  return regions;
}

}  // namespace faultline

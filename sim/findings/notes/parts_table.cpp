// Tabulates the parts of a service, such as its partitions.
#include <algorithm>
#include <cmath>

#include "sim/core/cold_sort.hpp"
#include "sim/core/lists.hpp"
#include "sim/findings/notes/notes.hpp"

namespace faultline::findings {
namespace {

/// Whether the value of this metric is the index of one of the service's nodes.
bool names_a_node(const std::string& metric) { return metric == "leader" || metric == "owner"; }

}  // namespace

Table parts_table(const Service& service) {
  constexpr std::size_t max_rows = 100;
  const auto shows_peak = [&](const std::string& metric) {
    return service.metrics[metric].better == "less";
  };
  const auto value_of = [&](const Service::Part& part, const std::string& metric) -> double {
    return shows_peak(metric) ? std::fmax(part.at_end(metric), part.peak(metric))
                              : part.at_end(metric).value;
  };
  Names metrics = service.part_metrics;
  std::ranges::stable_partition(metrics, shows_peak);
  // The peaks decide the order, and then the largest of a part's other values.
  std::vector<Service::Part> parts = *service.parts;
  cold_sort(parts, std::greater{}, [&](const Service::Part& part) {
    std::vector<double> key{0};
    for (const std::string& metric : metrics) {
      const double value = std::fmax(0, value_of(part, metric));
      if (shows_peak(metric))
        key.insert(key.end() - 1, value);
      else if (!names_a_node(metric))
        key.back() = std::max(key.back(), value);
    }
    return key;
  });
  parts.resize(std::min(parts.size(), max_rows));

  Table table{"parts", "part", {}, service.name};
  for (const std::string& metric : metrics)
    table.columns.push_back((shows_peak(metric) ? "peak " : "") + wording::in_words(metric));
  for (const Service::Part& part : parts) {
    std::vector<Cell>& cells = table.rows.emplace_back(Row{part.name}).cells;
    for (const std::string& metric : metrics) {
      const double value = value_of(part, metric);
      if (!names_a_node(metric))
        cells.push_back(quantity_cell(value, service.metrics[metric].unit));
      else if (value >= 0 && value < static_cast<double>(service.nodes.size()))
        cells.push_back({service.nodes[static_cast<std::size_t>(value)]});
      else
        cells.push_back({"none"});
    }
  }
  table.add_column(
      "", collect(parts, [](const Service::Part& part) { return Cell{part.description}; }), false);
  return table;
}

}  // namespace faultline::findings

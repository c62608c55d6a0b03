#include "tools/faultline/commands/plot/rows.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>

#include "sim/core/csv.hpp"
#include "sim/core/escape.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/experiment/trials/trials.hpp"
#include "sim/summary/look_up.hpp"

#include "tools/faultline/commands/plot/operations.hpp"

namespace faultline::plot {
namespace {

/// `figure` is a number or an estimate.
Json row_at(const Json& x, const Json& figure) {
  return {{"x", x},
          {"value", figure.is_number() ? figure : member_at(figure, {"value"})},
          {"low", member_at(figure, {"low"})},
          {"high", member_at(figure, {"high"})}};
}

Json rows_over_time(const PlotPoint& point, const PlotMeasure& measure, const std::string& region) {
  const char* const scope = measure.of_service ? "service" : region.empty() ? "workload" : "region";
  const std::string name = measure.subject + (region.empty() ? "" : "@" + region);
  Json rows = Json::array();
  CsvScanner scanner(point.over_time);
  try {
    for (CsvRow row; scanner.next(row);) {
      const auto number = [&](std::size_t i) {
        const auto found = i < row.cells.size() ? finite_number(row.cells[i].text) : std::nullopt;
        return found ? Json(*found) : Json();
      };
      if (row.cells.size() > 4 && row.cells[1].text == scope &&
          unescaped_cell(row.cells[2].text) == name &&
          unescaped_cell(row.cells[3].text) == measure.column &&
          number(0) >= seconds(point.scenario.warmup) &&
          number(0) < seconds(point.scenario.duration))
        rows.push_back(
            {{"x", number(0)}, {"value", number(4)}, {"low", number(5)}, {"high", number(6)}});
    }
  } catch (const CsvError&) {
    refuse(point.source, "has a damaged time series (run the scenario again)");
  }
  return rows;
}

/// The confidence interval within a single run, if there is one. The chart does not draw it.
Json noise_of(const PlotPoint& point, const PlotMeasure& measure, const std::string& phase,
              double value) {
  const Json& workload = member_at(point.summary, {"workloads", measure.subject});
  const Json& intervals = member_at(
      point.probed.empty() ? member_at(workload, {"intervals"})
                           : member_at(point.probed.front(), {"intervals", measure.subject}),
      {point.scenario.faults.empty() ? "steady" : phase});
  std::string path = "/" + measure.path;
  replace_all(path, "served_fraction", "availability");
  std::ranges::replace(path, '.', '/');
  const Json::json_pointer pointer(path);
  if (intervals.contains(pointer / "low")) return intervals[pointer];
  // A few stale reads are a matter of chance. There were no more reads than operations.
  const Json& phases = member_at(workload, {"phases", phase});
  const double count = std::fmax(number_at(phases, {"ok"}), number_at(phases, {"ok", "value"}));
  if (measure.path != "stale_fraction" || !(count >= 1)) return {};
  return estimate_json(proportion_interval(static_cast<std::uint64_t>(std::round(value * count)),
                                           static_cast<std::uint64_t>(std::round(count))));
}

Json rows_of_result(const PlotPoint& point, const PlotMeasure& measure, const PlotOptions& options,
                    const std::string& region) {
  if (options.x == "time") return rows_over_time(point, measure, region);
  Json rows = Json::array();
  if (!options.cdf.empty()) {
    const std::string kind = measure.kind_and_metric().first;
    for (const Json& each : member_at(
             point.summary,
             {"workloads", measure.subject, "latency_distribution", kind.empty() ? "all" : kind}))
      rows.push_back(row_at(each.at(0), each.at(1)));
    return rows;
  }
  if (options.by_member()) {
    const Json& loads = member_at(point.summary, {"services", measure.subject, "phases",
                                                  phase_of(point, options.phase), options.x});
    for (const auto& [member, load] : loads.items()) rows.push_back(row_at(member, load));
    return rows;
  }
  rows.push_back(
      row_at(point.x,
             point.summary.value(measure.pointer(phase_of(point, options.phase), region), Json())));
  if (rows[0]["low"].is_null() && rows[0]["value"].is_number() && region.empty())
    rows[0]["noise"] = noise_of(point, measure, phase_of(point, options.phase), rows[0]["value"]);
  return rows;
}

/// What the probes of all trials have found for one group: the values at each x.
using Pooled = std::map<double, std::vector<double>>;

/// The values are weights. Those at a negative x had no end, as an election that never came.
Json quantile_rows(const Pooled& weights) {
  double total = 0;
  for (const auto& [x, each] : weights) total += std::reduce(each.begin(), each.end());
  Json rows = Json::array();
  double share = 0;
  double drawn = -1;
  for (const auto& [x, each] : weights) {
    if (x < 0) continue;
    share += std::reduce(each.begin(), each.end()) / total;
    if (share - drawn < 0.002 && x < weights.rbegin()->first) continue;
    drawn = std::min(share, 1.0);
    rows.push_back(row_at(drawn, x));
  }
  return rows;
}

/// The values are pairs of fresh reads and all reads. Joins neighbours until they have enough.
Json freshness_rows(const Pooled& counts) {
  constexpr double min_reads = 50;
  double min_width = 0;  // 30 points cover the time in which stale reads are common
  for (const auto& [x, pairs] : counts) {
    if (pairs[0] + 2 < 0.9 * pairs[1]) min_width = x / 30;
  }
  double from = 0;
  Json rows = Json::array();
  double fresh = 0;
  double reads = 0;
  double time = 0;
  for (const auto& [x, pairs] : counts) {
    for (std::size_t i = 0; i < pairs.size(); i += 2) {
      fresh += pairs[i];
      reads += pairs[i + 1];
      time += pairs[i + 1] * x;
    }
    if ((reads < min_reads || x - from < min_width) && x < counts.rbegin()->first) continue;
    from = x;
    rows.push_back(row_at(time / reads,
                          estimate_json(proportion_interval(static_cast<std::uint64_t>(fresh),
                                                            static_cast<std::uint64_t>(reads)))));
    fresh = reads = time = 0;
  }
  return rows;
}

Json rows_of_probes(const PlotPoint& point, const PlotMeasure& measure,
                    const PlotOptions& options) {
  Json groups = Json::object();
  std::map<std::string, Pooled> pooled;
  for (const Json& trial : point.probed) {
    for (const auto& [group, entries] : member_at(trial, {"measures", measure.key()}).items()) {
      groups[group] = Json::array();
      for (const Json& entry : entries) {
        for (std::size_t i = 1; i < entry.size(); ++i)
          pooled[group][entry[0].get<double>()].push_back(entry[i].get<double>());
      }
    }
  }
  for (const auto& [group, values] : pooled) {
    if (options.x == "since_write" || !options.cdf.empty()) {
      groups[group] = options.cdf.empty() ? freshness_rows(values) : quantile_rows(values);
      continue;
    }
    for (const auto& [x, each] : values) {
      const Estimate estimate = measure.is_latency() ? middle_trial(each) : mean_interval(each);
      groups[group].push_back(
          row_at(options.x == "time" ? Json(x) : point.x,
                 estimate_json(within_range(estimate, measure.kind_and_metric().second))));
    }
  }
  for (Json& rows : groups) {
    if (rows.empty() && options.x != "time" && options.cdf.empty())
      rows.push_back(row_at(point.x, {}));
  }
  return groups;
}

}  // namespace

PlotMeasure as_recorded(const PlotPoint& point, PlotMeasure measure) {
  // Older time series count answers only by the start of their requests.
  if (point.probed.empty() && !measure.of_service && is_counted_on_arrival(measure.path) &&
      !point.over_time.contains(",answer_rate,"))
    measure.column = "goodput";
  // Before 0.10, the rows of "availability" counted late answers too. The oldest have no others.
  const bool has_served = point.over_time.contains(",served_fraction,");
  if (is_one_of(measure.column, {"availability", "served_fraction"}))
    measure.column = has_served ? "served_fraction" : "availability";
  return measure;
}

Json rows_of(const PlotPoint& point, const PlotMeasure& measure, const PlotOptions& options) {
  if (!point.probed.empty() &&
      member_at(point.probed.front(), {"measures"}).contains(measure.key()))
    return rows_of_probes(point, measure, options);
  Json groups;
  for (const std::string& region :
       options.series == "region" ? point.scenario.topology.regions : std::vector<std::string>(1))
    groups[region] = rows_of_result(point, as_recorded(point, measure), options, region);
  return groups;
}

}  // namespace faultline::plot

#include "sim/run/result/timeline.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <set>

namespace faultline {
namespace {

struct TimelineRow {
  static constexpr std::size_t steps = 60;
  std::vector<std::string> places;
  std::array<double, steps> served{}, weight{}, peak{};

  /// NaN where nothing was sent.
  double share(std::size_t step) const { return served[step] / weight[step]; }

  /// Small differences are chance, and so is an outage that ends one step later.
  bool is_like(const TimelineRow& other) const {
    double distance = 0;
    for (std::size_t i = 0; i < steps; ++i) {
      if (const double gap = share(i) - other.share(i); std::abs(gap) > 0.15)
        distance += std::max(share(i), other.share(i)) > 0.95 ? std::abs(gap) : gap * gap;
    }
    return distance < 2;
  }
};

/// Spreads a sample over the steps that its interval overlaps.
void add_sample(const Run& run, const SeriesRow& sample, TimelineRow& row) {
  const double from = seconds(run.scenario().warmup);
  const double step = (seconds(run.scenario().duration) - from) / TimelineRow::steps;
  const double begin = (seconds(sample.at) - from) / step;
  const double end = std::min<double>(begin + seconds(run.interval()) / step, TimelineRow::steps);
  for (double at = std::max(0.0, std::floor(begin)); at < end; ++at) {
    const double overlap = std::min(end, at + 1) - std::max(begin, at);
    const auto i = static_cast<std::size_t>(at);
    row.served[i] += overlap * sample.value;
    row.weight[i] += overlap;
    row.peak[i] = std::max(row.peak[i], sample.value);
  }
}

}  // namespace

Json trends_json(const Run& run, const Series& series) {
  const std::set<std::string_view> of_workloads{"latency_p50", "latency_p99", "stale_fraction"};
  std::set<std::string_view> lags{"replication_lag"};
  for (const ServiceSettings& service : run.scenario().services) {
    const Figures figures = service.model->figures(service.parameters.get());
    for (const EventKind* each : figures.kinds()) {
      if (each->reason != nullptr && each->reason->role == Reason::Role::lag)
        lags.insert(each->figure);
    }
  }
  std::map<std::pair<std::string_view, std::string_view>, TimelineRow> rows;
  for (const SeriesRow& sample : series) {
    if ((sample.scope == "workload" && of_workloads.contains(sample.metric)) ||
        (sample.scope == "service" && lags.contains(sample.metric)))
      add_sample(run, sample, rows[{sample.name, sample.metric}]);
  }
  Json trends = Json::object();
  for (const auto& [key, row] : rows) {
    if (std::ranges::max(row.served) == 0) continue;
    Json& values = trends[std::string(key.first)][std::string(key.second)];
    const bool is_lag = lags.contains(key.second);
    for (std::size_t i = 0; i < TimelineRow::steps; ++i) {
      const double value = is_lag ? row.peak[i] : row.share(i);
      values.push_back(row.weight[i] > 0 ? Json(std::round(1e6 * value) / 1e6) : Json());
    }
  }
  return trends;
}

Json timeline_json(const Run& run, const std::string& workload, const Series& series) {
  const bool has_sides = std::ranges::contains(series, "side", &SeriesRow::scope);
  std::map<std::string, TimelineRow> by_place;
  for (const SeriesRow& sample : series) {
    if (sample.metric != "availability" || sample.scope != (has_sides ? "side" : "region"))
      continue;
    add_sample(run, sample, by_place[sample.name.substr(workload.size() + 1)]);
  }
  std::vector<TimelineRow> rows;
  for (const auto& [place, own] : by_place) {
    auto row = rows.begin();
    while (row != rows.end() && !row->is_like(own)) ++row;
    if (row == rows.end()) row = rows.emplace(row);
    row->places.push_back(place);
    for (std::size_t i = 0; i < TimelineRow::steps; ++i) {
      row->served[i] += own.served[i];
      row->weight[i] += own.weight[i];
    }
  }
  Json list = Json::array();
  for (const TimelineRow& row : rows) {
    Json shares = Json::array();
    for (std::size_t i = 0; i < TimelineRow::steps; ++i)
      shares.push_back(row.weight[i] > 0 ? Json(std::round(100 * row.share(i)) / 100) : Json());
    list.push_back({{"places", row.places}, {"served", shares}});
  }
  return list;
}

}  // namespace faultline

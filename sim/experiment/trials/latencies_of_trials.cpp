#include "sim/experiment/trials/latencies_of_trials.hpp"

#include <span>

#include "sim/run/metrics/latency.hpp"

namespace faultline {
namespace {

/// The quantiles that so many latencies tell.
std::vector<double> quantiles_told_by(std::span<const Duration> sorted) {
  std::vector<double> quantiles;
  for (const QuantilePoint& point : distribution_of(sorted)) {
    if (point.quantile > 0 && point.quantile < 1) quantiles.push_back(point.quantile);
  }
  return quantiles;
}

}  // namespace

Json latency_distribution(const std::vector<Trial>& trials, const std::string& pointer) {
  std::vector<Duration> together;
  for (const Trial& trial : trials) {
    const std::vector<Duration> latencies = trial.latencies(pointer);
    together.insert(together.end(), latencies.begin(), latencies.end());
  }
  Json points = Json::array();
  if (together.empty()) return points;
  sort_by_latency(together, [](Duration latency) { return latency; });
  const std::size_t average = (together.size() + trials.size() - 1) / trials.size();
  const std::vector<double> quantiles = quantiles_told_by(std::span(together).first(average));
  std::vector<std::vector<double>> of_trials(quantiles.size());
  for (const Trial& trial : trials) {
    // Read anew, since all trials' latencies twice may be more than memory holds.
    const std::vector<Duration> latencies = trial.latencies(pointer);
    if (latencies.empty()) continue;
    for (std::size_t i = 0; i < quantiles.size(); ++i) {
      of_trials[i].push_back(seconds(quantile(latencies, quantiles[i])));
    }
  }
  for (std::size_t i = 0; i < quantiles.size(); ++i) {
    const double whole = seconds(quantile(together, quantiles[i]));
    const Estimate estimate = within_range(sectioned(whole, of_trials[i]), "latency");
    points.push_back({quantiles[i], estimate_json(estimate)});
  }
  return points;
}

void add_latency_distributions(Json& summary, const std::vector<Trial>& trials) {
  for (auto& [name, workload] : summary["workloads"].items()) {
    const Json::json_pointer all = Json::json_pointer() / "workloads" / name / "phases" / "all";
    Json& distributions = workload["latency_distribution"];
    distributions["all"] = latency_distribution(trials, (all / "latency").to_string());
    for (const auto& [kind, figures] : workload["phases"]["all"]["kinds"].items()) {
      const Json::json_pointer of_kind = all / "kinds" / kind / "latency";
      distributions[kind] = latency_distribution(trials, of_kind.to_string());
    }
  }
}

}  // namespace faultline

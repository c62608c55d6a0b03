#include "sim/experiment/trials/latencies_of_trials.hpp"

#include "sim/run/metrics/latency.hpp"

namespace faultline {

Json latency_distribution(const std::vector<Trial>& trials, const std::string& pointer,
                          std::vector<double> quantiles) {
  std::vector<Latencies> each;
  each.reserve(trials.size());
  Latencies together;
  for (const Trial& trial : trials) together.add(each.emplace_back(trial.latencies(pointer)));
  Json points = Json::array();
  if (together.empty()) return points;
  if (quantiles.empty())
    quantiles = charted_quantiles((together.size() + trials.size() - 1) / trials.size());
  std::erase_if(quantiles, [](double p) { return p == 0 || p == 1; });
  std::vector<std::vector<double>> of_trials(quantiles.size());
  for (const Latencies& latencies : each) {
    if (latencies.empty()) continue;
    for (std::size_t i = 0; i < quantiles.size(); ++i) {
      of_trials[i].push_back(seconds(quantile(latencies, quantiles[i])));
    }
  }
  for (std::size_t i = 0; i < quantiles.size(); ++i) {
    const double whole = seconds(quantile(together, quantiles[i]));
    const auto sections = sections_of(whole, of_trials[i], trials.front().resampled);
    const Estimate estimate = within_range(sectioned(whole, sections), "latency");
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

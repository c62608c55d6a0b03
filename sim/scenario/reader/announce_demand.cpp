// Tells each service what the workloads will ask of it (model/demand.hpp).
#include <algorithm>
#include <memory>
#include <numeric>

#include "sim/scenario/reader/reading.hpp"
#include "sim/scenario/workload/key_chooser.hpp"

namespace faultline {
namespace {

/// Operations a second, on average.
struct MeanRate {
  const WorkloadSettings& workload;

  double operator()(const PoissonArrivals& arrivals) const { return arrivals.rate; }
  double operator()(const ConstantArrivals& arrivals) const { return arrivals.rate; }
  double operator()(const BurstArrivals& arrivals) const {
    const double share = seconds(arrivals.burst_length) / seconds(arrivals.period);
    return share * arrivals.burst_rate + (1 - share) * arrivals.rate;
  }
  double operator()(const DiurnalArrivals& arrivals) const {
    return (arrivals.low + arrivals.high) / 2;
  }
  double operator()(const TraceArrivals& trace) const {
    if (trace.entries.empty()) return 0;
    const double span = seconds(trace.entries.back().at - trace.entries.front().at);
    return static_cast<double>(trace.entries.size()) / std::max(span, 1.0);
  }
  double operator()(const ClosedLoop& loop) const {
    constexpr double assumed_latency = 1e-3;
    return workload.sessions / (loop.think.mean() + assumed_latency);
  }
};

Demand demand_of(const WorkloadSettings& workload) {
  Demand demand;
  demand.keys = workload.keys.count;
  demand.draw_key = [chooser = KeyChooser(workload.keys)](RandomStream& random) {
    return chooser.choose(random);
  };
  if (const auto* trace = std::get_if<TraceArrivals>(&workload.arrivals)) {
    auto keys = std::make_shared<std::vector<Key>>();
    for (const TraceArrivals::Entry& entry : trace->entries) {
      if (entry.has_key) keys->push_back(entry.key);
    }
    if (!keys->empty()) {
      demand.keys = keys->size();
      demand.draw_key = [keys](RandomStream& random) {
        return (*keys)[random.below(keys->size())];
      };
    }
  }
  const double rate = std::visit(MeanRate{workload}, workload.arrivals) /
                      std::accumulate(workload.mix.begin(), workload.mix.end(), 0.0);
  const auto rate_of = [&](OperationKind kind) {
    return rate * workload.mix[static_cast<std::size_t>(kind)];
  };
  demand.read_rate = rate_of(OperationKind::get) + rate_of(OperationKind::read_modify_write);
  demand.write_rate = rate_of(OperationKind::put) + rate_of(OperationKind::read_modify_write);
  demand.value_size = workload.value_size;
  for (const auto& [site, share] : workload.from) {
    const auto zone = workload.zones.find(site);
    demand.from.emplace_back(zone == workload.zones.end() ? site : zone->second.region, share);
  }
  return demand;
}

}  // namespace

void announce_demand(Scenario& scenario) {
  for (std::uint32_t position = 0; position < scenario.services.size(); ++position) {
    std::vector<const WorkloadSettings*> asking;
    Time first_start = never;
    for (std::size_t i = 0; i < scenario.workloads.size(); ++i) {
      const WorkloadSettings& workload = scenario.workloads[i];
      if (workload.type != nullptr) continue;
      if (!reaches(scenario.services, target_of(scenario, i), position)) continue;
      asking.push_back(&workload);
      first_start = std::min(first_start, workload.start);
    }
    const ServiceSettings& service = scenario.services[position];
    for (const WorkloadSettings* workload : asking) {
      if (workload->start != first_start) continue;  // a later one is a change of load
      service.model->expect_demand(service.parameters.get(), demand_of(*workload));
    }
  }
}

}  // namespace faultline

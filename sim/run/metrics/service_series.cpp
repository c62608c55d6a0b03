#include "sim/run/metrics/service_series.hpp"

#include <algorithm>
#include <utility>

namespace faultline {

ServiceLoadSeries::ServiceLoadSeries(const Service& service) : service_(&service) {
  for (std::size_t i = 0; i < service.size(); ++i) nodes_.push_back({&service.endpoint(i)});
  std::ranges::stable_sort(nodes_, {}, [](const Node& node) { return node.endpoint->host(); });
}

void ServiceLoadSeries::close_interval(Time at, Duration length, Series& series) {
  std::uint64_t requests = 0;
  double busiest = 0;
  Duration on_host{0};
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    const Endpoint& endpoint = *nodes_[i].endpoint;
    requests += endpoint.requests_taken();
    if (i > 0 && nodes_[i - 1].endpoint->host() != endpoint.host()) on_host = Duration::zero();
    const Duration cpu = endpoint.meter().use(at + length).cpu;
    on_host += cpu - std::exchange(nodes_[i].cpu, cpu);
    if (on_host == Duration::zero()) continue;
    busiest = std::max(busiest, seconds(on_host) / seconds(length) / endpoint.machine().cores());
  }
  const auto taken = static_cast<double>(requests - std::exchange(requests_, requests));
  series.push_back({at, "service", service_->name(), "request_rate", taken / seconds(length)});
  if (busiest == 0) return;
  series.push_back({at, "service", service_->name(), "cpu_utilisation", std::min(1.0, busiest)});
}

Series queue_length_series(std::span<const RequestSpan> spans,
                           const std::vector<std::string>& services, Duration interval, Time end) {
  const auto intervals = static_cast<std::size_t>((end - Time{}) / interval);
  const auto start_of = [&](std::size_t i) {
    return Time{} + interval * static_cast<Duration::rep>(i);
  };
  std::vector<std::vector<double>> waits(services.size());  // seconds, by service and interval
  for (const RequestSpan& span : spans) {
    if (span.waited == Duration::zero() || span.arrived == never) continue;
    waits[span.service].resize(intervals);
    // Where replicas wait in parallel, the sum of their waits outlasts the request.
    const Duration length = std::min(span.waited, span.replied - span.arrived);
    if (length <= Duration::zero()) continue;
    const double waiting = span.weight * seconds(span.waited) / seconds(length);
    const Time to = span.arrived + length;
    for (auto i = static_cast<std::size_t>((span.arrived - Time{}) / interval);
         i < intervals && start_of(i) < to; ++i) {
      const Duration overlap = std::min(to, start_of(i + 1)) - std::max(span.arrived, start_of(i));
      waits[span.service][i] += waiting * seconds(overlap);
    }
  }
  Series series;
  for (std::size_t service = 0; service < services.size(); ++service) {
    for (std::size_t i = 0; i < waits[service].size(); ++i) {
      const double queued = waits[service][i] / seconds(interval);
      if (queued == 0) continue;
      series.push_back({start_of(i), "service", services[service], "queue_length", queued});
    }
  }
  return series;
}

}  // namespace faultline

#include "sim/run/metrics/service_series.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "sim/core/cold_sort.hpp"

namespace faultline {

ServiceLoadSeries::ServiceLoadSeries(const Service& service) : service_(&service) {
  for (std::size_t i = 0; i < service.size(); ++i) nodes_.push_back({&service.endpoint(i)});
  cold_sort(nodes_, {}, [](const Node& node) { return node.endpoint->host(); });
}

void ServiceLoadSeries::close_interval(Time at, Duration length, Series& series) {
  constexpr std::array metrics{"cpu_utilisation", "disk_utilisation", "thread_utilisation"};
  const auto has_changed = [at](const Node& node) { return node.endpoint->since() > at; };
  if (phase_began_ >= at || std::ranges::any_of(nodes_, has_changed)) {
    for (Node& node : nodes_) node.behind = {};
  }
  std::uint64_t requests = 0;
  Duration cpu{0};  // This sums the service's nodes on one host.
  Duration disk{0};
  Utilisations shown{};
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    const auto note = [&](std::size_t resource, double busy, double capacity) {
      double& behind = nodes_[i].behind.at(resource);
      if (busy > 0) behind -= busy / capacity;
      // A job is metered when it ends. What exceeds the interval counts in the next one.
      shown.at(resource) = std::max(shown.at(resource), std::min(-behind, 1.0));
    };
    const Endpoint& endpoint = *nodes_[i].endpoint;
    requests += endpoint.requests_taken();
    if (i > 0 && nodes_[i - 1].endpoint->host() != endpoint.host()) cpu = disk = Duration::zero();
    const ResourceUse now = endpoint.meter().use(at + length);
    const ResourceUse before = std::exchange(nodes_[i].use, now);
    cpu += now.cpu - before.cpu;
    disk += now.disk - before.disk;
    note(0, seconds(cpu), seconds(length) * endpoint.machine().cores());
    note(1, seconds(disk), seconds(length));
    note(2, now.busy_thread_seconds - before.busy_thread_seconds,
         now.thread_seconds - before.thread_seconds);
  }
  const auto taken = static_cast<double>(requests - std::exchange(requests_, requests));
  series.push_back({at, "service", service_->name(), "request_rate", taken / seconds(length)});
  for (std::size_t i = 0; i < metrics.size(); ++i) {
    for (Node& node : nodes_) node.behind.at(i) += shown.at(i);
    was_used_.at(i) |= shown.at(i) > 0;
    if (was_used_.at(i))
      series.push_back({at, "service", service_->name(), metrics.at(i), shown.at(i)});
  }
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

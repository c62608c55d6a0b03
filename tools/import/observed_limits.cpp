#include "tools/import/observed_limits.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "tools/import/estimates.hpp"

namespace faultline::traces {
namespace {

/// Counts what is in flight over time, and how many wait meanwhile.
class Occupancy {
 public:
  void hold(double from, double to) { add(from, to, 1, 0); }
  void wait(double from, double to) { add(from, to, 0, 1); }

  /// Seconds by the number in flight, while at least `min_waiting` wait.
  std::vector<double> time_by_level(int min_waiting) {
    std::ranges::sort(changes_);
    std::vector<double> times(1);
    int level = 0;
    int waiting = 0;
    for (std::size_t i = 0; i + 1 < changes_.size(); ++i) {
      const auto [at, held, waited] = changes_[i];
      level += held;
      waiting += waited;
      if (level <= 0 || waiting < min_waiting) continue;
      const auto index = static_cast<std::size_t>(level);
      times.resize(std::max(times.size(), index + 1));
      times[index] += std::get<0>(changes_[i + 1]) - at;
    }
    return times;
  }

  /// Without the brief overlaps that coarse clocks make.
  std::int64_t peak() {
    std::vector<double> times = time_by_level(0);
    double budget = 0.02 * std::reduce(times.begin(), times.end());
    while (times.size() > 1 && (budget -= times.back()) > 0) times.pop_back();
    return std::ssize(times) - 1;
  }

  std::size_t holds = 0;
  std::size_t waits = 0;

 private:
  void add(double from, double to, int held, int waited) {
    changes_.emplace_back(from, held, waited);
    changes_.emplace_back(to, -held, -waited);
    ++(held > 0 ? holds : waits);
  }

  std::vector<std::tuple<double, int, int>> changes_;
};

struct ProcessActivity {
  Occupancy requests;
  Occupancy messages;
  std::map<Index, Occupancy> connections;
  double first = HUGE_VAL;
  double last = -HUGE_VAL;
};

struct ServiceActivity {
  std::map<std::pair<bool, std::uint32_t>, ProcessActivity> processes;  ///< by recording, instance
  std::vector<double> refused_waits;
  std::vector<double> abandoned_calls;
  ObservedLimits limits;
};

/// The number of connections in use while queries wait for one. Without spans for the waits, the
/// number at which they level off while requests pile up.
std::optional<std::int64_t> pool_size_of(Occupancy& connections, std::int64_t peak_requests,
                                         double seconds) {
  constexpr std::size_t min_waits = 10;
  const bool has_waits = connections.waits >= min_waits;
  const std::vector<double> times = connections.time_by_level(has_waits ? 1 : 0);
  const auto commonest = std::ranges::max_element(times);
  const std::int64_t size = commonest - times.begin();
  const bool levels_off =
      size >= connections.peak() && *commonest > 0.5 * std::reduce(times.begin(), times.end());
  const bool piles_up =
      connections.holds >= 100 && peak_requests > 2 * size + 2 && *commonest > 0.3 * seconds;
  return levels_off && (has_waits || piles_up) ? std::optional(size) : std::nullopt;
}

/// The duration that most of these have.
std::optional<double> common_duration(const std::vector<double>& durations) {
  if (durations.size() < 5) return std::nullopt;
  const double low = quantile(durations, 0.2);
  if (low < 0.02 || quantile(durations, 0.7) > 1.05 * low) return std::nullopt;
  return significant(low, 2);
}

void note_connections(const TracedRequest& request, const SystemMap& map,
                      ProcessActivity& process) {
  constexpr double min_wait = 5e-3;  // less is the pool's own work
  std::map<Index, double> transactions;
  for (const TracedCall& call : request.calls) {
    if (call.target == no_index) continue;
    const Target& target = map.targets[call.target];
    if (map.components[target.component].kind != Component::Kind::database) continue;
    Occupancy& connections = process.connections[target.component];
    if (call.pool_wait > min_wait) connections.wait(call.start - call.pool_wait, call.start);
    if (target.verb == Verb::begin) transactions[target.component] = call.start;
    const auto open = transactions.find(target.component);
    if (open == transactions.end()) {
      connections.hold(call.start, call.end());
    } else if (target.verb == Verb::commit) {
      connections.hold(open->second, call.end());
      transactions.erase(open);
    }
  }
}

void note_calls(const TracedRequest& request, const Recording& recording,
                ServiceActivity& service) {
  for (const TracedCall& call : request.calls) {
    if (!call.failed) {
      service.limits.longest_call = std::max(service.limits.longest_call, call.duration);
    } else if (call.type->role == Role::pool_wait) {
      service.refused_waits.push_back(call.duration);
    } else if (call.type->role == Role::client && !call.answered) {
      // An error that the callee sent is no timeout.
      const TracedRequest* callee =
          call.callee == no_index ? nullptr : &recording.requests[call.callee];
      if (callee == nullptr || !callee->failed || callee->type == call.type ||
          callee->duration > 1.05 * call.duration) {
        service.abandoned_calls.push_back(call.duration);
      }
    }
  }
}

ObservedLimits limits_of(ServiceActivity& service, bool sampled) {
  ObservedLimits limits = service.limits;
  limits.pool_timeout = common_duration(service.refused_waits);
  limits.timeout = common_duration(service.abandoned_calls);
  // A timeout that a longer call outlasted applies to some calls only.
  if (limits.timeout < limits.longest_call / 1.1) limits.timeout.reset();
  Occupancy lifetimes;
  std::size_t identified = 0;
  for (auto& [key, process] : service.processes) {
    const auto [busy, instance] = key;
    if (!busy && instance != 0) {
      lifetimes.hold(process.first, process.last);
      identified += process.requests.holds;
    }
    const std::int64_t requests = process.requests.peak();
    limits.peak_requests = std::max(limits.peak_requests, requests);
    limits.peak_messages = std::max(limits.peak_messages, process.messages.peak());
    for (auto& [database, connections] : process.connections) {
      limits.peak_connections = std::max(limits.peak_connections, connections.peak());
      const auto size = sampled ? std::nullopt
                                : pool_size_of(connections, requests, process.last - process.first);
      if (size) limits.pools[database] = std::max(limits.pools[database], *size);
    }
  }
  limits.replicas_known = lifetimes.holds > 0 && identified >= 10 * lifetimes.holds;
  limits.replicas = std::clamp<std::int64_t>(
      limits.replicas_known ? lifetimes.peak() : static_cast<std::int64_t>(lifetimes.holds), 1,
      1000);
  return limits;
}

}  // namespace

std::map<Index, ObservedLimits> observe_limits(const Recording& recording, const SystemMap& map,
                                               bool sampled) {
  std::map<Index, ServiceActivity> services;
  for (const TracedRequest& request : recording.requests) {
    ServiceActivity& service = services[map.targets[request.target].component];
    ProcessActivity& process = service.processes[{request.busy, request.instance}];
    const double end = request.start + request.duration;
    process.first = std::min(process.first, request.start);
    process.last = std::max(process.last, end);
    process.requests.hold(request.start, end);
    if (request.origin == TracedRequest::Origin::message) {
      process.messages.hold(request.start, std::max(request.start, end - request.resolution));
      if (!request.busy) service.limits.message_seconds += request.duration;
    }
    if (!request.busy)
      service.limits.longest_request = std::max(service.limits.longest_request, request.duration);
    note_connections(request, map, process);
    note_calls(request, recording, service);
  }
  std::map<Index, ObservedLimits> limits;
  for (auto& [component, service] : services) limits[component] = limits_of(service, sampled);
  return limits;
}

}  // namespace faultline::traces

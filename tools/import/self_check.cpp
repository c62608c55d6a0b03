#include "tools/import/self_check.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "sim/run/wording.hpp"
#include "sim/summary/look_up.hpp"

#include "tools/import/estimates.hpp"

namespace faultline::traces {
namespace {

constexpr double check_tolerance = 0.15;
constexpr double negligible_latency = 100e-6;
constexpr double negligible_error_ratio = 0.002;
constexpr double negligible_lag = 1;  // above poll intervals and the skew of clocks
constexpr double min_requests_for_tail = 200;
constexpr double min_requests_for_mean = 30;
/// A simulated count may be this many standard errors off, so that hundreds rarely fail by chance.
constexpr double standard_errors = 4;

double or_zero(double value) { return std::isnan(value) ? 0 : value; }

/// How many calls the simulated requests make, if they behave as the traced ones.
struct ExpectedCount {
  double mean = 0;
  double variance = 0;
  double slack = 0;

  bool admits(double count) const {
    const double chance = standard_errors * std::sqrt(variance);
    if (count == 0) return mean <= chance + 1e-9;
    return std::abs(count - mean) <= check_tolerance * mean + chance + slack;
  }
};

class TraceComparison {
 public:
  TraceComparison(const Imported& imported, const Json& result)
      : imported_(imported),
        endpoints_(imported.endpoints),
        result_(result),
        scenario_(result.at("as_run")),
        seconds_(number_at(result, {"duration"})) {}

  SelfCheck run() {
    for (const std::string& service : imported_.lost_services) {
      check_.failures.push_back(service + " has spans, but is not in the scenario");
    }
    for (const auto& [caller, callee] : imported_.lost_edges) {
      check_.failures.push_back(
          fmt::format("{} calls {} in the traces, but not in the scenario", caller, callee));
    }
    compare_workloads();
    compare_calls();
    for (const TracedEndpoint& each : endpoints_) {
      if (each.consumer) compare_consumer(each, *each.consumer);
    }
    for (const TracedEndpoint& each : endpoints_) {
      const double traced = static_cast<double>(each.requests) * each.batch;
      compare_errors(label(each), each.errors, traced, metric(each, "_error_ratio"),
                     requests(each));
    }
    report_ranked();
    for (const TracedEndpoint& each : endpoints_) {
      // The simulation times single messages, so the time of a batch shows only in the lag.
      if (each.batch <= 1 && !each.latencies.empty()) compare_latency(each);
    }
    report_ranked();
    return std::move(check_);
  }

 private:
  void report_ranked() {
    for (const auto& [rank, text] : std::exchange(ranked_, {})) check_.failures.push_back(text);
  }

  static std::string label(const TracedEndpoint& endpoint) {
    return endpoint.name + " of " + endpoint.service;
  }
  static double slowest(const TracedEndpoint& endpoint) {
    return endpoint.latencies.empty() ? 0 : endpoint.latencies.back();
  }
  static std::string contrast(const std::string& what, const std::string& simulated,
                              const std::string& traced) {
    return fmt::format("{} is {} in the simulation and {} in the traces", what, simulated, traced);
  }
  double metric(const std::string& service, const std::string& name) const {
    return number_at(result_, {"services", service, "phases", "all", name});
  }
  double metric(const TracedEndpoint& endpoint, const char* suffix) const {
    return metric(endpoint.service, endpoint.name + suffix);
  }
  double requests(const TracedEndpoint& endpoint) const {
    return or_zero(metric(endpoint, "_request_rate")) * seconds_;
  }

  void add_calls(const TracedEndpoint& caller, const CallCount& calls,
                 ExpectedCount& expected) const {
    const double variance = std::max(0.0, calls.mean_square - calls.mean * calls.mean);
    const auto traced = static_cast<double>(caller.requests);
    const double simulated = requests(caller);
    expected.mean += simulated * calls.mean;
    expected.variance += simulated * variance;
    // Requests that are in flight at the end have not made all their calls.
    expected.slack += simulated * calls.mean * std::min(0.25, slowest(caller) / seconds_);
    // A hit ratio is fitted only to within its standard error, and is never 0.
    const bool is_cached = std::ranges::any_of(caller.calls, [&](const auto& each) {
      return string_at(result_, {"services", each.first, "model"}) == "cache";
    });
    if (!is_cached) return;
    expected.slack += simulated * (std::sqrt(variance / traced) + 0.5 * calls.mean / (traced + 1));
  }

  /// Counts the messages of untraced producers. An empty `topic` means all topics.
  double produced(const std::string& broker, const std::string& topic) const {
    double count = 0;
    for (const auto& [name, workload] : scenario_.at("workloads").items()) {
      if (string_at(workload, {"target"}) != broker) continue;
      if (!topic.empty() && string_at(workload, {"produce", "topic"}) != topic) continue;
      count += or_zero(number_at(result_, {"workloads", name, "phases", "all", "operations"}));
    }
    return count;
  }

  void compare_calls() {
    std::map<std::pair<std::string, std::string>, ExpectedCount> edges;
    std::map<std::string, ExpectedCount> brokers;
    std::map<std::string, double> served;
    for (const TracedEndpoint& each : endpoints_) {
      served[each.service] += requests(each);
      for (const auto& [topic, calls] : each.publishes) {
        add_calls(each, calls, brokers[topic.first]);
      }
      for (const auto& [callee, calls] : each.calls) {
        add_calls(each, calls, edges[{each.service, callee}]);
      }
      const Json& simulated = member_at(result_, {"services", each.service, "calls", "all"});
      for (const auto& [callee, rate] : simulated.items())
        edges.try_emplace({each.service, callee});
    }
    for (const auto& [edge, expected] : edges) {
      const auto& [caller, callee] = edge;
      const double count =
          or_zero(number_at(result_, {"services", caller, "calls", "all", callee})) * seconds_;
      if (caller == callee || brokers.contains(callee) || expected.admits(count)) continue;
      if (imported_.lost_edges.contains(edge)) continue;
      check_.failures.push_back(
          count == 0 ? fmt::format("{} calls {} in the traces, but never in the simulation", caller,
                                   callee)
                     : contrast(fmt::format("the number of calls per request from {} to {}", caller,
                                            callee),
                                wording::rounded(count / served[caller]),
                                wording::rounded(expected.mean / served[caller])));
    }
    for (auto& [broker, expected] : brokers) {
      expected.mean += produced(broker, "");
      compare_rate("the rate of messages to " + broker,
                   or_zero(metric(broker, "publish_rate")) * seconds_, expected);
    }
  }

  void compare_rate(const std::string& what, double count, const ExpectedCount& expected) {
    if (expected.admits(count)) return;
    check_.failures.push_back(contrast(what, wording::rounded(count / seconds_) + "/s",
                                       wording::rounded(expected.mean / seconds_) + "/s"));
  }

  void compare_consumer(const TracedEndpoint& endpoint, const TracedConsumer& consumer) {
    ExpectedCount expected;
    for (const TracedEndpoint& producer : endpoints_) {
      const auto calls = producer.publishes.find({consumer.broker, consumer.topic});
      if (calls != producer.publishes.end()) add_calls(producer, calls->second, expected);
    }
    expected.mean = consumer.share * (expected.mean + produced(consumer.broker, consumer.topic));
    require_successes(label(endpoint), endpoint.errors / static_cast<double>(endpoint.requests));
    compare_rate("the rate of " + label(endpoint), requests(endpoint), expected);
    for (const auto& [name, worker] : scenario_.at("services").items()) {
      const Json& upstream = member_at(worker, {"upstream"});
      if (string_at(worker, {"endpoint"}) != endpoint.name ||
          !std::ranges::contains(upstream, Json(endpoint.service))) {
        continue;
      }
      const double simulated = metric(name, "end_to_end_p50");
      const double traced = consumer.delay.value_or(0);
      const double allowed = negligible_lag + 3 * slowest(endpoint) + std::min(traced, simulated);
      if (std::isnan(simulated) || std::abs(simulated - traced) <= allowed) continue;
      check_.failures.push_back(contrast("the median consumer lag of " + label(endpoint),
                                         wording::duration(simulated),
                                         consumer.delay ? wording::duration(traced) : "not seen"));
    }
  }

  void require_successes(const std::string& of, double error_ratio) {
    if (error_ratio < 0.5) return;
    check_.failures.push_back(
        fmt::format("{} of the traced requests of {} failed, so the traces do not show a working "
                    "system (export traces of successful requests)",
                    wording::whole_percent(error_ratio), of));
  }

  /// Clients also see the errors that no endpoint counts, such as their own timeouts.
  void compare_workloads() {
    for (const auto& [name, workload] : scenario_.at("workloads").items()) {
      double weights = 0;
      double traced = 0;
      double failing = 0;
      for (const TracedEndpoint& each : endpoints_) {
        const double weight = or_zero(number_at(workload, {"mix", each.name}));
        if (weight == 0 || each.service != string_at(workload, {"target"})) continue;
        weights += weight;
        traced += static_cast<double>(each.requests);
        failing += weight * (each.errors / static_cast<double>(each.requests));
      }
      if (weights == 0) continue;
      const Json& metrics = member_at(result_, {"workloads", name, "phases", "all"});
      require_successes(name, failing / weights);
      compare_errors(name, failing / weights * traced, traced,
                     1 - number_at(metrics, {"success_fraction"}),
                     number_at(metrics, {"operations"}));
    }
  }

  void compare_errors(const std::string& of, double errors, double traced_requests,
                      double simulated, double simulated_requests) {
    if (std::isnan(simulated) || simulated_requests < 1) return;
    const double traced = errors / traced_requests;
    const double variance = std::max(0.0, traced * (1 - traced));
    const double chance = standard_errors * std::sqrt(variance / simulated_requests);
    // Errors of a shared callee spread over its callers, whichever of them happened to see one.
    const double unseen =
        std::min(0.03, 2 * std::sqrt(std::max(traced, simulated) / traced_requests));
    if (std::abs(simulated - traced) <=
        check_tolerance * traced + negligible_error_ratio + chance + unseen) {
      return;
    }
    ranked_.emplace(
        std::pair(-traced_requests, 0.0),
        contrast("the error rate of " + of, wording::percent(simulated), wording::percent(traced)));
  }

  /// Whether `simulated` is in the percentile's 95 % interval: the number of values below it is
  /// binomial. Few requests give a tail no upper bound, so it is twice the slowest.
  bool is_plausible(const TracedEndpoint& endpoint, double fraction, double simulated) const {
    const auto traced = static_cast<double>(endpoint.latencies.size());
    const double n = 1 / (1 / traced + 1 / std::max(1.0, requests(endpoint)));
    const double margin = 1.96 * std::sqrt(fraction * (1 - fraction) / n);
    const double high = fraction > 0.5 && traced < min_requests_for_tail
                            ? 2 * slowest(endpoint)
                            : quantile(endpoint.latencies, fraction + margin);
    const double low = quantile(endpoint.latencies, std::max(0.0, fraction - margin - 1 / n));
    return 0.99 * low <= simulated && simulated <= 1.01 * high;  // times have three digits
  }

  /// Returns whether they agree. Only clients measure a mean. Theirs includes the network, which
  /// is the difference between their percentiles and the endpoint's.
  bool compare_mean(const TracedEndpoint& endpoint) {
    const auto count = static_cast<double>(endpoint.latencies.size());
    double traced = 0;
    double variance = 0;
    for (const double each : endpoint.latencies) traced += each / count;
    for (const double each : endpoint.latencies) variance += std::pow(each - traced, 2) / count;
    for (const Json& workload : member_at(result_, {"workloads"})) {
      const Json& seen = member_at(workload, {"phases", "all", "kinds", endpoint.name});
      const double successes = or_zero(number_at(seen, {"ok"}));
      if (string_at(workload, {"target"}) != endpoint.service ||
          std::min(count, successes) < min_requests_for_mean)
        continue;
      const auto mean_by = [&](const std::string& percentile) {
        return number_at(seen, {"latency", "mean"}) - number_at(seen, {"latency", percentile}) +
               metric(endpoint.service, endpoint.name + "_latency_" + percentile);
      };
      const auto [low, high] = std::minmax({mean_by("p50"), mean_by("p99")});
      const double simulated = std::clamp(traced, low, high);
      const double chance = standard_errors * std::sqrt(variance / count + variance / successes);
      if (std::abs(simulated - traced) <=
          std::max(chance, check_tolerance * traced + negligible_latency))
        continue;
      ranked_.emplace(std::pair(-count, std::min(simulated, traced) / std::max(simulated, traced)),
                      contrast("the mean latency of " + label(endpoint),
                               wording::duration(simulated), wording::duration(traced)));
      return false;
    }
    return true;
  }

  void compare_latency(const TracedEndpoint& endpoint) {
    Json row{{"service", endpoint.service},
             {"endpoint", endpoint.name},
             {"requests", endpoint.latencies.size()},
             {"simulated", nullptr},
             {"failed", false}};
    for (const auto& [name, fraction] : {std::pair("p50", 0.5), std::pair("p99", 0.99)}) {
      const double traced = quantile(endpoint.latencies, fraction);
      const double simulated = metric(endpoint.service, endpoint.name + "_latency_" + name);
      row["traced"][name] = traced;
      if (std::isnan(simulated)) continue;
      row["simulated"][name] = simulated;
      if (std::abs(simulated - traced) <= check_tolerance * traced + negligible_latency) continue;
      if (is_plausible(endpoint, fraction, simulated)) {
        ++check_.uncertain;
        continue;
      }
      row["failed"] = true;
      ranked_.emplace(std::pair(-static_cast<double>(endpoint.latencies.size()),
                                std::min(simulated, traced) / std::max(simulated, traced)),
                      contrast(fmt::format("{} of {}", name, label(endpoint)),
                               wording::duration(simulated), wording::duration(traced)));
    }
    if (row["failed"] == false) row["failed"] = !compare_mean(endpoint);
    if (row["simulated"].is_null() && is_common(endpoint)) {
      row["failed"] = true;
      check_.failures.push_back(label(endpoint) +
                                " succeeds in the traces, but never in the simulation");
    }
    check_.latencies.push_back(std::move(row));
  }

  /// Too common to be folded into its caller, or to be missing from the run by chance.
  bool is_common(const TracedEndpoint& endpoint) const {
    const TracedEndpoint& busiest =
        *std::ranges::max_element(endpoints_, {}, &TracedEndpoint::requests);
    const double share =
        static_cast<double>(endpoint.latencies.size()) / static_cast<double>(busiest.requests);
    return share >= 0.01 && (requests(busiest) == 0 || share * requests(busiest) > 10);
  }

  const Imported& imported_;
  const std::vector<TracedEndpoint>& endpoints_;
  const Json& result_;
  const Json& scenario_;
  const double seconds_;
  /// Failures of one sort: those with the most traced requests first, and then the worst.
  std::multimap<std::pair<double, double>, std::string> ranked_;
  SelfCheck check_;
};

}  // namespace

SelfCheck compare_with_traces(const Imported& imported, const Json& result) {
  return TraceComparison(imported, result).run();
}

}  // namespace faultline::traces

#include "sim/scenario/reader/metric_names.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "sim/check/consistency/catalog.hpp"
#include "sim/check/history/operation.hpp"
#include "sim/check/isolation/isolation_checks.hpp"

namespace faultline {

const std::vector<std::string>& workload_metrics() {
  static const std::vector<std::string> names{"operations",
                                              "ok",
                                              "degraded",
                                              "failed",
                                              "unknown",
                                              "availability",
                                              "degraded_fraction",
                                              "throughput",
                                              "goodput",
                                              "latency.mean",
                                              "latency.p50",
                                              "latency.p90",
                                              "latency.p99",
                                              "latency.p999",
                                              "latency.max",
                                              "stale_reads",
                                              "stale_fraction",
                                              "staleness.time_mean",
                                              "staleness.time_max",
                                              "staleness.versions_mean",
                                              "lost_updates",
                                              "staleness.versions_max",
                                              "attempts",
                                              "in_flight_at_fault",
                                              "outage.longest",
                                              "outage.total",
                                              "recovery_time"};
  return names;
}

const std::vector<std::string>& connection_metrics() {
  static const std::vector<std::string> names{
      "connections.used", "connections.opened", "connections.full_handshakes",
      "connections.retransmissions", "connections.requests_per_connection"};
  return names;
}

/// All models that call others say so by the same parameter (calling/settings.hpp).
bool has_connections(const Model& model, const void* parameters) {
  constexpr const char* name = "connection_protocol";
  if (model.parameters().find(name) == nullptr) return false;
  const ParameterValue value = model.parameters().read(parameters, name);
  const auto* protocol = std::get_if<std::string>(&value);
  return protocol != nullptr && *protocol != "udp";
}

std::vector<std::string> service_metrics(const Model& model, const void* parameters,
                                         const std::vector<std::string>& regions) {
  if (parameters == nullptr) return service_metrics(model, model.make_parameters().get(), regions);
  std::vector<std::string> all{"messages",
                               "bytes",
                               "messages_per_operation",
                               "bytes_per_operation",
                               "requests",
                               "imbalance",
                               "request_rate",
                               "request_rate_max",
                               "queue_time",
                               "service_time",
                               "latency_share",
                               "cpu_utilisation",
                               "disk_utilisation",
                               "network_utilisation",
                               "thread_utilisation"};
  if (model.keeps_data()) {
    for (const char* name :
         {"leader_changes", "time_without_leader", "replication_lag_mean", "replication_lag_max",
          "divergence_mean", "divergence_max", "false_suspicions", "false_deaths",
          "detection_first", "detection_last"}) {
      all.emplace_back(name);
    }
  }
  if (has_connections(model, parameters)) {
    all.insert(all.end(), connection_metrics().begin(), connection_metrics().end());
  }
  const Figures figures = model.figures(parameters);
  const std::size_t shared = all.size();
  for (const EventKind* kind : figures.kinds()) {
    if (!kind->figure.empty()) all.emplace_back(kind->figure);
  }
  for (const Ratio& ratio : figures.ratios()) all.emplace_back(ratio.figure);
  if (figures.tell_regions()) {
    const std::vector<std::string> own(all.begin() + static_cast<std::ptrdiff_t>(shared),
                                       all.end());
    for (const std::string& region : regions) {
      for (const std::string& name : own) all.push_back("regions." + region + "." + name);
    }
  }
  return all;
}

const std::vector<std::string>& grouped_metrics() {
  static const std::vector<std::string> names{
      "operations",   "ok",           "degraded",       "failed",      "unknown",
      "availability", "latency.mean", "latency.p50",    "latency.p90", "latency.p99",
      "latency.p999", "latency.max",  "outage.longest", "outage.total"};
  return names;
}

const std::vector<std::string>& query_metrics() {
  static const std::vector<std::string> names{"incomplete_fraction", "missed_rows", "missed_time",
                                              "outdated_fraction", "outdated_rows"};
  return names;
}

Unit unit_of_metric(std::string_view metric) {
  const std::size_t dot = metric.rfind('.');
  const std::string_view group = dot == std::string_view::npos ? "" : metric.substr(0, dot);
  const std::string_view name = dot == std::string_view::npos ? metric : metric.substr(dot + 1);
  const auto is_one_of = [&](const auto& names) {
    return std::find(names.begin(), names.end(), name) != names.end();
  };
  static constexpr std::array<std::string_view, 9> spans{
      "time_mean",       "time_max",       "time_without_leader", "replication_lag_mean",
      "divergence_mean", "divergence_max", "replication_lag_max", "detection_first",
      "detection_last"};
  static constexpr std::array<std::string_view, 10> shares{
      "availability",        "stale_fraction",    "degraded_fraction", "incomplete_fraction",
      "outdated_fraction",   "latency_share",     "cpu_utilisation",   "disk_utilisation",
      "network_utilisation", "thread_utilisation"};
  static constexpr std::array<std::string_view, 4> rates{"throughput", "goodput", "request_rate",
                                                         "request_rate_max"};
  static constexpr std::array<std::string_view, 2> sizes{"bytes", "bytes_per_operation"};
  static constexpr std::array<std::string_view, 6> latencies{"mean", "p50",  "p90",
                                                             "p99",  "p999", "max"};
  // A region may be called "latency", too, and has figures of other names.
  // Figures that a model counts itself say it in their names (model/event_kind.hpp).
  if (name.ends_with("_time")) return Unit::duration;
  if (name.ends_with("_ratio")) return Unit::fraction;
  if (name.ends_with("_bytes")) return Unit::size;
  if (is_one_of(spans) || (group.ends_with("latency") && is_one_of(latencies))) {
    return Unit::duration;
  }
  if (group.ends_with("outage") && (name == "longest" || name == "total")) return Unit::duration;
  if (is_one_of(shares)) return Unit::fraction;
  if (is_one_of(rates)) return Unit::rate;
  return is_one_of(sizes) ? Unit::size : Unit::none;
}

double parse_bound(std::string_view text, const std::string& metric) {
  const Unit unit = unit_of_metric(metric);
  try {
    if (parse_quantity(text, Unit::none) == 0) return 0;
  } catch (const BadValue&) {
    // It has a unit.
  }
  double value = 0;
  try {
    value = parse_quantity(text, unit);
  } catch (const BadValue&) {
    throw BadValue(fmt::format("{} is no bound on {}, which is {}", text, metric,
                               unit == Unit::none ? "a plain number" : example_of(unit)));
  }
  if (value < 0) throw BadValue(fmt::format("{} is below zero, and {} never is", text, metric));
  if (unit == Unit::fraction && value > 1) {
    throw BadValue(fmt::format("{} is more than all (99 % is 0.99 or \"99%\")", text));
  }
  return value;
}

std::vector<std::string> checks_of(DataKind kind) {
  std::vector<std::string> names;
  if (kind == DataKind::transactional) {
    for (std::size_t level = isolation_level_count; level-- > 0;) {
      names.emplace_back(check_name_of(static_cast<IsolationLevel>(level)));
    }
    return names;
  }
  if (kind == DataKind::registers) {
    for (const HistoryCheck& check : history_checks()) names.emplace_back(check.name);
  } else {
    names.emplace_back("strong_eventual");
  }
  names.emplace_back("convergence");  // judges replicas, not the history alone
  return names;
}

std::vector<std::string> all_workload_metrics(const std::vector<std::string>& regions) {
  std::vector<std::string> names = workload_metrics();
  names.insert(names.end(), connection_metrics().begin(), connection_metrics().end());
  for (const std::string& metric : grouped_metrics()) {
    for (const OperationKind kind :
         {OperationKind::get, OperationKind::put, OperationKind::insert, OperationKind::scan,
          OperationKind::read_modify_write, OperationKind::transaction, OperationKind::query,
          OperationKind::receive}) {
      names.push_back("kinds." + std::string(name_of(kind)) + "." + metric);
    }
    for (const std::string& region : regions) names.push_back("regions." + region + "." + metric);
  }
  for (const std::string& metric : query_metrics()) names.push_back("kinds.query." + metric);
  return names;
}

}  // namespace faultline

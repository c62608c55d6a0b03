#include "sim/scenario/reader/metric_names.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "sim/check/consistency/catalog.hpp"
#include "sim/check/history/operation.hpp"
#include "sim/check/isolation/isolation_checks.hpp"

namespace faultline {
namespace {

/// A built-in metric, by its path within a phase. Models declare theirs: sim/model/event_kind.hpp.
struct Metric {
  std::string_view path;
  Unit unit = Unit::none;
};

constexpr std::array of_workloads{
    Metric{"operations"},
    Metric{"ok"},
    Metric{"degraded"},
    Metric{"failed"},
    Metric{"unknown"},
    Metric{"availability", Unit::fraction},
    Metric{"degraded_fraction", Unit::fraction},
    Metric{"throughput", Unit::rate},
    Metric{"goodput", Unit::rate},
    Metric{"latency.mean", Unit::duration},
    Metric{"latency.p50", Unit::duration},
    Metric{"latency.p90", Unit::duration},
    Metric{"latency.p99", Unit::duration},
    Metric{"latency.p999", Unit::duration},
    Metric{"latency.max", Unit::duration},
    Metric{"stale_reads"},
    Metric{"stale_fraction", Unit::fraction},
    Metric{"staleness.time_mean", Unit::duration},
    Metric{"staleness.time_max", Unit::duration},
    Metric{"staleness.versions_mean"},
    Metric{"lost_updates"},
    Metric{"staleness.versions_max"},
    Metric{"attempts"},
    Metric{"in_flight_at_fault"},
    Metric{"outage.longest", Unit::duration},
    Metric{"outage.total", Unit::duration},
    Metric{"recovery_time", Unit::duration},
};
constexpr std::array of_queries{
    Metric{"incomplete_fraction", Unit::fraction},
    Metric{"missed_rows"},
    Metric{"missed_time", Unit::duration},
    Metric{"outdated_fraction", Unit::fraction},
    Metric{"outdated_rows"},
};
constexpr std::array of_services{
    Metric{"messages"},
    Metric{"bytes", Unit::size},
    Metric{"messages_per_operation"},
    Metric{"bytes_per_operation", Unit::size},
    Metric{"requests"},
    Metric{"imbalance"},
    Metric{"request_rate", Unit::rate},
    Metric{"request_rate_max", Unit::rate},
    Metric{"queue_time", Unit::duration},
    Metric{"service_time", Unit::duration},
    Metric{"latency_share", Unit::fraction},
    Metric{"cpu_utilisation", Unit::fraction},
    Metric{"disk_utilisation", Unit::fraction},
    Metric{"network_utilisation", Unit::fraction},
    Metric{"thread_utilisation", Unit::fraction},
};
constexpr std::array of_replicas{
    Metric{"leader_changes"},
    Metric{"time_without_leader", Unit::duration},
    Metric{"replication_lag_mean", Unit::duration},
    Metric{"replication_lag_max", Unit::duration},
    Metric{"divergence_mean", Unit::duration},
    Metric{"divergence_max", Unit::duration},
    Metric{"false_suspicions"},
    Metric{"false_deaths"},
    Metric{"detection_first", Unit::duration},
    Metric{"detection_last", Unit::duration},
};

std::vector<std::string> paths_of(std::span<const Metric> metrics) {
  std::vector<std::string> paths;
  for (const Metric& metric : metrics) paths.emplace_back(metric.path);
  return paths;
}

}  // namespace

const std::vector<std::string>& workload_metrics() {
  static const std::vector<std::string> names = paths_of(of_workloads);
  return names;
}

const std::vector<std::string>& connection_metrics() {
  static const std::vector<std::string> names{
      "connections.used", "connections.opened", "connections.full_handshakes",
      "connections.retransmissions", "connections.requests_per_connection"};
  return names;
}

/// All models that call others say so by the same parameter (components/rpc/settings.hpp).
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
  std::vector<std::string> all = paths_of(of_services);
  if (has_replicas(model, parameters)) {
    for (const Metric& metric : of_replicas) all.emplace_back(metric.path);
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
  static const std::vector<std::string> names = paths_of(of_queries);
  return names;
}

Unit unit_of_metric(std::string_view metric, const ServiceSettings* service) {
  // What stands before it is a kind of operation or a region.
  const auto is = [&](std::string_view path) {
    return metric == path || metric.ends_with("." + std::string(path));
  };
  if (service != nullptr) {
    for (const auto& [name, style] : service->model->figures(service->parameters.get()).styles()) {
      if (is(name)) return style.unit;
    }
  }
  for (const std::span<const Metric> list : std::initializer_list<std::span<const Metric>>{
           of_workloads, of_queries, of_services, of_replicas}) {
    for (const Metric& each : list) {
      if (is(each.path)) return each.unit;
    }
  }
  if (metric.ends_with("_time")) return Unit::duration;
  if (metric.ends_with("_ratio")) return Unit::fraction;
  return metric.ends_with("_bytes") ? Unit::size : Unit::none;
}

double parse_bound(std::string_view text, const std::string& metric, Unit unit) {
  try {
    if (parse_quantity(text, Unit::none) == 0) return 0;
  } catch (const BadValue&) {
    // It has a unit.
  }
  double value = 0;
  try {
    value = parse_quantity(text, unit);
  } catch (const BadValue&) {
    throw BadValue(fmt::format("{} is not a valid bound for {} (expected {})", text, metric,
                               unit == Unit::none ? "a plain number" : example_of(unit)));
  }
  if (value < 0) throw BadValue(fmt::format("{} is negative, and {} never is", text, metric));
  if (unit == Unit::fraction && value > 1) {
    throw BadValue(fmt::format("{} is above 100 % (write 99 % as 0.99 or \"99%\")", text));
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

std::vector<std::string> checks_of(const ServiceSettings& service) {
  std::vector<std::string> names;
  if (has_replicas(*service.model, service.parameters.get()))
    names = checks_of(service.model->data_kind(service.parameters.get()));
  for (const Checker* checker : service.checkers) names.emplace_back(checker->name);
  return names;
}

std::vector<std::string> all_checks(const Registry& registry) {
  std::vector<std::string> names;
  for (const DataKind kind : {DataKind::registers, DataKind::set, DataKind::transactional}) {
    for (std::string& name : checks_of(kind)) {
      if (std::ranges::count(names, name) == 0) names.push_back(std::move(name));
    }
  }
  for (const Checker* checker : registry.checkers()) names.emplace_back(checker->name);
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
    for (std::size_t kind = operation_kinds; kind < known_operation_kinds(); ++kind) {
      names.push_back(
          fmt::format("kinds.{}.{}", name_of(static_cast<OperationKind>(kind)), metric));
    }
    for (const std::string& region : regions) names.push_back("regions." + region + "." + metric);
  }
  for (std::size_t kind = operation_kinds; kind < known_operation_kinds(); ++kind) {
    names.push_back(fmt::format("kinds.{}.goodput", name_of(static_cast<OperationKind>(kind))));
  }
  for (const std::string& metric : query_metrics()) names.push_back("kinds.query." + metric);
  return names;
}

}  // namespace faultline

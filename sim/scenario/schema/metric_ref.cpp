#include "sim/scenario/schema/metric_ref.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/core/text.hpp"
#include "sim/core/trimmed.hpp"
#include "sim/scenario/fault/timeline.hpp"
#include "sim/scenario/prices/pricing.hpp"
#include "sim/scenario/schema/builtin_metrics.hpp"
#include "sim/scenario/schema/metric_names.hpp"

namespace faultline {

std::string expand_metric_alias(const std::string& name) {
  return metric_aliases().value(name, name);
}

std::vector<std::string> metrics_of(const Scenario& scenario, const std::string& subject) {
  const auto service = std::ranges::find(scenario.services, subject, &ServiceSettings::name);
  if (service == scenario.services.end() || service->model == nullptr)
    return all_workload_metrics(scenario.topology.regions);
  return service_metrics(*service->model, service->parameters.get(), scenario.topology.regions);
}

std::vector<MetricRef> find_metric(const Scenario& scenario, const std::string& name,
                                   const std::string& of, const std::string& phase,
                                   const std::string& bound) {
  const bool wants_share = bound.ends_with('%') && find_builtin_metric(name) != nullptr &&
                           unit_of_metric(name) == Unit::none;
  const std::string expanded = expand_metric_alias(name);
  std::vector<MetricRef> found;
  for (const std::string& path : {wants_share ? expanded : name, expanded}) {
    const auto add = [&](const std::string& subject, const ServiceSettings* service) {
      // Every workload has the bill of the whole design.
      const bool is_billed = found.empty() && std::ranges::count(cost_metrics(), path) > 0;
      if (!is_billed && std::ranges::count(metrics_of(scenario, subject), path) == 0) return;
      found.push_back({name, path, pointer_to(subject, phase, path, service != nullptr),
                       unit_of_metric(path, service), subject, phase});
    };
    for (const WorkloadSettings& each : scenario.workloads) {
      if (of.empty() || each.name == of) add(each.name, nullptr);
    }
    for (const auto owner : {&ServiceSettings::name, &ServiceSettings::part_of}) {
      if (!found.empty()) return found;
      for (const ServiceSettings& each : scenario.services) {
        if (each.model != nullptr && (of.empty() || each.*owner == of)) add(each.name, &each);
      }
    }
    if (!found.empty()) break;
  }
  return found;
}

MetricRef parse_metric(const std::string& text, const Scenario& scenario,
                       const std::string& bound) {
  std::string name(trimmed(text));
  const auto take_after = [&](std::string_view mark, const char* what,
                              const std::vector<std::string>& known) -> std::optional<std::string> {
    const std::size_t at = name.find(mark);
    if (at == std::string::npos) return std::nullopt;
    std::string word(trimmed(name.substr(at + mark.size())));
    name = trimmed(name.substr(0, at));
    if (std::ranges::count(known, word) > 0) return word;
    throw BadValue(fmt::format("unknown {} \"{}\" ({})", what, word, suggestion(word, known)));
  };
  std::vector<std::string> subjects;
  subjects.reserve(scenario.workloads.size() + scenario.services.size());
  for (const auto& each : scenario.workloads) subjects.push_back(each.name);
  for (const auto& each : scenario.services) subjects.push_back(each.name);
  const std::string phase = take_after(",", "phase", planned_phases(scenario)).value_or("all");
  const std::string of = take_after(" of ", "workload or service", subjects).value_or("");
  std::vector<MetricRef> found = find_metric(scenario, name, of, phase, bound);
  if (found.empty()) {
    const bool of_service = std::ranges::count(scenario.services, of, &ServiceSettings::name) > 0;
    const auto known = is_cost_metric(name) ? cost_metrics()
                       : of_service         ? metrics_of(scenario, of)
                                            : workload_metrics();
    throw BadValue(fmt::format("unknown metric \"{}\" of {} ({})", name,
                               of.empty() ? scenario.name : of, suggestion(name, known)));
  }
  if (found.size() > 1)
    throw BadValue(
        fmt::format(R"(several workloads or services have {0} (name one, as in "{0} of {1}"))",
                    name, found.front().of));
  if (!scenario.pricing && std::ranges::count(cost_metrics(), found.front().metric) > 0)
    throw BadValue(
        fmt::format("the scenario has no prices (add --set /prices={})", built_in_prices));
  found.front().text = trimmed(text);
  return found.front();
}

std::vector<std::string> planned_phases(const Scenario& scenario) {
  const Time end{scenario.duration};
  const auto spans =
      unfold(scenario.faults, Time{scenario.duration + scenario.settle}, scenario.seed);
  std::vector<std::string> names{"all"};
  for (const Phase& phase : phases(scenario.faults, spans, Time{scenario.warmup}, end)) {
    names.push_back(phase.name);
  }
  return names;
}

std::string pointer_to(const std::string& subject, const std::string& phase,
                       const std::string& metric, bool of_service) {
  using Pointer = Json::json_pointer;
  Pointer at = Pointer() / (of_service ? "services" : "workloads") / subject / "phases" / phase;
  std::string endpoint;  // Its name may have dots and slashes.
  for (std::size_t kind = 0; kind < known_operation_kinds(); ++kind) {
    const std::string name(name_of(static_cast<OperationKind>(kind)));
    if (name.size() > endpoint.size() && metric.starts_with("kinds." + name + ".")) endpoint = name;
  }
  std::string path = metric;
  if (!endpoint.empty()) {
    at = at / "kinds" / endpoint;
    path.erase(0, ("kinds." + endpoint + ".").size());
  }
  std::replace(path.begin(), path.end(), '.', '/');
  return (at / Pointer("/" + path)).to_string();
}

}  // namespace faultline

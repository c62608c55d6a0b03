#include "sim/scenario/schema/metric_ref.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "sim/core/lists.hpp"
#include "sim/core/text.hpp"
#include "sim/core/trimmed.hpp"
#include "sim/scenario/fault/timeline.hpp"
#include "sim/scenario/prices/pricing.hpp"
#include "sim/scenario/schema/builtin_metrics.hpp"
#include "sim/scenario/schema/metric_names.hpp"
#include "sim/scenario/schema/regional_name.hpp"
#include "sim/scenario/workload/whom_to_ask.hpp"

namespace faultline {

namespace {

/// The parts of `METRIC [of SUBJECT] [in REGION]`.
struct MetricWords {
  std::string name, owner;
  std::string part{}, region{};  ///< The part is an endpoint or a tenant.
};

/// The name of an endpoint or of an owner may itself have " of " or " in ".
MetricWords words_of(const MetricOwners& owners, const std::string& text, const std::string& of) {
  const auto any_has = [&](const auto member, const std::string& word) {
    return std::ranges::any_of(
        owners, [&](const MetricOwner& each) { return std::ranges::contains(each.*member, word); });
  };
  const auto is_owner = [&](const std::string& word) {
    return std::ranges::any_of(owners, [&](const auto& each) { return each.answers_to(word); });
  };
  const auto after = [](const std::string& whole, std::size_t at) {
    return at == std::string::npos ? "" : std::string(trimmed(whole.substr(at + 4)));
  };
  MetricWords words{std::string(trimmed(text)), of};
  if (any_has(&MetricOwner::paths, words.name)) return words;
  if (const std::size_t in = words.name.rfind(" in ");
      any_has(&MetricOwner::regions, after(words.name, in)) &&
      !is_owner(after(words.name, words.name.find(" of ")))) {
    words.region = after(words.name, in);
    words.name.erase(in);
  }
  const std::size_t at = words.name.find(" of ");
  const std::string subject = after(words.name, at);
  if (!subject.empty()) (is_owner(subject) ? words.owner : words.part) = subject;
  words.name = trimmed(words.name.substr(0, at));
  return words;
}

/// Returns the paths that `path` means for this owner, which may not have them.
std::vector<std::string> paths_meant(const MetricOwner& owner, const MetricWords& words,
                                     const std::string& path) {
  if (!words.region.empty() && !std::ranges::contains(owner.regions, words.region)) return {};
  std::string scope = words.region.empty() ? "" : "regions." + words.region + ".";
  if (!words.part.empty())
    scope +=
        (std::ranges::contains(owner.kinds, words.part) ? "kinds." : "tenants.") + words.part + ".";
  const auto& kinds = path.starts_with("kinds.get.") ? owner.reads : owner.writes;
  if (path == words.name || !path.starts_with("kinds.") || kinds.empty()) return {scope + path};
  return collect(kinds, [&](const std::string& kind) {
    return scope + "kinds." + kind + path.substr(std::string_view("kinds.get").size());
  });
}

}  // namespace

bool MetricOwner::answers_to(const std::string& word) const {
  return !word.empty() &&
         (word == name || word == part_of || word == RegionalName(name, regions).whole);
}

MetricOwners metric_owners(const Scenario& scenario) {
  const std::vector<std::string>& regions = scenario.topology.regions;
  MetricOwners owners;
  for (const WorkloadSettings& workload : scenario.workloads) {
    MetricOwner& owner =
        owners.emplace_back(workload.name, false, all_workload_metrics(regions, &workload));
    for (const auto& [site, share] : workload.from) {
      if (const auto region = site_of(workload, site, regions).region; region < regions.size())
        add_once(owner.regions, regions[region]);
    }
    for (std::size_t i = 0; i < workload.mix.size(); ++i) {
      if (workload.mix[i] > 0) owner.kinds.emplace_back(name_of(static_cast<OperationKind>(i)));
    }
    if (std::ranges::contains(owner.kinds, "get")) owner.reads = {"get"};
    if (std::ranges::contains(owner.kinds, "put")) owner.writes = {"put"};
    for (const auto& each : workload.endpoints) {
      if (each.weight == 0) continue;
      (each.safe ? owner.reads : owner.writes)
          .push_back(owner.kinds.emplace_back(name_of(each.kind)));
    }
  }
  for (const ServiceSettings& each : scenario.services) {
    if (each.model == nullptr) continue;
    owners.push_back({.name = each.name,
                      .is_service = true,
                      .paths = service_metrics(*each.model, each.parameters.get(), regions),
                      .regions = regions,
                      .part_of = each.part_of,
                      .service = &each});
  }
  return owners;
}

std::string expand_metric_alias(const std::string& name) {
  return metric_aliases().value(name, name);
}

std::vector<NamedMetric> find_metric(const MetricOwners& owners, const std::string& text,
                                     const std::string& of, const std::string& phase,
                                     const std::string& bound) {
  const MetricWords words = words_of(owners, text, of);
  std::array paths{expand_metric_alias(words.name), words.name};
  if (!bound.empty() && !(bound.ends_with('%') && find_builtin_metric(words.name) != nullptr))
    std::ranges::reverse(paths);
  std::vector<NamedMetric> found;
  for (const std::string& path : paths) {
    // Every workload has the bill and the capacity of the whole design.
    const bool is_billed = std::ranges::contains(cost_metrics(), path);
    for (const MetricOwner& owner : owners) {
      // A name means the owner that has it, before any of its parts or instances.
      if (!words.owner.empty() &&
          (!owner.answers_to(words.owner) || (!found.empty() && found[0].of == words.owner)))
        continue;
      if (!found.empty() && (is_billed || path == "capacity" || !owner.part_of.empty() ||
                             owner.is_service != found[0].of_service))
        continue;
      for (const std::string& own : paths_meant(owner, words, path)) {
        if (!std::ranges::contains(owner.paths, own) && !(is_billed && own == path)) continue;
        found.push_back({text, own, pointer_to(owner.name, phase, own, owner.is_service),
                         unit_of_metric(own, owner.service), owner.name, phase, owner.is_service});
      }
    }
    if (!found.empty()) break;
  }
  return found;
}

std::string ambiguity_of(const std::vector<NamedMetric>& found) {
  const NamedMetric& first = found.front();
  return first.of == found[1].of
             ? fmt::format(R"(several endpoints have {} (name one, as in "{}"))", first.text,
                           first.metric)
             : fmt::format(R"(several workloads or services have {} (name one, as in "{} of {}"))",
                           first.text, first.text.contains(" of ") ? first.metric : first.text,
                           first.of);
}

NamedMetric parse_metric(const std::string& text, const Scenario& scenario,
                         const std::string& bound) {
  const auto unknown = [](const std::string& what, const std::string& word, const std::string& of,
                          const std::vector<std::string>& known) {
    return BadValue(
        fmt::format("unknown {} \"{}\"{} ({})", what, word, of, suggestion(word, known)));
  };
  const std::size_t comma = text.find(',');
  const std::string name(trimmed(text.substr(0, comma)));
  const std::string phase(comma == std::string::npos ? "all" : trimmed(text.substr(comma + 1)));
  if (const auto phases = planned_phases(scenario); !std::ranges::contains(phases, phase))
    throw unknown("phase", phase, "", phases);
  const MetricOwners owners = metric_owners(scenario);
  std::vector<NamedMetric> found = find_metric(owners, name, "", phase, bound);
  if (found.empty()) {
    const MetricWords words = words_of(owners, name, "");
    if (!words.part.empty() && find_metric(owners, "availability of " + words.part).empty())
      throw unknown("workload or service", words.part, "", collect(owners, &MetricOwner::name));
    const auto owner = std::ranges::find(owners, words.owner, &MetricOwner::name);
    throw unknown("metric", words.name,
                  " of " + (!words.part.empty()     ? words.part
                            : owner != owners.end() ? words.owner
                                                    : scenario.name),
                  is_cost_metric(name)                         ? cost_metrics()
                  : owner != owners.end() && owner->is_service ? owner->paths
                  : words.part.empty() && words.region.empty() ? workload_metrics()
                                                               : grouped_metrics());
  }
  if (found.size() > 1) throw BadValue(ambiguity_of(found));
  if (!scenario.pricing && std::ranges::contains(cost_metrics(), found.front().metric))
    throw BadValue(
        fmt::format("the scenario has no prices (add --set /prices={})", built_in_prices));
  found.front().text = trimmed(text);
  return found.front();
}

std::string worst_phase(const std::vector<std::string>& phases,
                        const std::function<double(const std::string&)>& harm_in) {
  std::pair<double, std::string> worst{-INFINITY, "all"};
  for (const std::string& phase : phases) {
    if (phase == "all" || phase == "before") continue;
    if (const double harm = harm_in(phase); harm > worst.first) worst = {harm, phase};
  }
  return worst.second;
}

bool is_diluted_over_time(const std::string& path, Unit unit) {
  return unit == Unit::fraction || unit == Unit::rate || path.contains("latency.") ||
         path.ends_with("_mean");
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

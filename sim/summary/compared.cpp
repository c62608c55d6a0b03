#include "sim/summary/compared.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/ranges.h>

#include "sim/core/lists.hpp"
#include "sim/core/statistics/interval.hpp"
#include "sim/record/record_json.hpp"
#include "sim/summary/look_up.hpp"

namespace faultline::summary {
namespace {

/// A list or an object is written as "(work 2ms, get db)".
std::string setting_text(const Json& value, bool is_element = false) {
  if (value.is_null()) return "-";
  for (const char* key : {"preset", "model", "label"}) {
    if (member_at(value, {key}).is_string()) return value[key].get<std::string>();
  }
  if (value.is_string()) return value.get<std::string>();
  if (value.is_primitive()) return value.dump();
  Names parts;
  for (const auto& each : value.items()) {
    parts.push_back(value.is_array() ? setting_text(each.value(), each.value().size() == 1)
                                     : each.key() + " " + setting_text(each.value()));
  }
  const std::string text = fmt::format("{}", fmt::join(parts, ", "));
  return parts.empty() ? "none" : is_element ? text : "(" + text + ")";
}

Json by_position(const Json& list) {
  Json object = Json::object();
  for (const Json& each : list) object[std::to_string(object.size())] = each;
  return object;
}

void collect_settings(const std::string& path, std::vector<Json> values, bool by_element,
                      std::vector<DifferingSetting>& found) {
  const auto all = [&](const auto& holds) { return std::ranges::all_of(values, holds); };
  if (all([&](const Json& value) { return value == values.front(); })) return;
  const auto is_like_first = [&](const Json& list) {
    return list.is_array() && list.size() == values[0].size() && list[0].is_object();
  };
  if (by_element && !values[0].empty() && all(is_like_first))
    std::ranges::transform(values, values.begin(), by_position);
  if (!all([](const Json& value) { return value.is_object(); }) || path == "topology.regions") {
    found.push_back({path, {}});
    for (const Json& value : values) found.back().values.push_back(setting_text(value));
    return;
  }
  const auto same = [&](const char* key) {
    return all(
        [&](const Json& value) { return member_at(value, {key}) == member_at(values[0], {key}); });
  };
  Json keys;
  for (const Json& value : values) keys.update(value);
  for (const auto& [name, unused] : keys.items()) {
    const std::string key = name;
    if (!same("model") && !all([&](const Json& value) { return value.contains(key); })) continue;
    if (key == "links" && !same("regions")) continue;  // they follow from the regions
    auto members = collect(values, [&](const Json& value) { return member_at(value, {key}); });
    collect_settings(fmt::format("{}{}{}", path, path.empty() ? "" : ".", key), std::move(members),
                     by_element, found);
  }
}

/// Adds the row of a typed name to `shown`, unless nothing that it stands for differs. Clears the
/// names of the settings in `all` that the row replaces.
void add_typed(const std::string& name, const std::vector<TypedSettings>& typed,
               std::vector<DifferingSetting>& all, std::vector<DifferingSetting>& shown) {
  Names values, paths;
  for (const TypedSettings& side : typed) {
    const auto own = std::ranges::find(side, name, &TypedSetting::name);
    values.push_back(own == side.end() ? "-" : own->value);
    if (own != side.end()) paths.insert(paths.end(), own->sets.begin(), own->sets.end());
  }
  const bool all_typed = !std::ranges::contains(values, "-");
  if (std::ranges::equal(values, Names(values.size(), values[0]))) return;
  std::optional<DifferingSetting> row;
  for (DifferingSetting& each : all) {
    const auto is_within = [&](const std::string& path) {
      return (each.setting + ".").starts_with(path + ".");
    };
    if (std::ranges::none_of(paths, is_within)) continue;
    if (!row) row = DifferingSetting{name, values, name};
    // A setting that took the value as it was typed also has the values of the other sides.
    const bool is_same = std::ranges::equal(
        values, each.values,
        [](const auto& own, const auto& run) { return own == "-" || own == run; });
    if (is_same) row->values = each.values;
    if (is_same || all_typed) each.name.clear();
  }
  if (row) shown.push_back(*row);
}

/// A t-test of two independent means, as strict as the paired tests are after Holm's correction.
bool is_clearly_below(const Measured& lower, const Measured& higher, std::size_t trials) {
  // What never happened on one side has no variance there to underestimate.
  if (lower.high == 0) return higher.low > 0;
  constexpr double metrics_compared = 20;  // A comparison has about this many chances to err.
  // An interval may be cut off at 0 or at 1.
  const auto half_width = [](const Measured& of) {
    return Estimate{of.value, of.low, of.high}.half_width();
  };
  const auto width_at = [&](double confidence) {
    return sectioned(0, std::vector(std::max<std::size_t>(trials, 2), 1.0), confidence).high;
  };
  const double widening =
      width_at(1 - (1 - usual_confidence) / metrics_compared) / width_at(usual_confidence);
  return lower.high < higher.low &&
         higher - lower > widening * std::hypot(half_width(lower), half_width(higher));
}

}  // namespace

std::vector<Difference> differences_of_run(const Json& comparison, std::size_t position) {
  std::vector<Difference> own;
  for (const char* list : {"differences", "service_differences"})
    read_member(member_at(comparison, {list}), list, own);
  std::erase_if(
      own, [&](const Difference& each) { return each.position != static_cast<double>(position); });
  return own;
}

const Difference* paired_difference(const ComparedRun& run, const ComparedMetric& metric) {
  // "all" says the same as the only phase, and just one of the two is compared.
  const Difference* paired = nullptr;
  for (const Difference& each : run.differences) {
    // Before 0.10, served_fraction followed availability where the two differed, and stands for it.
    if ((each.metric == metric.path ||
         (each.metric == "served_fraction" && metric.path == "availability")) &&
        (each.service.empty() ? each.workload : each.service) == metric.of &&
        (run.summary.phases.size() == 1 || each.phase == metric.phase))
      paired = &each;
  }
  return paired;
}

Significance significance(const std::vector<ComparedRun>& runs, const ComparedMetric& metric,
                          std::size_t lower, std::size_t higher) {
  const auto is_single = [](const ComparedRun& run) { return !run.summary.trials.known(); };
  if (std::ranges::any_of(runs, is_single)) return Significance::significant;
  const Summary& below = runs[lower].summary;
  const Summary& above = runs[higher].summary;
  bool differs =
      is_clearly_below(metric.value_of(below), metric.value_of(above),
                       static_cast<std::size_t>(std::min(below.trials.value, above.trials.value)));
  const Difference* paired = paired_difference(runs[std::max(lower, higher)], metric);
  if (std::min(lower, higher) == 0 && paired != nullptr) {
    if (paired->hides_failures) return Significance::not_comparable;
    differs = paired->differs;
  }
  return differs ? Significance::significant : Significance::not_significant;
}

std::vector<DifferingSetting> differing_settings(std::vector<Json> scenarios, bool by_element) {
  for (Json& scenario : scenarios) {
    for (const char* key : {"$schema", "name", "description", "folder", "expect", "interval",
                            "overlay", "guesses", "resamples"}) {
      scenario.erase(key);
    }
    scenario["faults"] = by_position(member_at(scenario, {"faults"}));
  }
  std::vector<DifferingSetting> found;
  collect_settings("", std::move(scenarios), by_element, found);
  return found;
}

std::vector<DifferingSetting> shown_settings(const std::vector<Json>& scenarios,
                                             const std::vector<TypedSettings>& typed) {
  std::vector<DifferingSetting> all = differing_settings(scenarios, true);
  const Json& services = member_at(scenarios[0], {"services"});
  const bool is_lone = services.is_object() && services.size() == 1;
  const std::string lone = is_lone ? "services." + services.begin().key() + "." : "";
  for (DifferingSetting& each : all) {
    const std::string& path = each.setting;
    each.name = path.substr(is_lone && path.starts_with(lone) ? lone.size()
                            : path.starts_with("faults.") || path.starts_with("changes.")
                                ? 0
                                : path.find('.') + 1);
  }
  std::vector<DifferingSetting> shown;
  for (const TypedSettings& side : typed) {
    for (const TypedSetting& each : side) {
      if (!std::ranges::contains(shown, each.name, &DifferingSetting::name))
        add_typed(each.name, typed, all, shown);
    }
  }
  std::erase_if(all, [](const DifferingSetting& each) { return each.name.empty(); });
  shown.insert(shown.end(), all.begin(), all.end());
  return shown;
}

}  // namespace faultline::summary

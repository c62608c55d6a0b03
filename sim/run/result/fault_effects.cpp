#include "sim/run/result/fault_effects.hpp"

#include <algorithm>
#include <cmath>
#include <string>
#include <variant>

#include "sim/core/try_to.hpp"
#include "sim/core/units.hpp"
#include "sim/scenario/json/document.hpp"
#include "sim/scenario/json/overlay.hpp"

namespace faultline {
namespace {

/// Rates are compared by value, since `--change load=1x` writes "60/min" as "1/s".
bool is_initial_value(const Scenario& scenario, const std::string& pointer, const Json& value) {
  const Json* const initial = find_value(scenario.as_run, pointer);
  if (initial == nullptr || initial->size() != value.size()) return false;
  if (value.is_object()) {
    const auto members = value.items();
    return std::all_of(members.begin(), members.end(), [&](const auto& each) {
      return is_initial_value(scenario, pointer_to(pointer, each.key()), each.value());
    });
  }
  const auto rate = [](const Json& json) {
    if (json.is_number()) return json.get<double>();
    return try_parse_quantity(json.is_string() ? json.get<std::string>() : "", Unit::rate)
        .value_or(NAN);
  };
  return *initial == value || std::abs(rate(value) - rate(*initial)) < 1e-9 * rate(value);
}

}  // namespace

Json fault_effects(const Scenario& scenario, const FaultSettings& fault) {
  if (const auto* link = std::get_if<LinkFault>(&fault.fault))
    return {{"extra_latency", seconds(link->extra_latency)}, {"loss", link->loss}};
  if (fault.kind != "change") return Json::object();
  Json settings = Json::array();
  bool restores = true;
  for (const Json& entry : scenario.as_run.value("changes", Json::array())) {
    if (entry.value("label", "") != fault.label) continue;
    for (const auto& [pointer, value] : entry.at("set").items()) {
      settings.push_back(pointer);
      restores = restores && is_initial_value(scenario, pointer, value);
    }
  }
  return {{"settings", settings}, {"restores", restores && !settings.empty()}};
}

}  // namespace faultline

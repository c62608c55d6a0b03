#include "sim/scenario/presets/aliases.hpp"

#include <fmt/format.h>

#include "sim/scenario/json/strict.hpp"

namespace faultline {

std::string unit_of_alias(const ParameterInfo& info) {
  if (info.unit == Unit::size && info.alias.contains('.')) return "B";
  if (info.unit != Unit::duration) return "";
  if (info.alias.ends_with(".ms")) return "ms";
  return info.alias.ends_with(".seconds") ? "s" : "";
}

void read_aliases(Reading& reading, const ParameterList& list, ObjectReader& object) {
  for (const ParameterInfo& info : list.info()) {
    if (info.alias.empty() || list.find(info.alias) != nullptr) continue;
    const auto given = object.take(info.alias);
    if (!given) continue;
    // Configuration files often have numbers as strings.
    const Json value = given->value->is_string()
                           ? parse_or_discard(given->value->get<std::string>())
                           : *given->value;
    if (const std::string unit = unit_of_alias(info); !unit.empty() && value.is_number()) {
      reading.respellings.push_back({given->pointer, value.dump() + unit, false});
    }
    reading.respellings.push_back({given->pointer, info.name, true});
    if (!object.has(info.name)) continue;
    reading.problem_at_key(
        object.pointer(), info.alias,
        fmt::format(R"("{}" means "{}", which is also set (remove one))", info.alias, info.name));
  }
}

std::string without_alias(const Scenario& scenario, const std::string& pointer) {
  for (const ServiceSettings& service : scenario.services) {
    if (service.model == nullptr) continue;
    const std::string object = pointer_to("/services", service.name);
    for (const ParameterInfo& info : service.model->parameters().info()) {
      if (!info.alias.empty() && pointer == pointer_to(object, info.alias)) {
        return pointer_to(object, info.name);
      }
    }
  }
  return pointer;
}

}  // namespace faultline

#include "sim/scenario/presets/preset_wording.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/scenario/presets/note_tags.hpp"
#include "sim/scenario/presets/read_preset.hpp"

namespace faultline {
namespace {

/// The form of the service's preset that has its model. Null if there is none.
const Preset* preset_in_force(const ServiceSettings& service) {
  const Preset* preset = find_preset(service.preset);
  while (preset != nullptr && preset->model != service.model->name())
    preset = preset->across_regions.get();
  return preset;
}

const Json& wording_section(const ServiceSettings& service, std::string_view section) {
  static const Json none;
  const Preset* const preset = preset_in_force(service);
  const bool applies = preset != nullptr && preset->wording.contains(section) &&
                       conditions_hold(preset->wording.value("when", Json::object()), service);
  return applies ? preset->wording.at(section) : none;
}

}  // namespace

std::string_view preset_text(const ServiceSettings& service, std::string_view section,
                             std::string_view id, std::string_view models_text) {
  const Json& texts = wording_section(service, section);
  if (!texts.contains(id)) return models_text;
  return texts.at(id).get_ref<const std::string&>();
}

bool hides_setting(const ServiceSettings& service, std::string_view setting) {
  const Json& hidden = wording_section(service, "hidden_settings");
  return std::ranges::contains(hidden, Json(setting));
}

std::vector<PresetAssumption> preset_assumptions(const ServiceSettings& service) {
  std::vector<PresetAssumption> all;
  const Preset* const preset = preset_in_force(service);
  if (preset == nullptr) return all;
  for (const PresetDefault& entry : preset->defaults) {
    if (entry.assumes.empty() || to_json(service.parameter(entry.parameter)) != entry.value)
      continue;
    all.push_back({entry.parameter, std::string(assumption_note_tag) +
                                        fmt::format(fmt::runtime(entry.assumes), service.name)});
  }
  return all;
}

}  // namespace faultline

// What a service's preset says in place of its model, and what it takes for granted.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/service_settings.hpp"

namespace faultline {

/// The text under `id` in a `section` of the preset's "wording", or else the model's own.
std::string_view preset_text(const ServiceSettings& service, std::string_view section,
                             std::string_view id, std::string_view models_text);

/// Whether the real system lacks this setting, so that no cause or caveat should name it.
bool hides_setting(const ServiceSettings& service, std::string_view setting);

/// A default of the preset that is in force, and that a real deployment need not have.
struct PresetAssumption {
  std::string setting;
  std::string text;  ///< a clause: "assuming that ..."
};
std::vector<PresetAssumption> preset_assumptions(const ServiceSettings& service);

}  // namespace faultline

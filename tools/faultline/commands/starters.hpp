// Small scenarios to start from: one for each preset, design and model.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/json/json.hpp"

namespace faultline {

class Model;

struct StarterFile {
  std::string_view name;
  std::string_view json;
};
/// scenarios/systems/NAME.json and scenarios/designs/NAME/NAME.json, embedded by the build.
std::vector<StarterFile> system_starters();
std::vector<StarterFile> design_starters();
/// The text of tools/starters/parts.json.
std::string_view part_catalogue();

/// One service of this model, what it needs behind it, and clients.
Json starter_of(const Model& model);

/// Presets, designs and models.
std::vector<std::string> starter_names();
/// The example of one of them. Throws BadInput.
Json starter_named(const std::string& name);

/// JSON as people write it: whatever fits in a line of 100 columns stays on one line.
std::string readable_json(const Json& json);

}  // namespace faultline

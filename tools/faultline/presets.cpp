#include "tools/faultline/presets.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tools/faultline/terminal.hpp"

namespace faultline {
namespace {

std::string unquoted(const Json& value) {
  return value.is_string() ? value.get<std::string>() : value.dump();
}

/// For example "heartbeat: 1s (scales with election_timeout_min)".
std::string default_heading(const PresetDefault& entry) {
  std::string text = entry.parameter + ": ";
  text += entry.value.contains("per_region") ? entry.value.at("per_region").dump() + " per region"
                                             : unquoted(entry.value);
  std::vector<std::string> conditions;
  for (const auto& [key, value] : entry.when.items()) {
    conditions.push_back(fmt::format("{} is {}", key, unquoted(value)));
  }
  if (!conditions.empty()) text += fmt::format(" (if {})", fmt::join(conditions, " and "));
  if (!entry.scales_with.empty()) {
    text += fmt::format(" (scales with {})", fmt::join(entry.scales_with, " or "));
  }
  return text;
}

void print_section(const char* title, const std::vector<std::string>& items) {
  fmt::print("\n{}\n", terminal::tinted(title, terminal::Tone::strong));
  for (const std::string& item : items) fmt::print("{}", terminal::paragraph(item));
}

}  // namespace

void print_preset_list() {
  fmt::print("\npresets of real systems, as in {{\"preset\": \"etcd\"}}\n");
  for (const Preset& preset : presets()) fmt::print("{:<18} {}\n", preset.name, preset.summary);
}

void print_preset(const Preset& preset) {
  fmt::print("{0}\n{1}\n\n{{\"preset\": \"{0}\"}} runs the model {2}. Other keys override its ",
             preset.name, preset.summary, preset.model);
  fmt::print("defaults;\n`faultline models {}` lists all parameters.\n", preset.model);
  std::vector<std::string> defaults;
  defaults.reserve(preset.defaults.size());
  for (const PresetDefault& entry : preset.defaults) {
    defaults.push_back(fmt::format("{}. {}", default_heading(entry), entry.basis));
  }
  print_section("defaults", defaults);
  std::vector<std::string> variants;
  for (const auto& [name, overrides] : preset.variants.items()) {
    std::vector<std::string> keys;
    for (const auto& [key, value] : overrides.items()) {
      keys.push_back(fmt::format("\"{}\": {}", key, value.dump()));
    }
    variants.push_back(fmt::format("{}: {}", name, fmt::join(keys, ", ")));
  }
  print_section("common overrides", variants);
  print_section("not modelled", preset.not_modelled);
  print_section("sources", preset.sources);
}

}  // namespace faultline

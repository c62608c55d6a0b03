#include "tools/faultline/commands/presets.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/lists.hpp"
#include "sim/scenario/json/json_parser.hpp"
#include "sim/scenario/presets/drivers.hpp"
#include "sim/scenario/presets/real_names.hpp"

#include "tools/faultline/terminal/layout.hpp"

namespace faultline {
namespace {

/// For example "heartbeat: 1s (scales with election_timeout_min)".
std::string default_heading(const PresetDefault& entry) {
  std::string text = entry.parameter + ": ";
  text += entry.value.contains("per_region") ? entry.value.at("per_region").dump() + " per region"
                                             : as_typed(entry.value);
  std::vector<std::string> conditions;
  for (const auto& [key, value] : entry.when.items()) {
    conditions.push_back(fmt::format("{} is {}", key, as_typed(value)));
  }
  if (!conditions.empty()) text += fmt::format(" (if {})", fmt::join(conditions, " and "));
  if (!entry.unless.empty()) {
    text += fmt::format(" (unless {} is set)", fmt::join(entry.unless, " or "));
  }
  if (!entry.scales_with.empty()) {
    text += fmt::format(" ({} with {})",
                        entry.keeps_offset ? "moves"
                        : entry.is_maximum ? "shrinks"
                                           : "scales",
                        fmt::join(entry.scales_with, " or "));
  }
  return text;
}

void print_section(const char* title, const std::vector<std::string>& items) {
  fmt::print("{}", layout::heading(title));
  for (const std::string& item : items) fmt::print("{}", layout::wrap("  ", item, 4));
}

}  // namespace

void print_preset(const Preset& preset, const ParameterList& parameters) {
  fmt::print("{}\n{}", layout::sentence(preset.summary),
             layout::wrap("",
                          fmt::format("{{\"preset\": \"{0}\"}} runs the model {1}. Other keys "
                                      "override its defaults; `faultline models {1}` lists them.",
                                      preset.name, preset.model),
                          0));
  print_section("Defaults", collect(preset.defaults, [](const PresetDefault& entry) {
                  return fmt::format("{}. {}", default_heading(entry), entry.basis);
                }));
  if (const PresetSharding& cluster = preset.sharding; !cluster.router.empty()) {
    std::vector<std::string> lines{fmt::format(
        R"({} of {} nodes each ("shards", "nodes"), on shared "hosts". )"
        R"(It also takes the parameters of `faultline models sharded`.)",
        cluster.shards > 0 ? fmt::format("{} shards", cluster.shards) : "Shards", cluster.nodes)};
    for (const PresetDefault& entry : cluster.router)
      lines.push_back(fmt::format("Router: {}. {}", default_heading(entry), entry.basis));
    print_section("As a cluster", lines);
  }
  std::vector<std::string> variants;
  for (const auto& [name, overrides] : preset.variants.items()) {
    variants.push_back(fmt::format("{}: {}", name, written_settings(overrides)));
  }
  print_section("Common overrides", variants);
  std::vector<std::string> settings;
  const Json real_names = real_names_of({{"preset", preset.name}});
  for (const auto& [name, entry] : real_names.items()) {
    for (const auto& [value, own] : entry.items()) {
      if (own.is_object())
        settings.push_back(fmt::format("{}={}: {}", name, value, written_settings(own)));
    }
  }
  if (!settings.empty()) print_section("Settings that --set translates (* is any value)", settings);
  if (preset.driver) {
    print_section(R"(With "client": "driver")",
                  {fmt::format("{}. {}", preset.driver->name, preset.driver->basis)});
  }
  std::vector<std::string> drivers;
  for (const ClientPolicy& each : drivers_of(preset.name)) {
    drivers.push_back(fmt::format("{}{}. {}", each.client.empty() ? "" : each.client + ": ",
                                  each.name, each.basis));
  }
  if (!drivers.empty())
    print_section("Drivers of an application (the first is its default)", drivers);
  if (!preset.tcp_basis.empty()) {
    print_section("TCP between nodes",
                  {fmt::format("A silent connection is reset after {}. {}",
                               print_duration(preset.tcp.timeout), preset.tcp_basis)});
  }
  std::vector<std::string> aliases;
  for (const ParameterInfo& info : parameters.info()) {
    if (info.alias.empty()) continue;
    aliases.push_back(fmt::format("{} is {}", info.alias, info.name));
  }
  if (!aliases.empty()) print_section("Names from real systems that are accepted", aliases);
  print_section("Not modelled", preset.not_modelled);
  if (const auto& global = preset.across_regions) {
    std::vector<std::string> lines{fmt::format("{} Model: {}.", global->summary, global->model)};
    for (const PresetDefault& entry : global->defaults) {
      lines.push_back(fmt::format("{}. {}", default_heading(entry), entry.basis));
    }
    for (const std::string& gap : global->not_modelled) lines.push_back("Not modelled: " + gap);
    print_section("In several regions", lines);
  }
  print_section("Sources", preset.sources);
  fmt::print("\nexample: faultline init {}\n", preset.name);
}

}  // namespace faultline

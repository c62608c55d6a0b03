#include "sim/scenario/presets/presets.hpp"

#include <algorithm>
#include <stdexcept>

#include "sim/core/lists.hpp"
#include "sim/core/units.hpp"
#include "sim/scenario/json/strict.hpp"
#include "sim/scenario/presets/drivers.hpp"
#include "sim/scenario/presets/preset_files.hpp"

namespace faultline {
namespace {

std::vector<PresetDefault> parse_defaults(const Json& list) {
  std::vector<PresetDefault> defaults;
  for (const Json& entry : list) {
    PresetDefault& added = defaults.emplace_back();
    entry.at("parameter").get_to(added.parameter);
    entry.at("basis").get_to(added.basis);
    added.value = entry.at("value");
    added.when = entry.contains("when") ? entry.at("when") : Json::object();
    if (entry.contains("scales_with")) entry.at("scales_with").get_to(added.scales_with);
    added.keeps_offset = entry.value("keeps_offset", false);
    added.is_maximum = entry.value("is_maximum", false);
    const Json unless = entry.value("unless", Json::array());
    (unless.is_array() ? unless : Json::array({unless})).get_to(added.unless);
    added.assumes = entry.value("assumes", "");
    added.silence_assumes = entry.value("silence_assumes", "");
    added.by_memory = entry.value("by_memory", Json());
  }
  return defaults;
}

Preset parse_preset(std::string_view name, const Json& json) {
  Preset preset;
  preset.name = name;
  json.at("summary").get_to(preset.summary);
  json.at("model").get_to(preset.model);
  if (json.contains("sources")) json.at("sources").get_to(preset.sources);
  json.at("not_modelled").get_to(preset.not_modelled);
  preset.variants = json.value("variants", Json::object());
  preset.cap_variants = json.value("cap_variants", Json::object());
  for (Json& each : preset.cap_variants) each = preset.variants.at(each.get<std::string>());
  preset.real_names = json.value("real_names", Json::object());
  preset.wording = json.value("wording", Json::object());
  preset.nodes = json.value("nodes", preset.nodes);
  preset.one_region = json.value("one_region", "");
  if (json.contains("driver")) preset.driver = parse_driver(json.at("driver"));
  if (json.contains("tcp")) {
    const Json& tcp = json.at("tcp");
    preset.tcp = {parse_duration(tcp.at("timeout").get<std::string>()),
                  tcp.value("replication_only", false)};
    preset.tcp_timeout_parameter = tcp.value("timeout_parameter", "");
    tcp.at("basis").get_to(preset.tcp_basis);
  }
  preset.defaults = parse_defaults(json.at("defaults"));
  if (json.contains("sharding")) {
    const Json& given = json.at("sharding");
    PresetSharding& own = preset.sharding;
    own = {given.value("shards", own.shards),
           given.value("nodes", own.nodes),
           given.value("shards_per_host", own.shards_per_host),
           parse_defaults(given.at("router")),
           parse_defaults(given.value("migration", Json::array())),
           given.value("bytes_per_shard", own.bytes_per_shard)};
  }
  if (json.contains("across_regions")) {
    preset.across_regions = std::make_shared<Preset>(parse_preset(name, json.at("across_regions")));
  }
  return preset;
}

/// The parent's defaults for the parameters that `child` neither sets nor lists in "without", and
/// then its own.
Json merged_defaults(const Json& parent, const Json& child) {
  const Json& own = child.at("defaults");
  auto replaced = child.value("without", std::vector<std::string>());
  for (const Json& entry : own) replaced.push_back(entry.at("parameter").get<std::string>());
  Json merged = Json::array();
  for (Json entry : parent.at("defaults")) {
    if (std::ranges::contains(replaced, entry.at("parameter").get<std::string>())) continue;
    entry["basis"] = "As in the preset " + child.at("extends").get<std::string>() + ".";
    merged.push_back(std::move(entry));
  }
  for (const Json& entry : own) merged.push_back(entry);
  return merged;
}

/// A preset's file, as a merge patch (RFC 7386) of the preset that it "extends".
Json extended_preset(const std::string& name) {
  const std::vector<PresetFile> files = preset_files();
  const auto file = std::ranges::find(files, std::string_view(name), &PresetFile::name);
  if (file == files.end()) throw std::logic_error("a preset extends the unknown preset " + name);
  Json own = parse_strict(file->json);
  if (!own.contains("extends")) return own;
  Json merged = extended_preset(own.at("extends").get<std::string>());
  own["defaults"] = merged_defaults(merged, own);
  merged.merge_patch(own);
  return merged;
}

}  // namespace

const std::vector<Preset>& presets() {
  static const std::vector<Preset> all = collect(preset_files(), [](const PresetFile& file) {
    return parse_preset(file.name, extended_preset(std::string(file.name)));
  });
  return all;
}

std::vector<std::string> preset_names() { return collect(presets(), &Preset::name); }

const Preset* find_preset(std::string_view name) {
  for (const Preset& preset : presets()) {
    if (preset.name == name) return &preset;
  }
  return nullptr;
}

}  // namespace faultline

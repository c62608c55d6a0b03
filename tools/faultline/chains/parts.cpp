#include "tools/faultline/chains/parts.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "models/catalog.hpp"
#include "sim/core/same_word.hpp"
#include "sim/experiment/stores/named_stores.hpp"
#include "sim/scenario/json/strict.hpp"
#include "sim/scenario/presets/real_names.hpp"
#include "sim/summary/look_up.hpp"

#include "tools/faultline/commands/starters.hpp"

namespace faultline::what_if {
namespace {

const Model* model_named(const std::string& word) {
  const auto found = std::ranges::find_if(
      catalog(), [&](const Model* each) { return same_word(word, each->name()); });
  return found == catalog().end() ? nullptr : *found;
}

/// The name of the entry, preset or model that a word stands for.
std::optional<std::string> part_meant(const std::string& word) {
  if (const Model* model = model_named(word)) return std::string(model->name());
  if (auto preset = word_meant(word, preset_names())) return preset;
  const auto is_word = [&](const Json& alias) { return same_word(word, alias.get<std::string>()); };
  for (const auto& [name, entry] : catalogue()["parts"].items()) {
    if (is_word(name) || std::ranges::any_of(member_at(entry, {"aliases"}), is_word)) return name;
  }
  const auto other = find_other_store(word);
  return other && !other->alias_of.empty() ? std::optional(other->alias_of) : std::nullopt;
}

}  // namespace

const Json& catalogue() {
  static const Json all = parse_strict(part_catalogue());
  return all;
}

const Json& Part::operator[](const std::string& key) const { return member_at(entry, {key}); }

bool Part::is_main(const std::string& setting) const {
  return std::ranges::any_of((*this)["main"], [&](const Json& each) {
    return same_word(setting, each.get<std::string>());
  });
}

std::optional<std::string> Part::setting_for(const std::string& value) const {
  for (const Json* lister : {&entry, &catalogue()["roles"][role]}) {
    for (const auto& [word, setting] : member_at(*lister, {"values"}).items()) {
      if (same_word(value, word)) return setting;
    }
  }
  // Other words after a store name its configurations, as in postgres:synchronous.
  const bool has_configurations = role == "store" && (*this)["chains"] != false;
  if (is_main(value) && !has_configurations) return value + "=true";
  const Json real_names = real_names_of(entry["service"]);
  for (const std::string setting : (*this)["main"]) {
    if (has_configurations && setting != "isolation") continue;
    const ParameterInfo* const info = model->parameters().find(setting);
    const auto is_value = [&](const auto& choice) { return same_word(value, choice.name); };
    if (lists_value(member_at(real_names, {setting}), value) ||
        (info != nullptr && std::ranges::any_of(info->choices, is_value)))
      return fmt::format("{}={}", setting, value);
  }
  return std::nullopt;
}

std::optional<Part> find_part(const std::string& word) {
  const auto name = part_meant(word);
  if (!name) return std::nullopt;
  const Json& parts = catalogue()["parts"];
  Json own = parts.value(*name, Json::object());
  const Json plain = {{model_named(*name) != nullptr ? "model" : "preset", *name}};
  // A plug-in's model may have the name of an entry, such as "app".
  if (plain.contains("model") && own.value("service", plain).value("model", "") != *name)
    own = Json::object();
  Json service = own.value("service", plain);
  const Preset* const preset = preset_of_service(service);
  const std::string model = preset != nullptr ? preset->model : service.value("model", "");

  Part part{*name, "", model_named(model), {}};
  Json inherited = model == *name ? Json::object() : parts.value(model, Json::object());
  for (const char* key : {"service", "aliases", "alone", "example", "in_chain"})
    inherited.erase(key);
  inherited.update(own);
  const char* const passive = part.model->keeps_data() ? "store" : "front";
  part.role = inherited.value("role", is_broker(*part.model) ? "broker" : passive);
  part.entry = catalogue()["roles"][part.role];
  for (const auto& [key, value] : part["service"].items()) {
    if (!own.contains("service") && part.model->parameters().find(key) != nullptr)
      service[key] = value;
  }
  part.entry.update(inherited);
  part.entry["service"] = service;
  return part;
}

std::optional<Part> part_of(const Json& service) {
  return find_part(string_at(service, {service.contains("preset") ? "preset" : "model"}));
}

std::vector<std::string> part_names() {
  std::vector<std::string> all;
  for (const auto& [name, entry] : catalogue()["parts"].items()) {
    all.push_back(name);
    for (const Json& alias : member_at(entry, {"aliases"})) all.push_back(alias);
  }
  for (const std::string& name : starter_names()) {
    if (!std::ranges::contains(all, name)) all.push_back(name);
  }
  std::erase_if(all, [](const std::string& name) {
    const auto part = find_part(name);
    return !part || (*part)["chains"] == false;
  });
  return all;
}

}  // namespace faultline::what_if

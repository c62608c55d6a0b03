#include "sim/scenario/presets/real_names.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/plain_text.hpp"
#include "sim/core/same_word.hpp"
#include "sim/core/units.hpp"
#include "sim/scenario/json/document.hpp"
#include "sim/scenario/json/strict.hpp"
#include "sim/scenario/settings/axis.hpp"

namespace faultline {

extern const std::string_view name_table;

namespace {

const Json& names_in(const char* section) {
  static const Json all = parse_strict(name_table);
  return all.at(section);
}

/// A key lists its spellings, as in "on|true".
Json::const_iterator find_spelled(const Json& table, const std::string& word) {
  for (auto entry = table.begin(); entry != table.end(); ++entry) {
    for (const std::string_view each : split_at(entry.key(), '|')) {
      if (same_word(word, each)) return entry;
    }
  }
  return table.end();
}

std::string first_spelling(const std::string& key) { return key.substr(0, key.find('|')); }

bool is_spelled(const Json& spellings, const Json& value) {
  return lists_value({{shown_value(spellings), true}}, shown_value(value));
}

}  // namespace

std::optional<OtherStore> find_other_store(const std::string& name) {
  const auto store = find_spelled(names_in("stores"), name);
  if (store == names_in("stores").end()) return std::nullopt;
  const std::string title = first_spelling(store.key());
  const std::string own = store->value("is", "");
  const std::string note = store->value("note", "");
  return OtherStore{own, own.empty() ? fmt::format("{} has no preset: {} (the nearest is {})",
                                                   title, note, store->value("nearest", ""))
                                     : fmt::format("{} runs as {}: {}.", title, own, note)};
}

const Preset* preset_of_service(const Json& service) {
  if (!service.contains("preset")) return nullptr;
  const std::string name = shown_value(service["preset"]);
  if (const auto meant = word_meant(name, preset_names())) return find_preset(*meant);
  return find_preset(find_other_store(name).value_or(OtherStore()).alias_of);
}

Json real_names_of(const Json& service) {
  if (!service.is_object()) return Json::object();
  const Preset* const preset = preset_of_service(service);
  const Json& by_model = names_in("settings");
  const std::string model =
      preset != nullptr ? preset->model : shown_value(service.value("model", Json()));
  Json names = Json::object();
  for (const auto& [models, own] : by_model.items()) {
    if (("|" + models + "|").contains("|" + model + "|")) names.update(own);
  }
  if (service.contains("shards")) names.update(by_model.at("sharded"));
  if (preset != nullptr) names.update(preset->real_names);
  return names;
}

bool lists_value(const Json& entry, const std::string& value) {
  return entry.is_object() && find_spelled(entry, value) != entry.end();
}

Json translate_setting(const std::string& name, const Json& entry, const Json& value) {
  if (entry.is_string()) {
    throw BadValue(
        fmt::format(R"("{}" has no exact equivalent (write {}))", name, shown_value(entry)));
  }
  const std::string text = shown_value(value);
  auto meaning = find_spelled(entry, text);
  // A key such as "*/s" takes a value with that unit, and "*" then stands for the number.
  const std::size_t unit = std::min(text.find_first_not_of("0123456789"), text.size());
  if (const std::string key = "*" + text.substr(unit);
      unit > 0 && key != "*" && entry.contains(key))
    return translate_setting(name, {{"*", entry[key]}}, json_or_text(text.substr(0, unit)));
  if (meaning == entry.end()) meaning = entry.find("*");
  if (meaning == entry.end()) {
    std::vector<std::string> known;
    for (const auto& [key, each] : entry.items()) {
      if (each.is_object()) known.push_back(first_spelling(key));
    }
    throw BadValue(fmt::format("{}={} has no equivalent (choose from {})", name, text,
                               fmt::join(known, ", ")));
  }
  if (meaning->is_string())
    throw BadValue(fmt::format("{}={} {}", name, text, shown_value(*meaning)));
  Json settings = *meaning;
  const Json& size_units = names_in("size_units");
  for (Json& each : settings) {
    const std::string pattern = shown_value(each);
    if (pattern == "*+1") {
      each = value.is_number() && value >= 0
                 ? json_or_text(fmt::format("{}", value.get<double>() + 1))
                 : value;
    } else if (pattern == "*B" && unit > 0 && size_units.contains(text.substr(unit))) {
      each = text.substr(0, unit) + shown_value(size_units.at(text.substr(unit)));
    } else if (pattern.starts_with('*')) {
      each = pattern.size() > 1 && value.is_number() ? Json(text + pattern.substr(1)) : value;
    }
  }
  return settings;
}

std::string why_no_effect(const std::string& name, const Json& settings) {
  for (const Json& rule : names_in("no_effect")) {
    if (!is_spelled(rule.at("setting"), name) ||
        (rule.contains("value") && !is_spelled(rule.at("value"), settings.at(name))))
      continue;
    bool lacks_switch = rule.contains("without");
    for (const auto& [other, value] : settings.items()) {
      if (lacks_switch && is_spelled(rule.at("without"), other)) lacks_switch = false;
      if (rule.contains("with") && is_spelled(rule.at("with"), other) &&
          is_spelled(rule.at("at"), value))
        return fmt::format("with {}={}", other, shown_value(value));
    }
    if (lacks_switch)
      return fmt::format("without {}=yes", first_spelling(shown_value(rule.at("without"))));
  }
  return "";
}

std::string why_not_modelled(const Preset& preset, const std::string& setting) {
  // A plain word is no setting, and the names in quotes are faultline's own.
  if (setting.find_first_of("_-ABCDEFGHIJKLMNOPQRSTUVWXYZ", 1) == std::string::npos) return "";
  for (const std::string& sentence : preset.not_modelled) {
    for (std::string_view word : split_at(sentence, ' ')) {
      if (word.starts_with('(')) word.remove_prefix(1);
      word = word.substr(0, word.find_last_not_of(".,;:)") + 1);
      if (word == setting)
        return fmt::format("{} of {} is not modelled. {}", setting, preset.name, sentence);
    }
  }
  return "";
}

bool replicates_per_region(const Json& scenario, const Json& service) {
  const Preset* const preset = preset_of_service(service);
  const Json::json_pointer regions("/topology/regions");
  return preset != nullptr && service.value("sloppy", Json()) != true &&
         scenario.contains(regions) && scenario.at(regions).size() > 1 &&
         std::ranges::any_of(preset->defaults, [](const PresetDefault& each) {
           return each.value.contains("per_region");
         });
}

Json assignments_for(const Json& scenario, const std::string& pointer, const Json& value) {
  const auto steps = steps_of(pointer).value_or(std::vector<std::string>());
  if (steps.size() != 3 || steps[0] != "services" || !scenario.contains("services") ||
      !scenario["services"].contains(steps[1]))
    return {{pointer, value}};
  const Json names = real_names_of(scenario["services"][steps[1]]);
  const auto entry = find_spelled(names, steps[2]);
  if (entry == names.end()) return {{pointer, value}};
  Json settings = translate_setting(entry.key(), *entry, value);
  if (settings.contains("replicas") && value.is_number() &&
      replicates_per_region(scenario, scenario["services"][steps[1]]))
    settings["replicas"] = {{"per_region", value}};
  Json assignments = Json::object();
  for (const auto& [key, each] : settings.items())
    assignments[pointer_to(pointer_to("/services", steps[1]), key)] = each;
  return assignments;
}

std::string written_settings(const Json& settings) {
  if (settings.empty()) return "nothing, as it is the default";
  std::vector<std::string> keys;
  for (const auto& [key, value] : settings.items())
    keys.push_back(fmt::format("\"{}\": {}", key, value.dump()));
  return fmt::format("{}", fmt::join(keys, ", "));
}

}  // namespace faultline

#include "sim/scenario/reader/read_preset.hpp"

#include <algorithm>
#include <span>

#include <fmt/format.h>

#include "sim/scenario/reader/spelling.hpp"

namespace faultline {
namespace {

Json current_value(const ServiceSettings& service, const std::string& key) {
  return to_json(service.parameter(key));
}

bool conditions_hold(const PresetDefault& entry, const ServiceSettings& service) {
  const auto conditions = entry.when.items();
  return std::all_of(conditions.begin(), conditions.end(), [&](const auto& condition) {
    const std::string& key = condition.key();
    return standard_value(key, current_value(service, key)) ==
           standard_value(key, condition.value());
  });
}

/// `wanted` for each region of the service, capped by its nodes there and, in sum, by `max_total`.
Json count_per_region(const Reading& reading, const ServiceSettings& service, std::size_t wanted,
                      std::size_t max_total) {
  const auto& topology = reading.scenario.topology;
  std::vector<std::size_t> nodes(topology.regions.size(), 0);
  for (const HostId host : std::span(service.hosts).first(service.nodes_each())) {
    ++nodes[topology.hosts[index_of(host)].region];
  }
  Json counts = Json::object();
  std::size_t total = 0;
  for (std::size_t count = 1; count <= wanted; ++count) {
    for (std::size_t region = 0; region < nodes.size() && total < max_total; ++region) {
      if (nodes[region] < count) continue;
      counts[topology.regions[region]] = count;
      ++total;
    }
  }
  return counts;
}

double seconds_in(const Json& duration) {
  return seconds(parse_duration(duration.get<std::string>()));
}

/// The default, scaled by as much as the scenario changes the first timer that it scales with.
Json scaled_default(const Preset& preset, const PresetDefault& entry,
                    const ServiceSettings& service, const Json& given) {
  for (const std::string& timer : entry.scales_with) {
    if (!has_key(given, timer)) continue;
    for (const PresetDefault& other : preset.defaults) {
      if (other.parameter != timer) continue;
      const double factor = seconds_in(current_value(service, timer)) / seconds_in(other.value);
      return print_duration(from_seconds(seconds_in(entry.value) * factor));
    }
  }
  return entry.value;
}

}  // namespace

const Preset* read_preset(Reading& reading, const Located& at) {
  const std::string pointer = pointer_to(at.pointer, "preset");
  const auto name = reading.text({&at.value->at("preset"), pointer});
  if (!name) return nullptr;
  const Preset* preset = find_preset(*name);
  if (preset == nullptr) {
    reading.note_spelling(pointer, *name, preset_names());
    const bool is_model = std::any_of(reading.catalog.begin(), reading.catalog.end(),
                                      [&](const Model* model) { return model->name() == *name; });
    reading.problem(pointer,
                    fmt::format("unknown preset \"{}\" ({})", *name,
                                is_model ? fmt::format("it is a model: \"model\": \"{}\"", *name)
                                         : reading.hint(*name, preset_names())));
    return nullptr;
  }
  const auto model = at.value->find("model");
  if (model != at.value->end() && *model != preset->model) {
    if (model->is_string()) {
      reading.note_spelling(pointer_to(at.pointer, "model"), model->get<std::string>(),
                            {&preset->model, 1});
    }
    reading.problem(pointer_to(at.pointer, "model"),
                    fmt::format(R"(the preset "{}" uses the model "{}", not {} (remove "model" )"
                                R"(or "preset"))",
                                preset->name, preset->model, describe(*model)));
    return nullptr;
  }
  return preset;
}

void apply_preset(Reading& reading, const Preset& preset, ServiceSettings& service,
                  const Located& at) {
  const ParameterList& list = service.model->parameters();
  service.notes.push_back(
      fmt::format("preset {0}: `faultline models {0}` lists what is not modelled", preset.name));
  for (const PresetDefault& entry : preset.defaults) {
    if (has_key(*at.value, entry.parameter) || !conditions_hold(entry, service)) continue;
    const ParameterInfo& info = *list.find(entry.parameter);
    Json value = scaled_default(preset, entry, service, *at.value);
    if (value.contains("per_region")) {
      if (service.hosts.empty()) continue;  // the placement is invalid, which has been reported
      const double max_total = info.maximum.value_or(static_cast<double>(service.hosts.size()));
      value = count_per_region(reading, service, value.at("per_region").get<std::size_t>(),
                               static_cast<std::size_t>(max_total));
    }
    reading.assign(list, service.parameters.get(), info,
                   {&value, pointer_to(at.pointer, entry.parameter)});
  }
}

}  // namespace faultline

#include "sim/scenario/presets/read_preset.hpp"

#include <algorithm>
#include <cmath>
#include <span>

#include <fmt/format.h>

#include "sim/core/lists.hpp"
#include "sim/scenario/presets/note_tags.hpp"
#include "sim/scenario/presets/preset_wording.hpp"
#include "sim/scenario/presets/real_names.hpp"
#include "sim/scenario/prices/pricing.hpp"
#include "sim/scenario/schema/parameter_roles.hpp"

namespace faultline {
namespace {

Json current_value(const ServiceSettings& service, const std::string& key) {
  return to_json(service.parameter(key));
}

/// `wanted` for each region of the service, capped by its nodes there and, in sum, by `max_total`.
Json count_per_region(const Reading& reading, const ServiceSettings& service, std::size_t wanted,
                      std::size_t max_total) {
  const auto& topology = reading.scenario.topology;
  std::vector<std::size_t> nodes(topology.regions.size(), 0);
  for (const HostId host : std::span(service.hosts).first(service.nodes_each() - service.spare)) {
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
    if (!given.contains(timer)) continue;
    for (const PresetDefault& other : preset.defaults) {
      if (other.parameter != timer) continue;
      const double own = seconds_in(entry.value);
      const double usual = seconds_in(other.value);
      const double set = seconds_in(current_value(service, timer));
      if (entry.is_maximum && set > usual) return entry.value;
      return print_duration(
          from_seconds(entry.keeps_offset ? set + (own - usual) : own * (set / usual)));
    }
  }
  return entry.value;
}

/// The default of apply_work where the scenario sets write_work. A slow write costs a replica the
/// same share of the leader's time as the preset's own write, up to all of it.
Json apply_work_for(const Reading& reading, const Json& write_work, const Preset& preset,
                    const PresetDefault& entry) {
  auto usual = std::ranges::find(preset.defaults, "write_work", &PresetDefault::parameter);
  if (usual == preset.defaults.end())
    usual = std::ranges::find(preset.defaults, "work", &PresetDefault::parameter);
  if (usual == preset.defaults.end() || !write_work.is_string()) return entry.value;
  const double own = seconds_in(entry.value);
  const double share = std::min(1.0, own / seconds_in(usual->value));
  const double mean =
      Distribution::parse(write_work.get<std::string>(), Unit::duration, reading.folder).mean();
  if (!std::isfinite(mean)) return entry.value;
  return print_duration(from_seconds(std::max(own, share * mean)));
}

/// Null unless the default depends on the memory of the service's instance type.
Json default_by_memory(const Reading& reading, const PresetDefault& entry,
                       const ServiceSettings& service) {
  if (entry.by_memory.is_null() || service.hosts.empty()) return nullptr;
  const auto& host = reading.scenario.topology.hosts[index_of(service.hosts.front())];
  const auto& types = reading.pricing->list.instance_types;
  const auto type = types.find(host.settings.instance_type);
  if (type == types.end() ||
      type->second.managed != entry.by_memory.at("managed").get<std::string>()) {
    return nullptr;
  }
  const double count =
      std::min(type->second.memory.value_or(0) / entry.by_memory.at("bytes_each").get<double>(),
               entry.by_memory.at("max").get<double>());
  return count < 1 ? Json() : Json(static_cast<std::int64_t>(count));
}

/// This includes values that the scenario repeats, as the scenario of a stored result does.
void note_assumptions(const Preset& preset, ServiceSettings& service) {
  for (const PresetDefault& entry : preset.defaults) {
    if (current_value(service, entry.parameter) != entry.value) continue;
    if (!entry.silence_assumes.empty() && service.nodes_each() > 1) {
      service.failover_assumptions.push_back(entry.silence_assumes);
      service.silence_assumption = entry.silence_assumes;
    }
  }
  for (const auto& [setting, text] : preset_assumptions(service))
    service.notes.push_back(fmt::format("{} ({})", text, setting));
}

}  // namespace

bool conditions_hold(const Json& when, const ServiceSettings& service) {
  const auto conditions = when.items();
  return std::all_of(conditions.begin(), conditions.end(), [&](const auto& condition) {
    const std::string& key = condition.key();
    if (key == "nodes") return condition.value() == service.members_each();
    return current_value(service, key) == condition.value();
  });
}

const Preset* read_preset(Reading& reading, const Located& at) {
  const std::string pointer = pointer_to(at.pointer, "preset");
  const auto name = reading.text({&at.value->at("preset"), pointer});
  if (!name) return nullptr;
  const Preset* preset = find_preset(*name);
  if (const auto other = preset == nullptr ? find_other_store(*name) : std::nullopt) {
    if (!other->alias_of.empty()) {
      reading.respellings.push_back({pointer, other->alias_of, false});
      if (find_preset(other->alias_of) == nullptr)
        reading.respellings.push_back({pointer, "model", true});
    }
    reading.problem(pointer, other->message);
    return nullptr;
  }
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
  const Preset* global = preset->across_regions.get();
  if (global != nullptr && model != at.value->end() && *model == global->model) return global;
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

const Preset& preset_as_placed(Reading& reading, const Preset& preset, ServiceSettings& service,
                               const Located& at) {
  if (service.hosts.empty()) return preset;
  const auto region_of = [&](HostId host) {
    return reading.scenario.topology.hosts[index_of(host)].region;
  };
  const auto hosts = std::span(service.hosts).first(service.nodes_each());
  if (std::ranges::all_of(hosts, [&](HostId h) { return region_of(h) == region_of(hosts[0]); })) {
    const std::vector<std::string>& regions = reading.scenario.topology.regions;
    if (!preset.one_region.empty() && regions.size() > 1 && !at.value->contains("on")) {
      service.notes.push_back(fmt::format("it is in {}, also for callers in other regions: {}",
                                          regions[region_of(hosts[0])], preset.one_region));
    }
    return preset;
  }
  if (!preset.one_region.empty()) reading.problem(pointer_to(at.pointer, "on"), preset.one_region);
  if (preset.across_regions == nullptr || at.value->contains("model")) return preset;
  const Preset& global = *preset.across_regions;
  const auto model = std::ranges::find(reading.catalog, global.model, &Model::name);
  if (model == reading.catalog.end()) return preset;
  const std::string faults = reading.document.root().value("faults", Json()).dump();
  for (const char* role : {"leader", "follower", "primary", "primaries", "replica", "master",
                           "secondary", "secondaries", "standby"}) {
    if (!faults.contains(fmt::format("\"{}/{}", service.name, role))) continue;
    service.notes.push_back(
        fmt::format("the fault of {}/{} keeps the model {} across regions, unlike the real system "
                    "(name a node for {})",
                    service.name, role, preset.model, global.model));
    return preset;
  }
  for (const auto& [key, value] : at.value->items()) {
    if (service.model->parameters().find(key) == nullptr) continue;
    const ParameterInfo* own = (*model)->parameters().find(key);
    const bool is_global_read = value == "leader" || value == "any";
    if (own != nullptr && (key != "read_from" || is_global_read)) continue;
    service.notes.push_back(fmt::format(
        R"("{}" keeps the model {} across regions, unlike the real system (remove it for {}))", key,
        preset.model, global.model));
    return preset;
  }
  service.notes.push_back(global.summary);
  return global;
}

void apply_preset(Reading& reading, const Preset& preset, ServiceSettings& service,
                  const Located& at) {
  const ParameterList& list = service.model->parameters();
  service.notes.push_back(fmt::format("{0}{1}: `faultline models {1}` lists what is not modelled",
                                      preset_note_tag, preset.name));
  for (const PresetDefault& entry : preset.defaults) {
    if (at.value->contains(entry.parameter) || !conditions_hold(entry.when, service)) continue;
    const auto is_set = [&](const std::string& key) { return at.value->contains(key); };
    if (std::ranges::any_of(entry.unless, is_set)) continue;
    const ParameterInfo& info = *list.find(entry.parameter);
    Json value = scaled_default(preset, entry, service, *at.value);
    if (entry.parameter == "apply_work" && at.value->contains("write_work"))
      value = apply_work_for(reading, current_value(service, "write_work"), preset, entry);
    if (Json sized = default_by_memory(reading, entry, service); !sized.is_null()) {
      value = std::move(sized);
    }
    if (value.contains("per_region")) {
      if (service.hosts.empty()) continue;  // the placement is invalid, which has been reported
      const double max_total = info.maximum.value_or(static_cast<double>(service.hosts.size()));
      value = count_per_region(reading, service, value.at("per_region").get<std::size_t>(),
                               static_cast<std::size_t>(max_total));
    }
    reading.assign(list, service.parameters.get(), info,
                   {&value, pointer_to(at.pointer, entry.parameter)});
  }
  note_assumptions(preset, service);
  if (preset.driver && service.copies == 1 && !service.is_cluster())
    service.library = &*preset.driver;
}

void answer_real_names(Reading& reading, const Preset& preset, const ParameterList& own,
                       const Located& at, ObjectReader& object) {
  for (const auto& [name, value] : at.value->items()) {
    const std::string why = why_not_modelled(preset, name);
    if (why.empty() || own.find(name) != nullptr || preset.real_names.contains(name)) continue;
    object.take(name);
    reading.problem_at_key(object.pointer(), name, why);
  }
  for (const auto& [name, ours] : preset.real_names.items()) {
    const auto given = object.take(name);
    if (!given) continue;
    try {
      const Json settings = translate_setting(name, ours, *given->value);
      if (settings.contains(name)) continue;
      reading.problem_at_key(object.pointer(), name,
                             fmt::format(R"("{}" has another name in a file (write {}))", name,
                                         written_settings(settings)));
    } catch (const BadValue& error) {
      reading.problem_at_key(object.pointer(), name, error.what());
    }
  }
}

void note_clients(Scenario& scenario) {
  const auto note = [&](std::uint32_t called, bool is_driver, bool is_application) {
    ServiceSettings& service = scenario.services[called];
    if (!is_driver && service.library != nullptr && service.nodes_each() > 1) {
      service.client_assumption =
          fmt::format(R"({} (set "client": "driver" for {}))",
                      service.part_of.empty() ? "a well-tuned client"
                                              : "clients that avoid a router only after a timeout",
                      is_application ? service.drivers->front().name : service.library->name);
      add_once(service.failover_assumptions, service.client_assumption);
    }
  };
  for (std::size_t workload = 0; workload < scenario.workloads.size(); ++workload) {
    const ClientChoice& client = scenario.workloads[workload].client;
    ServiceSettings& target = scenario.services[target_of(scenario, workload)];
    if (client == ClientMode::driver && client.drivers.empty() && target.library == nullptr)
      add_once(target.notes, R"(it has no "driver" of its own, so its clients use the default)");
    if (client != ClientMode::naive)
      note(target_of(scenario, workload), client == ClientMode::driver, false);
  }
  for (const ServiceSettings& caller : scenario.services) {
    const Json client = to_json(value_in_role(caller, ParameterInfo::Role::client_mode));
    if (client != "driver" && client != "failover") continue;
    for (const std::uint32_t called : caller.upstreams)
      note(called, client == "driver", caller.model->has_endpoints());
  }
}

}  // namespace faultline

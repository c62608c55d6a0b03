#include "sim/experiment/stores/named_stores.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/same_word.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/model/scripted_model.hpp"
#include "sim/scenario/presets/presets.hpp"
#include "sim/scenario/schema/parameter_roles.hpp"
#include "sim/scenario/topology/tails.hpp"

namespace faultline {
namespace {

bool is_store(const Model& model) {
  const auto defaults = model.make_parameters();
  return has_replicas(model, defaults.get()) &&
         (model.serves(defaults.get(), OperationKind::put) ||
          script_serves(model, OperationKind::add) ||
          model.serves(defaults.get(), OperationKind::transaction));
}

std::vector<std::string> names_where(bool (*wanted)(const Model&), const Registry& registry) {
  std::vector<std::string> models;
  for (const Model* model : registry.models()) {
    if (wanted(*model)) models.emplace_back(model->name());
  }
  std::vector<std::string> names;
  for (const Preset& preset : presets()) {
    if (std::ranges::contains(models, preset.model)) names.push_back(preset.name);
  }
  names.insert(names.end(), models.begin(), models.end());
  return names;
}

std::string spelled_as(const std::string& word, const std::vector<std::string>& names,
                       const char* problem) {
  const auto found =
      std::ranges::find_if(names, [&](const auto& name) { return same_word(word, name); });
  if (found == names.end())
    refuse(word, fmt::format("{} (choose from {})", problem, fmt::join(names, ", ")));
  return *found;
}

/// Three, or as many in each region as the preset has replicas there.
std::size_t usual_nodes(const Preset* preset, std::size_t regions) {
  for (std::size_t i = 0; preset != nullptr && i < preset->defaults.size(); ++i) {
    const Json& value = preset->defaults[i].value;
    if (value.contains("per_region")) return regions * value["per_region"].get<std::size_t>();
  }
  return std::max<std::size_t>(regions, preset != nullptr && preset->nodes > 0 ? preset->nodes : 3);
}

}  // namespace

Json configurations_of(const std::string& name, const ClusterShape& shape,
                       const Registry& registry) {
  const Preset* const preset = find_preset(name);
  Json found = variants_of(name, shape).empty() ? Json::object() : preset->cap_variants;
  const ParameterList& parameters =
      (*std::ranges::find(registry.models(), preset != nullptr ? preset->model : name,
                          &Model::name))
          ->parameters();
  const auto* const on_partition = find_role(parameters, ParameterInfo::Role::on_partition);
  const auto* const otherwise = find_role(parameters, ParameterInfo::Role::otherwise);
  if (preset == nullptr && on_partition != nullptr && otherwise != nullptr) {
    found["cp"] = {{on_partition->name, "consistency"}, {otherwise->name, "consistency"}};
    found["ap"] = {{on_partition->name, "availability"}, {otherwise->name, "latency"}};
  }
  const auto* const reads = find_role(parameters, ParameterInfo::Role::read_quorum);
  const auto* const writes = find_role(parameters, ParameterInfo::Role::write_quorum);
  if (reads != nullptr && writes != nullptr) {
    for (const auto& level : reads->choices)
      found.emplace(level.name, Json{{reads->name, level.name}, {writes->name, level.name}});
  }
  return found;
}

Json direct_clients(const std::string& target, const Model& model, const void* parameters,
                    bool spans_regions) {
  if (is_broker(model)) return {{"target", target}, {"produce", Json::object()}};
  Json clients = {{"target", target}, {"timeout", spans_regions ? "2s" : "1s"}};
  if (!model.serves(parameters, OperationKind::put)) {
    clients["mix"] = model.serves(parameters, OperationKind::add) ? Json{{"get", 1}, {"add", 1}}
                                                                  : Json{{"transaction", 1}};
  }
  if (script_serves(model, OperationKind::compare_and_set))
    clients["mix"] = {{"get", 2}, {"put", 1}, {"read_modify_write", 1}};
  if (script_serves(model, OperationKind::remove)) clients["mix"]["remove"] = 1;
  return clients;
}

std::vector<std::string> store_names(const Registry& registry) {
  return names_where(is_store, registry);
}

std::vector<std::string> variants_of(const std::string& name, const ClusterShape& shape) {
  std::vector<std::string> names;
  for (const Preset& preset : presets()) {
    const bool is_another_system = preset.across_regions && shape.regions.size() > 1;
    if (!same_word(name, preset.name) || is_another_system) continue;
    for (const auto& [variant, settings] : preset.cap_variants.items())
      names.push_back(preset.name + ":" + variant);
  }
  return names;
}

Json named_store(const std::string& name, const ClusterShape& shape, const Registry& registry) {
  const std::size_t colon = name.find(':');
  const auto is_tested = [](const Model& model) { return is_store(model) || is_broker(model); };
  std::string title = spelled_as(name.substr(0, colon), names_where(is_tested, registry),
                                 "is no scenario file, and no store or broker that cap knows");
  const Preset* const preset = find_preset(title);
  Json db = {{preset != nullptr ? "preset" : "model", title}};
  if (colon != std::string::npos) {
    const Json configurations = configurations_of(title, shape, registry);
    std::vector<std::string> known{title};
    for (const auto& each : configurations.items()) known.push_back(title + ":" + each.key());
    const bool has_levels =
        preset != nullptr &&
        std::ranges::contains(preset->defaults, "deadlock_timeout", &PresetDefault::parameter);
    title = spelled_as(
        name, known,
        has_levels
            ? "is neither read_committed, repeatable_read, serializable nor a known configuration"
            : "is no known configuration");
    db.update(configurations.at(title.substr(title.find(':') + 1)));
  }
  Json topology = {{"between_zones", {{"latency", tails::between_zones}}}};
  for (const std::string& region : shape.regions) topology["regions"][region] = {{"zones", 3}};
  if (preset != nullptr && !preset->one_region.empty() && shape.regions.size() > 1)
    refuse(name, preset->one_region);
  if (shape.nodes || !shape.regions.empty() || (preset != nullptr && preset->nodes > 0)) {
    const bool is_cluster = preset != nullptr && preset->sharding.shards > 0;
    db[is_cluster ? "hosts" : "nodes"] =
        shape.nodes.value_or(usual_nodes(preset, shape.regions.size()));
  }
  const Model& model = **std::ranges::find(
      registry.models(), preset != nullptr ? preset->model : db.value("model", ""), &Model::name);
  Json clients =
      direct_clients("db", model, model.make_parameters().get(), shape.regions.size() > 1);
  if (preset != nullptr && preset->driver) clients["client"] = "driver";
  return {{"name", title},
          {"topology", topology},
          {"services", {{"db", db}}},
          {"workloads", {{"clients", clients}}}};
}

}  // namespace faultline

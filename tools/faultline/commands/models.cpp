#include "tools/faultline/commands/models.hpp"

#include <algorithm>
#include <limits>

#include <fmt/format.h>

#include "models/catalog.hpp"
#include "sim/components/naming/resolver.hpp"
#include "sim/components/rpc/health.hpp"
#include "sim/components/rpc/settings.hpp"
#include "sim/components/storage/settings.hpp"
#include "sim/components/transactions/partitioning.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/core/text.hpp"
#include "sim/experiment/jobs/command.hpp"
#include "sim/experiment/jobs/jobs.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/scenario/workload/workload.hpp"

#include "tools/faultline/commands/presets.hpp"
#include "tools/faultline/commands/starters.hpp"
#include "tools/faultline/terminal/layout.hpp"
#include "tools/faultline/what_if/names.hpp"

namespace faultline {
namespace {

std::string parameter_type(const ParameterInfo& info) {
  std::string unit(info.unit == Unit::none ? "number" : name_of(info.unit));
  switch (info.kind) {
    case ParameterKind::boolean:
      return "boolean";
    case ParameterKind::choice:
      return "choice";
    case ParameterKind::text:
      return info.list ? "string or list" : "string";
    case ParameterKind::distribution:
      return unit + " or distribution";
    case ParameterKind::objects:
      return fmt::format("{} of {}s", info.objects->add_list ? "named lists" : "list",
                         info.objects->name);
    case ParameterKind::integer:
      return fmt::format("integer{}{}", info.by_region ? " (total or by region)" : "",
                         info.choices.empty() ? "" : " or keyword");
    default:
      return unit;
  }
}

std::string parameter_default(const ParameterValue& value) {
  if (const auto* text = std::get_if<std::string>(&value); text != nullptr && !text->empty()) {
    return "default " + *text;
  }
  if (const auto* flag = std::get_if<bool>(&value)) return fmt::format("default {}", *flag);
  if (const auto* whole = std::get_if<std::int64_t>(&value)) {
    return fmt::format("default {}", *whole);
  }
  if (const auto* real = std::get_if<double>(&value)) return fmt::format("default {}", *real);
  return "optional";
}

/// " (1 to 64)". Leaves out what the type implies, such as the limits of an integer.
std::string parameter_range(const ParameterInfo& info) {
  constexpr double integer_limit = std::numeric_limits<std::int32_t>::max();
  const bool integer = info.kind == ParameterKind::integer;
  const auto stated = [&](const std::optional<double>& bound) {
    return bound && !(integer && std::abs(*bound) >= integer_limit);
  };
  const auto shown = [&](double bound) { return print_quantity(bound, info.unit); };
  const bool has_min = stated(info.minimum);
  if (stated(info.maximum)) {
    if (!has_min) return fmt::format(" (at most {})", shown(*info.maximum));
    return fmt::format(
        info.above_minimum ? fmt::runtime(" (above {}, at most {})") : fmt::runtime(" ({} to {})"),
        shown(*info.minimum), shown(*info.maximum));
  }
  if (!has_min || (*info.minimum == 0 && !info.above_minimum)) return "";
  return fmt::format(" ({} {})", info.above_minimum ? "above" : "at least", shown(*info.minimum));
}

std::string parameter_entry(const ParameterInfo& info) {
  std::string text = layout::wrap(
      fmt::format("  {}  ", info.name),
      fmt::format("{}, {}{}{}", parameter_type(info), parameter_default(info.default_value),
                  parameter_range(info), info.live ? "; live" : ""),
      6);
  text.replace(2, info.name.size(), terminal::tinted(info.name, terminal::Tone::strong));
  text += layout::wrap("      ", info.sentence, 6);
  if (!info.alias.empty()) text += layout::wrap("      ", "(also as " + info.alias + ")", 6);
  for (const auto& choice : info.choices) {
    text += layout::wrap("      - ", choice.name + ": " + choice.sentence, 8);
  }
  return text;
}

/// Returns the ten parameters that most questions are about, if a store has many.
std::vector<std::string> main_parameters(const Model& model) {
  std::vector<std::string> ranked{"on_partition",   "else",
                                  "replicas",       "read_quorum",
                                  "write_quorum",   "sloppy",
                                  "hinted_handoff", "read_repair",
                                  "replication",    "replication_factor",
                                  "acks",           "read_from",
                                  "reads",          "sessions",
                                  "failover",       "election_timeout_min",
                                  "durability",     "work"};
  std::vector<std::string> all = model.parameters().names();
  if (!model.keeps_data() || all.size() <= 20) return {};
  std::erase_if(ranked, [&](const std::string& name) { return std::erase(all, name) == 0; });
  ranked.insert(ranked.end(), all.begin(), all.end());
  ranked.resize(10);
  return ranked;
}

/// Prints `first`, the model's other parameters, then those from each table that models share.
void print_parameters(const ParameterList& parameters, const std::vector<std::string>& first = {}) {
  if (!first.empty()) fmt::print("{}", layout::heading("Main parameters"));
  for (const std::string& name : first) fmt::print("{}", parameter_entry(*parameters.find(name)));
  struct Group {
    const char* title;
    const ParameterList* shared;
    std::string entries{};
  };
  // A table that is part of another comes after it: the last match wins.
  Group groups[] = {{"Parameters", nullptr},
                    {"Partitioning", &partitioning_parameters()},
                    {"Health checks", &health_parameters()},
                    {"Name resolution", &resolver_parameters()},
                    {"Calls to upstream services", &call_parameters()},
                    {"Retries", &retry_parameters()},
                    {"Connections", &connection_parameters()},
                    {"Storage engine", &storage_parameters()}};
  for (const ParameterInfo& info : parameters.info()) {
    if (std::ranges::contains(first, info.name)) continue;
    // Models include shared tables under prefixes, so a parameter is known by its description.
    const auto group = std::find_if(std::rbegin(groups), std::rend(groups), [&](const Group& each) {
      return each.shared == nullptr ||
             std::ranges::contains(each.shared->info(), info.sentence, &ParameterInfo::sentence);
    });
    group->entries += parameter_entry(info);
  }
  for (const Group& group : groups) {
    if (!group.entries.empty()) fmt::print("{}{}", layout::heading(group.title), group.entries);
  }
}

void print_starter(const Model& model) {
  fmt::print("{}{}",
             layout::heading(fmt::format("Example (faultline init {}{} writes it)", model.name(),
                                         plugin_options())),
             readable_json(starter_of(model)));
}

void print_model(const Model& model) {
  fmt::print("{}", layout::sentence(fmt::format("{}: {}", model.name(), model.summary())));
  print_parameters(model.parameters(), main_parameters(model));
  for (const ParameterInfo& info : model.parameters().info()) {
    if (!info.objects) continue;
    fmt::print("{}", layout::heading("Keys of a " + info.objects->name));
    for (const ParameterInfo& key : info.objects->table().info()) {
      fmt::print("{}", parameter_entry(key));
    }
  }
  print_starter(model);
}

void print_workload_type(const WorkloadType& type) {
  fmt::print(
      "{}", layout::sentence(fmt::format("{} (a key of a workload): {}", type.name, type.summary)));
  print_parameters(type.parameters);
  for (const Model* model : catalog()) {
    const Json starter = starter_of(*model);
    for (const Json& workload : starter["workloads"]) {
      if (workload.contains(type.name)) return print_starter(*model);
    }
  }
}

void print_catalog() {
  const auto item = [](std::string_view name, std::string_view summary) {
    constexpr std::size_t column = 21;
    fmt::print("{}", layout::definition(std::string(name), std::string(summary), column));
  };
  fmt::print("faultline models NAME{} describes one of these in full.\n", plugin_options());
  fmt::print("{}", layout::heading(R"(Models, as in {"model": "raft"})"));
  for (const Model* model : catalog()) item(model->name(), model->summary());
  fmt::print("{}", layout::heading(R"(Presets of real systems, as in {"preset": "etcd"})"));
  for (const Preset& preset : presets()) item(preset.name, preset.summary);
  fmt::print("{}", layout::heading("Workload types, each a key of a workload"));
  for (const WorkloadType* type : registry().workloads()) item(type->name, type->summary);
}

}  // namespace

std::vector<std::string> documented_names() {
  std::vector<std::string> names = preset_names();
  for (const Model* model : catalog()) names.emplace_back(model->name());
  for (const WorkloadType* type : registry().workloads()) names.emplace_back(type->name);
  return names;
}

int models_command(const std::string& word) {
  const auto is_documented = [](const std::string& each) {
    return std::ranges::contains(documented_names(), each);
  };
  std::string name = is_documented(word) ? word : what_if::store_meant(word);
  if (const auto part = what_if::find_part(name); part && !is_documented(name))
    name = (*part)["service"].value("preset", std::string(part->model->name()));
  const auto model = std::ranges::find(catalog(), name, &Model::name);
  const auto type = std::ranges::find(registry().workloads(), name, &WorkloadType::name);
  if (name.empty()) {
    print_catalog();
  } else if (model != catalog().end()) {
    print_model(**model);
  } else if (const Preset* preset = find_preset(name)) {
    print_preset(*preset,
                 (*std::ranges::find(catalog(), preset->model, &Model::name))->parameters());
  } else if (type != registry().workloads().end()) {
    print_workload_type(**type);
  } else {
    // A summary ends with the real systems that the model stands for.
    const auto like = std::ranges::find_if(catalog(), [&](const Model* each) {
      const std::string summary = in_lower_case(each->summary());
      return summary.find(in_lower_case(name), summary.rfind('(')) != std::string::npos;
    });
    refuse(name, fmt::format("unknown model, preset or workload type ({})",
                             like != catalog().end() && name.size() > 3
                                 ? fmt::format("see the model {}", (*like)->name())
                                 : suggestion(name, documented_names())));
  }
  return exit_ok;
}

}  // namespace faultline

#include "tools/import/formats/compose.hpp"

#include <algorithm>

#include <fmt/core.h>

#include "tools/import/formats/deployment_values.hpp"
#include "tools/import/formats/dotenv.hpp"

namespace faultline::traces {
namespace {

/// With "environment" as a map, in which a name without a value stands for its variable.
YamlNode with_environment_map(YamlNode service) {
  if (!service["environment"]) return service;
  YamlNode& environment = service.map["environment"];
  if (environment.type == YamlNode::Type::list) environment.type = YamlNode::Type::map;
  for (YamlNode& item : std::exchange(environment.list, {})) {
    const std::size_t equals = item.text().find('=');
    const std::string name = item.scalar.substr(0, equals);
    if (equals == std::string::npos) item.type = YamlNode::Type::null;
    item.scalar.erase(0, name.size() + 1);
    environment.map[name] = std::move(item);
  }
  for (auto& [name, value] : environment.map) {
    if (value || value.replaces) continue;
    value.type = YamlNode::Type::scalar;
    value.scalar = "${" + name + ":-}";
  }
  return service;
}

class ComposeProject {
 public:
  explicit ComposeProject(Deployments& result) : result_(result) {}

  void add(const YamlNode& document) {
    variables_.try_emplace(document.file, document.file->dotenv);
    if (document["include"]) {
      note(document["include"], "\"include\" is not followed. Import those files too.");
    }
    for (const auto& [name, service] : document["services"].members()) {
      services_[name].overlay(with_environment_map(service));
    }
  }

  void read_services() {
    for (const auto& [name, service] : services_) {
      if (name.empty()) service.fail("this service has no name. Give it one.");
      if (!service) continue;
      const Lineage lineage = lineage_of(service);
      if (const YamlNode& profiles = find(lineage, {"profiles"}); is_active(profiles)) {
        result_.services.push_back(read_service(name, lineage));
      } else {
        note(profiles, name +
                           " is not used: its profile is inactive. If it ran, set COMPOSE_PROFILES "
                           "in the .env beside this file.");
      }
    }
  }

 private:
  using Lineage = std::vector<const YamlNode*>;  ///< a service, then those that it extends
  using Path = std::initializer_list<std::string_view>;

  void note(const YamlNode& place, const std::string& text) {
    result_.notes.push_back(fmt::format("{}:{}: {}", place.file->name, place.line, text));
  }

  bool is_active(const YamlNode& profiles) const {
    if (profiles.items().empty()) return true;
    const Dotenv& variables = variables_.at(profiles.file);
    std::string active = variables.expand(",${COMPOSE_PROFILES:-},").text;
    std::erase(active, ' ');
    return active.contains(",*,") ||
           std::ranges::any_of(profiles.items(), [&](const YamlNode& profile) {
             return active.contains("," + variables.expand(profile.text()).text + ",");
           });
  }

  Lineage lineage_of(const YamlNode& service) {
    constexpr std::size_t max_length = 16;
    Lineage lineage{&service};
    while (const YamlNode& base = (*lineage.back())["extends"]) {
      const bool is_map = base.type == YamlNode::Type::map;
      if (is_map && base["file"]) {
        note(base,
             "\"extends\" is not followed to another file. Import the output of \"docker "
             "compose config\".");
        break;
      }
      const auto found = services_.find((is_map ? base["service"] : base).text());
      if (found == services_.end()) base.fail("\"extends\" names no service. Correct the name.");
      if (lineage.size() == max_length) {
        base.fail("\"extends\" forms a cycle, or a chain of more than 16 services. Remove it.");
      }
      lineage.push_back(&found->second);
    }
    return lineage;
  }

  static const YamlNode& find(const Lineage& lineage, Path path) {
    static const YamlNode missing;
    for (const YamlNode* node : lineage) {
      for (const std::string_view key : path) node = &(*node)[key];
      if (*node) return *node;
    }
    return missing;
  }

  /// With its variables replaced. One that is not set is an error, or else a note.
  YamlNode setting(const Lineage& lineage, Path path, bool needs_variables = true) {
    YamlNode value = find(lineage, path);
    if (!value) return value;
    auto [text, problem] = variables_.at(value.file).expand(value.text());
    if (!problem.empty()) {
      if (needs_variables) value.fail(problem);
      note(value, problem);
    }
    value.scalar = std::move(text);
    return value;
  }

  std::optional<double> first_health_check(const Lineage& lineage) {
    const YamlNode& test = find(lineage, {"healthcheck", "test"});
    if (!find(lineage, {"healthcheck"}) || (!test.list.empty() && test.list[0].scalar == "NONE") ||
        setting(lineage, {"healthcheck", "disable"}).scalar == "true") {
      return std::nullopt;
    }
    const auto seconds = [&](std::string_view key, double by_default) {
      const auto given = parse_seconds(setting(lineage, {"healthcheck", key}));
      return given > 0 ? *given : by_default;
    };
    return seconds("start_period", 0) > 0 ? seconds("start_interval", 5) : seconds("interval", 30);
  }

  DeployedService read_service(const std::string& name, const Lineage& lineage) {
    const auto text = [&](Path path) { return setting(lineage, path, false).scalar; };
    const auto count = [&](Path path) { return parse_count(setting(lineage, path)); };
    const auto cores = [&](Path path) { return parse_cores(setting(lineage, path)); };
    DeployedService service;
    service.name = name;
    const std::string attributes = text({"environment", "OTEL_RESOURCE_ATTRIBUTES"});
    service.service_name = text({"environment", "OTEL_SERVICE_NAME"});
    if (service.service_name.empty())
      service.service_name = attribute_in(attributes, "service.name");
    service.service_namespace = attribute_in(attributes, "service.namespace");
    add_alias(service, service.service_name);
    add_host(service, name);
    add_host(service, text({"container_name"}));
    add_host(service, text({"hostname"}));
    for (const auto& [network, settings] : find(lineage, {"networks"}).map) {
      for (const YamlNode& alias : settings["aliases"].items()) add_host(service, alias.text());
    }
    if (text({"deploy", "mode"}) != "global") {
      service.replicas = count({"deploy", "replicas"}).value_or(count({"scale"}).value_or(1));
    }
    service.cpu_limit = cores({"deploy", "resources", "limits", "cpus"});
    if (!service.cpu_limit) service.cpu_limit = cores({"cpus"});
    for (const char* key : {"cpu_quota", "cpuset", "cpu_count", "cpu_percent"}) {
      if (const YamlNode& limit = find(lineage, {key}); limit && !service.cpu_limit) {
        note(limit, fmt::format(R"("{}" is not used. Write the limit as "cpus".)", key));
      }
    }
    service.cpu_request = cores({"deploy", "resources", "reservations", "cpus"});
    service.startup_seconds = first_health_check(lineage);
    return service;
  }

  Deployments& result_;
  std::map<const DeploymentFile*, Dotenv> variables_;
  std::map<std::string, YamlNode> services_;
};

}  // namespace

void read_compose(const std::vector<YamlNode>& documents, Deployments& result) {
  ComposeProject project(result);
  for (const YamlNode& document : documents) project.add(document);
  project.read_services();
}

}  // namespace faultline::traces

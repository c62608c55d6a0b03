// "per_region": true is a shorthand. The reader replaces such a service with an ordinary service in
// each region ("api-eu-west-1"), so a run and its stored scenario know nothing of it.
#include <fmt/format.h>

#include "sim/core/plain_text.hpp"
#include "sim/scenario/json/overlay.hpp"
#include "sim/scenario/json/standardized.hpp"
#include "sim/scenario/reader/reading.hpp"

namespace faultline {
namespace {

/// Puts the values of `own` over `shared`, also where --set has made an object of a list's indexes.
void merge_settings(Json& shared, const Json& own) {
  if (!own.is_object() || !shared.is_structured()) return void(shared = own);
  for (const auto& [key, value] : own.items()) {
    const std::size_t index = std::min(list_position(key).value_or(shared.size()), shared.size());
    merge_settings(shared.is_array() ? shared[index] : shared[key], value);
  }
}

struct RegionalExpansion {
  struct Instance {
    std::string name, region;  ///< The region is empty unless the entry is in a single one.
    Json settings;
  };
  const Document& file;
  const Scenario& whole;  ///< It has each service as a single one.
  Json root = file.root();
  std::map<std::string, std::vector<Instance>> instances{};  ///< The keys are pointers of the file.
  std::map<std::string, std::string> origins{};  ///< It maps expanded entries to those of the file.

  [[noreturn]] void refuse(const std::string& pointer, const std::string& message) const {
    throw BadInput({file.problem(pointer, message)});
  }

  void add_service(const ServiceSettings& service) {
    const std::string at = pointer_to("/services", service.name);
    Json settings = member_at(root, {"services", service.name});
    if (member_at(settings, {"per_region"}) != true) {
      // A worker or a controller in one region would leave the other instances unattended.
      const bool is_local = !service.hosts.empty() && !spans_regions(whole, service) &&
                            service.model->answers() && !service.model->consumes();
      return instances[at].push_back(
          {service.name, is_local ? region_of(service.hosts[0]) : "", settings});
    }
    const Json on = settings["on"], hosts = member_at(root, {"topology", "regions"});
    for (const std::string& region : whole.topology.regions) {
      Json places = on.is_null() && member_at(hosts, {region}) != 0 ? Json(region) : Json();
      for (const Json& place : on) {
        const std::string head = as_typed(place).substr(0, as_typed(place).find('/'));
        if (head == region) places.push_back(place);
        if (std::ranges::count(whole.topology.regions, head) == 0)
          refuse(at + "/on", describe(place) + " is no region, zone or listed host (name one)");
      }
      settings.update({{"on", places}, {"per_region", false}});
      if (!places.empty()) instances[at].push_back({service.name + "-" + region, region, settings});
    }
    if (!instances.contains(at)) refuse(at, R"(is in no region (list some in "on"))");
  }

  void add_workload(const WorkloadSettings& workload) {
    std::set<std::string> all;
    for (const auto& site : workload.from) all.insert(region_of(whole.client_hosts[site.first]));
    instances[pointer_to("/workloads", workload.name)].push_back(
        {workload.name, all.size() == 1 ? *all.begin() : "", root["workloads"][workload.name]});
  }

  const std::string& region_of(HostId host) const {
    return whole.topology.regions[whole.topology.hosts[index_of(host)].region];
  }

  /// Returns the setting `key` for one instance, which names the services of its own region.
  Json adapted(const Json& value, const std::string& key, const Instance& own,
               const std::string& at) const {
    if (value.is_structured()) {
      Json all = value.is_array() ? Json::array() : Json::object();
      for (const auto& [name, each] : value.items()) {
        const std::string local = key == "pools" ? adapted(name, "upstream", own, at) : Json(name);
        (all.is_array() ? all.emplace_back() : all[local]) =
            adapted(each, all.is_array() ? key : name, own, pointer_to(at, name));
      }
      return all;
    }
    const std::string text = as_typed(value), service = text.substr(0, text.find('/'));
    if (member_at(file.root(), {"services", service, "per_region"}) != true ||
        !is_one_of(key,
                   {"target", "upstream", "get", "put", "delete", "add", "decrement",
                    "compare_and_set", "hold", "scan", "query", "transaction", "call", "publish"}))
      return value;
    for (const Instance& each : instances.at(pointer_to("/services", service)))
      if (each.region == own.region) return each.name + text.substr(service.size());
    const char* const remedy = key == "target"
                                   ? "write a workload for each region"
                                   : R"(set "per_region" here too, or name its instances)";
    refuse(at, own.region.empty() ? fmt::format("{} is per region ({})", service, remedy)
                                  : fmt::format("{} has no instance in {}", service, own.region));
  }

  /// An entry with the name of an instance has settings for that instance alone.
  void expand_entries(const std::string& group) {
    const Json given = std::exchange(root[group], Json::object());
    for (const auto& [name, settings] : given.items()) {
      const std::string at = pointer_to("/" + group, name);
      if (origins.contains(at)) continue;
      for (const Instance& each : instances[at]) {
        Json& own = root[group][each.name] = adapted(each.settings, "", each, at);
        origins[pointer_to("/" + group, each.name)] = at;
        if (each.name != name) merge_settings(own, given.value(each.name, Json::object()));
      }
    }
  }

  /// Repeats each entry of a list for all the instances that its `key` means.
  void repeat(const std::string& list, const char* key) {
    const Json& filled = member_at(whole.as_run, {list});
    for (std::size_t i = 0; filled.is_array() && i < filled.size(); ++i) {
      const std::string at = pointer_to("/" + list, i),
                        name = as_typed(member_at(filled[i], {key}));
      for (std::size_t index = i; const Instance& each : instances[pointer_to("/services", name)]) {
        (root[list][index] = adapted(file.root()[list][i], "", each, at))[key] = each.name;
        if (index != i) root[list][index].erase("label");
        origins[pointer_to("/" + list, std::exchange(index, root[list].size()))] = at;
      }
    }
  }
};

}  // namespace

std::vector<std::string> instances_meant(const Reading& reading, const std::string& name) {
  const std::size_t end = std::min(name.find('/'), name.size());
  std::vector<std::string> all;
  for (const std::string& region : reading.scenario.topology.regions) {
    const std::string own = fmt::format("{}-{}", name.substr(0, end), region);
    if (member_at(reading.document.root(), {"services", own, "per_region"}) == false)
      all.push_back(own + name.substr(end));
  }
  return all.empty() ? std::vector{name} : all;
}

bool read_per_region(Reading& reading, const std::string& folder) {
  const Document& file = reading.document;
  if (!has_per_region(file.root()) || reading.scenario.workloads.empty() ||
      !file.problems().empty() || reading.is_at_fault("/topology"))
    return false;
  for (const WorkloadSettings& each : reading.scenario.workloads)
    if (reading.is_at_fault(pointer_to("/workloads", each.name) + "/from")) return false;
  reading.finish();
  RegionalExpansion expansion{file, reading.scenario};
  for (const ServiceSettings& each : reading.scenario.services) expansion.add_service(each);
  for (const WorkloadSettings& each : reading.scenario.workloads) expansion.add_workload(each);
  for (const char* group : {"services", "workloads"}) expansion.expand_entries(group);
  for (const char* key : {"deploy", "rollback"}) expansion.repeat("changes", key);
  expansion.repeat("expect", "of");
  try {
    const Document expanded = Document::parse(expansion.root.dump(), file.name());
    reading.scenario = read_unscaled(expanded, reading.registry, folder);
    return true;
  } catch (const BadInput& error) {
    std::vector<Problem> problems;
    for (Problem each : error.problems()) {
      for (const auto& [entry, origin] : expansion.origins)
        if ((each.pointer + "/").starts_with(entry + "/") && !find_value(file.root(), each.pointer))
          each.pointer.replace(0, entry.size(), origin);
      if (std::ranges::count(problems, each.pointer, &Problem::pointer) == 0)
        problems.push_back(file.problem(each.pointer, each.message));
    }
    throw BadInput(std::move(problems));
  }
}

}  // namespace faultline

// "per_region": true is a shorthand. The reader replaces such a service with an ordinary service in
// each region ("api-eu-west-1"), and divides its workloads likewise, so a run knows nothing of it.
#include <fmt/format.h>

#include "sim/core/lists.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/core/trimmed.hpp"
#include "sim/core/try_to.hpp"
#include "sim/scenario/json/overlay.hpp"
#include "sim/scenario/json/standardized.hpp"
#include "sim/scenario/reader/check_kinds.hpp"
#include "sim/scenario/reader/reading.hpp"
#include "sim/scenario/schema/metric_names.hpp"
#include "sim/scenario/workload/whom_to_ask.hpp"

namespace faultline {
namespace {

/// Puts the values of `own` over `shared`, also where --set has made an object of a list's indexes.
void merge_settings(Json& shared, const Json& own) {
  if (!own.is_object() || !shared.is_structured()) return void(shared = own);
  for (const auto& [key, value] : own.items()) {
    const std::size_t index = std::min(list_position(key).value_or(shared.size()), shared.size());
    Json& old = shared.is_array() ? shared[index] : shared[key];
    if (key == "mix" || (key == "keys" && value.size() > 1)) old = nullptr;
    merge_settings(old, value);
  }
}

struct RegionalExpansion {
  struct Instance {
    std::string name, region;  ///< The region is empty unless the entry is in a single one.
    Json settings;
    double from = 0, to = 0;  ///< A part of a workload has the load between these fractions of 1.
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
        if (!std::ranges::contains(whole.topology.regions, head))
          refuse(at + "/on", describe(place) + " is no region, zone or listed host (name one)");
      }
      settings.update({{"on", places}, {"per_region", false}});
      if (!places.empty()) instances[at].push_back({service.name + "-" + region, region, settings});
    }
    if (!instances.contains(at)) refuse(at, R"(is in no region (list some in "on"))");
  }

  void add_workload(const WorkloadSettings& workload) {
    const std::string at = pointer_to("/workloads", workload.name);
    const Json& filled = whole.as_run["workloads"][workload.name];
    Json settings = root["workloads"][workload.name];
    std::vector<Instance>& parts = instances[at] = {{workload.name, "", settings}};
    if (!is_regional(as_typed(member_at(filled, {"target"}))) || workload.from.empty()) return;
    for (const char* key : {"target", "sessions", "arrivals"})  // Defaults are divided too.
      if (filled.contains(key)) settings[key] = filled[key];
    parts.clear();
    for (const std::string& region : whole.topology.regions) {
      const double start = parts.empty() ? 0 : parts.back().to;
      Instance part{workload.name + "-" + region, region, settings, start, start};
      part.settings["from"] = settings.contains("from") ? Json() : Json(region);
      for (const auto& [site, share] : workload.from) {
        if (region_of(whole.client_hosts[site]) != region) continue;
        part.to += share;
        if (settings.contains("from"))
          part.settings["from"][site_of(workload, site, whole.topology.regions).name] = share;
      }
      if (part.to > start) parts.push_back(part);
    }
    if (parts.size() == 1) return void(parts = {{workload.name, parts[0].region, settings}});
    if (settings["arrivals"].contains("trace") || asks_for(workload, OperationKind::insert))
      refuse(at, "a trace or inserts cannot be divided (write a workload for each region)");
    for (const Json& fault : member_at(root, {"faults"}))
      if (member_at(fault, {"crash", "clients"}) == true && !fault["crash"].dump().contains('/'))
        refuse(at, R"(its clients cannot move to another region (remove "clients" of the crash))");
    // A bound on a latency or a fraction holds for the whole if it holds for each part.
    for (const Expectation& each : whole.expectations) {
      const Unit unit = unit_of_metric(each.metric, nullptr);
      if (each.of == workload.name && (each.above || each.below > 1) && unit != Unit::duration &&
          unit != Unit::fraction && !each.metric.starts_with("cost"))
        refuse("/expect", fmt::format("{} is not added up over regions (name a part, such as {})",
                                      each.metric, parts[0].name));
    }
  }

  /// Returns a part's share of the setting `key`, if that is a rate or a number of sessions.
  Json divided(const Json& value, const std::string& key, const Instance& part,
               const std::string& at) const {
    if (value.is_number_integer() &&
        is_one_of(key, {"sessions", "max_sessions", "max_operations", "target"})) {
      const double total = value;
      const auto count = std::llround(total * part.to) - std::llround(total * part.from);
      if (count == 0 && key != "target") refuse(at, "is too low to divide among the regions");
      return count;
    }
    if (!at.contains("arrivals") ||
        !is_one_of(key, {"poisson", "constant", "rate", "burst_rate", "low", "high", "target"}))
      return value;
    const auto rate = try_parse_quantity(as_typed(value), Unit::rate);
    if (!rate) return value;  // The reader reports it.
    return fmt::format("{:.12g}/s", *rate * (part.to - part.from));
  }

  bool is_regional(const std::string& service) const {
    return member_at(file.root(), {"services", service, "per_region"}) == true;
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
    if (const std::size_t arrow = text.find("->"); key == "routes" && arrow != std::string::npos) {
      const std::size_t end = std::min(text.find(',', arrow), text.size());
      const Json name = trimmed(std::string_view(text).substr(arrow + 2, end - arrow - 2));
      return fmt::format("{}-> {}{}", text.substr(0, arrow),
                         as_typed(adapted(name, "upstream", own, at)),
                         as_typed(adapted(text.substr(end), key, own, at)));
    }
    if (!is_regional(service) ||
        !is_one_of(key,
                   {"target", "upstream", "get", "put", "delete", "add", "decrement",
                    "compare_and_set", "hold", "scan", "query", "transaction", "call", "publish"}))
      return own.to > 0 ? divided(value, key, own, at) : value;
    for (const Instance& each : instances.at(pointer_to("/services", service)))
      if (each.region == own.region) return each.name + text.substr(service.size());
    if (own.region.empty())
      refuse(at, service + R"( is per region (set "per_region" here too, or name its instances))");
    refuse(at, fmt::format("{} has no instance in {}", service, own.region));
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

  /// Makes a change set its values in all instances. Those of a deploy are its own instance's.
  void expand_settings(Json& change, const std::string& at) {
    const Json given = member_at(change, {"set"});
    if (!given.is_object()) return;
    const auto deployed = origins.find("/services/" + as_typed(member_at(change, {"deploy"})));
    for (const auto& [key, value] : given.items()) {
      const std::string entry = key.substr(0, key.find('/', key.find('/', 1) + 1));
      if (!instances.contains(entry) || (origins.contains(entry) && origins[entry] != entry))
        continue;
      change["set"].erase(key);
      for (const Instance& each : instances[entry]) {
        const std::string own = pointer_to(entry.substr(0, entry.rfind('/')), each.name);
        if (deployed != origins.end() && deployed->second == entry && deployed->first != own)
          continue;
        change["set"].emplace(
            own + key.substr(entry.size()),
            adapted(value, key.substr(key.rfind('/') + 1), each, pointer_to(at + "/set", key)));
      }
    }
  }

  /// Repeats each entry of a list for all the instances that its `key` means.
  void repeat(const std::string& list, const char* key) {
    const Json& filled = member_at(whole.as_run, {list});
    for (std::size_t i = 0; filled.is_array() && i < filled.size(); ++i) {
      const std::string at = pointer_to("/" + list, i),
                        name = as_typed(member_at(filled[i], {key}));
      const char* const group =
          file.root()["workloads"].contains(name) && list == "expect" ? "/workloads" : "/services";
      const std::string metric = as_typed(member_at(filled[i], {"metric"}));
      std::vector<Instance> meant = instances[pointer_to(group, name)];
      prefer(meant, [&](const Instance& each) {
        return metric.starts_with("regions." + each.region + ".") ||
               metric.ends_with(" in " + each.region);
      });
      for (std::size_t index = i; const Instance& each : meant) {
        (root[list][index] = adapted(file.root()[list][i], "", each, at))[key] = each.name;
        if (metric.ends_with(" of " + name))
          root[list][index]["metric"] = metric.substr(0, metric.rfind(" of "));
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
  Json& root = expansion.root;
  for (std::size_t i = 0; member_at(root, {"changes"}).is_array() && i < root["changes"].size();
       ++i)
    expansion.expand_settings(root["changes"][i], pointer_to("/changes", i));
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
      if (!std::ranges::contains(problems, each.pointer, &Problem::pointer))
        problems.push_back(file.problem(each.pointer, each.message));
    }
    throw BadInput(std::move(problems));
  }
}

}  // namespace faultline

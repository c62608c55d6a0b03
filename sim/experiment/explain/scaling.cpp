#include "sim/experiment/explain/scaling.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <regex>
#include <set>

#include <fmt/format.h>

#include "sim/experiment/explain/cures.hpp"
#include "sim/model/resource_kind.hpp"
#include "sim/scenario/cluster/cluster.hpp"
#include "sim/scenario/json/json_parser.hpp"
#include "sim/scenario/json/strict.hpp"
#include "sim/scenario/prices/pricing.hpp"
#include "sim/scenario/reader/reading.hpp"
#include "sim/scenario/scaling/scale_load.hpp"
#include "sim/scenario/schema/tables.hpp"
#include "sim/summary/look_up.hpp"

namespace faultline::explain {
namespace {

constexpr const char* fixed_by_platform = "the platform file defines the hosts and links";

class ServiceHosts {
 public:
  ServiceHosts(const ServiceSettings& service, const Scenario& scenario, const Json& file)
      : service_(service),
        scenario_(scenario),
        topology_(scenario.topology),
        file_(file),
        first_(host(service.hosts.front())) {}

  /// Adds one node, or doubles the nodes. A sharded store gets more replica groups instead.
  Intervention more_nodes(bool twice) const { return with_size(twice ? 2 * size() : size() + 1); }

  Intervention with_size(std::size_t wanted) const {
    const bool groups = service_.copies > 1;
    const char* key = service_.is_cluster() ? "shards" : groups ? "copies" : "nodes";
    const std::size_t now = size();
    Intervention change{service_.name + " " + key, std::to_string(now), std::to_string(wanted)};
    change.minor = wanted < 2 * now;
    change.assignments.push_back({pointer(service_, key), wanted});
    if (service_.is_cluster()) {
      if (states(service_, "hosts") &&
          member_at(file_, {"services", service_.name, "hosts"}) != "dedicated")
        change.assignments.push_back(
            {pointer(service_, "hosts"), service_.cluster_hosts.size() * wanted / now});
      return change;
    }
    if (groups && !states(service_, "nodes")) pin(service_, change);
    const std::size_t needed = service_.hosts.size() / now * wanted;
    const std::size_t available = hosts_open_to(service_);
    if (!has_own_hosts(service_) && !topology_.platform_file && needed > available) {
      add_hosts(needed - available, change);
    }
    return change;
  }

  /// The next instance type of its family, or else twice the cores or the uplink.
  Intervention larger_hosts(bool uplink) const {
    if (!uplink && states(service_, "cores") && has_own_hosts(service_)) {
      const Json& now = member_at(file_, {"services", service_.name, "cores"});
      const Json more = multiplied(now, 2).value_or(Json(2 * first_.settings.cores));
      return {service_.name + " cores",
              value_text(now),
              value_text(more),
              {Assignment{pointer(service_, "cores"), more}}};
    }
    const HostSettings& settings = first_.settings;
    const Json written_host = written(tables::host(), &settings);
    const char* key = uplink ? "uplink" : "cores";
    const bool own_type = states(service_, "instance_type");
    if (!settings.instance_type.empty()) {
      const InstanceType& type = scenario_.pricing->list.instance_types.at(settings.instance_type);
      const bool decides = uplink ? type.uplink == settings.uplink : type.cores == settings.cores;
      if (decides) {
        Intervention change{service_.name + " instance_type", settings.instance_type,
                            larger_type(settings.instance_type)};
        if (change.to.empty()) {
          return {.subject = "a larger " + change.subject,
                  .obstacle = "the price list has none above " + change.from};
        }
        if (!own_type) return with_hosts(change, "instance_type", change.to);
        change.assignments.push_back({pointer(service_, "instance_type"), change.to});
        return change;
      }
    }
    const Json twice = multiplied(written_host[key], 2).value_or(Json());
    return with_hosts({fmt::format("{} host {}", service_.name, key), value_text(written_host[key]),
                       value_text(twice)},
                      key, twice);
  }

  Intervention faster_disks() const {
    Json disk = written(tables::disk(), &first_.settings.disk);
    const std::string before = value_text(disk["fsync"]);
    if (!disk.contains("access")) disk["access"] = "100us";
    for (const auto& [key, value] : disk.items()) {
      value = multiplied(value, key == "bandwidth" ? 2 : 0.5).value_or(value);
    }
    return with_hosts(
        {service_.name + " on faster disks, fsync", before, value_text(disk["fsync"])}, "disk",
        disk);
  }

 private:
  std::size_t size() const {
    return service_.initial_size.value_or(
        service_.copies > 1 || service_.is_cluster() ? service_.copies : service_.members_each());
  }
  const Host& host(HostId id) const { return topology_.hosts[index_of(id)]; }
  static std::string pointer(const ServiceSettings& service, const char* key) {
    return pointer_to(pointer_to("/services", service.name), key);
  }
  bool states(const ServiceSettings& service, const char* key) const {
    return !member_at(file_, {"services", service.name, key}).is_null();
  }
  bool has_own_hosts(const ServiceSettings& service) const {
    const Host& its = host(service.hosts.front());
    return its.dedicated && (its.name == service.node_name(0) || service.is_cluster());
  }
  /// Without "nodes", a service takes every host of its places.
  static void pin(const ServiceSettings& service, Intervention& change) {
    change.assignments.push_back({pointer(service, "nodes"), service.members_each()});
  }

  Json places_of(const ServiceSettings& service) const {
    const Json& on = member_at(scenario_.as_run, {"services", service.name, "on"});
    return on.is_string() ? Json::array({on}) : on;
  }
  static bool covers(const Json& places, const std::string& name) {
    return std::ranges::any_of(places, [&](const Json& place) {
      return (name + "/").starts_with(place.get<std::string>() + "/");
    });
  }
  std::size_t hosts_open_to(const ServiceSettings& service) const {
    const Json places = places_of(service);
    return static_cast<std::size_t>(std::ranges::count_if(
        topology_.hosts, [&](const Host& each) { return covers(places, each.name); }));
  }

  /// Where the file describes a zone; a region without zones is one.
  Json::json_pointer zone_pointer(std::uint32_t index) const {
    const Zone& zone = topology_.zones[index];
    const std::string& region = topology_.regions[zone.region];
    auto at = Json::json_pointer("/topology/regions") / region;
    if (!member_at(scenario_.as_run[at], {"zones"}).is_object()) return at;
    return at / "zones" / zone.name.substr(region.size() + 1);
  }

  /// Adds hosts to its zones. The other services there keep their size.
  void add_hosts(std::size_t count, Intervention& change) const {
    std::map<std::uint32_t, std::size_t> sizes;
    Json places = places_of(service_);
    const std::size_t listed = places.size();
    for (std::size_t i = 0; i < count; ++i) {
      const std::uint32_t zone = host(service_.hosts[i % service_.hosts.size()]).zone;
      const Json& entry = scenario_.as_run[zone_pointer(zone)];
      const Json& hosts = entry.is_object() ? member_at(entry, {"hosts"}) : entry;
      if (!hosts.is_number()) return;
      std::size_t& size = sizes.try_emplace(zone, hosts.get<std::size_t>()).first->second;
      const std::string name = fmt::format("{}/{}", topology_.zones[zone].name, size++);
      if (!covers(places, name)) places.push_back(name);
    }
    if (places.size() > listed) change.assignments.push_back({pointer(service_, "on"), places});
    for (const auto& [zone, size] : sizes) {
      const auto at = zone_pointer(zone);
      change.assignments.push_back(
          {(scenario_.as_run[at].is_object() ? at / "hosts" : at).to_string(), size});
    }
    for (const ServiceSettings& other : scenario_.services) {
      if (&other == &service_ || other.is_cluster() || !other.part_of.empty() ||
          states(other, "nodes") || has_own_hosts(other))
        continue;
      const auto grows = [&](const auto& size) {
        return covers(places_of(other), topology_.zones[size.first].name);
      };
      if (other.hosts.size() == hosts_open_to(other) && std::ranges::any_of(sizes, grows)) {
        pin(other, change);
      }
    }
  }

  /// Sets a key of the hosts in its zones.
  Intervention with_hosts(Intervention change, const char* key, const Json& value) const {
    if (topology_.platform_file) {
      change.obstacle = fixed_by_platform;
      return change;
    }
    if (member_at(file_, {"topology", "regions"}).is_null()) {
      if (!file_.contains("topology")) {  // a topology would bring another default
        const Json::json_pointer at("/topology/between_zones/bandwidth");
        change.assignments.push_back({at.to_string(), scenario_.as_run[at]});
      }
      change.assignments.push_back({pointer_to("/topology/host", key), value});
      return change;
    }
    std::set<std::string> done;
    for (const HostId id : service_.hosts) {
      const auto at = zone_pointer(host(id).zone);
      if (!done.insert(at.to_string()).second) continue;
      if (const Json& entry = scenario_.as_run[at]; entry.is_object()) {
        change.assignments.push_back({(at / "host" / key).to_string(), value});
      } else {
        Json object = {{"hosts", entry}};
        object["host"][key] = value;
        change.assignments.push_back({at.to_string(), std::move(object)});
      }
    }
    return change;
  }

  std::string larger_type(const std::string& name) const {
    const auto& types = scenario_.pricing->list.instance_types;
    const std::string family = name.substr(0, name.rfind('.')) + ".";
    std::string next;
    for (const auto& [other, type] : types) {
      if (!other.starts_with(family) || type.cores <= types.at(name).cores) continue;
      if (next.empty() || type.cores < types.at(next).cores) next = other;
    }
    return next;
  }

  const ServiceSettings& service_;
  const Scenario& scenario_;
  const Topology& topology_;
  const Json& file_;
  const Host& first_;
};

Intervention faster_link(const std::string& name, const Scenario& scenario, const Json& file) {
  const Json& links = member_at(scenario.as_run, {"topology", "links"});
  Json stated = member_at(file, {"topology", "links"});
  for (std::size_t i = 0; i < links.size(); ++i) {
    const auto ends = links[i]["between"].get<std::vector<std::string>>();
    if (name != ends[0] + " > " + ends[1] && name != ends[1] + " > " + ends[0]) continue;
    const Json& now = member_at(links[i], {"bandwidth"});
    const Json twice = multiplied(now, 2).value_or(Json());
    Intervention change{"bandwidth of " + name, value_text(now), value_text(twice)};
    if (i < stated.size()) {
      change.assignments.push_back({fmt::format("/topology/links/{}/bandwidth", i), twice});
    } else {
      stated.push_back(links[i]);
      stated.back()["bandwidth"] = twice;
      change.assignments.push_back({"/topology/links", stated});
    }
    return change;
  }
  return {.subject = "more bandwidth of " + name, .obstacle = fixed_by_platform};
}

}  // namespace

std::vector<Intervention> scale_hardware(const Limit& limit, const Scenario& scenario,
                                         const Json& file) {
  const std::string& resource = limit.resource;
  if (resource == resources::link.name) return {faster_link(limit.of, scenario, file)};
  const auto service = std::ranges::find(scenario.services, limit.of, &ServiceSettings::name);
  if (service == scenario.services.end() || !limit.to.empty()) return {};
  if (!is_adjustable(*service, "nodes")) return {};
  const ServiceHosts hosts(written_service(scenario.services, *service), scenario, file);
  if (resource == resources::disk.name) {
    return {hosts.faster_disks(), hosts.more_nodes(false), hosts.more_nodes(true)};
  }
  const bool uplink = resource == resources::uplink.name;
  if (!uplink && resource != resources::cpu.name) return {hosts.more_nodes(true)};
  return {hosts.more_nodes(false), hosts.more_nodes(true), hosts.larger_hosts(uplink)};
}

std::optional<Json> multiplied(const Json& value, double factor) {
  if (value.is_number_integer()) return Json(scaled_count(value.get<double>(), factor));
  if (value.is_number())
    return Json(std::stod(fmt::format("{:.9g}", value.get<double>() * factor)));
  if (!value.is_string()) return std::nullopt;
  // A number before a unit, or the count of an item in a list.
  static const std::regex quantity(
      R"((^|[ (,])(\d+\.?\d*(?:e[-+]?\d+)?)(?=[A-Za-z/])|(: )(\d+)(?=,|$))");
  std::string rest = value.get<std::string>();
  std::string text;
  for (std::smatch match; std::regex_search(rest, match, quantity); rest = match.suffix().str()) {
    const std::size_t lead = match[2].matched ? 1 : 3;
    text += fmt::format("{}{}{:.9g}", match.prefix().str(), match.str(lead),
                        std::stod(match.str(lead + 1)) * factor);
  }
  if (text.empty()) return std::nullopt;
  return Json(text + rest);
}

std::string value_text(const Json& value) {
  const bool bare = value.is_string() && parse_or_discard(value.get<std::string>()).is_discarded();
  return bare ? value.get<std::string>() : value.dump();
}

Intervention resized(const ServiceSettings& service, std::size_t nodes, const Scenario& scenario,
                     const Json& file) {
  return ServiceHosts(service, scenario, file).with_size(nodes);
}

}  // namespace faultline::explain

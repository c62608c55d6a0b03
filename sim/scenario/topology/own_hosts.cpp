// Services that get hosts of their own, which the topology does not list. Such a host has the name
// of its node.
#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "sim/scenario/changes/spare_hosts.hpp"
#include "sim/scenario/cluster/read_cluster.hpp"
#include "sim/scenario/presets/presets.hpp"
#include "sim/scenario/prices/managed_services.hpp"
#include "sim/scenario/prices/pricing.hpp"
#include "sim/scenario/reader/reading.hpp"
#include "sim/scenario/schema/parameter_roles.hpp"
#include "sim/scenario/topology/read_cores.hpp"

namespace faultline {
namespace {

class OwnHosts {
 public:
  OwnHosts(Reading& reading, ObjectReader& object, const ServiceSettings& service)
      : reading_(reading),
        object_(object),
        topology_(reading.scenario.topology),
        listed_(topology_.zones.size()),
        is_regional_(is_regional(service.preset)) {
    for (std::size_t i = 0; i < first_client(); ++i) {
      if (!topology_.hosts[i].dedicated) listed_[topology_.hosts[i].zone] = true;
    }
    if (const auto on = object.take("on")) {
      places_ = reading.texts(*on, "a place");
      return;
    }
    for (const std::string& region : default_regions()) {
      places_.emplace_back(region, object.pointer());
    }
  }

  /// Whether it is on regions and zones only, and the topology lists no hosts there.
  bool finds_no_hosts() const {
    return std::ranges::all_of(places_, [&](const auto& place) {
      const auto zones = topology_.zones_of(place.first);
      return !zones.empty() &&
             std::ranges::none_of(zones, [&](std::uint32_t zone) { return listed_[zone]; });
    });
  }

  void place(ServiceSettings& service, const std::optional<Located>& type,
             const std::optional<Located>& cores, ClusterReader* cluster) {
    const std::size_t before = reading_.count();
    HostSettings typed;
    const bool known = !type || read_instance_type(reading_, *type, typed);
    const double core_count = cores ? read_cores(reading_, *cores) : 0;
    if (type && cores) {
      reading_.problem(cores->pointer, R"("instance_type" already sets the cores (remove one))");
    }
    const auto places = zones_by_place(cores ? "\"cores\"" : "an instance type");
    std::size_t each = 0;
    for (const auto& zones : places) each += zones.size();
    if (!service.model->answers()) each = 1;  // a controller
    const Preset* const preset = find_preset(service.preset);
    if (preset != nullptr && preset->nodes > 0 && cluster == nullptr) each = preset->nodes;
    each = cluster != nullptr ? cluster->own_hosts(std::max<std::size_t>(each, 1))
                              : count("nodes", each);
    const std::size_t copies = cluster != nullptr ? 1 : count("copies", 1);
    if (topology_.platform_file && cores) {
      reading_.problem(cores->pointer, "a platform file defines all hosts (set their cores there)");
    } else if (topology_.platform_file) {
      reading_.problem(type ? type->pointer : object_.pointer(),
                       "a platform file defines all hosts (set \"instance_type\" in the "
                       "topology's \"host\" instead)");
    } else if (first_client() + std::uint64_t{each} * copies > max_hosts) {
      reading_.problem(object_.pointer(), fmt::format("more than {} hosts in total", max_hosts));
    }
    if (!known || reading_.count() > before || reading_.hosts_in_doubt()) return;
    if (!object_.has("on")) reading_.fill(object_.at("on"), default_regions());
    if (!object_.has("nodes") && cluster == nullptr) reading_.fill(object_.at("nodes"), each);
    service.copies = static_cast<std::uint32_t>(copies);
    const std::size_t available = max_hosts - first_client() - each * copies;
    service.hosts.resize(each * copies + (cluster != nullptr
                                              ? cluster->reserve_hosts(each, available)
                                              : spare_hosts(reading_, service, each, available)));
    std::vector<Host> hosts;
    hosts.reserve(service.hosts.size());
    for (std::size_t node = 0; node < service.hosts.size(); ++node) {
      const auto& zones = places[node % places.size()];
      const std::uint32_t zone = zones[node / places.size() % zones.size()];
      HostSettings settings = reading_.pricing->zone_settings[zone];
      const bool managed =
          !type && !cores &&
          may_be_managed(reading_.pricing->list, service, !settings.instance_type.empty());
      // A fraction of a core is a limit of the hosts that have no size of their own.
      if (type || cores || managed) settings.speed /= reading_.pricing->zone_core_shares[zone];
      if (type) read_instance_type(reading_, *type, settings);
      if (cores) resize(settings, core_count);
      if (managed) make_ample(settings);
      hosts.push_back(
          {service.node_name(node), topology_.zones[zone].region, zone, settings, true});
      service.hosts[node] = static_cast<HostId>(first_client() + node);
    }
    add(hosts);
    if (type) offer_accelerators(service, *type, typed.instance_type);
  }

 private:
  static constexpr std::size_t max_hosts = 200'000;

  /// A fraction gives the next whole number of cores, each slower, as in the topology.
  static void resize(HostSettings& settings, double cores) {
    settings.instance_type.clear();
    settings.cores = static_cast<int>(std::ceil(cores));
    settings.speed *= cores / settings.cores;
  }

  /// A provider scales a managed service by itself.
  static void make_ample(HostSettings& settings) {
    settings.cores = 256;
    settings.uplink = settings.disk.bandwidth = 1e12;
    settings.disk.access = settings.disk.write = Distribution::constant(100e-9);
  }

  /// They are the defaults of a model that uses any.
  void offer_accelerators(ServiceSettings& service, const Located& at, const std::string& name) {
    const InstanceType& type = reading_.pricing->list.instance_types.at(name);
    const ParameterList& list = service.model->parameters();
    const ParameterInfo* kind = find_role(list, ParameterInfo::Role::accelerator_kind);
    const ParameterInfo* count = find_role(list, ParameterInfo::Role::accelerator_count);
    if (type.accelerators == 0 || kind == nullptr) return;
    reading_.attempt(at.pointer, [&] {
      if (object_.has(kind->name)) return;
      list.assign(service.parameters.get(), kind->name, type.accelerator, ".");
      if (count == nullptr) return;
      list.assign(service.parameters.get(), count->name, std::int64_t{type.accelerators}, ".");
    });
  }

  std::size_t first_client() const {
    return topology_.hosts.size() - reading_.scenario.client_hosts.size();
  }

  /// Returns the regions with hosts or zones, since the others are for clients, or else all.
  std::vector<std::string> default_regions() const {
    std::vector<std::string> regions;
    for (std::size_t i = 0; i < topology_.zones.size(); ++i) {
      const std::string& region = topology_.regions[topology_.zones[i].region];
      if (!listed_[i] && topology_.zones[i].name == region) continue;
      if (regions.empty() || regions.back() != region) regions.push_back(region);
    }
    if (regions.empty()) regions = topology_.regions;
    if (is_regional_) regions.resize(1);
    return regions;
  }

  std::vector<std::vector<std::uint32_t>> zones_by_place(const char* sized_by) {
    std::vector<std::vector<std::uint32_t>> places;
    for (const auto& [name, pointer] : places_) {
      places.push_back(topology_.zones_of(name));
      if (!places.back().empty() || reading_.hosts_in_doubt(name)) continue;
      std::vector<std::string> known = topology_.regions;
      for (const Zone& zone : topology_.zones) {
        if (zone.name != topology_.regions[zone.region]) known.push_back(zone.name);
      }
      reading_.note_spelling(pointer, name, known);
      reading_.problem(pointer, fmt::format("a service with {} gets its own hosts in "
                                            "regions or zones, and \"{}\" is neither ({})",
                                            sized_by, name, reading_.hint(name, known)));
    }
    return places;
  }

  std::size_t count(const char* key, std::size_t otherwise) {
    const auto at = object_.take(key);
    return at ? reading_.whole_number(*at, 1, max_hosts).value_or(1) : otherwise;
  }

  /// The hosts of clients stay the last.
  void add(const std::vector<Host>& hosts) {
    const auto end = topology_.hosts.begin() + static_cast<std::ptrdiff_t>(first_client());
    topology_.hosts.insert(end, hosts.begin(), hosts.end());
    for (HostId& client : reading_.scenario.client_hosts) {
      client = static_cast<HostId>(index_of(client) + hosts.size());
    }
  }

  Reading& reading_;
  ObjectReader& object_;
  Topology& topology_;
  std::vector<bool> listed_;  ///< by zone: whether the topology lists hosts there
  bool is_regional_;
  std::vector<std::pair<std::string, std::string>> places_;  ///< with their pointers
};

}  // namespace

bool place_on_own_hosts(Reading& reading, ObjectReader& object, ServiceSettings& service,
                        ClusterReader* cluster) {
  const auto type = object.take("instance_type");
  // A plug-in's model may have a parameter of this name.
  const auto cores =
      service.model->parameters().find("cores") == nullptr ? object.take("cores") : std::nullopt;
  const bool sized = type || cores;
  const bool billed = reading.pricing->wanted;
  if (!billed && !sized && (reading.scenario.topology.platform_file || reading.hosts_in_doubt()))
    return false;
  const std::size_t before = reading.count();
  OwnHosts own(reading, object, service);
  if (reading.count() > before || (!sized && !own.finds_no_hosts())) {
    if (sized) reading.doubt_hosts();
    return false;
  }
  // The price list says which services are managed, and a bill must not change their hosts.
  if (!billed && reading.pricing->has_own_hosts.empty()) {
    reading.pricing->list = read_price_list(reading, nullptr, {});
  }
  own.place(service, type, cores, cluster);
  reading.pricing->has_own_hosts.resize(reading.scenario.services.size());
  reading.pricing->has_own_hosts.back() = true;
  return true;
}

}  // namespace faultline

#include "sim/scenario/cluster/read_cluster.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "sim/scenario/changes/spare_hosts.hpp"
#include "sim/scenario/changes/store_orders.hpp"
#include "sim/scenario/cluster/cluster.hpp"
#include "sim/scenario/cluster/replica_placement.hpp"
#include "sim/scenario/fault/roles.hpp"
#include "sim/scenario/prices/pricing.hpp"
#include "sim/scenario/schema/parameter_roles.hpp"

namespace faultline {
namespace {

constexpr std::size_t max_replicas = 20;
constexpr std::size_t max_default_routers = 18;  // each keeps a client for every shard
constexpr std::size_t map_nodes = 3;
constexpr const char* map_preset = "etcd";

std::size_t divide_up(std::size_t number, std::size_t by) { return (number + by - 1) / by; }

bool take_dedicated(const Reading& reading, ObjectReader& object) {
  const Json::json_pointer hosts(object.at("hosts"));
  const Json& root = reading.document.root();
  return root.contains(hosts) && root.at(hosts) == "dedicated" && object.take("hosts");
}

bool faults_name(const Reading& reading, const std::string& part) {
  const Json& root = reading.document.root();
  if (!root.contains("faults")) return false;
  const Json leaves = root.at("faults").flatten();
  return std::any_of(leaves.begin(), leaves.end(), [&](const Json& each) {
    return each.is_string() && (each.get<std::string>() + "/").starts_with(part + "/");
  });
}

}  // namespace

std::optional<ClusterReader> ClusterReader::open(Reading& reading, ObjectReader& object,
                                                 ServiceSettings& store, const Preset* preset) {
  static const PresetSharding plain;
  const PresetSharding& defaults = preset != nullptr ? preset->sharding : plain;
  if (!can_be_sharded(*store.model) || shard_router(reading.catalog) == nullptr)
    return std::nullopt;
  if (!object.has("shards") && defaults.shards == 0) {
    take_dedicated(reading, object);  // true without shards too, which a sweep may add
    return std::nullopt;
  }
  return ClusterReader(reading, object, store, defaults);
}

ClusterReader::ClusterReader(Reading& reading, ObjectReader& object, ServiceSettings& store,
                             const PresetSharding& defaults)
    : reading_(reading), object_(object), store_(store), defaults_(defaults) {
  store.shards_share_process = defaults.shards_per_host > 1;
  const std::size_t problems = reading.count();
  shards_ = count("shards", max_shards).value_or(std::max<std::size_t>(defaults.shards, 1));
  replicas_ = count("nodes", max_replicas).value_or(defaults.nodes);
  home_replicas_ = count("home_replicas", replicas_).value_or(0);
  if (home_replicas_ > 0 && !has_leader(*store.model))
    reading.problem(object.at("home_replicas"), "needs a store with a leader (remove it)");
  is_dedicated_ = take_dedicated(reading, object);
  if (!is_dedicated_) hosts_ = count("hosts", max_shards * max_replicas);
  reading.fill(object.at("shards"), shards_);
  sizes_ = sizes_set(reading, store.name, "shards");
  for (auto added = values_set(reading, store.name, "isolate").size(); added > 0; --added)
    sizes_.insert(shards_ + added);
  sizes_.erase(sizes_.upper_bound(max_shards), sizes_.end());  // refused when the change is read
  if (!sizes_.empty() || faults_name(reading, store.name + map_suffix))
    store.initial_size = static_cast<std::uint32_t>(shards_);
  sizes_.insert(shards_);
  shards_ = *sizes_.rbegin();
  if (reading.count() > problems) return;
  if (const auto copies = object.take("copies")) {
    reading.problem(copies->pointer, R"("shards" sets the number of replica groups (remove it))");
  } else if (!hosts_ && defaults.shards > 0 && replicas_ > 3) {
    reading.problem(object.at("nodes"),
                    fmt::format(R"(counts the replicas of each shard (write "hosts": {0} instead )"
                                "for a cluster of {0} machines, or set both)",
                                replicas_));
  } else if (hosts_ && (*hosts_ < replicas_ || *hosts_ > shards_ * replicas_)) {
    reading.problem(
        object.at("hosts"),
        fmt::format(R"({} shards of {} nodes fit on {} to {} hosts (use such a number, )"
                    R"(or change "shards" or "nodes"))",
                    shards_, replicas_, replicas_, shards_ * replicas_));
  }
}

std::optional<std::size_t> ClusterReader::count(const char* key, std::size_t max) const {
  const auto at = object_.take(key);
  return at ? reading_.whole_number(*at, 1, max) : std::nullopt;
}

/// Whether it runs on instances of a managed service, each of which is one primary or one replica.
/// ElastiCache has no tariff in the price list, so its types are known by their prefix.
bool ClusterReader::is_rented_by_node() const {
  if (store_.shards_share_process || !has_leader(*store_.model) || object_.has("cores"))
    return false;
  const auto& types = reading_.pricing->list.instance_types;
  const auto is_rented = [&](const std::string& type) {
    return type.starts_with("cache.") || (types.contains(type) && !types.at(type).managed.empty());
  };
  if (const auto own = object_.take("instance_type"))
    return own->value->is_string() && is_rented(own->value->get<std::string>());
  const auto& zones = reading_.pricing->zone_settings;
  return !zones.empty() && std::ranges::all_of(zones, is_rented, &HostSettings::instance_type);
}

std::size_t ClusterReader::hosts_for(std::size_t shards, std::size_t zones) const {
  if (is_dedicated_ || is_rented_by_node()) return hosts_.value_or(shards * replicas_);
  const std::size_t needed = std::max(divide_up(shards, defaults_.shards_per_host), replicas_);
  return hosts_.value_or(std::min(divide_up(needed, zones) * zones, shards * replicas_));
}

std::size_t ClusterReader::listed_hosts(std::size_t available) const {
  const auto wanted = is_dedicated_ ? shards_ * replicas_ : hosts_;
  if (wanted.value_or(object_.has("nodes") ? replicas_ : 1) <= available) {
    return hosts_.value_or(std::min(available, shards_ * replicas_));
  }
  const char* const key = wanted ? "hosts" : "nodes";
  reading_.problem(object_.at(key),
                   fmt::format(R"(needs {} hosts, but there are {} (add hosts, or lower "{}"))",
                               wanted.value_or(replicas_), available, key));
  return 0;
}

/// Replicas that share a process can move to any host. Otherwise each further replica of the shards
/// brings as many hosts as one of the first replicas has.
std::size_t ClusterReader::reserve_hosts(std::size_t first, std::size_t available) {
  if (!is_operable(store_) || home_replicas_ > 0 || migrates()) return 0;
  const auto replicas = spare_for_orders(reading_, store_.name, "nodes", replicas_);
  if (store_.shards_share_process) {
    spare_hosts_ = spare_for_orders(reading_, store_.name, "hosts", first);
    if (!spare_hosts_ && replicas && first <= max_roster_size) spare_hosts_ = 0;
  } else if (replicas) {
    spare_hosts_ = *replicas * divide_up(first, replicas_);
  }
  if (spare_hosts_) spare_hosts_ = std::min(*spare_hosts_, available);
  return spare_hosts_.value_or(0);
}

/// Gives each replica group the nodes that are absent at first, behind its members.
void ClusterReader::add_spare_nodes(std::span<const HostId> spare) const {
  const std::size_t members = store_.nodes_each();
  const std::size_t hosts_each = divide_up(store_.cluster_hosts.size(), members);
  const std::size_t further = spare.size() / hosts_each;
  store_.cluster_hosts.insert(store_.cluster_hosts.end(), spare.begin(), spare.end());
  std::vector<HostId> all;
  for (std::size_t shard = 0; shard < shards_; ++shard) {
    const auto group = std::span(store_.hosts).subspan(shard * members, members);
    all.insert(all.end(), group.begin(), group.end());
    for (const HostId host : store_.shards_share_process
                                 ? std::span<const HostId>(store_.cluster_hosts)
                                 : spare.subspan(shard % hosts_each * further, further)) {
      if (!std::ranges::contains(group, host)) all.push_back(host);
    }
  }
  store_.hosts = std::move(all);
  store_.members = members;
}

void ClusterReader::place_shards(bool on_own_hosts) const {
  if (reading_.is_at_fault(object_.pointer())) store_.hosts.clear();
  if (store_.hosts.empty()) return;
  const std::vector<HostId> all = std::move(store_.hosts);
  const auto spare = std::span(all).last(spare_hosts_.value_or(0));
  store_.cluster_hosts.assign(all.data(), spare.data());
  store_.copies = static_cast<std::uint32_t>(shards_);
  const std::size_t replicas = std::min(replicas_, store_.cluster_hosts.size());
  const Topology& topology = reading_.scenario.topology;
  const std::size_t hosts = store_.cluster_hosts.size();
  std::set<std::uint32_t> zones;
  for (const HostId host : store_.cluster_hosts) zones.insert(topology.hosts[index_of(host)].zone);
  ClusterSizes sizes;
  for (const std::size_t shards : sizes_) {
    const bool needs_fewer = on_own_hosts && shards < shards_;
    sizes[needs_fewer ? std::min(hosts_for(shards, zones.size()), hosts) : hosts] = shards;
  }
  const bool is_rented = is_rented_by_node();
  if (is_rented && hosts < shards_ * replicas) {
    store_.notes.push_back(
        fmt::format(R"({} hosts are billed, but a managed service bills each of the {} replicas )"
                    R"((set "hosts": {}))",
                    hosts, shards_ * replicas, shards_ * replicas));
  }
  const bool has_leaders = has_leader(*store_.model);
  store_.hosts = place_replicas(topology, store_.cluster_hosts, sizes, replicas, has_leaders,
                                std::min(home_replicas_, replicas));
  // The spread over zones may leave hosts idle. Leaderless shards must keep their order of regions.
  const bool has_idle = first_shards(store_).size() < hosts;
  const auto is_near = [&](std::uint32_t zone) {
    return topology.zones[zone].region == topology.zones[*zones.begin()].region;
  };
  if (on_own_hosts && hosts == shards_ * replicas && home_replicas_ == 0 &&
      (is_rented || (has_idle && (has_leaders || std::ranges::all_of(zones, is_near)))))
    store_.hosts = place_one_per_host(store_.cluster_hosts, replicas, zones.size());
  if (home_replicas_ > 0) check_homes();
  reading_.fill(object_.at("nodes"), replicas);
  if (sizes.size() == 1) reading_.fill(object_.at("hosts"), hosts);
  if (spare_hosts_) add_spare_nodes(spare);
}

void ClusterReader::check_homes() const {
  const Topology& topology = reading_.scenario.topology;
  const auto region_of = [&](HostId host) { return topology.hosts[index_of(host)].region; };
  const std::size_t replicas = store_.nodes_each();
  for (std::size_t first = 0; first < store_.hosts.size(); first += replicas) {
    const auto group = std::span(store_.hosts).subspan(first, replicas);
    const std::uint32_t home = region_of(group.front());
    const auto at_home = std::ranges::count(group, home, region_of);
    if (std::cmp_equal(at_home, home_replicas_)) continue;
    return reading_.problem(
        object_.at("home_replicas"),
        fmt::format(R"(there are too few hosts {} {} (add hosts, or set it to {}))",
                    std::cmp_less(at_home, home_replicas_) ? "in" : "outside",
                    topology.regions[home], at_home));
  }
  if (is_dedicated_ && first_shards(store_).size() < store_.hosts.size()) {
    reading_.problem(object_.at("shards"),
                     R"(with "home_replicas" and a host for each replica, every region needs as )"
                     R"(many shards (use a multiple of the number of regions, or set "hosts"))");
  }
}

ServiceSettings ClusterReader::part(const char* suffix, const Model& model,
                                    std::size_t nodes) const {
  ServiceSettings part;
  part.name = store_.name + suffix;
  part.part_of = store_.name;
  part.model = &model;
  part.parameters = model.make_parameters();
  part.hosts = store_.cluster_hosts;
  part.hosts.resize(std::min(nodes, part.hosts.size()));
  return part;
}

void ClusterReader::set_default(ServiceSettings& router, const std::string& parameter,
                                const Json& value) const {
  const ParameterList& list = router.model->parameters();
  const std::string key = router_key(*store_.model, parameter);
  if (object_.has(key)) return;
  reading_.assign(list, router.parameters.get(), *list.find(parameter), {&value, object_.at(key)});
}

void ClusterReader::read_router_parameters(ServiceSettings& router) const {
  set_default(router, "partitioner", "directory");
  set_default(router, "timeout", "2s");
  if (!object_.has("router_timeout")) set_default(router, "keep_deadline", true);
  set_default(router, "deadlines", true);
  for (const PresetDefault& entry : defaults_.router) {
    set_default(router, entry.parameter, entry.value);
  }
  if (migrates()) {
    set_default(router, "move_work", "2ms");
    for (const PresetDefault& entry : defaults_.migration)
      set_default(router, entry.parameter, entry.value);
  }
  if (sizes_.size() > 1 && defaults_.bytes_per_shard > 0 && !object_.has("row_size"))
    set_default(router, "data_size",
                fmt::format("{}B", defaults_.bytes_per_shard * store_.initial_size.value_or(1)));
  const ParameterList& list = router.model->parameters();
  for (const ParameterInfo& info : list.info()) {
    const auto value = object_.take(router_key(*store_.model, info.name));
    if (!value) continue;
    if (info.dates) {
      reading_.problem(
          value->pointer,
          fmt::format(R"(shards join and leave by a change (write "changes": [{{"at": )"
                      R"({}, "set": {{"{}": {}}}}}]))",
                      value->value->dump(), object_.at("shards"),
                      info.name == "joins_at" ? shards_ + 1 : shards_ - 1));
    } else {
      reading_.assign(list, router.parameters.get(), info, *value);
    }
  }
}

bool ClusterReader::migrates() const {
  return store_.initial_size || object_.has("balance") || object_.has("lost_after");
}

void ClusterReader::add_parts(std::vector<ServiceSettings>& parts) const {
  const auto routers =
      count("routers", store_.is_cluster() ? store_.cluster_hosts.size() : max_shards);
  ServiceSettings router =
      part(router_suffix, *shard_router(reading_.catalog), routers.value_or(max_default_routers));
  read_router_parameters(router);
  if (!store_.is_cluster()) return;
  // Only a host whose process runs the router, too, brings one when it joins.
  const std::size_t first = store_.cluster_hosts.size() - spare_hosts_.value_or(0);
  if (!store_.shards_share_process) router.hosts.resize(std::min(router.hosts.size(), first));
  router.spare = router.hosts.size() - std::min(router.hosts.size(), first);
  const bool clients_route = to_json(router.parameter("routing")) == "client";
  for (const char* key : {"routers", "check_timeout"}) {
    if (clients_route && object_.has(key))
      reading_.problem(object_.at(key), "has no effect where clients route (remove it)");
  }
  if (migrates()) {
    const ParameterValue rate = value_in_role(store_, ParameterInfo::Role::move_rate);
    if (rate != ParameterValue()) set_default(router, "move_rate", to_json(rate));
    set_default(router, "during_move", "forward");
    set_default(router, "cached_map", true);
    if (clients_route) router.hosts = store_.hosts;  // every node redirects
  }
  if (!clients_route) {
    if (router.parameter("check_timeout") == ParameterValue())
      set_default(router, "check_timeout", "2s");
    // Other libraries know one replica group only.
    const Preset* const preset = find_preset(store_.preset);
    if (preset != nullptr && preset->driver &&
        preset->driver->discovery == ClientPolicy::Discovery::monitor)
      router.library = &*preset->driver;
  }
  router.embedded = clients_route;
  parts.push_back(std::move(router));
  if (!migrates()) return;
  const auto model =
      std::ranges::find(reading_.catalog, find_preset(map_preset)->model, &Model::name);
  parts.push_back(part(map_suffix, **model, map_nodes));
  parts.back().embedded = clients_route;
}

void append_cluster_parts(Reading& reading, std::vector<ServiceSettings> parts) {
  std::vector<ServiceSettings>& services = reading.scenario.services;
  for (ServiceSettings& part : parts) {
    if (std::ranges::contains(services, part.name, &ServiceSettings::name)) {
      reading.problem_at_key(
          "/services", part.name,
          fmt::format("a part of the cluster {} has this name (choose another)", part.part_of));
    }
    if (services.back().part_of == part.part_of) {
      services.back().upstreams.push_back(static_cast<std::uint32_t>(services.size()));
    } else {
      part.upstreams = {*reading.service(part.part_of, "")};
    }
    services.push_back(std::move(part));
  }
}

}  // namespace faultline

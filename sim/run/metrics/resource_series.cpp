#include "sim/run/metrics/resource_series.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "sim/core/cold_sort.hpp"
#include "sim/engine/link_meter.hpp"
#include "sim/model/key_layout.hpp"

namespace faultline {
namespace {

constexpr std::array host_devices{&resources::cpu, &resources::disk, &resources::uplink};

std::string link_between(const Topology& topology, std::uint32_t from, std::uint32_t to) {
  return topology.regions[from] + " > " + topology.regions[to];
}

}  // namespace

/// The sum of the samples of one site.
struct ResourceSeries::SiteSum {
  double capacity = 0;
  double utilisation = 0;
  double own = 0;
  bool refused = false;
};

ResourceSeries::ResourceSeries(Simulation& simulation, const std::vector<Service*>& services,
                               std::vector<double> load_factors, Duration interval)
    : simulation_(simulation),
      load_factors_(std::move(load_factors)),
      interval_(interval),
      host_totals_(simulation.topology().hosts.size()) {
  for (const Service* service : services) {
    world_ = &service->world();
    for (std::size_t number = 0; number < service->size(); ++number) {
      const Endpoint& endpoint = service->endpoint(number);
      owners_.resize(std::max(owners_.size(), index_of(endpoint.id()) + 1), no_owner);
      owners_[index_of(endpoint.id())] = static_cast<OwnerId>(node_count_.size());
      nodes_.push_back({&endpoint, &service->view().layout->owners, service->copy_of(number)});
    }
    node_count_.push_back(service->size() - service->settings().spare);
    for (std::size_t node = 0; node < node_count_.back(); ++node) {
      regular_nodes_.push_back(&service->endpoint(node));
    }
    service_names_.push_back(service->name());
  }
  cold_sort(nodes_, {}, [](const NodeState& node) { return node.endpoint->host(); });
}

void ResourceSeries::add_client(std::size_t workload, const Endpoint& client) {
  const std::size_t owner = service_names_.size() + workload;
  owners_.resize(std::max(owners_.size(), index_of(client.id()) + 1), no_owner);
  owners_[index_of(client.id())] = static_cast<OwnerId>(owner);
  node_count_.resize(std::max(node_count_.size(), owner + 1));
  ++node_count_[owner];
  const auto host_of = [](const NodeState& node) { return node.endpoint->host(); };
  nodes_.insert(std::ranges::upper_bound(nodes_, client.host(), {}, host_of), {&client});
}

double ResourceSeries::load_factor(OwnerId owner) const {
  return owner < load_factors_.size() ? load_factors_[owner] : 1;
}

std::uint32_t ResourceSeries::site_of(const ResourceRef& resource, bool of_host) {
  const auto [place, added] = site_numbers_.try_emplace(
      {resource.node, resource.kind, resource.peer}, static_cast<std::uint32_t>(sites_.size()));
  if (added) {
    const auto host = static_cast<std::uint32_t>(world_->endpoint(resource.node).host());
    sites_.push_back({key_of(resource), resource.node, host, of_host});
    totals_.emplace_back();
  }
  return place->second;
}

void ResourceSeries::close_interval() {
  samples_.emplace_back();
  down_.emplace_back();
  if (world_ == nullptr) return;
  for (const Endpoint* node : regular_nodes_) {
    const double unchanged =
        std::min(1.0, seconds(simulation_.queue().now() - node->since()) / seconds(interval_));
    // A crash that begins and ends within one interval is too brief to count.
    const bool was_down = down_.size() > 1 && down_[down_.size() - 2].contains(node->id());
    if (!node->up()) down_.back()[node->id()] = unchanged;
    if (node->up() && was_down && unchanged < 1) down_.back()[node->id()] = 1 - unchanged;
  }
  for (const NodeState& node : nodes_) {
    if (node.joined == nullptr || std::ranges::binary_search(*node.joined, node.shard)) continue;
    if (node.endpoint->up()) down_.back()[node.endpoint->id()] = 1;
  }
  for (std::size_t first = 0, end = 0; first < nodes_.size(); first = end) {
    const HostId host = nodes_[first].endpoint->host();
    while (end < nodes_.size() && nodes_[end].endpoint->host() == host) ++end;
    sample_host(std::span(nodes_).subspan(first, end - first));
  }
  sample_accounts();
  sample_links();
  samples_.back().shrink_to_fit();
}

double ResourceSeries::wire_utilisation(Totals& before, double busy) const {
  const double due = before.backlog + busy - std::exchange(before.busy, busy);
  const double done = std::min(due, seconds(interval_));
  before.backlog = due - done;
  return done / seconds(interval_);
}

/// A device's time is divided among the nodes on its host by what they have metered.
void ResourceSeries::sample_host(std::span<NodeState> nodes) {
  const HostId host = nodes.front().endpoint->host();
  const HostUsage usage = usage_of(simulation_, host);
  const Machine& machine = nodes.front().endpoint->machine();
  const double length = seconds(interval_);
  auto& [cores, disk, uplink] = host_totals_[index_of(host)];
  const auto since = [](double& before, double now) { return now - std::exchange(before, now); };
  const double core_seconds = since(cores.capacity, machine.core_seconds());
  if (usage.core + usage.disk + usage.uplink == Duration::zero()) return;
  std::array utilisation{
      since(cores.busy, seconds(usage.core)) / std::max(core_seconds, 1e-9 * length),
      since(disk.busy, seconds(usage.disk)) / length,
      wire_utilisation(uplink, seconds(usage.uplink))};
  const std::array waiting{since(cores.waiting, seconds(machine.waited(false))) / length,
                           since(disk.waiting, seconds(machine.waited(true))) / length, 0.0};
  if (utilisation[2] >= saturation) full_uplinks_.emplace(samples_.size() - 1, host);

  std::vector<std::array<double, 3>> used;
  used.reserve(nodes.size());
  for (NodeState& node : nodes) {
    const ResourceUse now = node.endpoint->meter().use(simulation_.queue().now());
    const ResourceUse before = std::exchange(node.use, now);
    const Bytes sent = node.endpoint->bytes_sent();
    used.push_back({seconds(now.cpu - before.cpu), seconds(now.disk - before.disk),
                    static_cast<double>(sent - std::exchange(node.sent, sent))});
    utilisation[1] -= seconds(now.sync - before.sync) / length;  // group commit
  }
  for (std::size_t device = 0; device < host_devices.size(); ++device) {
    if (utilisation.at(device) <= 0) continue;
    double all = 0;
    double at_full_size = 0;
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      all += used[i].at(device);
      at_full_size += used[i].at(device) *= load_factor(owner_of(nodes[i].endpoint->id()));
    }
    const double total = std::min(1.0, utilisation.at(device)) * (all > 0 ? at_full_size / all : 1);
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      // Jobs are metered when they end, which may be in a later interval.
      const double part =
          all > 0 ? used[i].at(device) / at_full_size : 1 / static_cast<double>(nodes.size());
      if (part == 0 && total < 0.5) continue;
      samples_.back().push_back({site_of({host_devices.at(device), nodes[i].endpoint->id()}, true),
                                 static_cast<float>(device == 0 ? machine.cores() : 1),
                                 static_cast<float>(total), static_cast<float>(total * part),
                                 static_cast<float>(waiting.at(device) * part)});
    }
  }
}

void ResourceSeries::sample_accounts() {
  const Time now = simulation_.queue().now();
  const double length = seconds(interval_);
  for (const auto& [key, account] : world_->resources) {
    const OwnerId owner = owner_of(account.resource.node);
    if (owner == no_owner) continue;
    const std::uint32_t site = site_of(account.resource, false);
    const Totals total{account.capacity.total(now), account.in_use.total(now),
                       account.waiting.total(now), account.refused};
    const Totals before = std::exchange(totals_[site], total);
    const double capacity = total.capacity - before.capacity;
    const double busy = total.busy - before.busy;
    if (busy <= 0 && total.waiting <= before.waiting && total.refused == before.refused) continue;
    const auto utilisation =
        static_cast<float>(capacity > 0 ? load_factor(owner) * std::min(1.0, busy / capacity) : 0);
    samples_.back().push_back({site, static_cast<float>(capacity / length), utilisation,
                               utilisation,
                               static_cast<float>((total.waiting - before.waiting) / length),
                               static_cast<std::uint32_t>(total.refused - before.refused)});
  }
}

void ResourceSeries::sample_links() {
  const Topology& topology = simulation_.topology();
  for (const auto& [name, busy] : link_meter_of(simulation_).busy()) sample_link(name, busy);
  for (const RegionLink& link : topology.links) {
    for (const auto& [from, to] : {std::pair(link.from, link.to), std::pair(link.to, link.from)}) {
      const auto sent = static_cast<double>(simulation_.sent_between(from, to));
      if (sent > 0) sample_link(link_between(topology, from, to), sent / link.path.bandwidth);
    }
  }
}

void ResourceSeries::sample_link(const std::string& name, double busy) {
  const auto [place, added] =
      link_sites_.try_emplace(name, static_cast<std::uint32_t>(sites_.size()));
  if (added) {
    sites_.push_back({{&resources::link, no_owner, static_cast<OwnerId>(link_names_.size())}});
    totals_.emplace_back();
    link_names_.push_back(name);
  }
  const auto utilisation = static_cast<float>(wire_utilisation(totals_[place->second], busy));
  if (utilisation > 0) samples_.back().push_back({place->second, 1, utilisation, utilisation});
  if (utilisation >= saturation) full_links_.emplace(samples_.size() - 1, place->second);
}

Intervals ResourceSeries::between(Time from, Time to) const {
  const auto floor = [this](Time at) {
    return std::min(static_cast<std::size_t>((at - Time{}) / interval_), samples_.size());
  };
  std::size_t first = floor(from + interval_ - Duration{1});
  std::size_t end = floor(to);
  if (first >= end) {
    first = floor(from);
    end = floor(std::max(to, from + Duration{1}) + interval_ - Duration{1});
  }
  Intervals intervals;
  for (; first < end; ++first) intervals.push_back(first);
  return intervals;
}

std::vector<ResourceUsage> ResourceSeries::usage(const Intervals& intervals) const {
  const auto count = static_cast<double>(intervals.size());
  std::map<std::uint32_t, SiteSum> sums;
  std::vector<std::pair<SiteSum*, ResourceUsage*>> found(sites_.size());  // in the two maps
  std::map<ResourceKey, ResourceUsage> by_key;
  for (const std::size_t interval : intervals) {
    for (const Sample& sample : samples_[interval]) {
      auto& [of_site, of_key] = found[sample.site];
      if (of_site == nullptr) of_site = &sums[sample.site];
      SiteSum& sum = *of_site;
      sum.capacity = std::max<double>(sum.capacity, sample.capacity);
      sum.utilisation += sample.utilisation / count;
      sum.own += sample.own / count;
      sum.refused |= sample.refused > 0;
      if (sample.waiting == 0 && sample.refused == 0) continue;
      if (of_key == nullptr) of_key = &by_key[sites_[sample.site].key];
      ResourceUsage& usage = *of_key;
      usage.waiting += sample.waiting / count;
      usage.refused += sample.refused;
    }
  }
  // A node that was mostly down is left out, unless it refused requests. Any other counts for the
  // time that it was up.
  std::map<EndpointId, double> down;
  for (const std::size_t interval : intervals) {
    for (const auto& [node, share] : down_[interval]) down[node] += share / count;
  }
  for (auto& [site, sum] : sums) {
    const auto share = down.find(sites_[site].node);
    if (share == down.end()) continue;
    if (share->second > (sum.refused ? 0.99 : 0.5)) continue;
    const double missed = sum.own * share->second / (1 - share->second);
    sum.utilisation = std::max(sum.utilisation, std::min(1.0, sum.utilisation + missed));
  }
  std::map<ResourceKey, std::vector<std::uint32_t>> members;
  for (const auto& [site, sum] : sums) {
    if (!sites_[site].of_host || sum.own > 0) members[sites_[site].key].push_back(site);
  }
  std::vector<ResourceUsage> all;
  all.reserve(members.size());
  for (const auto& [key, sites] : members) {
    const std::uint32_t busiest =
        std::ranges::max(sites, {}, [&](std::uint32_t site) { return sums.at(site).utilisation; });
    ResourceUsage& usage = all.emplace_back(by_key[key]);
    usage.key = key;
    usage.node = sites_[busiest].node;
    usage.capacity = sums.at(busiest).capacity;
    usage.utilisation = sums.at(busiest).utilisation;
    usage.largest_user = key.of;
    const double level = usage.utilisation >= saturation ? saturation : 0.9 * usage.utilisation;
    std::map<EndpointId, double> by_node;
    for (const std::uint32_t site : sites) {
      double& highest = by_node[sites_[site].node];
      highest = std::max(highest, sums.at(site).utilisation);
    }
    std::size_t dead = 0;
    for (const auto& [node, share] : down) {
      if (share <= 0.5 || owner_of(node) != key.of) continue;
      if (const auto own = by_node.find(node); own != by_node.end() && own->second >= level)
        continue;
      by_node.erase(node);
      ++dead;
    }
    // The shards of a cluster share hosts, each of which counts once.
    const bool by_host = sites_[busiest].of_host && key.of < service_names_.size();
    std::set<HostId> counted;
    for (const auto& [node, utilisation] : by_node) {
      if (by_host && !counted.insert(world_->endpoint(node).host()).second) continue;
      if (utilisation >= level) {
        ++usage.on;
      } else {
        usage.elsewhere += utilisation;
      }
    }
    usage.out_of = key.of == no_owner ? 1 : std::max(node_count_[key.of] - dead, by_node.size());
    if (by_host) {
      for (const Endpoint* node : regular_nodes_) {
        const auto absence = down.find(node->id());
        if (owner_of(node->id()) == key.of && (absence == down.end() || absence->second <= 0.5))
          counted.insert(node->host());
      }
      usage.out_of = std::min(usage.out_of, counted.size());
    }
    if (usage.on < usage.out_of) usage.elsewhere /= static_cast<double>(usage.out_of - usage.on);
    if (sites_[busiest].of_host) add_sharing(usage, sites_[busiest], sums);
  }
  cold_sort(all, std::greater{}, [](const ResourceUsage& usage) {
    return std::pair(usage.saturated(), usage.utilisation);
  });
  return all;
}

void ResourceSeries::add_sharing(ResourceUsage& usage, const Site& busiest,
                                 const std::map<std::uint32_t, SiteSum>& sums) const {
  std::map<OwnerId, double> users;
  for (const auto& [number, sum] : sums) {
    const Site& site = sites_[number];
    if (site.host == busiest.host && site.key.kind == busiest.key.kind) {
      users[site.key.of] += sum.own;
    }
  }
  usage.largest_user =
      std::ranges::max_element(users, {}, [](const auto& user) { return user.second; })->first;
  for (const auto& [owner, own] : users) {
    if (owner != usage.key.of && own >= 0.1 * usage.utilisation) usage.shared_with.push_back(owner);
  }
}

std::optional<ResourceKey> ResourceSeries::congestion(EndpointId from, EndpointId to,
                                                      Time at) const {
  const auto interval = static_cast<std::size_t>((at - Time{}) / interval_);
  const Topology& topology = simulation_.topology();
  const HostId sender = world_->endpoint(from).host();
  const HostId receiver = world_->endpoint(to).host();
  if (sender == receiver) return std::nullopt;
  const auto [first, end] = full_links_.equal_range(interval);
  for (auto link = first; link != end; ++link) {
    const ResourceKey& key = sites_[link->second].key;
    if (topology.platform_file ||
        link_name(key) == link_between(topology, topology.hosts[index_of(sender)].region,
                                       topology.hosts[index_of(receiver)].region)) {
      return key;
    }
  }
  if (!full_uplinks_.contains({interval, sender})) return std::nullopt;
  return ResourceKey{&resources::uplink, owner_of(from)};
}

bool ResourceSeries::may_cross(const ResourceKey& link, const std::vector<bool>& owners) const {
  const Topology& topology = simulation_.topology();
  if (topology.platform_file) return true;
  std::set<std::uint32_t> regions;
  for (const NodeState& node : nodes_) {
    if (!owners[owner_of(node.endpoint->id())]) continue;
    regions.insert(topology.hosts[index_of(node.endpoint->host())].region);
  }
  for (const std::uint32_t from : regions) {
    for (const std::uint32_t to : regions) {
      if (link_name(link) == link_between(topology, from, to)) return true;
    }
  }
  return false;
}

Series ResourceSeries::rows() const {
  std::set<ResourceKey> contended;
  for (const auto& interval : samples_) {
    for (const Sample& sample : interval) {
      if (sample.own >= 0.5 || sample.waiting >= 0.5 || sample.refused > 0) {
        contended.insert(sites_[sample.site].key);
      }
    }
  }
  std::vector<std::string> names(sites_.size());
  std::map<ResourceKey, std::size_t> shown;
  for (std::size_t i = 0; i < sites_.size(); ++i) {
    const auto& [key, node, host, of_host] = sites_[i];
    if (!contended.contains(key) || ++shown[key] > max_nodes_in_rows) continue;
    names[i] =
        fmt::format("{}:{}", node == no_endpoint ? link_name(key) : world_->endpoint(node).name(),
                    key.kind->name);
    if (node != no_endpoint && key.to < service_names_.size()) {
      names[i] += ">" + service_names_[key.to];
    }
  }
  Series rows;
  for (std::size_t i = 0; i < samples_.size(); ++i) {
    // A node may have a pool for each node that it calls.
    std::map<std::string_view, Sample> merged;
    for (const Sample& sample : samples_[i]) {
      if (names[sample.site].empty()) continue;
      Sample& sum = merged[names[sample.site]];
      sum.utilisation = std::max(sum.utilisation, sample.utilisation);
      sum.waiting += sample.waiting;
      sum.refused += sample.refused;
    }
    const Time at{interval_ * static_cast<Duration::rep>(i)};
    for (const auto& [name, sum] : merged) {
      const std::array<std::pair<const char*, double>, 3> values{
          {{"utilisation", sum.utilisation},
           {"waiting", sum.waiting},
           {"refused", sum.refused / seconds(interval_)}}};
      for (const auto& [metric, value] : values) {
        const double rounded = std::round(value * 1e4) / 1e4;
        if (rounded > 0) rows.push_back({at, "resource", std::string(name), metric, rounded});
      }
    }
  }
  return rows;
}

}  // namespace faultline

#include "sim/scenario/cluster/leader_placement.hpp"

#include <algorithm>
#include <set>
#include <span>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/plain_text.hpp"
#include "sim/core/trimmed.hpp"
#include "sim/scenario/cluster/cluster.hpp"
#include "sim/scenario/fault/roles.hpp"
#include "sim/scenario/reader/reading.hpp"

namespace faultline {
namespace {

constexpr const char* leader_key = "preferred_leader";

bool is_in_place(const Topology& topology, HostId id, std::string_view place) {
  const Host& host = topology.hosts[index_of(id)];
  return place == topology.regions[host.region] || place == topology.zones[host.zone].name;
}

ParameterValue value_if_any(const ServiceSettings& store, const char* name) {
  return store.model->parameters().find(name) != nullptr ? store.parameter(name) : ParameterValue();
}

}  // namespace

bool leads_by_position(const Model& model) {
  return can_be_sharded(model) && has_leader(model) &&
         model.parameters().find(leader_key) == nullptr;
}

std::optional<std::size_t> first_leader(const Topology& topology, const ServiceSettings& store) {
  const ParameterValue preferred = value_if_any(store, leader_key);
  const auto* const places = std::get_if<std::string>(&preferred);
  for (std::size_t node = 0; places != nullptr && node < store.members_each(); ++node) {
    for (const std::string_view place : split_at(*places, ',')) {
      if (is_in_place(topology, store.hosts[node], trimmed(place)) ||
          trimmed(place) == fmt::format("{}/{}", store.name, node))
        return node;
    }
  }
  for (const char* name : {"first_leader", "first_candidate"}) {
    const ParameterValue value = value_if_any(store, name);
    if (const auto* const node = std::get_if<std::int64_t>(&value))
      return *node < 0 ? std::nullopt : std::optional(static_cast<std::size_t>(*node));
  }
  // A node that runs the view service is no replica.
  return value_if_any(store, "view_service") == ParameterValue(std::int64_t{0}) ? 1 : 0;
}

void place_leaders(Reading& reading, ObjectReader& object, ServiceSettings& store) {
  const auto at = leads_by_position(*store.model) ? object.take(leader_key) : std::nullopt;
  const auto place = at ? reading.text(*at) : std::nullopt;
  if (!place || store.hosts.empty()) return;
  Topology& topology = reading.scenario.topology;
  const auto leader = first_leader(topology, store);
  if (!leader) return reading.problem(at->pointer, "contradicts first_candidate: -1 (remove one)");
  const std::size_t nodes = store.nodes_each();
  for (std::size_t first = 0; first < store.hosts.size() && *leader < store.members_each();
       first += nodes) {
    const auto group = std::span(store.hosts).subspan(first, store.members_each());
    const auto is_there = [&](HostId host) { return is_in_place(topology, host, *place); };
    if (is_there(group[*leader])) continue;
    const auto found = std::ranges::find_if(group, is_there);
    if (found == group.end()) {
      std::set<std::string> zones;
      for (const HostId host : group)
        zones.insert(topology.zones[topology.hosts[index_of(host)].zone].name);
      return reading.problem(
          at->pointer, fmt::format(R"({} has no node in "{}" (name the region or zone of one: {}))",
                                   name_of_copy(store.name, store.copies,
                                                static_cast<std::uint32_t>(first / nodes)),
                                   *place, fmt::join(zones, ", ")));
    }
    Host& from = topology.hosts[index_of(group[*leader])];
    Host& to = topology.hosts[index_of(*found)];
    // A node's own host has the name of that node.
    if (from.dedicated && !store.is_cluster()) std::swap(from.name, to.name);
    std::swap(group[*leader], *found);
  }
}

}  // namespace faultline

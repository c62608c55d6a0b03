// A store with "shards" is a cluster: one object in the scenario, and up to three services in a
// run.
//
//   db          the shards, as replica groups of the store, on hosts that they share
//   db.router   what clients and callers of db talk to
//   db.map      stores the shard map, if keys migrate or a fault names it
//
// The routers' settings stand in the object of db, and the map store has none.
#pragma once

#include <map>
#include <span>
#include <string>
#include <string_view>

#include "sim/scenario/service_settings.hpp"

namespace faultline {

inline constexpr const char* router_suffix = ".router";
inline constexpr const char* map_suffix = ".map";

/// Whether "shards" makes a cluster of it.
bool can_be_sharded(const Model& model);

/// Null if the catalog has none.
const Model* shard_router(const Catalog& catalog);

/// The key of a router's parameter in the object of its store: "partitioner", "router_timeout".
std::string router_key(const Model& store, std::string_view parameter);

/// Where requests for `services[position]` go: to its routers if it is a cluster.
std::uint32_t entrance_of(std::span<const ServiceSettings> services, std::uint32_t position);

/// The service in whose object it is described: itself, unless it is part of a cluster.
const ServiceSettings& written_service(std::span<const ServiceSettings> services,
                                       const ServiceSettings& service);

/// The key of one of its parameters in that object.
std::string written_key(std::span<const ServiceSettings> services, const ServiceSettings& service,
                        std::string_view parameter);

/// For each host of a cluster, the lowest shard on it. The host is in use while that shard is.
std::map<HostId, std::uint32_t> first_shards(const ServiceSettings& cluster);

/// How many hosts it uses with so many shards.
std::size_t hosts_in_use(const ServiceSettings& cluster, std::uint32_t shards);

/// The problem with naming a part of a cluster where a service is wanted.
std::string why_not_by_itself(const ServiceSettings& part);

}  // namespace faultline

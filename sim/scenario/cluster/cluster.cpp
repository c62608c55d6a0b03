#include "sim/scenario/cluster/cluster.hpp"

#include <algorithm>

#include "sim/components/rpc/settings.hpp"

namespace faultline {

bool can_be_sharded(const Model& model) {
  if (!model.keeps_data() || model.parameters().find("shards") != nullptr) return false;
  const auto defaults = model.make_parameters();
  return model.data_kind(defaults.get()) == DataKind::registers &&
         model.serves(defaults.get(), OperationKind::put);
}

const Model* shard_router(const Catalog& catalog) {
  const auto found =
      std::ranges::find_if(catalog, [](const Model* model) { return routes_shards(*model); });
  return found == catalog.end() ? nullptr : *found;
}

std::string router_key(const Model& store, std::string_view parameter) {
  const bool is_shared =
      parameter == "row_size" || parameter == "data_size" || parameter == "move_rate";
  const bool is_taken = store.parameters().find(parameter) != nullptr && !is_shared;
  const bool is_ambiguous = is_taken || call_parameters().find(parameter) != nullptr;
  return (is_ambiguous ? "router_" : "") + std::string(parameter);
}

std::uint32_t entrance_of(std::span<const ServiceSettings> services, std::uint32_t position) {
  const ServiceSettings& store = written_service(services, services[position]);
  if (!store.is_cluster()) return position;
  const auto router = std::ranges::find(services, store.name, &ServiceSettings::part_of);
  return static_cast<std::uint32_t>(router - services.begin());
}

const ServiceSettings& written_service(std::span<const ServiceSettings> services,
                                       const ServiceSettings& service) {
  if (service.part_of.empty()) return service;
  return *std::ranges::find(services, service.part_of, &ServiceSettings::name);
}

std::string written_key(std::span<const ServiceSettings> services, const ServiceSettings& service,
                        std::string_view parameter) {
  if (service.part_of.empty()) return std::string(parameter);
  return router_key(*written_service(services, service).model, parameter);
}

std::string why_not_by_itself(const ServiceSettings& part) {
  return part.name + " is a part of a cluster (write \"" + part.part_of + "\")";
}

std::map<HostId, std::uint32_t> first_shards(const ServiceSettings& cluster) {
  std::map<HostId, std::uint32_t> first;
  for (std::size_t node = 0; node < cluster.hosts.size(); ++node) {
    if (node % cluster.nodes_each() >= cluster.members_each()) continue;
    first.emplace(cluster.hosts[node], static_cast<std::uint32_t>(node / cluster.nodes_each()));
  }
  return first;
}

std::size_t hosts_in_use(const ServiceSettings& cluster, std::uint32_t shards) {
  const auto is_used = [&](const auto& host) { return host.second < shards; };
  return static_cast<std::size_t>(std::ranges::count_if(first_shards(cluster), is_used));
}

}  // namespace faultline

// Reads what makes a store a cluster (cluster.hpp).
#pragma once

#include <optional>
#include <set>
#include <span>
#include <vector>

#include "sim/scenario/presets/presets.hpp"
#include "sim/scenario/reader/reading.hpp"

namespace faultline {

inline constexpr std::size_t max_shards = 10'000;

class ClusterReader {
 public:
  /// Nothing if the service is no cluster. `preset` may be null.
  static std::optional<ClusterReader> open(Reading& reading, ObjectReader& object,
                                           ServiceSettings& store, const Preset* preset);

  /// How many hosts of its own it gets in so many zones.
  std::size_t own_hosts(std::size_t zones) const { return hosts_for(shards_, zones); }
  /// How many it takes of those that the topology lists; 0 after a problem.
  std::size_t listed_hosts(std::size_t available) const;
  /// Reserves hosts beyond those `first` ones for the changes of its size, and returns how many.
  std::size_t reserve_hosts(std::size_t first, std::size_t available);

  /// Turns the hosts that the store has been given into those of its shards.
  void place_shards(bool on_own_hosts) const;
  /// Appends its routers, and its map store if it needs one. They have no upstreams yet.
  void add_parts(std::vector<ServiceSettings>& parts) const;

 private:
  ClusterReader(Reading& reading, ObjectReader& object, ServiceSettings& store,
                const PresetSharding& defaults);

  std::optional<std::size_t> count(const char* key, std::size_t max) const;
  std::size_t hosts_for(std::size_t shards, std::size_t zones) const;
  bool is_rented_by_node() const;
  void check_homes() const;
  void add_spare_nodes(std::span<const HostId> spare) const;
  bool migrates() const;
  void read_router_parameters(ServiceSettings& router) const;
  void set_default(ServiceSettings& router, const std::string& parameter, const Json& value) const;
  ServiceSettings part(const char* suffix, const Model& model, std::size_t nodes) const;

  Reading& reading_;
  ObjectReader& object_;
  ServiceSettings& store_;
  const PresetSharding& defaults_;
  std::set<std::size_t> sizes_;  ///< the numbers of shards that it has during the run
  std::size_t shards_ = 1;       ///< the largest
  std::size_t replicas_ = 1;
  std::size_t home_replicas_ = 0;  ///< With 0, the replicas spread over all regions.
  std::optional<std::size_t> hosts_;
  bool is_dedicated_ = false;  ///< each replica has a host, however many shards there are
  std::optional<std::size_t> spare_hosts_;  ///< It has a value if changes set the members.
};

/// Puts the parts of all clusters behind the written services, and links them.
void append_cluster_parts(Reading& reading, std::vector<ServiceSettings> parts);

}  // namespace faultline

// A service as a scenario describes it, and how services stand to one another.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/model/lifecycle.hpp"
#include "sim/model/registry.hpp"

namespace faultline {

struct Tenants;

struct ServiceSettings : Conduct {
  std::string name;
  const Model* model = nullptr;
  std::shared_ptr<void> parameters;           ///< the model's struct, read and settled
  std::vector<HostId> hosts;                  ///< Each node has one, shard after shard.
  std::uint32_t copies = 1;                   ///< deployments side by side (model/service.hpp)
  std::vector<std::uint32_t> upstreams;       ///< positions of the services behind it; no circles
  std::vector<std::string> notes;             ///< what settling derived
  std::vector<const Checker*> checkers{};     ///< the registered ones that apply to it
  std::string preset{};                       ///< its name; empty if it has none
  std::vector<std::uint32_t> transacts_at{};  ///< It sends transactions to these services.
  // As in Service::Settings:
  std::size_t spare = 0;
  std::size_t surge = 0;
  Lifecycle lifecycle{};
  std::vector<Release> releases{};
  const ClientPolicy* library = nullptr;
  std::shared_ptr<const std::vector<ClientPolicy>> drivers{};
  /// What an answer about its failover takes for granted; each is a noun phrase.
  std::vector<std::string> failover_assumptions{};
  std::string client_assumption{};              ///< This one of them does not hold for a driver.
  std::string silence_assumption{};             ///< This one does not matter if only processes die.
  std::optional<std::uint32_t> initial_size{};  ///< see ServiceView
  /// If changes set its members, each replica group begins with its first so many nodes.
  std::optional<std::size_t> members{};
  /// The hosts that the shards share, if the service has "shards" (sim/scenario/cluster).
  std::vector<HostId> cluster_hosts{};
  std::string part_of{};  ///< A cluster's routers and map store have its name here.
  std::shared_ptr<const Tenants> tenants{};  ///< It is set if a workload with tenants reaches it.
  /// Whether clients do this part's routing, so that the real system has no process for it.
  bool embedded = false;
  bool shards_share_process = false;  ///< One process runs all of a cluster's shards on a host.
  /// The settings that a change brings.
  struct Later {
    Time at{};
    std::shared_ptr<const ServiceSettings> settings;
  };
  std::vector<Later> later{};  ///< They ascend in time.

  bool is_cluster() const { return !cluster_hosts.empty(); }
  /// Whether it is the routers of a cluster. The other part, the map store, has no upstream.
  bool is_router() const { return !part_of.empty() && !upstreams.empty(); }
  /// The name under which the scenario knows it.
  const std::string& written_name() const { return part_of.empty() ? name : part_of; }
  /// The name under which the time that requests spend in it is reported.
  const std::string& hop_name() const { return embedded ? part_of : name; }
  std::size_t nodes_each() const { return hosts.size() / copies; }
  std::size_t members_each() const { return members.value_or(nodes_each()); }
  /// The value of a parameter that its model has.
  ParameterValue parameter(std::string_view key) const {
    return model->parameters().read(parameters.get(), key);
  }
  /// "store/2", or "shard.7/2"
  std::string node_name(std::size_t number) const;
  /// Returns the shard with this name: 7 for "shard.7". If there are several shards, the bare name
  /// gives a number that no shard has.
  std::optional<std::size_t> copy_named(std::string_view deployment) const;
};

/// Returns the service whose data clients of `services[position]` see: itself, or the first store
/// behind it. Returns nothing if there is none, or if a service with endpoints comes first.
std::optional<std::uint32_t> keeper_of(std::span<const ServiceSettings> services,
                                       std::uint32_t position);
/// Returns the service that finally answers a request of this kind.
const ServiceSettings& who_answers(std::span<const ServiceSettings> services,
                                   const ServiceSettings& target, OperationKind kind);
/// The position of the service that `service` pulls its work from, if it does (Model::consumes).
inline std::optional<std::uint32_t> source_of(const ServiceSettings& service) {
  if (service.model == nullptr || !service.model->consumes() || service.upstreams.empty()) {
    return std::nullopt;
  }
  return service.upstreams.front();
}
/// Whether requests to `services[from]`, or work that they cause, may come to `services[to]`.
bool reaches(std::span<const ServiceSettings> services, std::uint32_t from, std::uint32_t to);

}  // namespace faultline

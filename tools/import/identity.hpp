// Decides what is the same thing, after OpenTelemetry's resource conventions and Kubernetes' DNS.
// A name identifies something within its namespace only, and an unstated namespace is the only one
// that has that name. A match is a fact if spans or files declare it, and otherwise a guess.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "tools/import/formats/deployment_file.hpp"
#include "tools/import/recording.hpp"

namespace faultline::traces {

/// Fills in unstated namespaces, and sets each resource's `service`.
void identify_services(Recording& recording);

/// The workloads that run a service or a store, taken together.
struct DeploymentMatch {
  DeployedService settings;
  std::vector<const DeployedService*> workloads;
  bool is_guess = true;
};

/// A replica is a pod, a container or a host, and may have several worker processes.
struct ReplicaCount {
  std::int64_t replicas = 0;
  std::int64_t processes_each = 1;
  bool are_containers = false;
};

/// Counts the replicas of each service whose spans say where they ran.
std::map<std::string, ReplicaCount> count_replicas(const Recording& recording);

class Identities {
 public:
  Identities(const Recording& recording, const Deployments& deployments);

  /// Equal for calls to one store, cluster or untraced service; empty if the call names none.
  std::string peer_of(const SpanType& call) const;
  /// The members of that peer that were called at an address of their own.
  std::size_t members_of(const SpanType& call) const;
  /// The traced service that has the name of the call's peer or host; else empty.
  std::string service_named_by(const SpanType& call) const;

  DeploymentMatch deployment_of_service(const std::string& service) const;
  /// `name`: the peer's name in the scenario, for a call without a host name.
  DeploymentMatch deployment_of_peer(const SpanType& call, const std::string& name) const;

 private:
  struct Host {
    enum class Kind : std::uint8_t { unnamed, in_cluster, external };

    Kind kind = Kind::unnamed;  ///< unnamed: an IP address, localhost or nothing
    std::string name;           ///< In a cluster, this is the name of its Service.
    std::string name_space;
    std::string pod;
    std::string port;  ///< with its colon
  };
  using Peer = std::pair<std::string, std::string>;  ///< a system, and a name or an address

  Host resolve(const SpanType& call) const;
  std::string qualified(const std::string& name, const Host& host) const;
  std::string address_of(const SpanType& call) const;
  Peer stated_peer(const SpanType& call) const;
  Peer root_of(Peer peer) const;
  void join_peers(const std::set<const SpanType*>& calls);

  const std::vector<TracedResource>& resources_;
  const Deployments& deployments_;
  std::set<std::string> known_namespaces_;
  std::set<std::string> deployed_hosts_;
  std::map<std::string, std::set<std::string>> namespaces_;  ///< in which a host name was called
  std::map<Peer, Peer> joined_;                              ///< a union-find forest
  std::map<Peer, std::set<std::string>> members_;
  std::set<const DeployedService*> applications_;  ///< workloads that run traced services
};

}  // namespace faultline::traces

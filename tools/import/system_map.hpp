// Names the parts of the traced system, and what can be asked of each.
#pragma once

#include <string>
#include <vector>

#include "tools/import/identity.hpp"

namespace faultline::traces {

struct Component {
  enum class Kind : std::uint8_t { service, peer, database, cache, broker };

  Kind kind = Kind::service;
  std::string name;     ///< unique
  std::string system;   ///< For a service, this is its language.
  std::string address;  ///< It is private. For a service, this is its name in the traces.
  DeploymentMatch deployment{};
  ReplicaCount traced{};  ///< For a store, this counts the members that were called.

  bool has_endpoints() const { return kind == Kind::service || kind == Kind::peer; }
};

/// An endpoint of a service or peer, a topic of a broker, or a sort of query at a store.
struct Target {
  Index component = no_index;
  std::string name;
  Verb verb = Verb::read;
  Index topic = no_index;       ///< The endpoint consumes this topic.
  bool from_path = false;       ///< its name comes from URLs or spans, and is no declared route
  std::vector<Index> requests;  ///< They exclude the requests under load.
  std::vector<double> partitions{};  ///< It counts a topic's spans by partition.
  /// A consumer takes this many messages of the topic for each of its requests. It is above 1 if
  /// the consumer takes batches, or shares its group with another service.
  double batch = 1;

  /// The share of messages with one key that makes the hottest partition as hot as traced.
  double hot_key_share() const;
};

struct SystemMap {
  std::vector<Component> components;
  std::vector<Target> targets;
  std::set<std::string> names;  ///< These names are taken.
  std::vector<std::string> notes;
  std::size_t folded_endpoints = 0;
  std::size_t folded_messages = 0;
  std::size_t cyclic_calls = 0;  ///< These calls are left without a target.

  const Component& component_of(Index target) const {
    return components[targets[target].component];
  }
  /// Takes a name like `wanted` for a service or a workload.
  std::string unique_name(const std::string& wanted);
  /// The targets that have requests, by component, and then the busiest first.
  std::vector<Index> served_endpoints() const;
};

/// Sets the target of each request and call, and adds a request for each call to a peer without
/// instrumentation.
SystemMap map_system(Recording& recording, const Deployments& deployments);

}  // namespace faultline::traces

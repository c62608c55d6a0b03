// Looks inside replicas: their roles, their logs over time, and the writes that they lost.
#pragma once

#include <string_view>

#include "sim/run/run.hpp"

namespace faultline {

/// "down", "paused", "leader" or "up".
std::string_view role_of_node(const Service& service, std::size_t number);

struct ReplicaRole {
  std::string_view name;  ///< as role_of_node(), but "follower" or "candidate" if there is a term
  std::optional<std::uint64_t> term{};
  bool operator==(const ReplicaRole&) const = default;
};
ReplicaRole role_and_term(const Service& service, std::size_t number);

/// Samples the nodes of a run at even steps, for replicas.json.
class ReplicaSampler {
 public:
  static constexpr std::size_t max_nodes = 50;  ///< The limit is for each service.

  /// Before Run::simulate().
  ReplicaSampler(Run& run, Time from, Time to);
  ReplicaSampler(const ReplicaSampler&) = delete;
  ReplicaSampler& operator=(const ReplicaSampler&) = delete;

  const Json& json() const { return json_; }

 private:
  static void on_sample(void* sampler, std::uint64_t);

  const Run& run_;
  Json json_ = Json::object();
};

/// By service, the first acknowledged writes that it lost.
Json lost_writes_json(const Run& run);

}  // namespace faultline

// Why a service cannot serve a request now, though none of its resources is short: it has too few
// replicas, no leader, or none that the client reaches. Findings count failed requests by these.
//
//   Obstacle Mine::obstacle(const Inquiry& inquiry) const {
//     const std::size_t reached = inquiry.count_reached(self(), nodes());
//     if (reached >= parameters_.quorum) return {};
//     return {&obstacles::too_few_replicas, "quorum", "1", self(), reached, nodes().size(),
//             parameters_.quorum};
//   }
//
// A node is asked, and does not tag its reply, because most such requests get none. The answer may
// use what no node could know, such as which nodes are reachable, and must change nothing.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>

#include "sim/model/endpoint.hpp"
#include "sim/model/request.hpp"

namespace faultline {

struct ObstacleKind {
  std::string_view name;  ///< in results: "no_majority"
  /// A clause, with the placeholders {service}, {upstream}, {node}, {have}, {of} and {need}.
  /// {state} is that of the node: down, paused, or else cut off. {clients} may be routers.
  std::string_view text;
  /// How far a failover has come. A group is as far as its furthest node.
  enum class Stage : std::uint8_t { no_quorum, ineligible, refused, detection, election, catch_up };
  Stage stage = Stage::no_quorum;
};

/// The kind and both strings must be constants.
struct Obstacle {
  const ObstacleKind* kind = nullptr;  ///< null: there is none
  std::string_view setting{};          ///< Reason (event_kind.hpp) describes this and `remedy`.
  std::string_view remedy{};
  EndpointId node = no_endpoint;
  std::size_t have = 0;
  std::size_t of = 0;
  std::size_t need = 0;
  /// Set by a router: a node of the shard that has the obstacle.
  EndpointId behind = no_endpoint;

  explicit operator bool() const { return kind != nullptr; }
};

/// One attempt of a call.
struct Inquiry {
  static constexpr Duration min_disk_stall = std::chrono::milliseconds(100);

  const World& world;
  const Request& request;
  EndpointId client;
  EndpointId asked = no_endpoint;   ///< none if a client library has yet to choose
  bool connecting = false;          ///< The client library waits for a connection.
  bool counts_usual_syncs = false;  ///< also a disk that is as slow as ever can be an obstacle

  /// Whether it is up, and not paused.
  bool runs(EndpointId node) const;
  /// Whether `to` runs, and messages pass both ways.
  bool reaches(EndpointId from, EndpointId to) const;
  std::size_t count_reached(EndpointId from, std::span<const EndpointId> nodes) const;
  /// Whether a wait of this length for the node's disk is an obstacle.
  bool is_disk_stall(EndpointId node, Duration wait) const;
  /// Like is_disk_stall(), for a sync that has lasted `so_far`, or will at the disk's speed.
  bool is_slow_sync(EndpointId node, Duration so_far = Duration::zero()) const;
  /// Returns the obstacle of the service that has these nodes.
  Obstacle obstacle_among(std::span<const EndpointId> nodes) const;
};

namespace obstacles {
extern const ObstacleKind all_down;
extern const ObstacleKind all_cut_off;
extern const ObstacleKind dead_node;
extern const ObstacleKind no_majority;
extern const ObstacleKind minority_side;
extern const ObstacleKind leader_unreachable;
extern const ObstacleKind isolated_node;
extern const ObstacleKind finding_leader;
extern const ObstacleKind no_candidate;
extern const ObstacleKind detection;
extern const ObstacleKind election;
extern const ObstacleKind switchover;
extern const ObstacleKind too_few_replicas;
extern const ObstacleKind silent_replica;
extern const ObstacleKind replica_behind;
extern const ObstacleKind disk_stall;
}  // namespace obstacles

}  // namespace faultline

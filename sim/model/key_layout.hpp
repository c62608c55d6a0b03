// How a service spreads its keys over its shards, or over the nodes of its ring, and how that
// changes during a run. All nodes share it with the diagnosis, and no fault touches it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/history/operation.hpp"
#include "sim/core/time.hpp"
#include "sim/engine/topology.hpp"

namespace faultline {

class Deployment;

/// Marks a store whose "nodes" a change may set. It starts and stops them as its data has moved.
struct ResizableRing {
  static constexpr std::string_view interface_name = "resizable ring";
};

/// An application puts a table's number above the row, so each table has this many keys.
inline constexpr Key keys_per_table = Key{1} << 40U;

/// The place of a key among ranges that are cut for `keys`. Every table is cut at the same rows.
constexpr Key range_position(Key key, std::uint64_t keys) {
  return keys > keys_per_table ? key : key % keys_per_table;
}

/// A change of the number of shards or ring members: the last ones join, or leave.
struct Resharding {
  Time at{};
  std::uint32_t before = 0;
  std::uint32_t after = 0;
  std::optional<std::uint32_t> tenant{};  ///< The one new shard is for this tenant alone.
  // The model fills in these.
  double moved = 0;    ///< the share of the data that has another owner afterwards
  Time ended = never;  ///< when the last of it arrived
  double copied = 0;   ///< This share of the data has been copied so far.
  Time first_copied = never;
  Time last_copied = never;
  Duration ring_delay{0};  ///< The nodes of a ring wait so long in all before they stream.
  bool by_slot = false;    ///< Hash slots move one after another.
  double chunk = 0;  ///< A balancer that stops short of an even spread moves chunks of this size.
  std::uint32_t fullest = 0;  ///< This node of a ring holds the most ranges afterwards.
  double fullest_share = 0;   ///< It has a replica of this share of them.

  void count_copied(double share, Time begun, Time now) {
    copied += share;
    first_copied = std::min(first_copied, begun);
    last_copied = now;
  }
};

/// A change that the operator of a store has begun (operable.hpp).
struct StoreOperation {
  enum class Kind : std::uint8_t { replicas, hosts, leader };
  Kind kind = Kind::replicas;
  Time at{};
  Time ended = never;
  Time superseded = never;  ///< A later change took its place then.
  // A change of the size has these.
  std::size_t before = 0;
  std::size_t after = 0;
  std::size_t replicas = 0;  ///< All groups together have so many afterwards.
  std::size_t planned_copies = 0;
  HostId fullest{};          ///< This host has far more replicas than the others afterwards.
  double fullest_share = 0;  ///< It holds this share of the shards, or 0 if there is no such host.
  Bytes bytes_each = 0;
  double copied_bytes = 0;
  // A change of the leader has these.
  std::string place{};
  std::size_t switchovers = 0;
  bool promoted = false;
  bool needed_majority = false;  ///< No leader was in reach, and the store promotes no replica.
};

/// The time for which the roster of an operated store lists a node.
struct Stay {
  std::size_t node = 0;
  Time joined{};
  Time left = never;
};

struct KeyLayout {
  std::vector<Stay> stays;
  std::vector<StoreOperation> operations;
  /// The reshardings that were ordered so far. Nodes learn of each by Node::reconfigure().
  std::vector<Resharding> reshardings;
  Deployment* deployment = nullptr;
  // Set by a router in front of the service.
  std::uint64_t keys = 0;
  bool ordered = false;                              ///< neighbouring keys share a shard
  std::function<std::uint32_t(Key, Time)> shard_of;  ///< now, or at an earlier time
  std::vector<std::uint32_t> owners;                 ///< the shards that have keys now, ascending
};

}  // namespace faultline

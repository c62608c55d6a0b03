// The metadata service: which chunks make up an object, which nodes hold their pieces, which nodes
// are alive, and what is to be repaired. It is one strongly consistent service that never fails,
// shared by all nodes (ServiceView::external_state).
//
// Chunks with the same holders form an extent, as in Azure Storage. Failures and repairs deal with
// extents, so their cost does not depend on the number of objects.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <vector>

#include "models/stores/object_store/placement.hpp"
#include "sim/core/flat_map.hpp"
#include "sim/model/context.hpp"

namespace faultline::object_store {

struct Extent {
  std::size_t group = 0;
  Holders holders;
  std::uint64_t chunks = 0;
  Bytes piece_bytes = 0;          ///< on each holder
  NodeNumber repairer = no_node;  ///< while it has one, no chunk is added
};

struct Object {
  Value value = nil;
  Bytes size = 0;
  Time expires = never;
  std::vector<std::size_t> extents;  ///< Each chunk has one, unless the object predates the run.
};

/// An order to rebuild one piece of all chunks of an extent.
struct Repair {
  std::size_t extent;
  std::size_t piece;
};

/// Why chunks still lack pieces. If several reasons apply, the last in this list counts.
enum class RepairState : std::uint8_t { too_few_pieces, waiting, no_spare, running };

class Metadata {
 public:
  static constexpr Duration heartbeat_interval = std::chrono::seconds(1);
  static constexpr Duration heartbeat_timeout = std::chrono::seconds(3);

  Metadata(const Parameters& parameters, const ServiceView& service, std::uint64_t seed);
  /// Returns the metadata of the node's service. The first node creates it.
  static Metadata& of(Context& context, const Parameters& parameters);

  /// Null if the key has no object.
  std::shared_ptr<const Object> find(Key key, Time now) const;
  void commit(Key key, Object object, Time now);
  /// The size of all chunks but the last. It grows to stay within S3's limit of 10,000 parts.
  Bytes chunk_size(Bytes object_size) const;
  std::size_t chunk_count(Bytes object_size) const;
  std::size_t extent_of(Key key, const Object& object, std::size_t chunk) const;

  const Placement& placement() const { return placement_; }
  const std::deque<Extent>& extents() const { return extents_; }
  /// The live nodes that a new chunk of the group goes to.
  Holders targets(std::size_t group, Time now) const;
  /// Records a stored chunk, and returns its extent.
  std::size_t add_chunk(std::size_t group, const Holders& holders, Bytes size, Time now);

  /// A node has started. With a `new_disk` it has none of its earlier pieces.
  void join(NodeNumber node, bool new_disk);
  /// How many disks the node has had.
  std::uint32_t disk_number(NodeNumber node) const { return nodes_[node].disks; }
  /// Also expires chunks and plans repairs, once in an interval.
  void heartbeat(NodeNumber node, Time now);
  bool alive(NodeNumber node, Time now) const {
    return node != no_node && now - nodes_[node].last_heartbeat < heartbeat_timeout;
  }
  std::size_t live_pieces(const Extent& extent, Time now) const;

  /// The most urgent repair that the node is to do.
  std::optional<Repair> claim_repair(NodeNumber node);
  /// Does nothing if the claim has lapsed.
  void finish_repair(NodeNumber node, Repair repair, bool rebuilt);
  /// As of the last plan.
  RepairState repair_state() const { return repair_state_; }

 private:
  struct NodeState {
    Time last_heartbeat{};
    std::uint32_t disks = 0;
    std::vector<Repair> repairs;  ///< the most urgent last
  };
  struct Expiry {
    Time at;
    std::size_t extent;
    Bytes piece;
  };

  void preload();
  void plan_repairs(Time now);
  NodeNumber replacement(std::size_t group, const Holders& holders, std::size_t piece,
                         Time now) const;

  const Parameters& parameters_;
  std::uint64_t seed_;
  Placement placement_;
  std::vector<NodeState> nodes_;
  std::deque<Extent> extents_;
  std::size_t preloaded_extents_ = 0;                     ///< they come first
  std::vector<std::optional<std::size_t>> open_extents_;  ///< by group
  FlatMap<Key, std::shared_ptr<const Object>> objects_;
  std::deque<Expiry> expiries_;
  Time next_plan_{};
  RepairState repair_state_ = RepairState::too_few_pieces;
};

}  // namespace faultline::object_store

// Which nodes are alive, which is the master, and which replicas of each shard are in sync.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "models/stores/search_index/parameters.hpp"
#include "sim/model/context.hpp"

namespace faultline::search_index {

/// What the master publishes. Its replication is not simulated: all nodes read one object, which
/// only the master and nodes in touch with it change.
struct ClusterState {
  struct Shard {
    std::vector<std::uint32_t> nodes;    ///< These nodes have a replica.
    std::vector<std::uint32_t> in_sync;  ///< those with every acknowledged write; the primary first
  };
  ClusterState(const Parameters& parameters, std::uint32_t nodes);

  std::vector<Shard> shards;
  std::vector<bool> has_started;  ///< by node
  std::uint32_t master = 0;
};

struct Heartbeat {
  static constexpr std::string_view name = "heartbeat";
  using Reply = void;
  std::optional<std::uint32_t> lost_master;  ///< the master, if the sender does not hear it
  bool closing = false;                      ///< the process has died, and its connections close
};

/// One node's failure detector, and its part in the election.
class Membership {
 public:
  Membership(Context& context, const Parameters& parameters);

  ClusterState& state() const { return state_; }
  void receive(std::uint32_t node, const Heartbeat& heartbeat);
  bool hears(std::uint32_t node) const;
  /// Writes need a master, and a master needs a majority.
  bool has_master() const;
  Heartbeat heartbeat() const;
  /// Takes over if a majority has lost the master. As master, drops the shards of failed nodes from
  /// the in-sync sets, which promotes replicas.
  void review();

 private:
  struct Peer {
    std::optional<Time> heard;
    std::optional<std::uint32_t> lost_master;
  };
  template <class Agrees>
  bool majority(Agrees agrees) const;

  Context& context_;
  Duration failure_timeout_;
  ClusterState& state_;
  std::vector<Peer> peers_;
};

}  // namespace faultline::search_index

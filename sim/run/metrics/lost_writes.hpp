// Acknowledged writes that a service lost with a node: found from what its replicas held, so that
// no model has to know.
//
// A write survives if a replica holds it at the end, or if a replica replaced it with a write that
// survives. So a lost write counts even if its key was written again afterwards.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "sim/check/history/run_history.hpp"
#include "sim/model/observer.hpp"

namespace faultline {

struct LostWrite {
  OperationId write = 0;
  Time at{};  ///< when the node that took it failed
};

/// Of one service.
class LostWriteFinder {
 public:
  /// Beyond `max_in_memory` changes of what nodes hold, they are logged in a temporary file.
  explicit LostWriteFinder(std::size_t max_in_memory = SpillVector<Value>::unlimited)
      : max_in_memory_(max_in_memory) {}

  void holds(EndpointId node, Key key, Value value);
  /// The node has nothing but what it reports from now on: it restarts, or its disk is gone.
  void forgets(Time at, EndpointId node);
  void elected(Time at, EndpointId node) { nodes_[node].progress = at; }
  void deposed(Time at, EndpointId node);
  /// At the end of the run the node is down, and has been since `at`.
  void down(Time at, EndpointId node);
  /// The model has counted this write as lost itself.
  void counted(Value value) { counted_.push_back(value); }

  /// The nodes that should hold `key`, in the replica group of a node.
  using ReplicasOf = std::function<std::vector<EndpointId>(Key, EndpointId)>;
  /// Once, after the run: the lost writes that the model has not counted.
  std::vector<LostWrite> find(const RunHistory& history, const ReplicasOf& replicas_of);

 private:
  struct Holding {
    Key key;
    Value value;
    EndpointId node;
    std::uint32_t incarnation;
    std::uint32_t depositions;
  };
  struct NodeRecord {
    std::uint32_t incarnation = 0;
    std::uint32_t depositions = 0;
    std::vector<Time> failures;  ///< ascending
    Time cut_off = never;        ///< when it went down for good, or last stopped leading
    Time progress{};             ///< its latest election, or the start of its newest write
    bool up = true;
  };
  class Lineage;

  bool left_behind(EndpointId node, const std::vector<EndpointId>& replicas);

  std::size_t max_in_memory_;
  std::vector<Holding> log_memory_;
  SpillVector<Holding> log_{log_memory_, max_in_memory_, SpillVector<Holding>::unlimited, ""};
  std::map<EndpointId, NodeRecord> nodes_;
  std::vector<Value> counted_;
};

}  // namespace faultline

// The record of which write replaced which on the replicas of one service. It is kept from what
// replicas say that they hold, so that no model has to know what it has lost (losses.hpp).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "sim/check/history/run_history.hpp"
#include "sim/core/flat_map.hpp"
#include "sim/model/observer.hpp"

namespace faultline {

class WriteLedger {
 public:
  /// A node that had `replaced` took `by` in its place before the client of `by` had its answer.
  struct Overwrite {
    OperationId by;
    OperationId replaced;
  };
  /// Any other way in which a node ceased to hold a write.
  struct Drop {
    Time at;
    Value by;  ///< nil if the node has nothing in its place
    OperationId write;
    EndpointId node;
    bool knew;  ///< `by` was first held here, so it was written in knowledge of `write`
  };
  /// The first node that had a write.
  struct Origin {
    OperationId write;
    EndpointId node;
  };
  /// A `lost_write` event.
  struct Report {
    Time at;
    EndpointId node;
    Value value;
  };
  /// The place where one process of a write-back cache keeps the writes of one key.
  struct Buffer {
    EndpointId node;
    Time started;  ///< A restart begins a new process, whose buffers are empty.
    Key key;
    auto operator<=>(const Buffer&) const = default;
  };
  struct KeyRecord {
    std::uint32_t first_copy = no_copy;
    bool merged = false;  ///< it has had siblings, which cannot be followed
    Time last_conflict = Time::min();
  };

  /// Beyond `max_in_memory` records of a kind, they are kept in a temporary file.
  WriteLedger(const RunHistory& history, std::size_t max_in_memory);

  // These mirror the methods of Observer.
  void holds(Time at, EndpointId node, Key key, Value value);
  void received(Time at, EndpointId node, Key key, Value value);
  /// A node in front of the service has taken a write, and will pass it on later.
  void buffered(const Buffer& buffer, Value value);
  /// The node has nothing but what it reports from now on: it restarts, or its disk is gone.
  void forgets(Time at, EndpointId node);
  void loses_disk(Time at, EndpointId node) {
    forgets(at, node);
    record_of(node).disk_lost = at;
  }
  /// The key's shard was given up, and `heirs` go on without what other nodes hold of it.
  void abandon(Time at, Key key, const std::vector<EndpointId>& heirs);
  void elected(Time at, EndpointId node);
  /// At the end: unless a later leader exists, the others will roll back what this node lacks.
  void prevails(EndpointId node) { some_prevail_ = record_of(node).prevails = true; }
  void deposed(Time at, EndpointId node);
  void conflict(Time at, Key key);
  void report(const Report& lost) { reports_.push_back(lost); }
  /// At the end of the run the node is down, and has been since `at`.
  void down(Time at, EndpointId node);

  /// The nodes that should hold `key`, in the replica group of a node.
  using ReplicasOf = std::function<std::vector<EndpointId>(Key, EndpointId)>;
  /// Once, after the run. Calls `visit` with every write that a node still has, and drops those of
  /// nodes that the others have gone on without. Data that is only out of reach is not dropped.
  void close(Time at, const ReplicasOf& replicas_of,
             const std::function<void(Key, EndpointId, OperationId)>& visit);

  /// The write of `value`. None for nil, and for digests of siblings.
  std::optional<Operation> find_write(Value value) const;
  const RunHistory& history() const { return history_; }
  const SpillVector<Overwrite>& overwrites() const { return overwrites_; }
  const SpillVector<Drop>& drops() const { return drops_; }
  const SpillVector<Origin>& origins() const { return origins_; }
  const std::vector<Report>& reports() const { return reports_; }
  /// The latest writes that each buffer took, the oldest first.
  const std::map<Buffer, std::vector<OperationId>>& buffers() const { return buffers_; }
  const FlatMap<Key, KeyRecord>& keys() const { return keys_; }
  /// Whether a replica has held it, or passed it over.
  bool held(OperationId write) const { return has(held_, write); }
  /// Whether any node has had it, if only to pass it on.
  bool seen(OperationId write) const { return has(held_, write) || has(hinted_, write); }
  /// Whether a replica has kept it beside another.
  bool merged(OperationId write) const { return has(merged_, write); }
  bool abandoned(OperationId write) const { return has(abandoned_, write); }
  bool has_leaders() const { return has_leaders_; }
  bool has_conflicts() const { return has_conflicts_; }
  bool has_updates() const { return has_updates_; }
  /// When the node first restarted, went down or was deposed from `since` on; never if it did not.
  Time next_failure(EndpointId node, Time since) const;
  Time last_elected(EndpointId node) const {
    return index_of(node) < nodes_.size() ? nodes_[index_of(node)].elected : Time::min();
  }
  /// Whether the other replicas have gone on without the node, by an election or with new writes.
  bool left_behind(EndpointId node, const std::vector<EndpointId>& replicas);
  bool is_up(EndpointId node) { return record_of(node).up; }
  bool has_lost_disk(EndpointId node, Time since) { return record_of(node).disk_lost >= since; }

 private:
  static constexpr std::uint32_t no_copy = ~std::uint32_t{0};
  static constexpr OperationId no_write = ~OperationId{0};

  /// What one node holds of a key.
  struct Copy {
    EndpointId node;
    std::uint32_t next;
    std::uint32_t incarnation = 0;
    OperationId write = no_write;
    OperationId overwritten = no_write;  ///< `write` replaced this one.
  };
  struct NodeRecord {
    std::uint32_t incarnation = 0;
    std::vector<Time> failures;  ///< ascending
    Time cut_off = never;        ///< when it went down for good, or last stopped leading
    Time progress{};             ///< its latest election, or the start of its newest write
    Time elected = Time::min();
    Time disk_lost = Time::min();
    bool up = true;
    bool prevails = false;
  };

  static bool has(const std::vector<bool>& set, OperationId write) {
    return write < set.size() && set[write];
  }
  static bool add(std::vector<bool>& set, OperationId write);
  NodeRecord& record_of(EndpointId node);
  Copy& copy_of(KeyRecord& key, EndpointId node);
  bool is_recorded(const KeyRecord& key, Overwrite overwrite) const;

  const RunHistory& history_;
  FlatMap<Key, KeyRecord> keys_;
  std::vector<Copy> copies_;       ///< a linked list for each key
  std::vector<NodeRecord> nodes_;  ///< by endpoint
  std::vector<bool> held_;
  std::vector<bool> hinted_;
  std::vector<bool> beaten_;  ///< A node gave them up for a write that had already completed.
  std::vector<bool> merged_;
  std::vector<bool> abandoned_;
  std::vector<Overwrite> recent_overwrites_;
  SpillVector<Overwrite> overwrites_;
  std::vector<Drop> recent_drops_;
  SpillVector<Drop> drops_;
  std::vector<Origin> recent_origins_;
  SpillVector<Origin> origins_;
  std::vector<Report> reports_;
  std::map<Buffer, std::vector<OperationId>> buffers_;
  bool has_leaders_ = false;
  bool some_prevail_ = false;
  bool has_conflicts_ = false;
  bool has_updates_ = false;
};

}  // namespace faultline

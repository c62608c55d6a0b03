// Records what a ReplayPlan asks for: the messages of some operations, and the versions of their
// keys at every replica. It knows no model: only causes, keys, events and Observer::holds().
#pragma once

#include <map>
#include <vector>

#include "sim/run/tracing/replay_plan.hpp"
#include "sim/run/tracing/shard_sampler.hpp"

namespace faultline {

struct TracedMessage : Departure {
  std::uint64_t number = 0;
  Time received = never;
  OperationId operation = nobody;  ///< This operation caused it.
  bool kept = false;
  Time retransmitted = never;
  Time received_late = never;  ///< A reply arrived then, after its caller gave up.
};

struct HeldVersion {
  Time at{};
  Value value = nil;
  std::optional<TracedMessage> carrier{};  ///< the message from a peer that brought it
  std::string_view repair{};               ///< the event that explains it, such as "read repair"
};

struct NodeCondition {
  Time at{};
  std::string_view role;
  std::size_t side = 0;  ///< In a partition, this is the first node of its group that it reaches.
};

/// The replicas of a key from a time on.
struct KeyOwners {
  Time at{};
  std::vector<EndpointId> nodes;
};

/// How an operation was served.
struct OperationPath {
  std::vector<TracedMessage> messages;  ///< all that it led to
  std::vector<TracedMessage> calls;     ///< requests, from the client's to the server's
  std::vector<TracedMessage> votes;     ///< answers of replicas that the server had when it replied
  EndpointId server = no_endpoint;
  Time replied = never;
  std::vector<EndpointId> reached;  ///< the replicas on which its answer rests
};

class ReplayTracer final : private Observer, private MessageObserver {
 public:
  using Versions = std::map<EndpointId, std::vector<HeldVersion>>;

  /// Before Run::simulate(). It replaces the run's request sampler.
  ReplayTracer(Run& run, const ReplayPlan& plan);
  ReplayTracer(const ReplayTracer&) = delete;
  ReplayTracer& operator=(const ReplayTracer&) = delete;
  ~ReplayTracer() override;

  const Run& run() const { return run_; }
  const Versions& versions(StoredKey subject) const { return versions_.at(subject); }
  const std::vector<KeyOwners>& owners(StoredKey subject) const { return owners_.at(subject); }
  /// When a node stored a hint for a key.
  const std::multimap<StoredKey, std::pair<Time, EndpointId>>& hints() const { return hints_; }
  /// By number: those of the plan's operations, and those between replicas during an example.
  const std::map<std::uint64_t, TracedMessage>& messages() const { return kept_; }
  const std::vector<NodeCondition>& conditions(EndpointId node) const {
    return conditions_[index_of(node)];
  }
  const std::map<std::size_t, ShardSampler>& shards() const { return shards_; }
  bool is_node_of(std::size_t service, EndpointId endpoint) const;
  OperationPath path_of(StoredKey subject, OperationId id) const;

 private:
  void event(Time at, EndpointId node, const EventKind& kind, std::uint64_t number) override;
  void moved(Key key, EndpointId node, CameAlong what) override {
    recorder_.moved(key, node, what);
  }
  void cleared(Key key, Value value, EndpointId node) override {
    recorder_.cleared(key, value, node);
  }
  void received(EndpointId node, Key key, Value value) override {
    recorder_.received(node, key, value);
  }
  void restarted(EndpointId node) override { recorder_.restarted(node); }
  void holds(EndpointId node, Key key, Value value) override;
  void emptied(EndpointId node) override;
  void restarts(EndpointId node) override;
  std::uint64_t sent(const Departure& message) override;
  void received(Time at, std::uint64_t number) override;
  void received_late(Time at, std::uint64_t number) override;
  void retransmitted(Time at, std::uint64_t number) override;
  void failed(std::uint64_t number, Error error) override;

  static void on_sample(void* tracer, std::uint64_t step);
  void sample_conditions(const Service& service);
  void sample_owners();
  void note_repair(Time at, EndpointId node, const EventKind& kind, Key key);
  void forget(EndpointId node);
  TracedMessage* recent(std::uint64_t number);
  bool is_request_into(std::size_t service, const Departure& message) const;
  bool is_router_background(const Departure& message);
  OperationId operation_of(const Departure& message);
  bool is_between_replicas(const AnomalyExample& example, const Departure& message) const;
  void note_acknowledgers(OperationId id, EndpointId server);
  void find_reached(StoredKey subject, OperationId id, OperationPath& path) const;

  const Run& run_;
  const ReplayPlan& plan_;
  World& world_;
  Observer& recorder_;
  MessageObserver* sampler_;
  std::uint64_t count_ = 0;
  std::vector<TracedMessage> recent_;        ///< a ring buffer
  std::vector<std::uint64_t> last_arrival_;  ///< by endpoint
  std::map<std::uint64_t, TracedMessage> kept_;
  std::vector<std::pair<AnomalyExample, std::size_t>> examples_;  ///< with a count of messages
  FlatMap<OperationId, std::vector<std::uint64_t>> by_operation_;
  /// It has the latest write of each key that each node was asked for.
  std::map<std::pair<EndpointId, Key>, OperationId> last_write_;
  std::multimap<OperationId, EndpointId> acknowledgers_;
  std::map<StoredKey, Versions> versions_;
  std::multimap<StoredKey, std::pair<Time, EndpointId>> hints_;
  std::map<StoredKey, std::vector<KeyOwners>> owners_;
  std::vector<std::vector<NodeCondition>> conditions_;  ///< by endpoint
  std::map<std::size_t, ShardSampler> shards_;          ///< by service
};

}  // namespace faultline

// A service in a run: its nodes with their durable state, and their lives and deaths.
//
// A service may be deployed several times, side by side. Its copies know nothing of each other:
// each has its part of the nodes, with leaders, data and random streams of its own ("shard.7/0").
// Whoever looks at the service from outside sees all nodes, numbered through copy by copy.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "sim/core/random.hpp"
#include "sim/model/catalog.hpp"
#include "sim/model/deployment.hpp"
#include "sim/model/lifecycle.hpp"

namespace faultline {

/// What a crash leaves of a node's durable state.
enum class DiskFate {
  kept,           ///< a process crash: everything written is there again
  unsynced_lost,  ///< a power loss: what was not synced is gone
  lost            ///< the disk is gone
};

class Service {
 public:
  struct Settings {
    std::string name;
    const Model* model = nullptr;
    std::shared_ptr<const void> parameters;  ///< settled
    std::vector<HostId> hosts;               ///< one node on each, in this order, copy by copy
    std::uint32_t copies = 1;                ///< all of one size
    bool journaled = false;                  ///< a power loss can happen (DurableState)
    std::size_t spare = 0;                   ///< the last so many hosts have no node at first
    std::size_t surge = 0;                   ///< of those, so many are kept for rollouts
    Lifecycle lifecycle{};
    /// What nodes may run later, numbered from 1. Release 0 has `parameters`.
    std::vector<Release> releases{};
    const ClientPolicy* library = nullptr;        ///< see Upstream
    std::optional<std::uint32_t> initial_size{};  ///< see ServiceView
    std::optional<std::size_t> members{};         ///< see Roster::initial()
    bool shares_hosts = false;  ///< Each replica group has a place on every host of the service.
    const std::vector<ClientPolicy>* drivers = nullptr;  ///< see Upstream
  };

  /// Creates the nodes, down; random streams are named after them ("store/3").
  Service(World& world, const Topology& topology, Settings settings);
  ~Service();

  const std::string& name() const { return settings_.name; }
  const Settings& settings() const { return settings_; }
  /// Whether its nodes show anything of themselves at any time (Node::gauges).
  bool has_gauges() const { return settings_.model->has_gauges(settings_.parameters.get()); }
  std::uint32_t copies() const { return settings_.copies; }
  /// What the nodes of one copy see.
  const ServiceView& view(std::uint32_t copy = 0) const { return views_[copy]; }
  std::size_t number_of(EndpointId node) const {
    return index_of(node) - index_of(views_.front().nodes.front());
  }
  std::uint32_t copy_of(std::size_t number) const {
    return static_cast<std::uint32_t>(number / views_.front().nodes.size());
  }
  /// Before anybody asks for as_upstream(): whose data its clients see, if it keeps none itself
  /// (null: nobody does).
  void set_keeper(const Service* keeper) {
    if (!settings_.model->keeps_data()) keeper_ = keeper;
  }
  /// Before start(): the services behind this one, and the one among them, or behind them, whose
  /// data its clients see.
  void set_upstreams(const std::vector<Upstream>& upstreams, const Service* keeper) {
    set_keeper(keeper);
    for (ServiceView& view : views_) {
      view.upstreams = upstreams;
      view.tokens = token_rules();
    }
    if (monitor_) monitor_->connect();
  }
  /// What the services in front of this one know of it.
  Upstream as_upstream();

  void start();  ///< boots all nodes
  /// Ends all nodes, for good. Those of services that talk to each other end before any of these
  /// services is gone: a connection has two ends.
  void end();
  void boot(std::size_t number);
  /// `with_host`: nobody is left who could close its connections.
  void crash(std::size_t number, DiskFate fate, bool with_host = false);
  /// Whether a node is to run at all, its operator says (deployment.hpp). One that has crashed runs
  /// only when it is booted, too. Nothing is lost with one that is removed.
  void install(std::size_t number, std::size_t release = 0);
  void remove(std::size_t number);
  /// The node, if it is up, learns that it will be stopped soon.
  void expect_stop(std::size_t number);
  /// How many releases there are, the first included.
  std::size_t releases() const { return settings_.releases.size() + 1; }
  /// See Node::reconfigure().
  void reconfigure();
  void reconfigure(std::uint32_t copy);
  /// The operator calls follow_roster() for each node whose state it changes there. An absent node
  /// stops and loses its data.
  Roster& roster(std::uint32_t copy) { return views_[copy].roster; }
  void follow_roster(std::size_t number);
  MemberState state_of(std::size_t number) const {
    return views_[copy_of(number)].roster[number % views_.front().nodes.size()];
  }
  /// Whether a fault keeps the node down, or would if it were to run.
  bool has_crashed(std::size_t number) const;
  /// See Node::settle_accounts().
  void settle_accounts();
  bool up(std::size_t number) const;
  bool was_up(std::size_t number, Time at) const;
  std::size_t size() const { return nodes_.size(); }
  Endpoint& endpoint(std::size_t number) const;
  /// Null while the node is down.
  const Node* node(std::size_t number) const;
  Node* node(std::size_t number);
  /// What is on the node's disk, whether it is up or not.
  const DurableState& durable(std::size_t number) const;
  /// Null if its model has none.
  Monitor* monitor() const { return monitor_.get(); }
  const Deployment& deployment() const { return *deployment_; }
  Deployment& deployment() { return *deployment_; }
  World& world() const { return world_; }

  /// Claims, rules for clients and replica placement of this deployment.
  Claims claims() const;
  Contact contact() const;
  /// How its clients look up its addresses, if it is a name; else null.
  const ResolverSettings* resolver() const {
    return settings_.model->resolver(settings_.parameters.get());
  }
  /// Of clients who find the copies behind this service by themselves; null if they do not.
  std::unique_ptr<KeyMap> key_map() const;
  /// Of the tokens that clients get: those of whoever keeps the data that they see.
  /// What one copy said of itself means nothing to another: then clients keep them by key, which
  /// has one copy.
  TokenScope token_scope() const {
    const bool by_key = keeper_ != nullptr && keeper_->copies() > 1;
    return by_key ? TokenScope::key : token_rules().scope;
  }
  TokenRules token_rules() const;
  std::vector<EndpointId> replica_nodes(Key key, std::uint32_t copy = 0) const;

  /// Adds the streams of all nodes.
  void add_streams(StreamDigests& digests) const;

 private:
  struct Instance;
  void run_if_due(Instance& instance);
  void stop(Instance& instance);
  /// Stops a node in an orderly way, which closes its connections.
  void shut_down(Instance& instance);
  void erase_disk(Instance& instance);

  World& world_;
  Settings settings_;
  std::vector<ServiceView> views_;  ///< by copy
  DividedRows first_rows_;          ///< of all copies
  std::set<Key> written_keys_;      ///< see Upstream
  std::unique_ptr<KeyLayout> layout_;
  const Service* keeper_ = this;
  mutable ChangeFeed change_feed_;
  std::unique_ptr<Monitor> monitor_;
  std::vector<std::unique_ptr<Instance>> nodes_;
  std::unique_ptr<Deployment> deployment_;
};

}  // namespace faultline

// The catalog entry: what a model tells of itself, once, for reading scenarios, documentation,
// schema and deployment.
//
//   struct quorum::Quorum : ModelNode<Quorum> {
//     using Parameters = quorum::Parameters;
//     using Durable = quorum::Durable;                           // derives from DurableState
//     static constexpr std::string_view name = "quorum";
//     static constexpr std::string_view summary = "...";          // one sentence
//     static const ParameterTable<Parameters>& parameters();      // the one list of parameters
//     static void settle(Parameters&, const ServiceView&, Settlement&);
//     static Claims claims(const Parameters&, const ServiceView&);
//     static Contact contact(const Parameters&);                  // if not the nearest node
//     static TokenScope token_scope(const Parameters&);           // if not of each key
//     static JoinTokens join_tokens(const Parameters&);           // if caches may join them
//     static constexpr bool answers = false;                      // if nobody sends it requests
//     static constexpr bool tells_news = true;                    // if clients may subscribe to it
//     static constexpr bool stationary = true;  // if no state fills or drains slowly, as a cache's
//     static const Figures& figures();                            // if it counts its own events
//     static Figures figures(const Parameters&);                  // and not always the same
//     static bool has_gauges(const Parameters&);                  // if it does not always
//     static DataKind data_kind(const Parameters&);               // if not registers
//     static bool serves(const Parameters&, OperationKind);       // if not what registers have
//     static bool takes_bundles(const Parameters&);               // if it does (bundle.hpp)
//     static bool passes_on(const Parameters&, std::size_t upstream, OperationKind);
//                                                                 // if not to the first alone
//     static std::vector<EndpointId> replica_nodes(const Parameters&, const ServiceView&, Key);
//     static std::unique_ptr<KeyMap> key_map(const Parameters&);  // if it finds copies
//     static const ResolverSettings& resolver(const Parameters&);  // if it is a name
//     static std::optional<std::int64_t> window(const Parameters&);  // if it has others wait
//     static void expect_demand(Parameters&, const Demand&);  // if it starts warm
//     static constexpr bool consumes = true;   // if it pulls its work from its first upstream
//     static std::unique_ptr<Monitor> monitor(const Parameters&, const Service&);  // monitor.hpp
//     static std::unique_ptr<Driver> driver(const Parameters&, Endpoint&, const Upstream&);
//                                                                 // see driver.hpp
//     // A model with named endpoints, which may each use other upstreams, has all of these:
//     static std::vector<NamedEndpoint> endpoints(const Parameters&);
//     static std::vector<UpstreamName> named_upstreams(const Parameters&);
//     static void pass_demand(const Parameters&, OperationKind, const Demand&, const DemandSink&);
//     using Implements = Interfaces<...>;                         // see interface.hpp
//     using Needs = Interfaces<...>;                              // likewise
//     Quorum(Context&, const Parameters&, Durable&);
//   };
//
// and the family.cpp of its family says `registry.add_model<quorum::Quorum>()`.
//
// A model that stands in front of others and keeps no data leaves out claims, replica_nodes and
// Durable; its constructor is (Context&, const Parameters&). Its clients see the data of the
// service behind it, so that is what their histories are judged by.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "sim/core/parameters.hpp"
#include "sim/model/demand.hpp"
#include "sim/model/driver.hpp"
#include "sim/model/event_kind.hpp"
#include "sim/model/front_door.hpp"
#include "sim/model/key_map.hpp"
#include "sim/model/monitor.hpp"
#include "sim/model/node.hpp"

namespace faultline {

/// PACELC (Abadi 2012): what the parameters promise during a partition, and else.
struct Claims {
  enum class Partition { availability, consistency };
  enum class Else { latency, consistency };
  Partition on_partition = Partition::consistency;
  Else otherwise = Else::consistency;
  /// Why PC/EC still falls short of linearizability, with the setting in parentheses; a literal.
  std::string_view caveat{};
  /// The protocol is known to keep these claims, so results may call them "guaranteed".
  bool is_proven = false;
};

/// How a service treats data under its settings, for results and findings.
struct Conduct {
  // Clauses for findings, with the setting in parentheses. Empty if the settings do not allow it.
  std::string stale_because{};  ///< why a replica can answer with an old value
  std::string lost_because{};   ///< why other replicas may lack an acknowledged write
  std::string split_because{};  ///< why a leader that is cut off goes on acknowledging writes
  std::string lag_because{};    ///< what replicas do that leaves them behind without a fault
  // Noun phrases, such as "a majority (reads)". Results add the fsync of `durability`.
  std::string reads_wait_for{};
  std::string writes_wait_for{};
  bool reads_own_writes = false;    ///< a session does, though other reads may be stale
  bool keeps_siblings = false;      ///< a write replaces only the versions that its client has read
  std::string discarded_because{};  ///< lost_because, for writes that a promoted replica had
  /// A store with an isolation level sets "level", the check that it "promises", and the clauses
  /// "loses_because", "skews_because", "aborts_because" and "deadlocks_because".
  std::map<std::string, std::string> isolation{};
  bool has_replica_snapshots = false;  ///< A read-only transaction goes where reads go.
  /// This clause says why a read can miss an unfinished write that an earlier read has returned.
  std::string inverted_because{};
  /// How a service without data weakens the store behind it, such as "answers reads from a cache".
  std::string weakens{};

  /// Each is a condition of linearizability: its key in results, and a clause with the setting.
  std::vector<std::pair<std::string, std::string>> guarantee_assumes{};
  /// Clock skew loses writes because of this setting, such as "write_versions = clock".
  std::string skew_loses_because{};
  bool clients_stamp_writes = false;  ///< The clocks of clients order the writes.
  bool has_write_level_one = false;   ///< A named write quorum stands for a single replica.
  bool has_snapshots = false;         ///< Data in memory is saved to disk from time to time.
  bool has_manual_failover = false;   ///< Only an operator replaces a failed leader.

  /// Where a model with the interface ConditionalWrites tests a write's condition.
  enum class ConditionTest : std::uint8_t { at_leader, by_paxos, in_region };
  ConditionTest condition_test = ConditionTest::at_leader;
  bool ignores_conditions = false;  ///< Its settings leave it without conditional writes.
};

/// What settle() has to say: derived values to tell the user of, and combinations that cannot be.
struct Settlement : Conduct {
  struct Problem {
    std::string parameter;  ///< or a place within one (ParameterInfo::Objects)
    std::string message;    ///< what is wrong (what would be right)
  };
  /// Warnings, and derived settings in the form "PARAMETER: value", which only --verbose shows.
  std::vector<std::string> notes;
  std::vector<Problem> problems;
};

/// An endpoint of a service. Requests for it have the kind custom_kind(its name).
struct NamedEndpoint {
  OperationKind kind = OperationKind::get;
  bool safe = false;  ///< see Request::safe
};

/// A service that the parameters of another one name, and where.
struct UpstreamName {
  std::string name;
  std::string place;
};

class Model {
 public:
  virtual ~Model() = default;
  virtual std::string_view name() const = 0;
  virtual std::string_view summary() const = 0;
  virtual const ParameterList& parameters() const = 0;

  /// A struct of parameters with its defaults, to be filled through parameters().
  virtual std::shared_ptr<void> make_parameters() const = 0;
  /// Whether it has replicas of its own. claims, token_scope, data_kind and replica_nodes mean
  /// nothing for one that has not.
  virtual bool keeps_data() const = 0;
  /// Fills in what follows from other parameters and from the deployment, and checks how they fit.
  virtual void settle(void* parameters, const ServiceView& service, Settlement& out) const = 0;
  virtual Claims claims(const void* parameters, const ServiceView& service) const = 0;
  virtual Contact contact(const void* parameters) const = 0;
  /// Which of its tokens the client's library sends along.
  virtual TokenScope token_scope(const void* parameters) const = 0;
  /// How those in front of it make one of two of its tokens; null if they cannot.
  virtual JoinTokens join_tokens(const void* parameters) const = 0;
  virtual DataKind data_kind(const void* parameters) const = 0;
  /// Whether clients may ask for operations of this kind.
  virtual bool serves(const void* parameters, OperationKind kind) const = 0;
  /// Whether it may pass on its clients' requests of this kind to the service at this position
  /// behind it. (What else it asks there does not count.)
  virtual bool passes_on(const void* parameters, std::size_t upstream,
                         OperationKind kind) const = 0;
  /// Whether many of its rows can move at once (bundle.hpp).
  virtual bool takes_bundles(const void* parameters) const = 0;
  /// The nodes that are to hold a key, in order of preference.
  virtual std::vector<EndpointId> replica_nodes(const void* parameters, const ServiceView& service,
                                                Key key) const = 0;
  /// Whether clients and other services may send it requests. One that does not answer them looks
  /// after the service behind it.
  virtual bool answers() const = 0;
  /// Whether it tells clients of what others write (news.hpp).
  virtual bool tells_news() const = 0;
  /// Whether its nodes show anything of themselves at any time (Node::gauges).
  virtual bool has_gauges(const void* parameters) const = 0;
  /// What results count at its nodes.
  virtual Figures figures(const void* parameters) const = 0;
  /// Whether it knows which copy of the service behind it has a key. Any other model would ask
  /// whichever is nearest.
  virtual bool finds_copies() const = 0;
  /// The map that its clients have, if they find the copies without it; else null.
  virtual std::unique_ptr<KeyMap> key_map(const void* parameters) const = 0;
  /// How its clients look up whom to ask, if it knows addresses and no data; else null.
  virtual const ResolverSettings* resolver(const void* parameters) const = 0;
  /// How many requests each node in front may have at one of its nodes at once, if it says so.
  virtual std::optional<std::int64_t> window(const void* parameters) const = 0;
  /// Null unless it is a managed service.
  virtual const FrontDoor* front_door(const void* /*parameters*/) const { return nullptr; }
  /// Called after settle(), once for each workload whose requests reach the service from the start.
  virtual void expect_demand(void* /*parameters*/, const Demand& /*demand*/) const {}
  /// The interfaces of its nodes, and those that its first upstream must have.
  virtual InterfaceNames implements() const { return {}; }
  virtual InterfaceNames needs() const { return {}; }
  /// Whether its work comes from its first upstream, and not from clients.
  virtual bool consumes() const { return false; }
  /// Whether a short run shows its steady state, which lets `capacity` shorten its runs.
  virtual bool stationary(const void* /*parameters*/) const { return false; }
  virtual std::unique_ptr<Monitor> make_monitor(const void* /*parameters*/,
                                                const Service& /*service*/) const {
    return nullptr;
  }
  virtual bool has_driver() const { return false; }
  /// Null unless has_driver().
  virtual std::unique_ptr<Driver> make_driver(Endpoint& /*client*/,
                                              const Upstream& /*upstream*/) const {
    return nullptr;
  }
  /// Whether it has named endpoints. Its clients then see no single store: it records its own
  /// requests for the checks (store_log.hpp), and its parameters name its upstreams.
  virtual bool has_endpoints() const { return false; }
  virtual std::vector<NamedEndpoint> endpoints(const void* /*parameters*/) const { return {}; }
  virtual std::vector<UpstreamName> named_upstreams(const void* /*parameters*/) const { return {}; }
  /// Tells `sink` what a demand on one of its endpoints asks of its upstreams.
  virtual void pass_demand(const void* /*parameters*/, OperationKind /*kind*/,
                           const Demand& /*demand*/, const DemandSink& /*sink*/) const {}
  virtual std::unique_ptr<DurableState> make_durable() const = 0;
  virtual std::unique_ptr<Node> make_node(Context& context, const void* parameters,
                                          DurableState& durable) const = 0;
};

template <class N>
class ModelOf final : public Model {
  using Parameters = typename N::Parameters;
  static const Parameters& of(const void* parameters) {
    return *static_cast<const Parameters*>(parameters);
  }
  static constexpr bool keeps = requires { &N::replica_nodes; };
  static constexpr bool routes = requires { &N::named_upstreams; };
  static constexpr bool drives =
      requires(const Parameters& parameters, Endpoint& client, const Upstream& upstream) {
    N::driver(parameters, client, upstream);
  };
  static_assert(
      keeps == requires { &N::claims; } && keeps == requires { typename N::Durable; },
      "a model that stores data must have claims, replica_nodes and Durable; other models must "
      "have none of them");

 public:
  std::string_view name() const override { return N::name; }
  std::string_view summary() const override { return N::summary; }
  const ParameterList& parameters() const override { return N::parameters(); }
  std::shared_ptr<void> make_parameters() const override { return std::make_shared<Parameters>(); }
  bool keeps_data() const override { return keeps; }
  void settle(void* parameters, const ServiceView& service, Settlement& out) const override {
    N::settle(*static_cast<Parameters*>(parameters), service, out);
  }
  Claims claims([[maybe_unused]] const void* parameters,
                [[maybe_unused]] const ServiceView& service) const override {
    if constexpr (keeps) {
      return N::claims(of(parameters), service);
    } else {
      return {};
    }
  }
  Contact contact(const void* parameters) const override { return N::contact(of(parameters)); }
  TokenScope token_scope([[maybe_unused]] const void* parameters) const override {
    if constexpr (requires { N::token_scope(of(parameters)); }) {
      return N::token_scope(of(parameters));
    } else {
      return TokenScope::key;
    }
  }
  JoinTokens join_tokens([[maybe_unused]] const void* parameters) const override {
    if constexpr (requires { N::join_tokens(of(parameters)); }) {
      return N::join_tokens(of(parameters));
    } else {
      return nullptr;
    }
  }
  DataKind data_kind([[maybe_unused]] const void* parameters) const override {
    if constexpr (requires { N::data_kind(of(parameters)); }) {
      return N::data_kind(of(parameters));
    } else {
      return DataKind::registers;
    }
  }
  bool serves([[maybe_unused]] const void* parameters, OperationKind kind) const override {
    if constexpr (requires { N::serves(of(parameters), kind); }) {
      return N::serves(of(parameters), kind);
    } else {
      // In front of others a request is passed on, whatever it is about.
      return is_of_registers(kind) || (!keeps && (kind == OperationKind::transaction ||
                                                  kind == OperationKind::query || is_custom(kind)));
    }
  }
  bool passes_on([[maybe_unused]] const void* parameters, std::size_t upstream,
                 [[maybe_unused]] OperationKind kind) const override {
    if constexpr (requires { N::passes_on(of(parameters), upstream, kind); }) {
      return N::passes_on(of(parameters), upstream, kind);
    } else {
      return upstream == 0;
    }
  }
  bool takes_bundles([[maybe_unused]] const void* parameters) const override {
    if constexpr (requires { N::takes_bundles(of(parameters)); }) {
      return N::takes_bundles(of(parameters));
    } else {
      return false;
    }
  }
  std::vector<EndpointId> replica_nodes([[maybe_unused]] const void* parameters,
                                        [[maybe_unused]] const ServiceView& service,
                                        [[maybe_unused]] Key key) const override {
    if constexpr (keeps) {
      return N::replica_nodes(of(parameters), service, key);
    } else {
      return {};
    }
  }
  bool has_gauges([[maybe_unused]] const void* parameters) const override {
    if constexpr (requires { N::has_gauges(of(parameters)); }) {
      return N::has_gauges(of(parameters));
    }
    return !std::is_same_v<decltype(&N::gauges), Gauges (Node::*)() const>;
  }
  bool answers() const override {
    if constexpr (requires { N::answers; }) {
      return N::answers;
    } else {
      return true;
    }
  }
  bool tells_news() const override {
    if constexpr (requires { N::tells_news; }) {
      return N::tells_news;
    } else {
      return false;
    }
  }
  Figures figures([[maybe_unused]] const void* parameters) const override {
    const bool replicas = keeps && data_kind(parameters) != DataKind::opaque;
    const Figures& shared = replicas ? figures_of_replicas() : figures_of_calls();
    if constexpr (requires { N::figures(); }) {
      return shared + N::figures();
    } else if constexpr (requires { N::figures(of(parameters)); }) {
      return shared + N::figures(of(parameters));
    } else {
      return shared;
    }
  }
  bool finds_copies() const override {
    return requires { &N::key_map; };
  }
  std::unique_ptr<KeyMap> key_map([[maybe_unused]] const void* parameters) const override {
    if constexpr (requires { &N::key_map; }) {
      return N::key_map(of(parameters));
    } else {
      return nullptr;
    }
  }
  const ResolverSettings* resolver([[maybe_unused]] const void* parameters) const override {
    if constexpr (requires { N::resolver(of(parameters)); }) {
      return &N::resolver(of(parameters));
    } else {
      return nullptr;
    }
  }
  std::optional<std::int64_t> window([[maybe_unused]] const void* parameters) const override {
    if constexpr (requires { N::window(of(parameters)); }) {
      return N::window(of(parameters));
    } else {
      return std::nullopt;
    }
  }
  const FrontDoor* front_door([[maybe_unused]] const void* parameters) const override {
    if constexpr (requires { static_cast<const FrontDoor*>(&of(parameters).front_door); }) {
      if (of(parameters).front_door.is_used()) return &of(parameters).front_door;
    }
    return nullptr;
  }
  void expect_demand([[maybe_unused]] void* parameters,
                     [[maybe_unused]] const Demand& demand) const override {
    if constexpr (requires(Parameters & own) { N::expect_demand(own, demand); }) {
      N::expect_demand(*static_cast<Parameters*>(parameters), demand);
    }
  }
  InterfaceNames implements() const override { return implemented_by<N>(); }
  InterfaceNames needs() const override { return needed_by<N>(); }
  bool consumes() const override {
    if constexpr (requires { N::consumes; }) return N::consumes;
    return false;
  }
  bool stationary([[maybe_unused]] const void* parameters) const override {
    if constexpr (requires { N::is_stationary(of(parameters)); })
      return N::is_stationary(of(parameters));
    if constexpr (requires { N::stationary; }) return N::stationary;
    return false;
  }
  std::unique_ptr<Monitor> make_monitor([[maybe_unused]] const void* parameters,
                                        [[maybe_unused]] const Service& service) const override {
    if constexpr (requires { N::monitor(of(parameters), service); }) {
      return N::monitor(of(parameters), service);
    }
    return nullptr;
  }
  bool has_driver() const override { return drives; }
  std::unique_ptr<Driver> make_driver([[maybe_unused]] Endpoint& client,
                                      [[maybe_unused]] const Upstream& upstream) const override {
    if constexpr (drives) return N::driver(of(upstream.parameters), client, upstream);
    return nullptr;
  }
  bool has_endpoints() const override { return routes; }
  std::vector<NamedEndpoint> endpoints([[maybe_unused]] const void* parameters) const override {
    if constexpr (routes) return N::endpoints(of(parameters));
    return {};
  }
  std::vector<UpstreamName> named_upstreams(
      [[maybe_unused]] const void* parameters) const override {
    if constexpr (routes) return N::named_upstreams(of(parameters));
    return {};
  }
  void pass_demand([[maybe_unused]] const void* parameters, [[maybe_unused]] OperationKind kind,
                   [[maybe_unused]] const Demand& demand,
                   [[maybe_unused]] const DemandSink& sink) const override {
    if constexpr (routes) N::pass_demand(of(parameters), kind, demand, sink);
  }
  std::unique_ptr<DurableState> make_durable() const override {
    if constexpr (keeps) {
      return std::make_unique<typename N::Durable>();
    } else {
      return std::make_unique<DurableState>();
    }
  }
  std::unique_ptr<Node> make_node(Context& context, const void* parameters,
                                  [[maybe_unused]] DurableState& durable) const override {
    if constexpr (keeps) {
      return std::make_unique<N>(context, of(parameters),
                                 static_cast<typename N::Durable&>(durable));
    } else {
      return std::make_unique<N>(context, of(parameters));
    }
  }
};

/// Whether the nodes of `model` have the interface of this name.
inline bool implements(const Model& model, std::string_view interface_name) {
  return std::ranges::count(model.implements(), interface_name) > 0;
}

/// Marks the model that routes for a service with "shards".
struct ShardRouter {
  static constexpr std::string_view interface_name = "shard router";
};
inline bool routes_shards(const Model& model) {
  return implements(model, ShardRouter::interface_name);
}

/// Whether it only manages its upstream, as an autoscaler does.
inline bool is_controller(const Model& model) { return !model.answers() && !model.consumes(); }

/// Whether it keeps data that the built-in checks and metrics of replicas apply to.
inline bool has_replicas(const Model& model, const void* parameters) {
  return model.keeps_data() && model.data_kind(parameters) != DataKind::opaque;
}

/// The one catalog entry of a model.
template <class N>
const Model& model() {
  static const ModelOf<N> entry;
  return entry;
}

/// A list of models in which scenarios find theirs by name. sim/ knows no model: the program hands
/// it in.
using Catalog = std::vector<const Model*>;

}  // namespace faultline

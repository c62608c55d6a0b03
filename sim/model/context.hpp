// A node's window on the world: all that a model can know and do, apart from its messages
// (node.hpp).
#pragma once

#include <coroutine>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "sim/core/random.hpp"
#include "sim/core/task.hpp"
#include "sim/model/contact.hpp"
#include "sim/model/debug_text.hpp"
#include "sim/model/durable.hpp"
#include "sim/model/endpoint.hpp"
#include "sim/model/exchange.hpp"
#include "sim/model/first_rows.hpp"
#include "sim/model/operable.hpp"
#include "sim/model/request.hpp"
#include "sim/model/resource.hpp"

namespace faultline {

class Deployment;
class Model;
class Monitor;

/// Who hears of each value that a replica of a service comes to hold (change data capture).
using ChangeFeed = std::vector<std::function<void(Key, Value)>>;

/// What a deployment is called: "store", or "shard.7" for one of several copies.
std::string name_of_copy(const std::string& service, std::uint32_t copies, std::uint32_t number);

struct FrontDoor;
struct KeyLayout;
struct ClientPolicy;
struct ResolverSettings;

/// A service that stands behind another, as the nodes in front know it.
struct Upstream {
  std::string name;
  std::string keeper;                  ///< the service whose data its clients see; empty: none
  std::vector<EndpointId> nodes;       ///< in order of their numbers
  std::vector<std::uint32_t> regions;  ///< of each node
  std::vector<std::uint32_t> zones;    ///< of each node; numbered through all regions
  Contact contact = Contact::nearest;  ///< how its clients choose among them
  /// Deployments side by side, each with its part of the nodes and with data of its own.
  std::uint32_t copies = 1;
  /// It is a name: whoever has it behind him looks up whom to ask, in this way (resolver.hpp).
  /// Null: its nodes answer themselves.
  const ResolverSettings* resolver = nullptr;
  /// Whether it answers queries, and says what a write has replaced. For settle(): not known later.
  bool finds_rows = false;
  /// Whether many written rows can move at once (bundle.hpp). For settle(), too.
  bool takes_bundles = false;
  /// Whether it has registers of its own, which may be there before the run. For settle(), too.
  bool keeps_rows = false;
  /// Of several copies: whether they may tell an old value without a fault. For settle(), too.
  bool reads_lag = false;
  /// Requests that each node in front may have at one of its nodes at once; any number if nothing.
  std::optional<std::int64_t> window{};
  /// For whoever operates it. Null before there are nodes, and for several copies.
  Deployment* deployment = nullptr;
  /// For whoever divides keys among its copies. Null before there are nodes.
  DividedRows* first_rows = nullptr;
  /// For the same, who fills it: under which keys its copies may have rows. A real store goes
  /// through those that it has, and spends no time on all others. Null before there are nodes.
  std::set<Key>* written_keys = nullptr;
  /// Its model, with the settled parameters.
  const Model* model = nullptr;
  const void* parameters = nullptr;
  Monitor* monitor = nullptr;  ///< null before there are nodes, and if it has none
  /// Of `keeper`. Null before there are nodes, and if there is no keeper.
  ChangeFeed* change_feed = nullptr;
  /// The usual client library of its preset. Null if it has none, and for several copies.
  const ClientPolicy* library = nullptr;
  // As in ServiceView:
  std::optional<std::uint32_t> initial_size{};
  KeyLayout* layout = nullptr;
  const FrontDoor* front_door = nullptr;  ///< null unless it is a managed service
  /// It says which nodes serve, if changes set the members of a store. Otherwise it is null.
  const Deployment* members = nullptr;
  /// Callers may name these drivers, and the first is an application's. It is null if there is
  /// none.
  const std::vector<ClientPolicy>* drivers = nullptr;

  /// One of them by itself.
  Upstream copy(std::uint32_t number) const;
};

/// A service as deployed: what its nodes know of one another from the start.
struct ServiceView {
  std::string name;
  std::vector<EndpointId> nodes;          ///< in order of their numbers: store/0, store/1, ...
  std::vector<std::uint32_t> regions;     ///< of each node
  std::vector<std::string> region_names;  ///< of the whole topology
  std::vector<std::uint32_t> zones{};     ///< of each node; numbered through all regions
  /// The services behind this one, as the scenario lists them. The first is where the data is; what
  /// the others are asked for, the model decides.
  std::vector<Upstream> upstreams{};
  /// Of the tokens of whoever keeps the data that clients see here.
  TokenRules tokens{};
  /// How many of the nodes there are to be now; the others were taken away by an operator.
  std::size_t running = 0;
  /// What it has had since before the run.
  OwnFirstRows first_rows{};
  /// State of an outside system that the model does not deploy, such as a lock store. All nodes see
  /// the same, and no crash touches it. The first node that needs it creates it.
  mutable std::shared_ptr<void> external_state{};
  Monitor* monitor = nullptr;  ///< null before there are nodes, and if the model has none
  const ChangeFeed* change_feed = nullptr;
  /// If changes set the number of its shards or ring members: how many have keys at the start.
  std::optional<std::uint32_t> initial_size{};
  KeyLayout* layout = nullptr;  ///< null before there are nodes
  /// The views of all replica groups of the service, this one included. Null likewise.
  const std::vector<ServiceView>* groups = nullptr;
  Roster roster{};
};

class Context {
 public:
  Context(Endpoint& endpoint, const ServiceView& service, std::uint32_t number,
          RandomStream& random)
      : endpoint_(endpoint), service_(service), number_(number), random_(random) {}

  EndpointId self() const { return endpoint_.id(); }
  /// This node's number in its service: 2 for "store/2".
  std::uint32_t number() const { return number_; }
  const ServiceView& service() const { return service_; }
  /// All nodes of the service, this one included.
  std::span<const EndpointId> nodes() const { return service_.nodes; }
  std::uint32_t number_of(EndpointId node) const;
  /// All nodes but this one.
  std::vector<EndpointId> peers() const;
  /// Typical one-way latency from here.
  Duration distance(EndpointId node) const;

  /// The time on this host's own clock, which may be wrong.
  Time now() const { return endpoint_.machine().clock(endpoint_.queue().now()); }
  /// A clock that nobody sets, from the beginning of the run: to measure spans with.
  Time elapsed() const { return endpoint_.queue().now(); }
  RandomStream& random() { return random_; }

  /// Waits for `span` on the host's clock.
  auto sleep(Duration span) { return Sleep(endpoint_, endpoint_.machine().real(span)); }
  /// Occupies a core for `work`, after the jobs that came before.
  auto compute(Duration work) {
    return Occupy(endpoint_, Occupy::Device::cpu, endpoint_.with_cold(work), 0, nullptr);
  }
  /// Puts a write into the disk's queue and waits for it; durable only with the next sync.
  auto disk_write(Bytes size) {
    return Occupy(endpoint_, Occupy::Device::disk_write, {}, size, nullptr);
  }
  /// Reads or writes `size` bytes that lie together anywhere on the disk.
  auto disk_access(Bytes size) {
    return Occupy(endpoint_, Occupy::Device::disk_access, {}, size, nullptr);
  }
  /// Makes all changes of `state` up to now stable.
  auto sync(DurableState& state) {
    return Occupy(endpoint_, Occupy::Device::disk_sync, {}, 0, &state);
  }
  /// Writes to another file and syncs it, without a place in the disk's queue.
  auto overlapping_sync(Bytes size) {
    return Occupy(endpoint_, Occupy::Device::overlapping_sync, {}, size, nullptr);
  }

  /// Runs a task beside the others, until it ends or the node crashes.
  void spawn(Task<> task) { endpoint_.tasks().spawn(std::move(task)); }

  /// Adds a line to traces and space-time diagrams, as debug_text() joins it. No text is made in a
  /// run that is not traced.
  template <class... Parts>
  void log(const Parts&... parts) {
    const World& world = endpoint_.world();
    if (world.wants_text()) world.tracer->logged(elapsed(), self(), debug_text(parts...));
  }
  void emit(const EventKind& kind, std::uint64_t number = 0);
  /// Says what this node's replica now holds under `key`.
  void holds(Key key, Value value);
  /// Says that this node has accepted a write and does not show it (observer.hpp).
  void received(Key key, Value value);
  // Of several copies of a service behind (observer.hpp):
  /// Says that the one of `node` now keeps `key`.
  void moved(Key key, EndpointId node, CameAlong what = CameAlong::all);
  /// Says that what the one of `node` has left of `key`, `value`, weighs nothing any more.
  void cleared(Key key, Value value, EndpointId node);

  Endpoint& endpoint() { return endpoint_; }

 private:
  /// Waits for its turn at a device of the host.
  class Occupy {
   public:
    enum class Device : std::uint8_t { cpu, disk_write, disk_sync, disk_access, overlapping_sync };
    Occupy(Endpoint& endpoint, Device device, Duration work, Bytes size, DurableState* state)
        : endpoint_(endpoint),
          waiter_(endpoint),
          device_(device),
          work_(work),
          size_(size),
          state_(state) {}
    Occupy(const Occupy&) = delete;
    Occupy& operator=(const Occupy&) = delete;
    [[gnu::always_inline]] ~Occupy() {
      if (job_) endpoint_.machine().cancel(job_);
    }
    bool await_ready() const { return device_ == Device::cpu && work_ <= Duration::zero(); }
    template <class Promise = void>
    void await_suspend(std::coroutine_handle<Promise> waiting) {
      waiter_.suspend(waiting);
      submit();
    }
    void await_resume() const {}

   private:
    void submit();
    static void on_done(void* occupy, std::uint64_t);

    Endpoint& endpoint_;
    Waiter waiter_;
    Device device_;
    Duration work_;
    Bytes size_;
    DurableState* state_;
    std::uint64_t covered_ = 0;  ///< changes made before the sync began
    JobId job_;
  };

  Endpoint& endpoint_;
  const ServiceView& service_;
  std::uint32_t number_;
  RandomStream& random_;
};

}  // namespace faultline

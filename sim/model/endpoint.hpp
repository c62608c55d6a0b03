// Endpoints: what can send and receive messages. A node of a service is one, a client is one.
//
// An endpoint can be down (a crash: its tasks are destroyed, what arrives is lost) or paused (its
// process stands still: what arrives and what expires waits until it resumes).
#pragma once

#include <algorithm>
#include <array>
#include <coroutine>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "sim/core/event_queue.hpp"
#include "sim/core/task.hpp"
#include "sim/engine/machine.hpp"
#include "sim/engine/network.hpp"
#include "sim/model/observer.hpp"
#include "sim/model/resource_account.hpp"
#include "sim/model/resource_meter.hpp"
#include "sim/model/transport.hpp"

namespace faultline {

class Endpoint;
class Node;
class StoreLog;
struct Injection;

/// What all endpoints of a run share.
struct World {
  EventQueue& queue;
  Network& network;
  /// The machine of a host, and the typical one-way latency between two.
  std::function<Machine&(HostId)> machine;
  std::function<Duration(HostId, HostId)> distance;
  Observer* observer = nullptr;        ///< events and replica states; may be null
  MessageObserver* tracer = nullptr;   ///< of messages; null unless somebody watches
  std::uint64_t seed = 0;              ///< of all streams
  Cause cause{};                       ///< of what is done now
  std::vector<Endpoint*> endpoints{};  ///< by EndpointId
  std::uint32_t connections = 0;       ///< that there have been (sim/components/transport)
  std::uint32_t calls = 0;             ///< that have a number: see Particulars::call
  StoreLog* store_log = nullptr;       ///< null outside a run
  /// What the monitors of several services keep together, by a name of their choice.
  std::vector<std::pair<std::string_view, std::shared_ptr<void>>> shared{};
  ResourceAccounts resources{};               ///< see resource.hpp
  std::function<bool(HostId, HostId)> cut{};  ///< by a partition, in this direction; may be null
  Transport* tcp = nullptr;  ///< for messages that name no transport; null: the bare network
  EndpointId running = no_endpoint;  ///< whose code runs now, or ran last
  Duration equally_near{};  ///< Callers that know nothing of zones tell no shorter distances apart.

  bool wants_text() const { return tracer != nullptr && tracer->wants_text; }
  /// The entry of `shared` with this name, made when it is first asked for.
  template <class State>
  State& shared_state(std::string_view name) {
    for (const auto& [owner, state] : shared) {
      if (owner == name) return *static_cast<State*>(state.get());
    }
    return *static_cast<State*>(shared.emplace_back(name, std::make_shared<State>()).second.get());
  }
  Endpoint& endpoint(EndpointId id) const { return *endpoints[index_of(id)]; }
  /// Whether messages pass both ways between their hosts now. No node could know that.
  bool connected(EndpointId one, EndpointId other) const;
};

/// A coroutine that waits at an endpoint for a time to pass. Lives in the coroutine's frame: when
/// that is destroyed, the destructor takes the alarm back.
class Waiter {
 public:
  /// With `on_wake`, wake() calls that instead of resuming the coroutine.
  [[gnu::always_inline]] inline explicit Waiter(Endpoint& endpoint,
                                                void (*on_wake)(Waiter&) = nullptr);
  Waiter(const Waiter&) = delete;
  Waiter& operator=(const Waiter&) = delete;
  [[gnu::always_inline]] ~Waiter() {
    disarm();
    end_charge(Duration::zero());
  }

  /// Sets `waiting`, and notes the task's footprint for prefetch().
  template <class Promise>
  void suspend(std::coroutine_handle<Promise> task) {
    waiting = task;
    note(footprint_of(task));
  }
  /// The task goes on soon. If it has waited for so long that its frames have left the cache, they
  /// are fetched all at once, and not one miss after the other.
  void prefetch();

  /// For a time that will probably pass: a sleep.
  void arm(Duration simulated);
  /// For one that probably will not: the bound on waiting for an answer (EventQueue::timeout).
  void arm_timeout(Duration simulated);
  void disarm() {
    if (armed_) take_back();
  }
  Cause cause() const { return cause_; }
  /// If the request is sampled, charges its time from now on to `kind`: until end_charge(), or
  /// until the waiter is destroyed.
  void charge_to(const ResourceKind& kind) {
    if (cause_.is_message()) begin_charge(kind);
  }
  /// `busy`: as in MessageObserver::end_wait().
  void end_charge(Duration busy) {
    if (charge_ != 0) close_charge(busy);
  }
  /// Goes on with the coroutine, for the cause for which it was doing what it waited for. That may
  /// destroy the waiter.
  void wake();

  std::coroutine_handle<> waiting;

 private:
  friend class Endpoint;
  static void on_time(void* waiter, std::uint64_t);
  void expire();
  void take_back();
  void leave_deferred();
  void note(const Footprint* footprint);
  void prefetch_frames();
  void begin_charge(const ResourceKind& kind);
  void close_charge(Duration busy);

  /// After so many events, little of what a task has touched is still in the level 2 cache.
  static constexpr std::uint64_t events_until_cold = 1000;

  Endpoint& endpoint_;
  Cause cause_;
  TimerId timer_;
  bool armed_ = false;
  bool deferred_ = false;
  std::uint32_t charge_ = 0;
  std::uint64_t cold_from_ = UINT64_MAX;  ///< in events of the queue
  const Footprint* footprint_ = nullptr;
  void (*on_wake_)(Waiter&);
};

/// Waits in a co_await for a span of simulated time.
class Sleep {
 public:
  Sleep(Endpoint& endpoint, Duration span, const ResourceKind& kind = resources::delay)
      : waiter_(endpoint), span_(span), kind_(kind) {}
  bool await_ready() const { return false; }
  template <class Promise = void>
  void await_suspend(std::coroutine_handle<Promise> waiting) {
    waiter_.suspend(waiting);
    waiter_.arm(span_);
    waiter_.charge_to(kind_);
  }
  void await_resume() const {}

 private:
  Waiter waiter_;
  Duration span_;
  const ResourceKind& kind_;
};

/// A message with its sender and receiver. Packets know hosts, messages know endpoints.
struct MessagePacket : Packet, Pooled {
  EndpointId sender{};
  EndpointId receiver{};
  /// The tracer's number for it; before it is sent, that of the message that it answers.
  std::uint64_t trace = 0;
  /// What a question came by, and its answer goes back by; none: the network.
  TransportRef by;
  /// Whether the caller still waits for the reply; null if the message is no part of a call.
  const bool* awaited = nullptr;
  bool is_datagram = false;  ///< its sender retransmits it, so World::tcp must not
};

class Endpoint {
 public:
  /// Takes the next EndpointId of `world`, which must outlive it.
  Endpoint(World& world, std::string name, HostId host);
  Endpoint(const Endpoint&) = delete;
  Endpoint& operator=(const Endpoint&) = delete;
  ~Endpoint();

  EndpointId id() const { return id_; }
  HostId host() const { return host_; }
  const std::string& name() const { return name_; }
  World& world() const { return world_; }
  Machine& machine() const { return machine_; }
  EventQueue& queue() const { return queue_; }
  TaskScope& tasks() { return tasks_; }

  /// The node that answers here; null for a client and while down.
  Node* node() const { return node_; }
  bool up() const { return up_; }
  /// When it came up, or went down, last.
  Time since() const { return since_; }
  bool paused() const { return paused_; }
  /// When its last pause ended.
  Time resumed() const { return resumed_; }
  /// Whether the process is down and its host is up, so that connections are refused or reset.
  bool refuses_connections() const { return refuses_connections_; }
  /// To be said before stop(), which resets the requests in flight; start() takes it back.
  void refuse_connections(bool refuses) { refuses_connections_ = refuses; }

  void start(Node* node);
  /// Destroys the endpoint's tasks and forgets its node.
  void stop();
  void pause();
  void resume();

  /// Hands a message to the network, or to `by` if there is one, and counts it.
  [[gnu::always_inline]] void send(MessagePacket& packet, EndpointId receiver, Bytes size,
                                   std::string_view what, Key key, Transport* by = nullptr,
                                   std::string_view fields = {}) {
    packet.sender = id_;
    packet.receiver = receiver;
    const MessageObserver* const tracer = world_.tracer;
    if (tracer != nullptr && (is_call_name(what) || packet.trace != 0 || !world_.cause.none() ||
                              !tracer->ignores_background)) {
      trace(packet, what, key);
      if (!fields.empty() && packet.trace != 0) world_.tracer->described(packet.trace, fields);
    }
    transmit(packet, by == nullptr ? size : by->encoded(size), by);
  }

  std::uint64_t messages_sent() const { return messages_sent_; }
  Bytes bytes_sent() const { return bytes_sent_; }
  /// Requests that reached the node here, whoever sent them.
  std::uint64_t requests_taken() const { return requests_taken_; }
  void take_request() { ++requests_taken_; }
  void take_request(const Request& request) {
    take_request();
    if (request_observer_ != nullptr) request_observer_->taken(request);
  }
  void observe_requests(RequestObserver* observer) { request_observer_ = observer; }
  /// What is added to the requests that reach the node here, in all its lives.
  std::vector<const Injection*>& injections() { return injections_; }
  /// The node is cold for `period` after its start: its work takes `factor` times as long at first,
  /// and that falls linearly.
  void set_cold(Duration period, double factor);
  /// How long `work` takes now.
  Duration with_cold(Duration work) const { return cold_factor_ == 1 ? work : slowed(work); }
  ResourceMeter& meter() { return meter_; }
  const ResourceMeter& meter() const { return meter_; }
  /// Decides what the messages from here meet on their way.
  RandomStream& delays() { return delays_; }
  /// Decides how long the disk takes for what is asked from here.
  RandomStream& disk() { return disk_; }
  /// Adds both: "network/NAME", "disk/NAME".
  void add_streams(StreamDigests& digests) const;
  /// Of the connections that it has opened.
  ConnectionCounts& connections() { return connections_; }
  const ConnectionCounts& connections() const { return connections_; }

  /// For what arrives: true if the packet was put aside because the endpoint is paused; it then
  /// arrives again on resuming.
  bool defers(Packet& packet) {
    if (paused_) put_aside(packet);
    return paused_;
  }

 private:
  friend class Waiter;
  void trace(MessagePacket& packet, std::string_view what, Key key);
  void transmit(MessagePacket& packet, Bytes size, Transport* by);
  void put_aside(Packet& packet);
  Duration slowed(Duration work) const;
  void forget_deferred();
  static void replay_packet(void* packet, std::uint64_t);

  World& world_;
  EventQueue& queue_ = world_.queue;
  EndpointId id_;
  HostId host_;
  std::string name_;
  Machine& machine_;
  Node* node_ = nullptr;
  bool up_ = true;
  Time since_{};
  Time resumed_ = Time::min();
  bool paused_ = false;
  bool refuses_connections_ = false;
  std::uint64_t messages_sent_ = 0;
  Bytes bytes_sent_ = 0;
  std::uint64_t requests_taken_ = 0;
  RequestObserver* request_observer_ = nullptr;
  std::vector<const Injection*> injections_;
  double cold_factor_ = 1;
  Duration cold_period_{0};
  RandomStream delays_;
  RandomStream disk_;
  ConnectionCounts connections_;
  ResourceMeter meter_;
  std::vector<std::variant<Waiter*, Packet*>> deferred_;
  TaskScope tasks_;
};

inline Waiter::Waiter(Endpoint& endpoint, void (*on_wake)(Waiter&))
    : endpoint_(endpoint), cause_(endpoint.world().cause), on_wake_(on_wake) {}

[[gnu::always_inline]] inline void Waiter::arm_timeout(Duration simulated) {
  armed_ = true;
  timer_ = endpoint_.queue().timeout(simulated, on_time, this);
}

[[gnu::always_inline]] inline void Waiter::note(const Footprint* footprint) {
  footprint_ = footprint;
  cold_from_ = endpoint_.queue().events() + events_until_cold;
}

[[gnu::always_inline]] inline void Waiter::prefetch() {
  if (endpoint_.queue().events() >= cold_from_) prefetch_frames();
}

inline void Waiter::wake() {
  prefetch();
  footprint_ = nullptr;  // a waiter may outlive its task
  World& world = endpoint_.world();
  const Cause waker = std::exchange(world.cause, cause_);
  world.running = endpoint_.id();
  if (on_wake_ != nullptr) {
    on_wake_(*this);
  } else {
    waiting.resume();
  }
  world.cause = waker;
}

/// Returns the function by which a caller on `host` ranks the nodes of a service.
inline auto distance_from(const World& world, HostId host, bool knows_zones) {
  return [&world, host, knows_zones](EndpointId node) {
    const HostId other = world.endpoint(node).host();
    const Duration exact = world.distance(host, other);
    return knows_zones || host == other ? exact : std::max(exact, world.equally_near);
  };
}

}  // namespace faultline

// A node: one instance of a service on one host. Models derive from ModelNode.
//
//   class Quorum : public ModelNode<Quorum> {
//    public:
//     Task<Response> serve(Request request) override;      // from clients and other services
//     Task<Stored> on(EndpointId from, Store store);        // from fellow nodes, one overload a
//     message
//   };
//
// A crash destroys the object with its tasks; a restart makes a new one over the same durable
// state.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/core/distribution.hpp"
#include "sim/model/addresses.hpp"
#include "sim/model/bundle.hpp"
#include "sim/model/context.hpp"
#include "sim/model/interface.hpp"
#include "sim/model/news.hpp"
#include "sim/model/stored_rows.hpp"

namespace faultline {

/// What a node shows of itself to the sampler of metrics.
struct Gauges {
  bool leads = false;
  /// How far this replica is behind the one it follows; none if it follows nobody.
  std::optional<Duration> replication_lag;
  /// How much it has now of what its model's figures call levels (EventKind::level).
  std::vector<std::pair<const EventKind*, std::uint64_t>> levels;
};

struct Health;
/// Asks a node whether it wants requests. One that is down says no by silence.
struct HealthCheck {
  static constexpr std::string_view name = "health check";
  using Reply = Health;
};
struct Health {
  static constexpr std::string_view name = "health";
  bool ready = true;
};

struct Load;
/// Asks a node what it has had to do, as monitoring does.
struct LoadCheck {
  static constexpr std::string_view name = "load check";
  using Reply = Load;
};
struct Load {
  static constexpr std::string_view name = "load";
  Duration busy{0};            ///< of its host's cores together, from the beginning
  std::uint64_t requests = 0;  ///< taken from the beginning
  int cores = 1;
};

/// Says that a request needs no answer any more. Whoever can make nothing of that goes on.
struct Cancellation {
  static constexpr std::string_view name = "cancellation";
  using Reply = void;
  std::uint32_t call = 0;  ///< Particulars::call
  /// It comes from the node that has begun with the request's twin, and not from whoever asked. If
  /// this one has begun, too, it has to go on: else both could stop for each other.
  bool by_twin = false;
};

class Node {
 public:
  explicit Node(Context& context) : context_(context) {}
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;
  virtual ~Node() = default;

  /// Called once, when the node is in place and can send; starts what runs by itself.
  virtual void start() {}
  /// Answers a client or another service.
  virtual Task<Response> serve(Request request) = 0;
  /// Answers whoever looks up an address. Only name servers know any.
  virtual Task<Addresses> look_up(EndpointId) {
    Addresses unknown;
    unknown.of = Addresses::Of::nobody;
    co_return unknown;
  }
  /// Tells a client of the writes of a key from now on. Only services that do such a thing answer.
  virtual Task<> subscribe(EndpointId, Subscribe) { co_return; }
  virtual void unsubscribe(Ticket) {}
  /// Rows that move from store to store: bundle.hpp says who is asked what.
  virtual bool may_take_in() const { return true; }
  virtual Task<Bundle> hand_out(FetchRows wanted);
  virtual Task<Outcome> take_in(Bundle bundle, Duration patience);
  /// For take_in(), unless that is overridden. By default a majority of all nodes has to have it.
  virtual Keepers keepers_of(Key) const {
    return {context_.service().nodes, context_.nodes().size() / 2 + 1};
  }
  /// Likewise: how such rows are kept, where no storage engine says so.
  virtual Durability keeps_files() const { return Durability::write; }
  /// Spends the CPU time of a migration. A store with few threads occupies one of them.
  virtual Task<> migration_work(Duration work);
  /// Charges one end of a migration for `size` bytes.
  Task<> pass_rows(Bytes size, Duration work_per_mb, bool reads_disk);
  /// The process ends, but not its host, whose operating system closes what connections it had.
  virtual void hang_up() {}
  /// A request that it has, or will have, needs no answer.
  virtual void cancel(const Cancellation&) {}
  virtual Gauges gauges() const { return {}; }
  /// Some message about `key` will arrive soon. A node that looks keys up in large tables can fetch
  /// its entry into the cache; nothing else may come of it.
  virtual void expects(Key) const {}
  /// Whoever had opened a connection to it (Particulars::connection) has closed it.
  virtual void hung_up(std::uint32_t /*connection*/) {}
  /// A phase of the run ends. What a node adds up over time, and tells now and then, it tells now.
  virtual void settle_accounts() {}
  /// Whether it wants requests: what it answers to whoever checks its health.
  virtual bool ready() const { return true; }

  /// Requests are messages too.
  Task<Response> on(EndpointId from, Request request) { return accept_request(from, request); }
  /// The same without a copy.
  [[gnu::flatten]] Task<Response> accept_request(EndpointId from, const Request& request) {
    context_.endpoint().take_request(request);
    const auto received = [&] {
      Request copy = request;
      copy.sees_resets = false;  // whoever it is forwarded to is not the sender's peer
      return copy;
    };
    if (!context_.endpoint().injections().empty()) return serve_injected(from, received());
    return is_whole(request) ? serve(received()) : dispatch(received());
  }
  Task<Addresses> on(EndpointId from, AddressQuery) {
    context_.endpoint().take_request();
    return look_up(from);
  }
  Task<> on(EndpointId from, Subscribe wish) {
    context_.endpoint().take_request();
    return subscribe(from, wish);
  }
  void on(EndpointId, Unsubscribe message) { unsubscribe(message.ticket); }
  Task<Bundle> on(EndpointId, FetchRows wanted) {
    context_.endpoint().take_request();
    return read_rows(std::move(wanted));
  }
  Task<SlotMarked> on(EndpointId, SlotCommand command);
  Task<RowsCopied> on(EndpointId, CopyRows order) {
    context_.endpoint().take_request();
    return copy_rows(std::move(order));
  }
  Task<RowsLoaded> on(EndpointId, LoadRows file);
  void on(EndpointId, Cancellation cancellation) { cancel(cancellation); }
  Health on(EndpointId, HealthCheck) const { return {ready() && !stops_soon_}; }
  Load on(EndpointId, LoadCheck) const {
    const Endpoint& endpoint = context_.endpoint();
    return {endpoint.machine().core_busy(), endpoint.requests_taken(), endpoint.machine().cores()};
  }

  /// It will be stopped soon, and wants no more requests.
  void expect_stop() {
    stops_soon_ = true;
    begin_shutdown();
  }
  /// The notice of a graceful stop, as SIGTERM is.
  virtual void begin_shutdown() {}
  /// Parameters that are live have changed, in the struct that the node was made with.
  virtual void reconfigure() {}
  /// Why its service cannot serve a request now (obstacle.hpp). The client reaches this node.
  virtual Obstacle obstacle(const Inquiry& inquiry) const;

 protected:
  const OwnFirstRows& first_rows() const { return context_.service().first_rows; }

  Context& context_;
  StoredRows* rows_ = nullptr;  ///< null: all is in memory

 private:
  static bool is_whole(const Request& request) { return request.with_value && request.skip == 0; }
  [[gnu::noinline]] Task<Response> dispatch(Request&& request) {
    return is_whole(request) ? serve(std::move(request)) : leave_out(std::move(request));
  }
  /// See injection.hpp.
  Task<Response> serve_injected(EndpointId from, Request request);
  /// Sends nothing that was not asked for: no values, or none of the pages before. (Keys count as
  /// equally large there.) Whoever hands on the answer of another finds that done.
  Task<Response> leave_out(Request request) {
    Response answer = co_await serve(request);
    answer.with_value = request.with_value;
    if (request.skip > 0 && !answer.page_only) {
      answer.size -= answer.size * request.skip / request.keys_to_scan();
      answer.page_only = true;
    }
    co_return answer;
  }
  Task<Bundle> read_rows(FetchRows wanted);
  Task<RowsCopied> copy_rows(CopyRows order);

  bool stops_soon_ = false;
};

/// Asks one endpoint for much, or sends it much. Whether it has died meanwhile is known before
/// `patience` is over: as connections do, this asks now and then whether it is alive, several times
/// at once since messages get lost, and takes it for dead if no answer comes within `silence`.
template <class Receiver, class Message>
Task<std::optional<typename Message::Reply>> call_while_alive(
    Endpoint& asker, EndpointId receiver, Message message, Duration patience,
    Duration silence = std::chrono::milliseconds(500)) {
  const std::array several{receiver, receiver, receiver};
  const Time over = asker.queue().now() + patience;
  auto replies = ask<Receiver>(asker, std::span(&receiver, 1), message);
  for (;;) {
    const Duration left = std::max(over - asker.queue().now(), Duration::zero());
    co_await replies.until(1, std::min(left, silence));
    if (replies.size() > 0) co_return replies.begin()->reply;
    if (left <= silence) co_return std::nullopt;
    Replies<Health> alive = ask<Node>(asker, several, HealthCheck{});
    if (!co_await alive.until(1, silence)) co_return std::nullopt;
  }
}

/// The words in which models speak. `Self` is the model's own class.
template <class Self>
class ModelNode : public Node {
 public:
  using Node::Node;
  using Node::on;

  /// Clients ask the nearest node, unless the model declares this hook itself (catalog.hpp).
  static Contact contact(const auto& /*parameters*/) { return Contact::nearest; }

 protected:
  EndpointId self() const { return context_.self(); }
  std::span<const EndpointId> nodes() const { return context_.nodes(); }
  Time now() const { return context_.now(); }
  RandomStream& random() { return context_.random(); }
  auto sleep(Duration span) { return context_.sleep(span); }
  auto compute(Duration work) { return context_.compute(work); }
  /// A constant draws nothing from the node's random stream.
  auto compute(const Distribution& work) { return compute(work.sample_duration(random())); }
  auto disk_write(Bytes size) { return context_.disk_write(size); }
  auto sync(DurableState& state) { return context_.sync(state); }
  /// Has a change of `size` bytes survive what it has to.
  Task<> write_through(DurableState& state, Durability durability, Bytes size) {
    if (durability == Durability::memory) co_return;
    co_await disk_write(size);
    if (durability == Durability::fsync) co_await sync(state);
  }
  /// What nobody waits for, the operating system writes back by itself (as with Redis'
  /// `appendfsync everysec`). To be spawned where a power loss can happen and nothing is synced.
  Task<> flush_now_and_then(DurableState& state, Duration every = std::chrono::seconds(1)) {
    for (;;) {
      co_await sleep(every);
      if (state.unstable()) co_await sync(state);
    }
  }
  void spawn(Task<> task) { context_.spawn(std::move(task)); }
  void emit(const EventKind& kind, std::uint64_t number = 0) { context_.emit(kind, number); }
  /// From now on there is `value` under `key` here, for whoever asks.
  void holds(Key key, Value value) {
    context_.holds(key, value);
    if (rows_ != nullptr) rows_->change(key);
  }

  /// Sends `message` to all of `receivers`; see Replies for the wait.
  template <class Message>
  Replies<typename Message::Reply> ask(std::span<const EndpointId> receivers,
                                       const Message& message) {
    return faultline::ask<Self>(context_.endpoint(), receivers, message);
  }
  /// Sends `message` to one node and waits for its reply; nothing if none comes within `timeout`.
  template <class Message>
  Task<std::optional<typename Message::Reply>> call(EndpointId receiver, Message message,
                                                    Duration timeout) {
    return faultline::call<Self>(context_.endpoint(), receiver, message, timeout);
  }
  /// The same to a node of any model that implements the interface I.
  template <Interface I, class Message>
  Task<std::optional<typename Message::Reply>> call(EndpointId receiver, Message message,
                                                    Duration timeout) {
    return faultline::call<I>(context_.endpoint(), receiver, message, timeout);
  }
  /// Sends `message` to one node; nobody answers.
  template <class Message>
  void tell(EndpointId receiver, const Message& message) {
    faultline::tell<Self>(context_.endpoint(), receiver, message);
  }
  /// Hands a request on to a node of any service (a fellow, or one of the upstream).
  Task<std::optional<Response>> forward(EndpointId receiver, Request request, Duration timeout) {
    return faultline::call<Node>(context_.endpoint(), receiver, request, timeout);
  }
};

}  // namespace faultline

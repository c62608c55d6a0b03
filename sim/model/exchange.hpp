// Asking: a message to one or several endpoints and the wait for their replies.
//
//   Replies<Stored> acks = ask<Quorum>(endpoint, replicas, Store{...});
//   if (!co_await acks.until(write_quorum, timeout)) ...      // enough of them, or not in time
//   for (const auto& [from, stored] : acks) ...               // those that have come by now
//
// A message is a struct that names itself and its reply:
//
//   struct Store {
//     static constexpr std::string_view name = "store";
//     using Reply = Stored;       // void: nobody answers
//     Key key; ...
//   };
//
// The receiver handles it in an overload `on(EndpointId from, Store)` that returns the Reply, or a
// Task<Reply> if it has to wait for something. No message kinds are enumerated and none are cast:
// the packet carries the one function that knows both its type and the receiver's.
//
// Dropping the Replies closes the exchange: later replies are ignored. A lost message, a dead
// receiver and a slow one look alike, as they do in life (but see Request::sees_resets).
#pragma once

#include <concepts>
#include <coroutine>
#include <cstdint>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "sim/core/task.hpp"
#include "sim/model/answers.hpp"
#include "sim/model/endpoint.hpp"

namespace faultline {

struct Response;

namespace detail {

/// What a message weighs: bytes() if it says so, else its size as a struct.
template <class Message>
Bytes bytes_of(const Message& message) {
  if constexpr (requires { message.bytes(); }) {
    return message.bytes();
  } else {
    return sizeof(Message);
  }
}

template <class Message>
Key key_of(const Message& message) {
  if constexpr (requires { message.key; }) {
    return message.key;
  } else {
    return Key{0};
  }
}

/// The name in traces: traced_name() if a message has one, which must outlive the run.
template <class Message>
[[gnu::always_inline]] inline std::string_view traced_name_of(const Message& message) {
  if constexpr (requires { message.traced_name(); }) {
    return message.traced_name();
  } else {
    return Message::name;
  }
}

/// The content in traces: traced_fields() if a message has it and a tracer wants it.
template <class Message>
[[gnu::always_inline]] inline auto traced_fields_of(const Message& message, const World& world) {
  if constexpr (requires { message.traced_fields(); }) {
    return world.wants_text() ? std::string(message.traced_fields()) : std::string();
  } else {
    return std::string_view();
  }
}

/// Whether a message says that it and its reply are part of much data (Packet::bulk).
template <class Message>
bool is_bulk(const Message& message) {
  if constexpr (requires { message.bulk; }) {
    return message.bulk;
  } else {
    return false;
  }
}

/// Whether a reply counts towards a quorum: a refusal says `accepted() == false`.
template <class Reply>
bool counts(const Reply& reply) {
  if constexpr (requires { reply.accepted(); }) {
    return reply.accepted();
  } else {
    return true;
  }
}

/// The state that the asker shares with the packets under way.
template <class Reply>
struct Exchange : Pooled {
  std::uint32_t references = 0;
  std::uint32_t asked = 0;
  std::uint32_t accepted = 0;
  std::uint32_t wanted = 0;
  Waiter* waiter = nullptr;
  bool open = true;
  AnswerList<Reply> answers;

  bool reached() const { return accepted >= wanted; }
  bool hopeless() const { return accepted + (asked - answers.size()) < wanted; }

  /// Takes `reply` over, unless it is a duplicate.
  void receive(EndpointId from, Reply&& reply) {
    if (!open) return;
    for (const auto& answer : answers) {
      if (answer.from == from) return;  // a duplicate
    }
    if (counts(reply)) ++accepted;
    answers.add(from, std::move(reply), asked);
    if (waiter != nullptr && (reached() || hopeless())) {
      Waiter& woken = *std::exchange(waiter, nullptr);
      woken.disarm();
      woken.wake();
    }
  }
};

/// Counted reference to an exchange.
template <class Reply>
class ExchangeRef {
 public:
  ExchangeRef() = default;
  explicit ExchangeRef(Exchange<Reply>* exchange) : exchange_(exchange) {
    if (exchange_ != nullptr) ++exchange_->references;
  }
  ExchangeRef(const ExchangeRef& other) : ExchangeRef(other.exchange_) {}
  ExchangeRef(ExchangeRef&& other) noexcept : exchange_(std::exchange(other.exchange_, nullptr)) {}
  ExchangeRef& operator=(ExchangeRef other) noexcept {
    std::swap(exchange_, other.exchange_);
    return *this;
  }
  [[gnu::always_inline]] ~ExchangeRef() {
    if (exchange_ != nullptr && --exchange_->references == 0) destroy(exchange_);
  }
  Exchange<Reply>* operator->() const { return exchange_; }
  Exchange<Reply>& operator*() const { return *exchange_; }
  explicit operator bool() const { return exchange_ != nullptr; }

 private:
  [[gnu::noinline, gnu::flatten]] static void destroy(Exchange<Reply>* exchange) {
    delete exchange;
  }

  Exchange<Reply>* exchange_ = nullptr;
};

template <class Derived>
[[gnu::flatten]] void delete_packet(Packet& packet) {
  delete &static_cast<Derived&>(packet);
}

template <class Reply>
struct ReplyPacket final : MessagePacket {
  ReplyPacket(Reply&& content, ExchangeRef<Reply>&& of)
      : exchange(std::move(of)), reply(std::move(content)) {
    arrive = [](Packet& packet) { static_cast<ReplyPacket&>(packet).on_arrival(); };
    release = delete_packet<ReplyPacket>;
    awaited = &exchange->open;
    expect = [](const Packet& packet) {
      const auto& self = static_cast<const ReplyPacket&>(packet);
      CacheLines(&self, sizeof self).prefetch();
      if (Waiter* const waiter = self.exchange->waiter) waiter->prefetch();
    };
  }

  [[gnu::flatten]] void on_arrival() {
    // The exchange may be gone with its asker, which is sure to exist only in a traced run.
    if (!exchange->open) {
      if (trace != 0 && asker->up())
        asker->world().tracer->received_late(asker->queue().now(), trace);
      return;
    }
    if (asker->defers(*this)) return;
    if (trace != 0) asker->world().tracer->received(asker->queue().now(), trace);
    exchange->receive(sender, std::move(reply));
  }

  ExchangeRef<Reply> exchange;
  Endpoint* asker = nullptr;
  Reply reply;
};

template <class Reply>
[[gnu::flatten]] void send_reply(const MessagePacket& question, Endpoint& from,
                                 std::type_identity_t<Reply>&& reply, ExchangeRef<Reply> exchange,
                                 Key key, bool bulk) {
  const Bytes size = bytes_of(reply);
  if constexpr (std::is_same_v<Reply, Response>) {
    if (question.trace != 0 && !reply.accepted()) {
      from.world().tracer->failed(question.trace, reply.error);
    }
  }
  auto* packet = new ReplyPacket<Reply>(std::move(reply), std::move(exchange));
  packet->asker = &from.world().endpoint(question.sender);
  packet->trace = question.trace;
  packet->bulk = bulk;
  from.send(*packet, question.sender, size, traced_name_of(packet->reply), key, question.by.get(),
            traced_fields_of(packet->reply, from.world()));
}

template <class Message>
using ReplyOf = typename Message::Reply;

/// Stands for the exchange of messages that nobody answers.
struct NoExchange {};
template <class Message>
using ExchangeOf = std::conditional_t<
    std::is_void_v<ReplyOf<Message>>, NoExchange,
    ExchangeRef<std::conditional_t<std::is_void_v<ReplyOf<Message>>, int, ReplyOf<Message>>>>;

/// The sender of a message knows the model of a node, or else an interface that it implements.
template <class Receiver, class AnyNode>
Receiver& as(AnyNode& node) {
  if constexpr (std::is_base_of_v<AnyNode, Receiver>) {
    return static_cast<Receiver&>(node);
  } else {
    auto* const receiver = dynamic_cast<Receiver*>(&node);
    if (receiver != nullptr) return *receiver;
    throw std::logic_error("a message for a " + std::string(Receiver::interface_name) +
                           " was sent to a node that does not implement it (declare it in Needs)");
  }
}

/// A message on its way. While a handler of it waits for something the packet stays, and sends the
/// reply when there is one.
template <class Receiver, class Message>
struct AskPacket final : MessagePacket, Completion<ReplyOf<Message>> {
  static constexpr bool has_key = std::is_base_of_v<Node, Receiver> && requires(Message content) {
    content.key;
  };

  AskPacket(const Message& content, ExchangeOf<Message> of, World& in)
      : world(in), exchange(std::move(of)), message(content) {
    bulk = is_bulk(content);
    arrive = [](Packet& packet) { static_cast<AskPacket&>(packet).on_arrival(); };
    release = delete_packet<AskPacket>;
    if constexpr (!std::is_void_v<ReplyOf<Message>>) awaited = &exchange->open;
    if constexpr (has_key) {
      expect = [](const Packet& packet) {
        const auto& self = static_cast<const AskPacket&>(packet);
        self.announce_to(self.receiver);
      };
    }
  }

  void send(Endpoint& origin, EndpointId target, Transport* way) {
    // Where few events are pending nobody calls `expect`, or only just before the arrival.
    if constexpr (has_key) announce_to(target);
    origin.send(*this, target, bytes_of(message), traced_name_of(message), key_of(message), way,
                traced_fields_of(message, world));
  }
  void announce_to(EndpointId target) const {
    const auto* node = static_cast<const Receiver*>(world.endpoint(target).node());
    if (node != nullptr) node->expects(key_of(message));
  }

  void on_arrival() {
    Endpoint& self = world.endpoint(receiver);
    if (!self.up()) return reset();
    if (self.node() == nullptr || self.defers(*this)) return;
    if constexpr (requires { message.once(); }) {
      if (was_reset || (std::exchange(delivered, true) && message.once())) return;
    }
    if constexpr (requires { message.came_by(0, false); }) {
      const Transport* const way = by.get();
      message.came_by(way == nullptr ? 0 : way->number(), way != nullptr && way->streams());
    }
    if (trace != 0) world.tracer->received(world.queue.now(), trace);
    world.cause = Cause::message(trace);
    world.running = receiver;
    auto& node = as<Receiver>(*self.node());
    using Handled = decltype(node.on(sender, message));
    if constexpr (std::is_same_v<Handled, void>) {
      node.on(sender, message);
    } else if constexpr (std::is_same_v<Handled, ReplyOf<Message>>) {
      answer(node.on(sender, message), exchange);
    } else if constexpr (std::is_same_v<AskPacket, AskPacket<Node, Request>>) {
      hold(*this);
      self.tasks().spawn(node.accept_request(sender, message), *this, &footprint);
    } else {
      hold(*this);
      self.tasks().spawn(node.on(sender, message), *this, &footprint);
    }
  }
  void completed(ReplyOf<Message>* reply) override {
    if constexpr (!std::is_void_v<ReplyOf<Message>>) {
      // Its last holder hands the exchange on without touching it: it has left the cache.
      answer(std::move(*reply), holders == 1 ? std::move(exchange) : ExchangeOf<Message>(exchange));
    }
    let_go(*this);
  }
  void abandoned() override {
    reset();
    let_go(*this);
  }

  /// The receiver is dead: its host says so, if it is up. No duplicate is delivered after that.
  void reset() {
    if constexpr (requires { message.sees_resets; }) {
      if (!message.sees_resets || !world.endpoint(receiver).refuses_connections()) return;
      if (std::exchange(was_reset, true)) return;
      by = {};
      answer(Message::reset(delivered), exchange);
    }
  }

  template <class Reply>
  void answer(std::type_identity_t<Reply>&& reply, ExchangeRef<Reply> asked) {
    send_reply(*this, world.endpoint(receiver), std::move(reply), std::move(asked), key_of(message),
               is_bulk(message));
  }

  World& world;
  ExchangeOf<Message> exchange;
  Message message;
  Footprint footprint{{this, sizeof(AskPacket)}};
  bool delivered = false;  ///< once
  bool was_reset = false;
};

}  // namespace detail

/// Where to send the reply to a question that has come through a third node.
template <class Reply>
class ReturnAddress {
 public:
  ReturnAddress(Endpoint& asker, detail::ExchangeRef<Reply> exchange)
      : asker_(&asker), exchange_(std::move(exchange)) {}
  void reply(Endpoint& from, Reply reply, Key key) const {
    auto* packet =
        new detail::ReplyPacket<Reply>(std::move(reply), detail::ExchangeRef<Reply>(exchange_));
    packet->asker = asker_;
    from.send(*packet, asker_->id(), detail::bytes_of(packet->reply), Reply::name, key);
  }

 private:
  Endpoint* asker_;
  detail::ExchangeRef<Reply> exchange_;
};

/// The replies to one question, as they come in. Movable: a task can pass it on to a spawned one
/// that goes on listening.
template <class Reply>
class [[nodiscard]] Replies {
 public:
  Replies(Endpoint& asker, detail::ExchangeRef<Reply> exchange)
      : asker_(&asker), exchange_(std::move(exchange)) {}
  Replies(Replies&&) noexcept = default;
  Replies& operator=(Replies&&) = delete;
  ~Replies() {
    if (exchange_) close();
  }

  /// Later replies are ignored.
  void close() {
    exchange_->open = false;
    exchange_->waiter = nullptr;
  }
  /// As until(1), for a `waiter` that arms its own timeout and lives until close().
  void wake_at_first(Waiter& waiter) {
    exchange_->wanted = 1;
    exchange_->waiter = &waiter;
  }

  /// Waits until `count` replies were accepted; false if they have not come within `timeout` or too
  /// many were refused for them to come. Replies already here count.
  auto until(std::size_t count, Duration timeout) {
    exchange_->wanted = static_cast<std::uint32_t>(count);
    return Until(*asker_, exchange_, timeout);
  }
  /// Waits for everyone asked.
  auto all(Duration timeout) { return until(exchange_->asked, timeout); }

  /// Asks one more, in the same exchange: the reply counts with the others (a hedged request).
  template <class Receiver, class Message>
  void also_ask(EndpointId receiver, const Message& message, Transport* by = nullptr) {
    static_assert(std::is_same_v<Reply, typename Message::Reply>);
    ++exchange_->asked;
    auto* packet = new detail::AskPacket<Receiver, Message>(message, exchange_, asker_->world());
    packet->send(*asker_, receiver, by);
  }

  /// Expects so many more replies, from nodes that get the question in another way.
  ReturnAddress<Reply> also_expect(std::size_t count) {
    exchange_->asked += static_cast<std::uint32_t>(count);
    return {*asker_, exchange_};
  }

  std::size_t accepted() const { return exchange_->accepted; }
  std::size_t size() const { return exchange_->answers.size(); }
  auto begin() const { return exchange_->answers.begin(); }
  auto end() const { return exchange_->answers.end(); }

 private:
  class Until {
   public:
    Until(Endpoint& asker, detail::ExchangeRef<Reply> exchange, Duration timeout)
        : exchange_(std::move(exchange)), waiter_(asker), timeout_(timeout) {}
    Until(const Until&) = delete;
    Until& operator=(const Until&) = delete;
    ~Until() {
      if (exchange_->waiter == &waiter_) exchange_->waiter = nullptr;
    }
    bool await_ready() const { return exchange_->reached() || exchange_->hopeless(); }
    template <class Promise = void>
    void await_suspend(std::coroutine_handle<Promise> waiting) {
      waiter_.suspend(waiting);
      exchange_->waiter = &waiter_;
      waiter_.arm_timeout(timeout_);
      // A request to another service is a span of its own.
      if constexpr (!std::is_same_v<Reply, Response>) waiter_.charge_to(resources::coordination);
    }
    bool await_resume() const { return exchange_->reached(); }

   private:
    detail::ExchangeRef<Reply> exchange_;
    Waiter waiter_;
    Duration timeout_;
  };

  Endpoint* asker_;
  detail::ExchangeRef<Reply> exchange_;
};

/// Sends `message` to every one of `receivers`, whose nodes are of type `Receiver`; by a transport,
/// if one is given.
template <class Receiver, class Message>
[[gnu::flatten]] Replies<typename Message::Reply> ask(Endpoint& asker,
                                                      std::span<const EndpointId> receivers,
                                                      const Message& message,
                                                      Transport* by = nullptr) {
  using Reply = typename Message::Reply;
  detail::ExchangeRef<Reply> exchange(new detail::Exchange<Reply>);
  exchange->asked = static_cast<std::uint32_t>(receivers.size());
  for (const EndpointId receiver : receivers) {
    auto* packet = new detail::AskPacket<Receiver, Message>(message, exchange, asker.world());
    packet->send(asker, receiver, by);
  }
  return Replies<Reply>(asker, std::move(exchange));
}

/// Sends a message that nobody answers; by a transport, if one is given.
template <class Receiver, class Message>
[[gnu::flatten]] void tell(Endpoint& sender, EndpointId receiver, const Message& message,
                           Transport* by = nullptr) {
  static_assert(std::is_void_v<typename Message::Reply>,
                "use ask() for a message that has a reply");
  auto* packet =
      new detail::AskPacket<Receiver, Message>(message, detail::NoExchange{}, sender.world());
  packet->send(sender, receiver, by);
}

/// Asks one endpoint; nothing if no reply has come within `timeout`.
template <class Receiver, class Message>
Task<std::optional<typename Message::Reply>> call(Endpoint& asker, EndpointId receiver,
                                                  Message message, Duration timeout) {
  auto replies = ask<Receiver>(asker, std::span(&receiver, 1), message);
  co_await replies.until(1, timeout);
  if (replies.size() == 0) co_return std::nullopt;
  co_return replies.begin()->reply;
}

}  // namespace faultline

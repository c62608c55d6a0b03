// A client's TCP connection to a broker, without its packets: each message arrives once and in
// order, and one that the network loses is sent again after a retransmission timeout that doubles.
// A timeout of a request closes the connection, as in Kafka's clients. No request is sent on the
// next connection until the broker has answered its handshake.
#pragma once

#include <vector>

#include "models/messaging/log/log.hpp"
#include "models/messaging/records/signal.hpp"

namespace faultline::commit_log {

class Connection {
 public:
  /// A process that is as old as the run begins connected.
  Connection(Endpoint& client, EndpointId broker,
             Duration connect_timeout = Parameters().producer.connect_timeout)
      : client_(client),
        broker_(broker),
        handshake_ended_(client),
        connect_timeout_(connect_timeout),
        ready_(client.since() == Time{}) {}
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;
  ~Connection() { close(); }

  bool is_ready() const { return ready_; }
  std::size_t in_flight() const { return waiters_.size(); }
  /// Whether a message waits for a retransmission timeout that has grown beyond a second.
  bool is_backed_off() const;
  /// Whether it is ready after one attempt, which goes on in the background after `max_wait`.
  Task<bool> connect(Duration request_timeout, std::optional<Duration> max_wait = std::nullopt);

  /// The status of the reply is `disconnected` if there was none. `message` must outlive the call.
  template <class Message>
  Task<typename Message::Reply> call(const Message& message, Duration timeout) {
    using Reply = typename Message::Reply;
    if (!ready_) co_await connect(timeout);
    if (!ready_) co_return Reply();
    const detail::ExchangeRef<Reply> exchange(new detail::Exchange<Reply>);
    Replies<Reply> replies(client_, exchange);
    const InFlight in_flight(*this, exchange->waiter);
    const TransportRef stream = open();
    replies.template also_ask<Log>(broker_, message, stream.get());
    co_await replies.until(1, timeout);
    Reply reply = replies.size() > 0 ? std::move(exchange->answers.front().reply) : Reply();
    if (reply.status == Status::disconnected && stream.get() == stream_.get()) close();
    co_return reply;
  }
  /// The calls in flight end without a reply.
  void close();

 private:
  class Stream;

  class InFlight {
   public:
    InFlight(Connection& connection, Waiter*& waiter) : all_(connection.waiters_), own_(&waiter) {
      all_.push_back(own_);
    }
    InFlight(const InFlight&) = delete;
    InFlight& operator=(const InFlight&) = delete;
    ~InFlight() { std::erase(all_, own_); }

   private:
    std::vector<Waiter**>& all_;
    Waiter** own_;
  };

  TransportRef open();
  Task<> shake_hands(Duration request_timeout);

  Endpoint& client_;
  EndpointId broker_;
  TransportRef stream_;
  std::vector<Waiter**> waiters_;  ///< A call's entry is null once it has its reply.
  messaging::Signal handshake_ended_;
  const Duration connect_timeout_;
  Duration setup_timeout_ = connect_timeout_;
  bool ready_;
  bool connecting_ = false;
};

}  // namespace faultline::commit_log

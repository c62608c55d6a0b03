// A client's TCP connection to a broker, without its packets: each message arrives once and in
// order, and one that the network loses is sent again after a retransmission timeout that doubles.
// A timeout of a request closes the connection, as in Kafka's clients; the next request opens one.
#pragma once

#include <vector>

#include "models/messaging/log/log.hpp"

namespace faultline::commit_log {

class Connection {
 public:
  Connection(Endpoint& client, EndpointId broker) : client_(client), broker_(broker) {}
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;
  ~Connection() { close(); }

  /// The status of the reply is `disconnected` if there was none. `message` must outlive the call.
  template <class Message>
  Task<typename Message::Reply> call(const Message& message, Duration timeout) {
    using Reply = typename Message::Reply;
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

  Endpoint& client_;
  EndpointId broker_;
  TransportRef stream_;
  std::vector<Waiter**> waiters_;  ///< of the calls in flight; null once a call has its reply
};

}  // namespace faultline::commit_log

// What every application server has, whatever its requests do: a thread pool with its queue,
// backpressure, cancellation of tied and hedged requests, and the costs of contention.
// microservice/microservice.hpp explains them.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "models/serving/microservice/recent_calls.hpp"
#include "models/serving/microservice/threads.hpp"
#include "sim/model/catalog.hpp"

namespace faultline::serving {

/// See server_parameters() for meanings, ranges and defaults in words.
struct ServerSettings {
  double contention = 0;
  double coherence = 0;
  Duration crowding{0};
  std::optional<std::int64_t> threads;
  std::int64_t queue = 1000;
  std::optional<std::int64_t> window;
  QueueDiscipline queue_discipline = QueueDiscipline::fifo;
  Duration queue_target = std::chrono::milliseconds(5);
  Duration queue_interval = std::chrono::milliseconds(100);
  std::optional<ConcurrencyControl> concurrency_control;

  bool is_limited() const { return threads || concurrency_control; }
};

const ParameterTable<ServerSettings>& server_parameters();
void settle_server(const ServerSettings& settings, Settlement& out);

class Server {
 public:
  /// A request that has a thread.
  struct Job {
    Time begun;
    std::int64_t concurrency;
  };

  /// Both must outlive it.
  Server(Context& context, const ServerSettings& settings);

  /// Whether the request was cancelled before it arrived.
  bool is_cancelled(const Request& request) const {
    return begun_elsewhere_.has(request.particulars().call) || is_unwanted(request);
  }
  /// Whether its caller has a response from another node.
  bool is_unwanted(const Request& request) const {
    return not_needed_.has(request.particulars().call);
  }
  /// What becomes of the request at once; none if it has to await take_thread().
  [[gnu::always_inline]] std::optional<microservice::Turn> try_take_thread(const Request& request) {
    if (is_cancelled(request)) return microservice::Turn::cancelled;
    return threads_.try_take() ? std::optional(microservice::Turn::served) : std::nullopt;
  }
  auto take_thread(const Request& request) { return threads_.take(request); }
  /// The response to a request that was shed or cancelled.
  Response turn_away(const Request& request, microservice::Turn turn);
  /// Precondition: the request has taken a thread.
  Job begin(const Request& request) {
    if (request.particulars().twin != no_endpoint) cancel_twin(request.particulars());
    return {context_.elapsed(), threads_.busy()};
  }
  /// Returns the thread.
  void end(const Job& job, const Response& response);
  void cancel(const Cancellation& cancellation);
  /// See Node::reconfigure().
  void reconfigure();

  /// How many times longer work takes than on a single node (the universal scalability law).
  double work_factor() const;
  /// The wait that the requests in progress add to the next one.
  Duration wait_growth() const { return settings_.crowding * threads_.busy(); }
  /// Charges a wait to that growth.
  ResourceWait contend();

 private:
  void cancel_twin(const Particulars& particulars);

  Context& context_;
  const ServerSettings& settings_;
  microservice::Threads threads_;
  std::optional<Resource> contention_;
  microservice::RecentCalls begun_here_;       ///< It has the tied requests that began here.
  microservice::RecentCalls begun_elsewhere_;  ///< by the node that has the request's twin
  microservice::RecentCalls not_needed_;
};

}  // namespace faultline::serving

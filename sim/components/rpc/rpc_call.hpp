// One call of a Caller, with all its attempts. It lies in the frame of the task that awaits it:
//
//   RpcCall call(caller, request, caller.usual_options());
//   const Response& response = co_await call;        // valid as long as `call`
//
// A first attempt that succeeds needs no coroutine. Retries, hedging and waits for a window run in
// one. Caller::call() wraps the same in a Task, which can be stored and passed on.
#pragma once

#include <array>
#include <coroutine>
#include <optional>

#include "sim/components/rpc/caller.hpp"

namespace faultline {

class RpcCall : private Waiter {
 public:
  /// To be awaited once. Attempts change `request`: its deadline, `sees_resets`, call number, twin
  /// and shard map. Without `candidates`, the upstream's own rule chooses nodes; without `by`, the
  /// caller's own connections carry the request. All but `options` must outlive the call.
  [[gnu::always_inline]] RpcCall(Caller& caller, Request& request, const CallOptions& options,
                                 Candidates* candidates = nullptr, Transport* by = nullptr)
      : Waiter(caller.endpoint_, on_first_attempt),
        caller_(caller),
        request_(request),
        options_(options),
        candidates_(candidates),
        by_(by) {}
  ~RpcCall();

  /// No attempt lasts beyond `deadline`. To be called before the call is awaited.
  void give_up_at(Time deadline) { deadline_ = deadline; }

  bool await_ready() const { return false; }
  template <class Promise>
  [[gnu::always_inline]] std::coroutine_handle<> await_suspend(
      std::coroutine_handle<Promise> task) {
    suspend(task);
    outer_ = footprint_of(task);
    return start();
  }
  const Response& await_resume() const {
    return delegate_ ? delegate_->result() : replies_->begin()->reply;
  }

  /// Awaited in place of the call itself, by a router that holds a request for up to `limit` while
  /// the replicas have no leader. Holding uses up no attempt.
  Task<Response> hold_for_leader(Duration limit);

 private:
  struct Sent {
    EndpointId node;
    Time at;
    bool chosen = true;  ///< The candidates chose this node.
  };

  // Both return the coroutine to resume.
  std::coroutine_handle<> start();
  std::coroutine_handle<> delegate_to(Task<Response> task);
  static void on_first_attempt(Waiter& call);

  ClientLibrary& library() const;
  bool admit();
  Task<Response> reject();
  std::optional<EndpointId> next_node();
  Duration attempt_timeout() const { return std::min(options_.timeout, deadline_ - now()); }
  Duration timeout_at(EndpointId node) const;
  void send(EndpointId node, Duration timeout, EndpointId twin, bool cancellable);
  void begin_attempt(EndpointId node, bool connecting = false);
  void inquire(EndpointId node, bool connecting);
  Transport* transport_to(EndpointId node);
  const Response* end_attempt();
  void record_failure(const Sent& sent, const Response* response);

  Task<Response> run_attempts(std::optional<EndpointId> node);
  Task<bool> pass_front_door(EndpointId node);
  Task<Response> call_driver_behind_front_door();
  Task<bool> wait_for_window(EndpointId node);
  Task<> attempt(EndpointId node, Duration timeout);
  Task<const Response*> find_server(Time deadline);
  Task<> wait_for_thaw(EndpointId node);
  bool library_retries();
  std::optional<EndpointId> redirect() const;
  std::optional<EndpointId> choose_rival(EndpointId first);
  bool fails_over();
  bool was_turned_away() const;
  bool is_last_resort(EndpointId node) const;
  bool is_repeatable() const;
  bool may_retry();
  Response failure() const;

  void emit(const EventKind& kind) { caller_.emit(kind, request_.key); }
  Time now() const { return caller_.now(); }

  Caller& caller_;
  Request& request_;
  CallOptions options_;
  Candidates* candidates_;
  Transport* by_;
  const Footprint* outer_ = nullptr;
  Time deadline_ = never;
  Error definite_ = Error::unavailable;  ///< The last failed attempt had this error.
  Error indefinite_ = Error::none;       ///< This is the last error with an unknown outcome.
  bool library_retried_ = false;
  std::uint32_t blocked_ = 0;  ///< the tracer's number for the attempt, if it has met an obstacle

  // The current attempt.
  std::optional<CircuitBreaker::Permit> permit_;
  std::uint8_t sent_count_ = 0;
  std::array<Sent, 2> sent_;
  std::optional<Replies<Response>> replies_;

  std::optional<NodeSelection> own_candidates_;
  std::optional<Task<Response>> delegate_;  ///< makes the rest of the call
};

}  // namespace faultline

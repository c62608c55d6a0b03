// One call of a Caller, with all its attempts. It lies in the frame of the task that awaits it:
//
//   RpcCall call(caller, request, caller.usual_options());
//   const Response& response = co_await call;        // valid as long as `call`
//
// An attempt lasts for at most the call's timeout. It can have several tries: a redirect, a failed
// connect and a retry by the driver each begin another. A first try that leaves at once and
// succeeds needs no coroutine, and all others run in the loop of run(). Caller::call() wraps the
// same in a Task, which can be stored and passed on.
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
      : Waiter(caller.endpoint_, on_first_try),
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

 private:
  struct Tries;

  // Both return the coroutine to resume.
  std::coroutine_handle<> start();
  std::coroutine_handle<> delegate_to(Task<Response> task);
  static void on_first_try(Waiter& call);
  bool admit();
  Task<Response> run(bool goes_on);

  bool begin_attempt();
  bool take_candidate();
  Task<bool> pass_front_door();
  Task<bool> pick();
  Task<bool> connect();
  void not_sent(Ending ending, Error error);

  void send(EndpointId twin = no_endpoint, bool cancellable = false);
  Task<> send_hedged();
  std::optional<EndpointId> choose_rival();
  Transport* transport_to(EndpointId node);
  Duration next_wait();
  bool keeps_waiting();
  const Response* end_try();
  void record_failure(const PeerRequest& sent, const Response* response);
  void record_error(Error error, bool is_definite);
  void inquire_if_traced(EndpointId node, bool connecting = false);
  void inquire(EndpointId node, bool connecting);

  std::optional<Duration> next_try(Tries& tries);
  std::optional<Duration> next_attempt(Tries& tries);
  std::optional<EndpointId> redirect() const;
  bool fails_over();
  bool was_turned_away() const;
  bool is_repeatable() const;
  bool may_retry();
  Response failure() const;

  Duration time_left() const { return std::max(attempt_ends_ - now(), Duration::zero()); }
  Duration try_timeout() const;
  void emit(const EventKind& kind) { caller_.emit(kind, request_.key); }
  Time now() const { return caller_.now(); }

  Caller& caller_;
  Request& request_;
  CallOptions options_;
  Candidates* candidates_;
  Transport* by_;
  Peers* peers_ = nullptr;
  ClientLibrary* library_ = nullptr;  ///< It is `peers_`, if a driver chooses the nodes.
  const Footprint* outer_ = nullptr;
  Time deadline_ = never;
  Error definite_ = Error::unavailable;  ///< The last failed try had this error.
  Error indefinite_ = Error::none;       ///< This is the last error with an unknown outcome.
  std::uint32_t blocked_ = 0;  ///< the tracer's number for the try, if it has met an obstacle

  // The current attempt.
  Time attempt_ends_{};
  std::optional<CircuitBreaker::Permit> permit_;

  // The current try. The first of `sent_` has its node even before the request leaves.
  bool must_pick_ = false;  ///< The driver has yet to choose that node.
  bool is_broken_ = false;  ///< It has lost its connection.
  Error error_ = Error::none;
  std::uint8_t sent_count_ = 0;
  Duration wait_left_{};
  std::array<PeerRequest, 2> sent_;
  std::optional<Replies<Response>> replies_;

  std::optional<NodeSelection> own_candidates_;
  std::optional<Task<Response>> delegate_;  ///< makes the rest of the call
};

}  // namespace faultline

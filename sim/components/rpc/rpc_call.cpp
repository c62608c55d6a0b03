#include "sim/components/rpc/rpc_call.hpp"

#include <algorithm>
#include <span>

#include "sim/components/rpc/instrumentation.hpp"
#include "sim/components/rpc/library/client_library.hpp"
#include "sim/components/rpc/library/hello.hpp"
#include "sim/components/rpc/redirect.hpp"
#include "sim/components/transactions/route.hpp"
#include "sim/components/transport/connections.hpp"
#include "sim/components/transport/tcp_layer.hpp"
#include "sim/model/catalog.hpp"
#include "sim/model/node.hpp"
#include "sim/model/obstacle.hpp"

namespace faultline {
namespace {

constexpr int max_hops = 4;
constexpr ResourceKind api_latency{"api_latency", "latency of the API", resources::timer};

bool is_connection_error(Error error) {
  return error == Error::connection_refused || error == Error::connection_reset;
}

/// A replica that proxies to a dead leader would report it. Ours only times out, so routers look.
EndpointId leader_known_to(Endpoint& router, EndpointId replica) {
  auto* const server = dynamic_cast<Discoverable*>(router.world().endpoint(replica).node());
  return server != nullptr ? server->on(router.id(), Hello{}).leader : no_endpoint;
}

}  // namespace

[[gnu::flatten]] RpcCall::~RpcCall() {
  if (blocked_ != 0) caller_.endpoint_.world().tracer->end_attempt(blocked_, true);
}

[[gnu::always_inline]] inline void RpcCall::begin_attempt(EndpointId node, bool connecting) {
  const MessageObserver* const tracer = caller_.endpoint_.world().tracer;
  if (blocked_ != 0 || (tracer != nullptr && now() >= tracer->inquires_from)) {
    inquire(node, connecting);
  }
}

[[gnu::noinline]] void RpcCall::inquire(EndpointId node, bool connecting) {
  const World& world = caller_.endpoint_.world();
  if (world.tracer == nullptr) return;
  if (blocked_ != 0) world.tracer->end_attempt(blocked_, false);
  Inquiry inquiry{world, request_, caller_.endpoint_.id(), node, connecting};
  if (caller_.driver_) inquiry.asked = caller_.driver_->stalled_node(inquiry);
  blocked_ = world.tracer->inquire(inquiry, node != no_endpoint ? node : caller_.peer_);
}

// ---- the first attempt --------------------------------------------------------------------------

[[gnu::flatten]] std::coroutine_handle<> RpcCall::start() {
  if (caller_.driver_) {
    if (candidates_ != nullptr) candidates_->next();  // counts the attempt
    begin_attempt(no_endpoint);
    if (caller_.front_door_ != nullptr) return delegate_to(call_driver_behind_front_door());
    return delegate_to(caller_.driver_->call(request_, options_.timeout));
  }
  if (candidates_ == nullptr && caller_.resolver_) {
    return delegate_to(caller_.call_by_name(request_, options_));
  }
  if (!admit()) return delegate_to(reject());
  const std::optional<EndpointId> node = next_node();
  if (!node || caller_.library_ || caller_.windows_.limited() || caller_.front_door_ != nullptr ||
      caller_.may_hedge(request_)) {
    return delegate_to(run_attempts(node));
  }
  const Duration timeout = timeout_at(*node);
  send(*node, timeout, no_endpoint, false);
  replies_->wake_at_first(*this);
  arm_timeout(timeout);
  return std::noop_coroutine();
}

void RpcCall::on_first_attempt(Waiter& call) {
  auto& self = static_cast<RpcCall&>(call);
  if (self.end_attempt() != nullptr) return self.waiting.resume();
  self.delegate_to(self.run_attempts(self.sent_[0].node)).resume();
}

[[gnu::noinline]] std::coroutine_handle<> RpcCall::delegate_to(Task<Response> task) {
  return delegate_.emplace(std::move(task)).continue_with(waiting, outer_);
}

/// Whether the bulkhead admits the call.
[[gnu::always_inline]] inline bool RpcCall::admit() {
  const CallSettings& settings = caller_.settings_;
  if (candidates_ == nullptr) {
    caller_.registered_.refresh(caller_.order_);
    candidates_ = &own_candidates_.emplace(
        route_for(request_, caller_.order_, caller_.turn_++, caller_.random_.next()),
        request_.reads(), caller_.health(), true);
  }
  // Timeout and bulkhead are live.
  if (Transport* const connections = caller_.connections_.get()) {
    if (settings.connection.protocol != Protocol::udp) {
      static_cast<Connections*>(connections)->set_patience(settings.timeout);
    }
    if (by_ == nullptr) by_ = connections;
  }
  if (caller_.bulkhead_ && settings.bulkhead) {
    caller_.bulkhead_->set_capacity(static_cast<double>(*settings.bulkhead));
    if (caller_.under_way_ >= *settings.bulkhead) return false;
  }
  if (options_.timeout >= no_timeout && caller_.library_)
    options_.timeout = library().settings().request_timeout.value_or(options_.timeout);
  caller_.count_in_flight(1);
  request_.sees_resets = settings.client != ClientMode::naive || settings.has_own_failover;
  if (caller_.is_token_aware_ && !request_.reads())
    request_.set(&Particulars::timestamp, caller_.endpoint_.machine().clock(now()));
  if (settings.deadlines) deadline_ = request_.deadline;
  if (caller_.budget_) caller_.budget_->deposit(now());
  return true;
}

[[gnu::noinline]] Task<Response> RpcCall::reject() {
  emit(EventKind::call_withheld);
  caller_.bulkhead_->refuse();
  co_return refused(Error::overloaded);
}

// ---- any attempt --------------------------------------------------------------------------------

/// Precondition: the caller has a client library. A node of a service is a single process.
ClientLibrary& RpcCall::library() const {
  return caller_.context_ != nullptr ? *caller_.library_
                                     : caller_.library_->process_of(request_.user());
}

/// None if the call is given up.
[[gnu::always_inline]] inline std::optional<EndpointId> RpcCall::next_node() {
  if (now() >= deadline_) {
    emit(EventKind::request_expired);
    return std::nullopt;
  }
  if (caller_.breaker_) {
    permit_ = caller_.breaker_->ask(now());
    if (!permit_) {
      caller_.breaker_meter_->refuse();
      emit(EventKind::call_withheld);
      return std::nullopt;
    }
  }
  return candidates_->next();
}

[[gnu::always_inline]] inline bool RpcCall::is_last_resort(EndpointId node) const {
  if (caller_.library_) return library().is_last_resort(node);
  return caller_.health_ && caller_.health_->is_last_resort(node);
}

/// The connect timeout ends an attempt at a host that is down or cut off. That of a database driver
/// includes the greeting, which a frozen router does not send.
Duration RpcCall::timeout_at(EndpointId node) const {
  if (!caller_.connect_timeout_) return attempt_timeout();
  const World& world = caller_.endpoint_.world();
  const Endpoint& server = world.endpoint(node);
  const bool is_frozen_router =
      server.paused() && dynamic_cast<const ShardRouter*>(server.node()) != nullptr;
  const bool answers = (server.up() || server.refuses_connections()) && !is_frozen_router &&
                       world.connected(caller_.endpoint_.id(), node);
  return answers ? attempt_timeout() : std::min(attempt_timeout(), *caller_.connect_timeout_);
}

void RpcCall::send(EndpointId node, Duration timeout, EndpointId twin, bool cancellable) {
  Endpoint& endpoint = caller_.endpoint_;
  sent_[0] = {node, now()};
  sent_count_ = 1;
  begin_attempt(node);
  request_.deadline = sent_[0].at + timeout;
  request_.set(&Particulars::call, cancellable ? ++endpoint.world().calls : 0);
  request_.set(&Particulars::twin, twin);
  request_.set(&Particulars::last_resort, request_.reads() && is_last_resort(node));
  replies_.emplace(ask<Node>(endpoint, std::span(&node, 1), request_, transport_to(node)));
}

/// Notes that the request goes to `node`. No connection to a dead process can be opened: the
/// request stands for the first packet of the handshake, which is refused.
Transport* RpcCall::transport_to(EndpointId node) {
  if (caller_.health_) caller_.health_->sending(node, request_.reads());
  if (caller_.library_) library().sending(node);
  if (auto* trace = Instrumentation::of(caller_.endpoint_.world())) trace->sending(request_);
  if (by_ == nullptr && caller_.library_) return library().transport_to(node);
  if (by_ == nullptr || !request_.sees_resets) return by_;
  return caller_.endpoint_.world().endpoint(node).refuses_connections() ? nullptr : by_;
}

/// Tells node selection how the attempt ended. A successful response ends the call; null if there
/// is none.
[[gnu::always_inline]] inline const Response* RpcCall::end_attempt() {
  replies_->close();
  if (caller_.hedging_ && request_.reads()) caller_.hedging_->observe(now() - sent_[0].at);
  const Response* success = nullptr;
  for (const Sent& sent : std::span(sent_.data(), sent_count_)) {
    const Response* response = nullptr;
    for (const auto& answer : *replies_) {
      if (answer.from == sent.node) response = &answer.reply;
    }
    if (caller_.health_ && (response != nullptr || replies_->accepted() == 0)) {
      caller_.health_->ended(sent.node, request_.reads(), sent.at, response);
    }
    if (caller_.library_) library().ended(sent.node, request_.reads(), sent.at, response);
    if (response != nullptr && response->accepted()) {
      if (sent.chosen) candidates_->ended(sent.node, Ending::well, now() - sent.at);
      success = response;
    } else {
      record_failure(sent, response);
    }
    if (caller_.windows_.limited()) caller_.windows_.leave(sent.node);
  }
  if (success == nullptr) return nullptr;
  if (permit_) caller_.report(*permit_, true);
  caller_.count_in_flight(-1);
  if (success->leader != no_endpoint) candidates_->forwarded_to(success->leader);
  return success;
}

/// `response`: null if the node has sent none.
void RpcCall::record_failure(const Sent& sent, const Response* response) {
  const Duration took = now() - sent.at;
  Instrumentation* const trace = Instrumentation::of(caller_.endpoint_.world());
  if (trace != nullptr && response == nullptr) {
    trace->abandoned(caller_.endpoint_, sent.node, sent.at, request_.key,
                     replies_->accepted() == 0 ? Error::timeout : Error::cancelled);
  }
  if (blocked_ == 0 && replies_->accepted() == 0) inquire(sent.node, false);
  Ending ending = Ending::silent;
  if (response == nullptr && replies_->accepted() == 0) {
    indefinite_ = Error::timeout;
    const bool library_reopens = caller_.library_ && (caller_.context_ == nullptr ||
                                                      library().transport_to(sent.node) != nullptr);
    if (TcpLayer* const tcp = TcpLayer::of(caller_.endpoint_.world());
        tcp != nullptr && !library_reopens) {
      tcp->close_pooled(caller_.endpoint_.id(), sent.node);
    }
  } else if (response == nullptr || response->error == Error::cancelled) {
    ending = Ending::overtaken;
    if (response == nullptr && caller_.settings_.cancels) {
      tell<Node>(caller_.endpoint_, sent.node, Cancellation{request_.particulars().call, false});
    }
  } else {
    if (!is_connection_error(response->error)) {
      ending = redirect_in(*response) ? Ending::not_asked : Ending::refused;
    }
    (response->outcome == Outcome::failed ? definite_ : indefinite_) = response->error;
  }
  if (sent.chosen) candidates_->ended(sent.node, ending, took);
}

// ---- retries, windows and hedging ---------------------------------------------------------------

/// `node` is for the first attempt, which has failed already if there are `replies_`.
[[gnu::noinline]] Task<Response> RpcCall::run_attempts(std::optional<EndpointId> node) {
  std::optional<BackoffSequence> backoff;
  for (int attempts = 1; node; node = next_node()) {
    const Time deadline = (replies_ ? sent_[0].at : now()) + options_.timeout;
    bool is_admitted = true;
    if (caller_.front_door_ != nullptr) is_admitted = co_await pass_front_door(*node);
    if (caller_.library_ || !is_admitted) {
      candidates_->ended(*node, Ending::not_asked, Duration::zero());
    } else if (!replies_) {
      const Time begun = now();
      const Duration left = deadline - now();
      bool has_room = caller_.windows_.enter(*node);
      if (!has_room) has_room = co_await wait_for_window(*node);
      if (has_room) {
        co_await attempt(*node, std::min(timeout_at(*node), left));
        if (const Response* success = end_attempt()) co_return *success;
      } else {
        candidates_->ended(*node, Ending::not_asked, now() - begun);
      }
    }
    if (is_admitted && (caller_.library_ || redirect())) {
      const Response* const success = co_await find_server(std::min(deadline, deadline_));
      if (success != nullptr) co_return *success;
    }
    const bool at_once = replies_ && fails_over();
    replies_.reset();
    if (permit_) caller_.report(*permit_, false);
    if (at_once) continue;
    const std::optional<Duration> pause = candidates_->retry_after();
    if (!pause || attempts++ >= options_.attempts || !may_retry()) break;
    emit(EventKind::call_retried);
    if (!backoff) backoff.emplace(caller_.settings_.retry);
    if (const Duration wait = *pause + backoff->next(caller_.random_); wait > Duration::zero()) {
      co_await Sleep(caller_.endpoint_, caller_.endpoint_.machine().real(wait), resources::backoff);
    }
  }
  caller_.count_in_flight(-1);
  co_return failure();
}

/// A slow node is waited for. A node that is down gets no redirected request, and a request that is
/// in flight to it is sent again if that is safe.
Task<Response> RpcCall::hold_for_leader(Duration limit) {
  constexpr Duration check_period = std::chrono::seconds(1);
  if (caller_.driver_ || caller_.library_ || caller_.windows_.limited() ||
      caller_.front_door_ != nullptr)
    co_return co_await *this;
  if (!admit()) co_return co_await reject();
  const auto is_down = [this](EndpointId id) {
    return caller_.health_ && caller_.health_->is_down(id);
  };
  BackoffSequence backoff(caller_.settings_.retry);
  Time held_until = never;
  int attempts = 1;
  int hops = 0;
  for (auto node = next_node(); node; node = hops > 0 ? node : next_node()) {
    bool lacks_leader = false;
    if (hops == 0 && caller_.may_hedge(request_)) {
      co_await attempt(*node, timeout_at(*node));
    } else {
      const bool all_up = !caller_.health_ || caller_.health_->down().empty();
      const EndpointId server = all_up ? *node : leader_known_to(caller_.endpoint_, *node);
      Duration left = timeout_at(*node);
      send(*node, left, no_endpoint, false);
      for (; left > Duration::zero() && replies_->size() == 0 && !lacks_leader;
           left -= check_period) {
        co_await replies_->until(1, std::min(left, check_period));
        lacks_leader = replies_->size() == 0 && left > check_period && is_repeatable() &&
                       (is_down(*node) || is_down(server));
      }
    }
    if (const Response* success = end_attempt()) co_return *success;
    node = redirect();
    if (node && !is_down(*node) && now() < deadline_ && ++hops <= max_hops) continue;
    hops = 0;
    if (permit_) caller_.report(*permit_, false);
    if (fails_over()) continue;
    lacks_leader |= was_turned_away();
    for (const auto& [from, reply] : *replies_) {
      lacks_leader |= (reply.error == Error::unavailable || reply.error == Error::indeterminate) &&
                      (reply.outcome == Outcome::failed || is_repeatable());
    }
    if (lacks_leader) held_until = std::min(held_until, now() + limit);
    if (now() >= std::min(held_until, deadline_)) break;
    if (!lacks_leader) {
      if (attempts++ >= options_.attempts || !may_retry()) break;
      emit(EventKind::call_retried);
    }
    const Duration wait = std::min(backoff.next(caller_.random_), held_until - now());
    co_await Sleep(caller_.endpoint_, std::max(wait, check_period / 1000), resources::backoff);
  }
  caller_.count_in_flight(-1);
  co_return failure();
}

/// Whether a managed service lets the attempt in, and in time.
Task<bool> RpcCall::pass_front_door(EndpointId node) {
  const FrontDoor& door = *caller_.front_door_;
  const auto& latency = !request_.reads() && door.write_latency ? door.write_latency : door.latency;
  if (latency) {
    const Duration delay = latency->sample_duration(caller_.random_);
    const Duration timeout = std::max(attempt_timeout(), Duration::zero());
    co_await Sleep(caller_.endpoint_, std::min(delay, timeout), api_latency);
    if (delay >= timeout) {
      indefinite_ = Error::timeout;
      co_return false;
    }
  }
  const bool is_admitted = admits(door, request_.reads(), caller_.endpoint_.world().endpoint(node));
  if (!is_admitted) definite_ = Error::overloaded;
  co_return is_admitted;
}

Task<Response> RpcCall::call_driver_behind_front_door() {
  const Time deadline = now() + options_.timeout;
  const bool is_admitted = co_await pass_front_door(caller_.peer_);
  if (!is_admitted) co_return failure();
  co_return co_await caller_.driver_->call(request_, deadline - now());
}

/// Whether the node takes one more request in time.
Task<bool> RpcCall::wait_for_window(EndpointId node) {
  emit(EventKind::call_held_back);
  Windows& windows = caller_.windows_;
  const ResourceWait wait = windows.resource(node).wait();
  const bool has_room = co_await windows.wait(node, caller_.endpoint_, attempt_timeout());
  if (!has_room) {
    windows.resource(node).refuse();
    definite_ = Error::overloaded;
  }
  co_return has_room;
}

/// Sends to `node`, and to a second one if the two are tied or the first takes too long.
Task<> RpcCall::attempt(EndpointId node, Duration timeout) {
  const CallSettings& settings = caller_.settings_;
  const bool ties =
      settings.tie_after && *settings.tie_after < timeout && caller_.may_hedge(request_);
  const std::optional<EndpointId> twin = ties ? choose_rival(node) : std::nullopt;
  const std::optional<Duration> delay =
      twin ? settings.tie_after : caller_.hedging_delay(request_, timeout);
  send(node, timeout, twin.value_or(no_endpoint), twin || (delay && settings.cancels));
  const bool answered = co_await replies_->until(1, delay.value_or(timeout));
  if (answered && twin) {
    candidates_->ended(*twin, Ending::not_asked, Duration::zero());
    caller_.windows_.leave(*twin);
  }
  if (answered || !delay) co_return;
  // Tied requests stand in two queues: that one is full says nothing of the other.
  std::optional<EndpointId> second = twin;
  if (!twin && replies_->size() == 0) second = choose_rival(node);
  if (second) {
    emit(EventKind::call_hedged);
    sent_[sent_count_++] = {*second, now()};
    if (twin) request_.set(&Particulars::twin, node);
    replies_->also_ask<Node>(*second, request_, transport_to(*second));
  }
  if (replies_->size() < sent_count_) co_await replies_->until(1, timeout - *delay);
}

/// Goes on with an attempt at nodes that the candidates have not chosen: those that redirects name,
/// or that the client library connects to. Returns a successful response, or null.
Task<const Response*> RpcCall::find_server(Time deadline) {
  for (int hops = 0; hops < max_hops && now() < deadline; ++hops) {
    std::optional<EndpointId> node = redirect();
    if (caller_.library_ && caller_.is_token_aware_) {
      if (replies_ && !was_turned_away() &&
          (replies_->size() == 0 || !library().retries(replies_->begin()->reply, hops)))
        break;
      definite_ = Error::unavailable;
      node = library().coordinator_for(request_.key, replies_ ? sent_[0].node : no_endpoint);
      if (!node && !replies_) inquire(no_endpoint, true);
    } else if (!node && caller_.library_ && (!replies_ || was_turned_away() || library_retries())) {
      replies_.reset();
      definite_ = Error::unavailable;
      begin_attempt(library().stalled_node(), true);
      node = co_await library().node_for(request_.reads(), deadline - now());
      if (!node && now() >= deadline) indefinite_ = Error::timeout;
    }
    if (!node) break;
    // A service keeps all connections of its pool open, as HikariCP does.
    if (caller_.library_ && caller_.context_ == nullptr && by_ == nullptr &&
        library().must_open(*node)) {
      replies_.reset();
      begin_attempt(*node);
      const bool is_open = co_await library().open(*node, deadline - now());
      if (!is_open) {
        if (blocked_ == 0) inquire(*node, false);
        if (now() >= deadline) indefinite_ = Error::timeout;
        continue;
      }
    }
    bool has_room = caller_.windows_.enter(*node);
    if (!has_room) has_room = co_await wait_for_window(*node);
    if (!has_room) break;
    const Duration timeout =
        std::max(std::min(deadline - now(), timeout_at(*node)), Duration::zero());
    if (caller_.library_ && caller_.is_token_aware_ && caller_.may_hedge(request_)) {
      co_await attempt(*node, timeout);
    } else {
      send(*node, timeout, no_endpoint, false);
      co_await replies_->until(1, timeout);
      if (replies_->size() == 0) co_await wait_for_thaw(*node);
    }
    sent_[0].chosen = sent_[1].chosen = false;
    if (const Response* success = end_attempt()) co_return success;
  }
  co_return nullptr;
}

/// A timeout that only the server enforces does not end a query at a frozen server. The timeout of
/// a workload is that of its user, and always applies.
Task<> RpcCall::wait_for_thaw(EndpointId node) {
  if (caller_.context_ == nullptr || !caller_.library_ || !library().settings().server_timeout)
    co_return;
  const Endpoint& server = caller_.endpoint_.world().endpoint(node);
  for (bool is_frozen = server.paused(); is_frozen && replies_->size() == 0;) {
    is_frozen = server.paused();
    co_await replies_->until(1, std::chrono::seconds(1));
  }
}

/// Whether the library sends the request once more after a failover. The store applies it once.
bool RpcCall::library_retries() {
  if (!library().settings().retries_once || !caller_.replicas_ || replies_->size() == 0 ||
      request_.kind == OperationKind::transaction)
    return false;
  const Error error = replies_->begin()->reply.error;
  return (error == Error::connection_reset || error == Error::indeterminate) &&
         !std::exchange(library_retried_, true);
}

/// A client library finds the node for a write by itself.
std::optional<EndpointId> RpcCall::redirect() const {
  if (!replies_ || (caller_.library_ && !request_.reads())) return std::nullopt;
  for (const auto& answer : *replies_) {
    const auto node = redirect_in(answer.reply);
    if (!node) continue;
    if (redirects_to_leader(answer.reply) || caller_.library_) return node;
    if (candidates_->can_fail_over()) continue;
    const bool is_down = caller_.health_ && caller_.health_->is_down(*node);
    return is_down && !request_.particulars().last_resort ? answer.from : *node;
  }
  return std::nullopt;
}

/// A second node for the same request, if one takes it at once.
std::optional<EndpointId> RpcCall::choose_rival(EndpointId first) {
  const std::optional<EndpointId> node =
      caller_.library_ ? library().coordinator_for(request_.key, first) : candidates_->rival();
  if (!node || caller_.windows_.enter(*node)) return node;
  candidates_->ended(*node, Ending::not_asked, Duration::zero());
  return std::nullopt;
}

/// Whether the failed attempt is followed by another at once, which is no retry.
bool RpcCall::fails_over() {
  for (const auto& [from, reply] : *replies_) {
    if (reply.news && candidates_->redirected(request_, *reply.news)) return true;
  }
  return was_turned_away() && candidates_->can_fail_over();
}

/// Whether no node has taken the request, so that it can go to another.
bool RpcCall::was_turned_away() const {
  bool harmless = replies_->size() == sent_count_;
  for (const auto& [from, reply] : *replies_) {
    harmless &= reply.error == Error::connection_refused ||
                (reply.error == Error::connection_reset && request_.reads()) ||
                (reply.error == Error::not_leader && caller_.replicas_);
  }
  return harmless;
}

bool RpcCall::is_repeatable() const {
  return request_.kind != OperationKind::transaction && (request_.reads() || options_.retry_writes);
}

/// If so, the retry is taken from the budget.
bool RpcCall::may_retry() {
  if (indefinite_ != Error::none && !is_repeatable()) return false;
  // The transaction of an aborted statement is over.
  if (definite_ == Error::conflict && statement_in(request_) != nullptr) return false;
  if (caller_.withdraw_retry()) return true;
  emit(EventKind::call_withheld);
  return false;
}

/// A workload sees the error as it is. A service passes on no connection error, because its own
/// clients' connections are in order.
Response RpcCall::failure() const {
  const bool unknown = indefinite_ != Error::none;
  if (caller_.context_ == nullptr) return unknown ? undecided(indefinite_) : refused(definite_);
  if (!unknown) return refused(is_connection_error(definite_) ? Error::unavailable : definite_);
  if (request_.reads()) return refused(Error::unavailable);
  return undecided(is_connection_error(indefinite_) ? Error::indeterminate : indefinite_);
}

}  // namespace faultline

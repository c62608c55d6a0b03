#include "sim/components/rpc/rpc_call.hpp"

#include <algorithm>
#include <span>

#include "sim/components/rpc/instrumentation.hpp"
#include "sim/components/rpc/library/client_library.hpp"
#include "sim/components/rpc/redirect.hpp"
#include "sim/components/transactions/route.hpp"
#include "sim/components/transport/connections.hpp"
#include "sim/model/node.hpp"
#include "sim/model/obstacle.hpp"

namespace faultline {
namespace {

constexpr int max_hops = 4;
/// While latency rises, its quantile lags, and hedging every read would overload the service. So
/// hedges have a budget, as in Finagle: this multiple of their share, and a burst beyond that.
constexpr double hedge_margin = 1.1;
constexpr double hedge_burst = 20;
constexpr ResourceKind api_latency{"api_latency", "latency of the API", resources::timer};

}  // namespace

/// What a call counts once a try has failed.
struct RpcCall::Tries {
  BackoffSequence backoff;
  int attempts = 1;
  Time held_until = never;
  // These are of the current attempt.
  int hops = 0;
  int driver_tries = 1;
  std::optional<BackoffSequence> driver_backoff{};
};

[[gnu::flatten]] RpcCall::~RpcCall() {
  if (blocked_ != 0) caller_.endpoint_.world().tracer->end_attempt(blocked_, true);
}

[[gnu::always_inline]] inline void RpcCall::inquire_if_traced(EndpointId node, bool connecting) {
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

// ---- the loop -----------------------------------------------------------------------------------

/// Makes the steps of run() up to its first wait, if none of them takes time.
[[gnu::flatten]] std::coroutine_handle<> RpcCall::start() {
  if (caller_.driver_ && caller_.front_door_ == nullptr) {
    if (candidates_ != nullptr) candidates_->next();  // counts the attempt
    inquire_if_traced(no_endpoint);
    return delegate_to(caller_.driver_->call(request_, options_.timeout));
  }
  if (candidates_ == nullptr && caller_.resolver_) {
    return delegate_to(caller_.call_by_name(request_, options_));
  }
  const bool goes_on = admit() && begin_attempt();
  if (!goes_on || caller_.windows_.limited() || caller_.front_door_ != nullptr ||
      caller_.may_hedge(request_)) {
    return delegate_to(run(goes_on));
  }
  if (must_pick_) {
    const std::optional<EndpointId> node = library_->pick(request_, no_endpoint, try_timeout());
    if (!node) return delegate_to(run(true));
    sent_[0].node = *node;
    must_pick_ = false;
  }
  if (!peers_->take_connection(sent_[0].node)) return delegate_to(run(true));
  peers_->sending(sent_[0].node, request_.reads());
  send();
  replies_->wake_at_first(*this);
  arm_timeout(next_wait());
  return std::noop_coroutine();
}

void RpcCall::on_first_try(Waiter& call) {
  auto& self = static_cast<RpcCall&>(call);
  if (self.replies_->accepted() == 0) return self.delegate_to(self.run(true)).resume();
  self.end_try();
  self.waiting.resume();
}

[[gnu::noinline]] std::coroutine_handle<> RpcCall::delegate_to(Task<Response> task) {
  return delegate_.emplace(std::move(task)).continue_with(waiting, outer_);
}

/// If there are `replies_`, the first try is in flight already.
[[gnu::noinline]] Task<Response> RpcCall::run(bool goes_on) {
  for (Tries tries{BackoffSequence(caller_.settings_.retry)}; goes_on;) {
    bool may_send = !replies_;
    if (may_send && caller_.front_door_ != nullptr && tries.hops == 0)
      may_send = co_await pass_front_door();
    if (may_send && caller_.driver_) {
      inquire_if_traced(no_endpoint);
      const Response response = co_await caller_.driver_->call(request_, time_left());
      not_sent(Ending::not_asked, Error::none);
      if (permit_) caller_.report(*permit_, response.accepted());
      caller_.count_in_flight(-1);
      co_return response;
    }
    if (may_send && must_pick_) may_send = co_await pick();
    if (may_send) may_send = co_await connect();
    if (may_send && caller_.may_hedge(request_) && (library_ != nullptr || sent_[0].chosen)) {
      co_await send_hedged();
    } else if (may_send) {
      send();
    }
    if (replies_) {
      while (keeps_waiting()) co_await replies_->until(1, next_wait());
      if (const Response* const success = end_try()) co_return *success;
    }
    std::optional<Duration> pause = next_try(tries);
    const bool is_new_attempt = !pause;
    if (is_new_attempt) pause = next_attempt(tries);
    replies_.reset();
    if (!pause) break;
    if (*pause > Duration::zero()) {
      co_await Sleep(caller_.endpoint_, caller_.endpoint_.machine().real(*pause),
                     resources::backoff);
    }
    if (is_new_attempt) goes_on = begin_attempt();
  }
  if (peers_ != nullptr) caller_.count_in_flight(-1);  // The bulkhead has admitted it.
  co_return failure();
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
    if (caller_.under_way_ >= *settings.bulkhead) {
      emit(EventKind::call_withheld);
      caller_.bulkhead_->refuse();
      definite_ = Error::overloaded;
      return false;
    }
  }
  // A node of a service is a single process.
  library_ = caller_.library_;
  if (library_ != nullptr && caller_.context_ == nullptr)
    library_ = &library_->process_of(request_.user());
  peers_ = library_ != nullptr ? library_ : caller_.peers_.get();
  caller_.count_in_flight(1);
  request_.sees_resets = settings.client != ClientMode::naive || settings.has_own_failover;
  if (caller_.stamps_writes_ && !request_.reads())
    request_.set(&Particulars::timestamp, caller_.endpoint_.machine().clock(now()));
  if (settings.deadlines) deadline_ = request_.deadline;
  if (caller_.budget_) caller_.budget_->deposit(now());
  return true;
}

// ---- pick and connect ---------------------------------------------------------------------------

/// False if the call is given up.
[[gnu::always_inline]] inline bool RpcCall::begin_attempt() {
  if (now() >= deadline_) {
    emit(EventKind::request_expired);
    return false;
  }
  if (caller_.breaker_) {
    permit_ = caller_.breaker_->ask(now());
    if (!permit_) {
      caller_.breaker_meter_->refuse();
      emit(EventKind::call_withheld);
      return false;
    }
  }
  attempt_ends_ = std::min(now() + options_.timeout, deadline_);
  return take_candidate();
}

/// The candidates count each attempt, even where a driver chooses the node.
[[gnu::always_inline]] inline bool RpcCall::take_candidate() {
  const std::optional<EndpointId> node = candidates_->next();
  if (!node) return false;
  must_pick_ = library_ != nullptr;
  if (must_pick_) candidates_->ended(*node, Ending::not_asked, Duration::zero());
  sent_[0] = {.node = must_pick_ ? no_endpoint : *node, .at = now(), .chosen = !must_pick_};
  return true;
}

/// The driver's own timeout applies to a caller that has none.
Duration RpcCall::try_timeout() const {
  if (options_.timeout < no_timeout) return time_left();
  return std::min(time_left(), peers_->policy().request_timeout.value_or(options_.timeout));
}

/// Whether a managed service lets the request in, and in time.
Task<bool> RpcCall::pass_front_door() {
  const FrontDoor& door = *caller_.front_door_;
  const auto& latency = !request_.reads() && door.write_latency ? door.write_latency : door.latency;
  if (latency) {
    const Duration delay = latency->sample_duration(caller_.random_);
    const Duration timeout = time_left();
    co_await Sleep(caller_.endpoint_, std::min(delay, timeout), api_latency);
    if (delay >= timeout) {
      not_sent(Ending::not_asked, Error::timeout);
      co_return false;
    }
  }
  const EndpointId node = must_pick_ ? caller_.peer_ : sent_[0].node;
  const bool is_admitted = admits(door, request_.reads(), caller_.endpoint_.world().endpoint(node));
  if (!is_admitted) not_sent(Ending::not_asked, Error::overloaded);
  co_return is_admitted;
}

/// Whether the driver finds a node in time.
Task<bool> RpcCall::pick() {
  const ClientPolicy& policy = peers_->policy();
  Duration wait = policy.selection_timeout.value_or(no_timeout);
  if (policy.keeps_open) wait = policy.pool_wait(caller_.settings_.pool_timeout);
  inquire_if_traced(library_->stalled_node(), true);
  const std::optional<EndpointId> node = co_await library_->wait_for_node(
      request_, sent_[0].node, try_timeout(), std::min(wait, try_timeout()));
  if (!node && blocked_ == 0 && policy.is_token_aware()) inquire(no_endpoint, true);
  if (!node)
    not_sent(Ending::not_asked, now() < attempt_ends_ ? Error::unavailable : Error::timeout);
  sent_[0].node = node.value_or(no_endpoint);
  co_return node.has_value();
}

/// Whether the request gets a place in the node's window or the driver's pool, and a connection.
Task<bool> RpcCall::connect() {
  Windows& windows = caller_.windows_;
  if (!windows.enter(sent_[0].node)) {
    emit(EventKind::call_held_back);
    const ClientPolicy& policy = peers_->policy();
    const bool is_pool = policy.pool_size > 0;
    const Duration limit = is_pool ? policy.pool_wait(caller_.settings_.pool_timeout) : no_timeout;
    const Time began = now();
    bool may_send = co_await windows.of(sent_[0].node).acquire(std::min(limit, time_left()));
    if (!may_send) {
      not_sent(Ending::not_asked, Error::overloaded);
      co_return false;
    }
    attempt_ends_ = std::min(attempt_ends_ + (now() - began), deadline_);
    // A pool for all nodes hands out a connection to the node that is right by now.
    if (library_ != nullptr && is_pool && !policy.pool_per_node) may_send = co_await pick();
    if (!may_send) {
      windows.leave(sent_[0].node);
      co_return false;
    }
  }
  const EndpointId node = sent_[0].node;
  peers_->sending(node, request_.reads());
  if (peers_->take_connection(node)) co_return true;
  inquire_if_traced(node);
  const PeerRequest handshake{node, now(), request_.reads()};
  const bool is_open = co_await peers_->connect(node, try_timeout());
  if (is_open) co_return true;
  if (blocked_ == 0) inquire(node, false);
  peers_->ended(handshake, nullptr);
  request_.deadline = now();  // A balancer sees by this that the try has timed out.
  windows.leave(node);
  not_sent(Ending::silent, now() < attempt_ends_ ? Error::connection_refused : Error::timeout);
  co_return false;
}

void RpcCall::not_sent(Ending ending, Error error) {
  record_error(error, error != Error::timeout);
  if (sent_[0].chosen) candidates_->ended(sent_[0].node, ending, now() - sent_[0].at);
}

// ---- send and wait ------------------------------------------------------------------------------

void RpcCall::send(EndpointId twin, bool cancellable) {
  Endpoint& endpoint = caller_.endpoint_;
  const EndpointId node = sent_[0].node;
  sent_[0].at = now();
  sent_[0].reads = request_.reads();
  sent_[0].is_held = options_.leader_timeout > Duration::zero() && is_repeatable();
  sent_count_ = 1;
  is_broken_ = false;
  sent_[0].leader = peers_->down().empty() ? no_endpoint : peers_->leader_behind(node);
  wait_left_ = try_timeout();
  inquire_if_traced(node);
  request_.deadline = now() + wait_left_;
  request_.set(&Particulars::call, cancellable ? ++endpoint.world().calls : 0);
  request_.set(&Particulars::twin, twin);
  request_.set(&Particulars::last_resort, sent_[0].reads && peers_->is_last_resort(node));
  replies_.emplace(ask<Node>(endpoint, std::span(&node, 1), request_, transport_to(node)));
}

/// Sends to a second node too, if the two are tied or the first takes too long.
Task<> RpcCall::send_hedged() {
  const CallSettings& settings = caller_.settings_;
  const bool ties = settings.tie_after && *settings.tie_after < try_timeout();
  const std::optional<EndpointId> twin = ties ? choose_rival() : std::nullopt;
  const std::optional<Duration> delay =
      twin ? settings.tie_after : caller_.hedging_delay(request_, try_timeout());
  send(twin.value_or(no_endpoint), twin || (delay && settings.cancels));
  if (!delay) co_return;
  bool answered = false;
  // While the budget is used up, a slow read asks for it again after ever longer pauses.
  for (Duration pause = *delay; pause < wait_left_; pause *= 2) {
    answered = co_await replies_->until(1, pause);
    wait_left_ -= pause;
    if (replies_->size() > 0 || caller_.hedges_owed_ < hedge_burst ||
        pause > peers_->check_period())
      break;
  }
  if (answered && twin) {
    if (library_ == nullptr) candidates_->ended(*twin, Ending::not_asked, Duration::zero());
    caller_.windows_.leave(*twin);
  }
  if (answered) co_return;
  // Tied requests stand in two queues: that one is full says nothing of the other.
  const bool may_add = replies_->size() == 0 && caller_.hedges_owed_ < hedge_burst;
  const std::optional<EndpointId> second = twin || !may_add ? twin : choose_rival();
  if (!second) co_return;
  if (caller_.hedging_) ++caller_.hedges_owed_;
  emit(EventKind::call_hedged);
  sent_[sent_count_++] = {
      .node = *second, .at = now(), .reads = true, .chosen = library_ == nullptr};
  if (twin) request_.set(&Particulars::twin, sent_[0].node);
  peers_->sending(*second, true);
  peers_->take_connection(*second);
  replies_->also_ask<Node>(*second, request_, transport_to(*second));
}

/// A second node for the same request, if one takes it at once. Where a driver knows only one, the
/// candidates name the other.
std::optional<EndpointId> RpcCall::choose_rival() {
  const EndpointId first = sent_[0].node;
  std::optional<EndpointId> node = first;
  if (library_ != nullptr) node = library_->pick(request_, first, try_timeout());
  while (node == first) {
    node = candidates_->rival();
    if (library_ == nullptr) break;
    if (node) candidates_->ended(*node, Ending::not_asked, Duration::zero());
  }
  if (!node || caller_.windows_.enter(*node)) return node;
  if (library_ == nullptr) candidates_->ended(*node, Ending::not_asked, Duration::zero());
  return std::nullopt;
}

/// No connection to a dead process can be opened: the request stands for the first packet of the
/// handshake, which is refused.
Transport* RpcCall::transport_to(EndpointId node) {
  if (auto* trace = Instrumentation::of(caller_.endpoint_.world())) trace->sending(request_);
  if (by_ == nullptr) return library_ != nullptr ? peers_->shared_connection(node) : nullptr;
  return request_.sees_resets && peers_->refuses(node) ? nullptr : by_;
}

[[gnu::always_inline]] inline Duration RpcCall::next_wait() {
  const Duration wait = std::min(wait_left_, peers_->check_period());
  wait_left_ -= wait;
  return wait;
}

/// The timeout of a workload is that of its user, and applies even at a paused server.
bool RpcCall::keeps_waiting() {
  if (replies_->accepted() > 0 || replies_->size() >= sent_count_) return false;
  const PeerRequest& sent = sent_[0];
  if (now() == sent.at) return wait_left_ > Duration::zero();
  if (caller_.context_ != nullptr && peers_->suspends_timeout(sent.node))
    wait_left_ = std::max<Duration>(wait_left_, std::chrono::seconds(2));
  if (wait_left_ == Duration::zero()) return false;
  if (!request_.sees_resets && !peers_->policy().interrupts) return true;
  std::size_t ended = replies_->size();
  for (const PeerRequest& each : std::span(sent_.data(), sent_count_))
    ended += peers_->is_broken(each) ? 1 : 0;
  is_broken_ = ended >= sent_count_;
  return !is_broken_;
}

/// Tells node selection how the try ended. A successful response ends the call; null if there is
/// none.
[[gnu::always_inline]] inline const Response* RpcCall::end_try() {
  if (caller_.hedging_ && request_.reads()) {
    caller_.hedging_->observe(now() - sent_[0].at);
    const double paid = hedge_margin * (1 - *caller_.settings_.hedge_quantile);
    caller_.hedges_owed_ = std::max(caller_.hedges_owed_ - paid, 0.0);
  }
  const Response* success = nullptr;
  const PeerRequest* straggler = nullptr;
  for (const PeerRequest& sent : std::span(sent_.data(), sent_count_)) {
    const Response* response = nullptr;
    for (const auto& answer : *replies_) {
      if (answer.from == sent.node) response = &answer.reply;
    }
    if (response != nullptr && !is_connection_error(response->error))
      peers_->release_connection(sent.node);
    if (response == nullptr && replies_->accepted() > 0) straggler = &sent;
    if (straggler != &sent) peers_->ended(sent, response);
    if (response != nullptr && response->accepted()) {
      if (sent.chosen) candidates_->ended(sent.node, Ending::well, now() - sent.at);
      success = response;
    } else {
      record_failure(sent, response);
    }
    if (caller_.windows_.limited()) caller_.windows_.leave(sent.node);
  }
  if (straggler != nullptr && library_ != nullptr) {
    library_->await_straggler(*straggler, std::move(*replies_), try_timeout());
  } else {
    replies_->close();
  }
  if (success == nullptr) return nullptr;
  if (permit_) caller_.report(*permit_, true);
  caller_.count_in_flight(-1);
  if (success->leader != no_endpoint) candidates_->forwarded_to(success->leader);
  return success;
}

/// `response`: null if the node has sent none.
void RpcCall::record_failure(const PeerRequest& sent, const Response* response) {
  const Error silence = is_broken_ ? Error::connection_reset : Error::timeout;
  Instrumentation* const trace = Instrumentation::of(caller_.endpoint_.world());
  if (trace != nullptr && response == nullptr) {
    trace->abandoned(caller_.endpoint_, sent.node, sent.at, request_.key,
                     replies_->accepted() > 0 ? Error::cancelled : silence);
  }
  if (blocked_ == 0 && replies_->accepted() == 0) inquire(sent.node, false);
  Ending ending = Ending::silent;
  if (response == nullptr && replies_->accepted() == 0) {
    record_error(silence, false);
    peers_->close_connection(sent.node);
  } else if (response == nullptr || response->error == Error::cancelled) {
    ending = Ending::overtaken;
    if (response == nullptr && caller_.settings_.cancels) {
      tell<Node>(caller_.endpoint_, sent.node, Cancellation{request_.particulars().call, false});
    }
  } else {
    if (!is_connection_error(response->error)) {
      ending = redirect_in(*response) ? Ending::not_asked : Ending::refused;
    }
    record_error(response->error, response->outcome == Outcome::failed);
  }
  if (sent.chosen) candidates_->ended(sent.node, ending, now() - sent.at);
}

void RpcCall::record_error(Error error, bool is_definite) {
  error_ = (is_definite ? definite_ : indefinite_) = error;
}

// ---- classify and back off ----------------------------------------------------------------------

/// Prepares another try within the attempt, and returns the pause before it. None ends the attempt.
std::optional<Duration> RpcCall::next_try(Tries& tries) {
  const ClientPolicy& policy = peers_->policy();
  if (now() >= attempt_ends_) return std::nullopt;
  // A pool goes on connecting to the only node that there is.
  const bool reconnects =
      was_turned_away() &&
      (library_ != nullptr || (policy.keeps_open && !replies_ && !candidates_->can_fail_over()));
  if (const auto named = redirect(); (named || reconnects) && ++tries.hops <= max_hops) {
    must_pick_ = !named && library_ != nullptr;
    sent_[0] = {.node = named.value_or(sent_[0].node), .at = now()};
    return Duration::zero();
  }
  const ClientPolicy::Retries* const retries = policy.retries_after(error_);
  const bool is_transaction = request_.kind == OperationKind::transaction;
  if (retries == nullptr || tries.driver_tries >= retries->attempts ||
      (retries->reads_only && !request_.reads()) || is_transaction != (error_ == Error::conflict) ||
      statement_in(request_) != nullptr || (was_turned_away() && candidates_->can_fail_over()))
    return std::nullopt;
  if (!tries.driver_backoff) tries.driver_backoff.emplace(*retries);
  const Duration pause = tries.driver_backoff->next(caller_.random_);
  must_pick_ = library_ != nullptr;
  if (pause >= time_left() || (!must_pick_ && !take_candidate())) return std::nullopt;
  emit(EventKind::call_retried);
  ++tries.driver_tries;
  tries.hops = 0;
  return pause;
}

/// Returns the pause before the next attempt. None ends the call.
std::optional<Duration> RpcCall::next_attempt(Tries& tries) {
  tries.hops = 0;
  tries.driver_tries = 1;
  tries.driver_backoff.reset();
  const bool at_once = fails_over();
  if (permit_) caller_.report(*permit_, false);
  if (at_once) return Duration::zero();
  const bool is_harmless = indefinite_ == Error::none || is_repeatable();
  const bool is_held = options_.leader_timeout > Duration::zero() && is_harmless &&
                       (was_turned_away() || error_ == Error::connection_reset ||
                        error_ == Error::unavailable || error_ == Error::indeterminate);
  if (is_held) tries.held_until = std::min(tries.held_until, now() + options_.leader_timeout);
  if (now() >= tries.held_until) return std::nullopt;
  if (is_held) {
    return std::max<Duration>(
        std::min(tries.backoff.next(caller_.random_), tries.held_until - now()),
        std::chrono::milliseconds(1));
  }
  const std::optional<Duration> pause = candidates_->retry_after();
  if (!pause || tries.attempts++ >= options_.attempts || !may_retry()) return std::nullopt;
  emit(EventKind::call_retried);
  return *pause + tries.backoff.next(caller_.random_);
}

/// A driver finds the node for a write by itself, and a router that can hold the request does not
/// send it to a node that is down.
std::optional<EndpointId> RpcCall::redirect() const {
  if (!replies_ || (library_ != nullptr && !request_.reads())) return std::nullopt;
  for (const auto& answer : *replies_) {
    const auto node = redirect_in(answer.reply);
    if (!node) continue;
    if (redirects_to_leader(answer.reply) || library_ != nullptr)
      return options_.leader_timeout > Duration::zero() && peers_->is_down(*node) ? std::nullopt
                                                                                  : node;
    if (candidates_->can_fail_over()) continue;
    return peers_->is_down(*node) && !request_.particulars().last_resort ? answer.from : *node;
  }
  return std::nullopt;
}

/// Whether the failed attempt is followed by another at once, which is no retry.
bool RpcCall::fails_over() {
  const auto has_newer_map = [this](const auto& answer) {
    return answer.reply.news && candidates_->redirected(request_, *answer.reply.news);
  };
  if (replies_ && std::ranges::any_of(*replies_, has_newer_map)) return true;
  return was_turned_away() && candidates_->can_fail_over();
}

/// Whether no node has taken the request, so that it can go to another.
bool RpcCall::was_turned_away() const {
  const auto is_harmless = [this](Error error) {
    return error == Error::connection_refused ||
           (error == Error::connection_reset && request_.reads()) ||
           (error == Error::not_leader && caller_.replicas_);
  };
  if (!replies_ || replies_->size() == 0) return is_harmless(error_);
  bool harmless = replies_->size() == sent_count_;
  for (const auto& [from, reply] : *replies_) harmless &= is_harmless(reply.error);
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

#include "sim/components/rpc/caller.hpp"

#include <algorithm>

#include "sim/components/rpc/library/client_library.hpp"
#include "sim/components/rpc/rpc_call.hpp"
#include "sim/model/key_map.hpp"

namespace faultline {
namespace {

std::optional<RetryBudget> budget_of(const CallSettings& settings) {
  if (!settings.retry_budget) return std::nullopt;
  return RetryBudget({.share = *settings.retry_budget, .least_per_second = 0});
}

std::optional<CircuitBreaker> breaker_of(const CallSettings& settings) {
  if (!settings.breaker_failures) return std::nullopt;
  const auto calls = static_cast<std::uint32_t>(settings.breaker_calls);
  return CircuitBreaker({.calls = calls,
                         .least_calls = (calls + 1) / 2,
                         .failures = *settings.breaker_failures,
                         .open_for = settings.breaker_open_for});
}

std::optional<HedgingDelay> hedging_of(const CallSettings& settings) {
  if (!settings.hedge_quantile) return std::nullopt;
  return HedgingDelay(*settings.hedge_quantile);
}

}  // namespace

Request beside(const Request& request, Key key) {
  Request other;
  other.key = key;
  other.session = request.session;
  other.set(&Particulars::user, request.particulars().user);
  other.operation = request.operation;
  other.deadline = request.deadline;
  other.criticality = request.criticality;
  return other;
}

Caller::Caller(Endpoint& client, RandomStream& backoff, const Upstream& upstream,
               const CallSettings& settings)
    : endpoint_(client),
      random_(backoff),
      settings_(settings),
      // A router knows where the replicas of its shards are. Those have no model.
      order_(
          NodeOrder::of(upstream.contact, upstream.nodes,
                        distance_from(client.world(), client.host(), upstream.model == nullptr))),
      peer_(upstream.nodes.empty() ? no_endpoint : upstream.nodes.front()),
      alone_(upstream.nodes.size() < 2 && upstream.resolver == nullptr),
      replicas_(!upstream.keeper.empty() && upstream.keeper == upstream.name),
      windows_(client, {upstream.window.value_or(0), &resources::window}),
      budget_(budget_of(settings)),
      breaker_(breaker_of(settings)),
      hedging_(hedging_of(settings)),
      stamps_writes_(upstream.library != nullptr && upstream.library->is_token_aware()),
      front_door_(upstream.front_door) {
  const bool are_routers = upstream.model != nullptr && routes_shards(*upstream.model);
  // A tier of routers has the name of its store, but its errors are those of single shards. To
  // avoid a router for them would harm the requests for all other shards.
  if (replicas_ && are_routers) replicas_ = upstream.model->key_map(upstream.parameters) != nullptr;
  if (!replicas_ || upstream.initial_size || are_routers)
    registered_ = RegisteredNodes(upstream.deployment);
  if (upstream.members != nullptr) registered_ = RegisteredNodes(upstream.members);
  if (settings.bulkhead) {
    bulkhead_ = std::make_unique<Resource>(client, resources::bulkhead, *settings.bulkhead, peer_);
  }
  if (breaker_) breaker_meter_ = std::make_unique<Resource>(client, resources::breaker, 0, peer_);
  if (upstream.model != nullptr) driver_ = upstream.model->make_driver(client, upstream);
  const ClientPolicy policy = policy_for(settings, upstream);
  if (policy.pool_size > 0 && !settings.pool_size)
    windows_ = Windows(client, {policy.pool_size}, policy.pool_per_node ? no_endpoint : peer_);
  if (policy.discovery != ClientPolicy::Discovery::none) {
    peers_ = ClientLibrary::make(policy, client, upstream);
    library_ = static_cast<ClientLibrary*>(peers_.get());
  } else if (settings.client != ClientMode::naive && !alone_ && !settings.has_own_failover) {
    peers_ = std::make_shared<NodeHealth>(client, policy, settings.timeout, replicas_);
    health_ = static_cast<NodeHealth*>(peers_.get());
  } else {
    peers_ = std::make_shared<Peers>(client, policy);
  }
}

Caller::Caller(Context& context, const Upstream& upstream, const CallSettings& settings)
    : Caller(context.endpoint(), context.random(), upstream, settings) {
  context_ = &context;
  connections_ = connect(endpoint_, settings.connection, settings.timeout);
  turn_ = context.number();
  if (upstream.resolver != nullptr) {
    resolver_.emplace(context.endpoint(), upstream, context.number(), health());
  }
}

Task<Response> Caller::call(const Request& request) { return call(request, usual_options()); }

Task<Response> Caller::call(const Request& request, const CallOptions& options) {
  if (driver_ && front_door_ == nullptr) return driver_->call(request, options.timeout);
  return resolver_ ? call_by_name(request, options) : insist(request, nullptr, options);
}

Task<Response> Caller::call(const Request& request, Candidates& candidates,
                            const CallOptions& options) {
  if (driver_ && front_door_ == nullptr) return driver_->call(request, options.timeout);
  return insist(request, &candidates, options);
}

[[gnu::noinline]] Task<Response> Caller::call_by_name(Request request, CallOptions options) {
  std::optional<Addresses> found = resolver_->kept();
  if (!found) {
    const Time deadline = settings_.deadlines ? request.deadline : never;
    const Duration left = std::max(deadline - now(), Duration::zero());
    found = co_await resolver_->ask(std::min(options.timeout, left));
  }
  const auto nodes = found->nodes();
  if (nodes.empty()) co_return refused(Error::unavailable);
  const NodeOrder order = NodeOrder::of(resolver_->contact(), {nodes.begin(), nodes.end()},
                                        distance_from(endpoint_.world(), endpoint_.host(), false));
  NodeSelection candidates({order, turn_++, random_.next(), request.key}, request.reads(), health(),
                           true);
  co_return co_await call(request, candidates, options);
}

Task<Response> Caller::insist(Request request, Candidates* chosen, CallOptions options) {
  RpcCall call(*this, request, options, chosen);
  co_return co_await call;
}

void Caller::report(CircuitBreaker::Permit permit, bool well) {
  const bool was_open = breaker_->state() == CircuitBreaker::State::open;
  breaker_->report(now(), permit, well);
  if (!was_open && breaker_->state() == CircuitBreaker::State::open) {
    emit(EventKind::breaker_opened);
  }
}

std::optional<Duration> Caller::hedging_delay(const Request& request, Duration timeout) const {
  if (!may_hedge(request)) return std::nullopt;
  auto delay = hedging_ ? hedging_->delay() : settings_.hedge_after;
  // Longer than that quantile: answers that all take the same are not raced.
  if (hedging_ && delay) *delay += Duration{1};
  return delay && *delay < timeout ? delay : std::nullopt;
}

}  // namespace faultline

#include "sim/run/metrics/request_sampler.hpp"

#include <algorithm>

#include "sim/components/transport/tcp_layer.hpp"
#include "sim/core/to_size.hpp"
#include "sim/model/addresses.hpp"
#include "sim/model/request.hpp"
#include "sim/model/stateless.hpp"
#include "sim/run/metrics/tcp_obstacles.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/scenario/schema/parameter_roles.hpp"

namespace faultline {
namespace {

static_assert(is_call_name(Request::name) && is_call_name(AddressQuery::name));

// A message's number holds, from the low bits up: the next observer's number, the part that the
// message plays in a span, and the index of that span.
enum class SpanPart : std::uint8_t { none, request, response, internal };

constexpr std::uint64_t tag(std::uint64_t span, SpanPart part) {
  return span << 34U | std::uint64_t{static_cast<std::uint8_t>(part)} << 32U;
}
constexpr SpanPart part_of(std::uint64_t number) {
  return static_cast<SpanPart>(number >> 32U & 3U);
}
constexpr std::uint32_t span_of(std::uint64_t number) {
  return static_cast<std::uint32_t>(number >> 34U);
}
constexpr std::uint64_t untagged(std::uint64_t number) { return number & 0xFFFF'FFFFU; }

constexpr ObstacleKind reconnecting{"reconnecting",
                                    "{clients} had no working connection to {service}"};
constexpr ObstacleKind only_node{"unreachable",
                                 "no other node could take over from {node}, which was {state}"};

const char* state_of(const Endpoint& node, const char* if_running) {
  return node.paused() ? "paused" : node.up() ? if_running : "down";
}

Obstacle tcp_backoff(const Inquiry& inquiry, std::span<const EndpointId> group) {
  const TcpLayer* const tcp = TcpLayer::of(inquiry.world);
  if (tcp == nullptr || inquiry.asked == no_endpoint) return {};
  const auto waits = [&](EndpointId each) { return tcp->is_backing_off(each, inquiry.asked); };
  if (waits(inquiry.client)) return {.kind = &client_backs_off, .node = inquiry.asked};
  if (std::ranges::any_of(group, waits)) return {.kind = &peer_backs_off, .node = inquiry.asked};
  return {};
}

}  // namespace

bool is_sampled(OperationId operation, std::uint32_t weight) {
  return (scatter(operation) & (weight - 1)) == 0;
}

void RequestSampler::watch_obstacles(const Scenario& scenario,
                                     std::span<const std::unique_ptr<Service>> services,
                                     std::vector<bool> of_store, Time from) {
  scenario_ = &scenario;
  deployed_ = services;
  of_store_ = std::move(of_store);
  inquires_from = from;
  for (const ServiceSettings& each : scenario.services) {
    is_balancer_.push_back(
        implements(*each.model, Stateless::interface_name) &&
        find_role(each.model->parameters(), ParameterInfo::Role::health_interval) != nullptr);
  }
  for (std::size_t i = 0; i < scenario.workloads.size(); ++i)
    targets_.push_back(target_of(scenario, i));
}

void RequestSampler::count_call(const Departure& message) {
  if (index_of(message.to) >= services_.size()) return;
  const std::size_t service = services_[index_of(message.to)];
  if (index_of(message.from) < services_.size()) {
    const std::size_t caller = services_[index_of(message.from)];
    if (caller != service) calls_.count(message.at, caller, service);
  } else if (message.cause.is_operation()) {
    const std::size_t workload =
        history_.operations.get(to_size(message.cause.number()), &Operation::workload);
    calls_.count(message.at, calls_.caller_of_workload(workload), service);
  }
}

[[gnu::flatten]] std::uint64_t RequestSampler::sent(const Departure& message) {
  if (is_call_name(message.what)) count_call(message);
  const std::uint64_t number = message.cause.none() && message.answers == 0 ? 0 : follow(message);
  return next_ == nullptr ? number : number | pass_on(message);
}

[[gnu::noinline]] std::uint64_t RequestSampler::pass_on(const Departure& message) {
  Departure plain = message;
  plain.answers = untagged(message.answers);
  if (!plain.cause.is_operation()) plain.cause = Cause::message(untagged(plain.cause.number()));
  return next_->sent(plain);
}

void RequestSampler::received(Time at, std::uint64_t number) {
  if (next_ != nullptr && untagged(number) != 0) next_->received(at, untagged(number));
  const SpanPart part = part_of(number);
  if (part != SpanPart::request && part != SpanPart::response) return;
  RequestSpan& span = spans_[span_of(number)];
  Time& first = part == SpanPart::request ? span.arrived : span.returned;
  first = std::min(first, at);  // the network may duplicate
}

void RequestSampler::received_late(Time at, std::uint64_t number) {
  if (next_ != nullptr && untagged(number) != 0) next_->received_late(at, untagged(number));
}

void RequestSampler::described(std::uint64_t number, std::string_view fields) {
  if (next_ != nullptr && untagged(number) != 0) next_->described(untagged(number), fields);
}

void RequestSampler::retransmitted(Time at, std::uint64_t number) {
  if (next_ != nullptr && untagged(number) != 0) next_->retransmitted(at, untagged(number));
}

void RequestSampler::worked(Cause cause, Duration waited, Duration busy) {
  RequestSpan* const span = span_for(cause);
  if (span == nullptr) return;
  // A node may have given up and replied while the job was still waiting at one of its peers.
  const Duration after_reply = queue_.now() - std::min(span->replied, queue_.now());
  span->waited += std::clamp(waited + busy - after_reply, Duration::zero(), waited);
  span->busy += std::max(busy - after_reply, Duration::zero());
}

std::uint32_t RequestSampler::begin_wait(Cause cause, const ResourceRef& resource) {
  RequestWait wait{resource, queue_.now()};
  if (cause.is_operation()) {
    wait.owner = static_cast<OperationId>(cause.number());
    wait.of_client = true;
    if (wait.owner >= history_.operations.size() || weight_of(wait.owner) == 0) return 0;
  } else {
    RequestSpan* const span = span_for(cause);
    if (span == nullptr || span->replied != never || span->waits == max_waits_per_span) return 0;
    ++span->waits;
    wait.owner = span_of(cause.number());
  }
  waits_.push_back(wait);
  return static_cast<std::uint32_t>(waits_.size());
}

void RequestSampler::end_wait(std::uint32_t number, Duration busy) {
  RequestWait& wait = waits_[number - 1];
  wait.to = queue_.now();
  wait.busy = busy;
  if (!wait.of_client && spans_[wait.owner].arrived == never) {
    spans_[wait.owner].held += wait.to - wait.from;
  }
}

void RequestSampler::refused(Cause cause, const ResourceRef& resource) {
  if (begin_wait(cause, resource) == 0) return;
  waits_.back().to = queue_.now();
  waits_.back().refusal = true;
}

void RequestSampler::failed(std::uint64_t number, Error error) {
  if (next_ != nullptr && untagged(number) != 0) next_->failed(untagged(number), error);
  if (part_of(number) != SpanPart::request) return;
  RequestSpan& span = spans_[span_of(number)];
  if (span.replied == never) span.error = error;
}

RequestSpan* RequestSampler::span_for(Cause cause) {
  if (cause.is_operation() || part_of(cause.number()) == SpanPart::none) return nullptr;
  return &spans_[span_of(cause.number())];
}

std::uint64_t RequestSampler::follow(const Departure& message) {
  if (part_of(message.answers) == SpanPart::request) {
    RequestSpan& span = spans_[span_of(message.answers)];
    span.replied = std::min(span.replied, message.at);
    return tag(span_of(message.answers), SpanPart::response);
  }
  if (index_of(message.to) >= services_.size()) return 0;
  const bool from_client = index_of(message.from) >= services_.size();
  if (from_client) {
    if (!message.cause.is_operation()) return 0;
    const auto operation = static_cast<OperationId>(message.cause.number());
    const std::uint32_t weight = weight_of(operation);
    return weight == 0 ? 0 : begin_span(message, RequestSpan::root, operation, weight);
  }
  RequestSpan* const parent = span_for(message.cause);
  if (parent == nullptr || parent->replied != never) return 0;
  if (parent->service != services_[index_of(message.from)]) return 0;
  const std::uint32_t index = span_of(message.cause.number());
  if (parent->service == services_[index_of(message.to)]) {
    parent->has_peers = true;
    return tag(index, SpanPart::internal);
  }
  return begin_span(message, index, parent->operation, parent->weight);
}

[[gnu::noinline]] std::uint64_t RequestSampler::begin_span(const Departure& message,
                                                           std::uint32_t parent,
                                                           OperationId operation,
                                                           std::uint32_t weight) {
  const bool is_call = is_call_name(message.what);
  BlockedAttempt* const attempt = !blocked_.empty() && blocked_.back().operation == operation &&
                                          blocked_.back().from == message.at
                                      ? &blocked_.back()
                                      : nullptr;
  // A client's handshake is a health check.
  if (attempt != nullptr && (is_call || message.what == HealthCheck::name)) {
    const Endpoint& to = world_.endpoint(message.to);
    if (!to.up() || to.paused() || !world_.connected(message.from, message.to)) {
      attempt->silent = message.to;
      attempt->silent_state = state_of(to, "cut off");
    }
  }
  if (!is_call) return 0;
  // A commit may wait for replicas to which nothing is sent.
  const bool has_peers =
      attempt != nullptr && attempt->obstacle.kind->name == obstacles::silent_replica.name;
  count_span(operation);
  spans_.push_back({parent, services_[index_of(message.to)], operation, weight, message.at,
                    message.from, message.to, message.key});
  spans_.back().has_peers = has_peers;
  spans_.back().paused = world_.endpoint(message.to).paused();
  return tag(spans_.size() - 1, SpanPart::request);
}

std::uint32_t RequestSampler::weight_of(OperationId operation) {
  const std::size_t workload = history_.operations.get(operation, &Operation::workload);
  if (sampling_.size() <= workload) return 1;
  const std::vector<OperationId>& halved_at = sampling_[workload].halved_at;
  std::size_t halvings = halved_at.size();
  while (halvings > 0 && operation < halved_at[halvings - 1]) --halvings;
  const std::uint32_t weight = 1U << std::min<std::size_t>(halvings, 31);
  return is_sampled(operation, weight) ? weight : 0;
}

void RequestSampler::count_span(OperationId operation) {
  const std::size_t workload = history_.operations.get(operation, &Operation::workload);
  if (sampling_.size() <= workload) sampling_.resize(workload + 1);
  Sampling& sampling = sampling_[workload];
  const auto next_operation = static_cast<OperationId>(history_.operations.size());
  // Operations that began at the old rate do not lower the new one.
  const bool current = sampling.halved_at.empty() || operation >= sampling.halved_at.back();
  if (current && ++sampling.spans % spans_per_rate == 0) {
    sampling.halved_at.push_back(next_operation);
  }
}

std::span<const EndpointId> RequestSampler::group_of(EndpointId node) const {
  const Service& service = *deployed_[services_[index_of(node)]];
  return service.view(service.copy_of(service.number_of(node))).nodes;
}

Obstacle RequestSampler::obstacle_at(const Inquiry& inquiry, EndpointId peer) const {
  const std::uint32_t service = services_[index_of(peer)];
  if (of_store_[service] && deployed_[service]->size() > 1)
    return inquiry.obstacle_among(group_of(peer));
  if (!inquiry.reaches(inquiry.client, peer)) return {};
  return world_.endpoint(peer).node()->obstacle(inquiry);
}

/// Finds out whether a name, or one behind it, directed a request to an unreachable node.
Obstacle RequestSampler::stale_address(const Inquiry& inquiry, std::uint32_t name) const {
  const Service& service = *deployed_[name];
  if (service.resolver() == nullptr) return {};
  for (const std::uint32_t behind : scenario_->services[name].upstreams) {
    if (const Obstacle found = stale_address(inquiry, behind)) return found;
  }
  for (std::size_t i = 0; i < service.size(); ++i) {
    if (const Node* const node = service.endpoint(i).node()) return node->obstacle(inquiry);
  }
  return {};
}

/// Finds what sent a request to an unreachable node: a name, a balancer, or the caller itself.
Obstacle RequestSampler::misdirection(const Inquiry& inquiry, OperationId operation) const {
  const std::size_t caller = index_of(inquiry.client);
  const bool is_service = caller < services_.size();
  const std::span<const std::uint32_t> called =
      is_service ? std::span(scenario_->services[services_[caller]].upstreams)
                 : std::span(targets_).subspan(
                       history_.operations.get(operation, &Operation::workload), 1);
  for (const std::uint32_t name : called) {
    if (const Obstacle found = stale_address(inquiry, name)) return found;
  }
  const std::span<const EndpointId> group = group_of(inquiry.asked);
  if (group.size() == 1) return {.kind = &only_node, .node = inquiry.asked};
  if (inquiry.count_reached(inquiry.client, group) == 0) return inquiry.obstacle_among(group);
  const Node* const sender = world_.endpoint(inquiry.client).node();
  if (is_service && is_balancer_[services_[caller]] && sender != nullptr) {
    if (const Obstacle found = sender->obstacle(inquiry)) return found;
  }
  return {.kind = &obstacles::dead_node, .node = inquiry.asked};
}

std::uint32_t RequestSampler::inquire(const Inquiry& inquiry, EndpointId peer) {
  if (index_of(peer) >= services_.size()) return 0;
  const Cause cause = world_.cause;
  BlockedAttempt attempt{.obstacle = {}, .peer = peer, .weight = 0, .from = queue_.now()};
  if (cause.is_operation() && cause.number() < history_.operations.size()) {
    attempt.operation = static_cast<OperationId>(cause.number());
    attempt.weight = weight_of(attempt.operation);
  } else if (const RequestSpan* span = span_for(cause); span != nullptr && span->replied == never) {
    attempt.operation = span->operation;
    attempt.weight = span->weight;
    attempt.parent = span_of(cause.number());
  }
  if (attempt.weight == 0) return 0;
  attempt.obstacle = obstacle_at(inquiry, peer);
  if (!attempt.obstacle && inquiry.asked != no_endpoint &&
      !inquiry.reaches(inquiry.client, inquiry.asked)) {
    attempt.obstacle = misdirection(inquiry, attempt.operation);
    attempt.is_misdirected = true;
  }
  if (!attempt.obstacle) attempt.obstacle = tcp_backoff(inquiry, group_of(peer));
  if (!attempt.obstacle && inquiry.connecting) attempt.obstacle = {&reconnecting};
  Inquiry wider = inquiry;
  if (!attempt.obstacle &&
      2 * world_.endpoint(peer).machine().usual_sync() > Inquiry::min_disk_stall) {
    attempt.is_usual = wider.counts_usual_syncs = true;
    attempt.obstacle = obstacle_at(wider, peer);
  }
  if (!attempt.obstacle) return 0;
  if (attempt.obstacle.behind != no_endpoint) attempt.peer = attempt.obstacle.behind;
  if (attempt.obstacle.node != no_endpoint) {
    const Endpoint& node = world_.endpoint(attempt.obstacle.node);
    const char* const apart =
        attempt.obstacle.kind == &obstacles::dead_node ? "cut off from them" : "cut off";
    attempt.state = state_of(node, apart);
    if (attempt.obstacle.kind->name == obstacles::disk_stall.name) {
      wider.counts_usual_syncs = true;
      attempt.other_slow_disks = static_cast<std::uint32_t>(
          std::ranges::count_if(group_of(node.id()), [&](EndpointId each) {
            return each != node.id() && wider.runs(each) && wider.is_slow_sync(each);
          }));
    }
  }
  blocked_.push_back(attempt);
  return static_cast<std::uint32_t>(blocked_.size());
}

void RequestSampler::end_attempt(std::uint32_t number, bool last) {
  BlockedAttempt& attempt = blocked_[number - 1];
  attempt.to = queue_.now();
  attempt.last = last;
  if (!last && attempt.to == attempt.from && number == blocked_.size()) {
    blocked_.pop_back();
  } else if (blocked_.size() > spans_.size() + spans_per_rate) {
    count_span(attempt.operation);  // attempts that send nothing have no span to bound them
  }
}

}  // namespace faultline

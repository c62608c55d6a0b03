#include "sim/run/tracing/replay_tracer.hpp"

#include <algorithm>
#include <ranges>
#include <set>

#include "sim/components/replication/entrusted.hpp"
#include "sim/core/to_size.hpp"
#include "sim/model/inspectable.hpp"
#include "sim/model/key_layout.hpp"
#include "sim/run/metrics/leader_changes.hpp"
#include "sim/run/result/replica_views.hpp"

namespace faultline {
namespace {

constexpr std::size_t recent_messages = 1U << 15U;
constexpr std::size_t max_operation_messages = 200;
constexpr std::size_t max_example_messages = 20'000;
constexpr std::size_t max_sharded_services = 4;
constexpr std::int64_t condition_samples = 600;
constexpr std::uint64_t samples_per_shard_frame = 5;

/// Whether a request, or the one that it forwards, has been sent before for the same cause and key.
bool is_retry(const Departure& request, std::uint64_t number,
              const std::vector<TracedMessage>& ring, const SpillVector<Operation>& operations) {
  const auto numbered = [&](std::uint64_t each) -> auto& { return ring[each % recent_messages]; };
  const std::uint64_t cause = request.cause.number();
  Time since = never;
  bool is_repeated = false;
  if (request.cause.is_operation() && cause < operations.size()) {
    since = operations[to_size(cause)].invoked;
  } else if (const TracedMessage& origin = numbered(cause); cause > 0 && origin.number == cause) {
    since = origin.received;
    is_repeated = origin.what == Request::name && is_retry(origin, cause, ring, operations);
  }
  const auto earlier = std::views::iota(std::uint64_t{1}, number);
  const auto is_older = [&](auto i) { return numbered(i).number != i || numbered(i).at < since; };
  for (auto i = std::ranges::partition_point(earlier, is_older); i != earlier.end(); ++i) {
    const TracedMessage& other = numbered(*i);
    is_repeated |= other.cause.number() == cause && other.from == request.from &&
                   other.key == request.key && other.what == Request::name;
    if (is_repeated) break;
  }
  if (!is_repeated) return false;
  // An application's second call for a key is an operation of its own, begun in that instant.
  for (std::size_t id = operations.size(); id-- > 0 && operations[id].invoked >= request.at;) {
    if (operations[id].invoked == request.at && operations[id].key == request.key) return false;
  }
  return true;
}

/// A node that restarts forgets and restores a version in one instant, which is no change.
void append_version(std::vector<HeldVersion>& versions, const HeldVersion& next) {
  if (!versions.empty() && versions.back().at == next.at && versions.back().value == nil) {
    versions.pop_back();
  }
  if (next.value != (versions.empty() ? nil : versions.back().value)) versions.push_back(next);
}

}  // namespace

ReplayTracer::ReplayTracer(Run& run, const ReplayPlan& plan)
    : run_(run),
      plan_(plan),
      world_(run.services().front()->world()),
      recorder_(*world_.observer),
      sampler_(world_.tracer),
      recent_(recent_messages),
      last_arrival_(world_.endpoints.size()),
      conditions_(world_.endpoints.size()) {
  world_.observer = this;
  world_.tracer = this;
  for (const StorePlan& store : plan.stores()) {
    if (store.followed) versions_[*store.followed];
    for (std::size_t i = 0; i < store.operation_count; ++i) by_operation_[store.operations[i].id];
  }
  for (const AnomalyExample& example : plan.examples()) {
    examples_.emplace_back(example, 0);
    versions_[example.subject];
    for (const OperationId id : example.operations()) by_operation_[id];
  }
  by_operation_.erase(nobody);
  for (std::int64_t step = 0; step <= condition_samples; ++step) {
    world_.queue.at(Time{run.scenario().duration / condition_samples * step}, on_sample, this,
                    static_cast<std::uint64_t>(step));
  }
}

ReplayTracer::~ReplayTracer() {
  world_.observer = &recorder_;
  world_.tracer = sampler_;
}

bool ReplayTracer::is_node_of(std::size_t service, EndpointId endpoint) const {
  const Service& of = *run_.services()[service];
  return of.number_of(endpoint) < of.size();
}

void ReplayTracer::on_sample(void* tracer, std::uint64_t step) {
  auto& self = *static_cast<ReplayTracer*>(tracer);
  const auto& services = self.run_.services();
  for (const auto& [subject, versions] : self.versions_)
    self.sample_conditions(*services[subject.service]);
  self.sample_owners();
  if (!self.plan_.has_shards || step % samples_per_shard_frame != 0) return;
  for (auto& [service, shards] : self.shards_) shards.sample(self.world_.queue.now());
  if (step > 0) return;
  for (std::size_t i = 0; i < services.size() && self.shards_.size() < max_sharded_services; ++i) {
    if (divides_keys(*services[i])) self.shards_.try_emplace(i, *services[i]);
  }
}

void ReplayTracer::sample_conditions(const Service& service) {
  for (std::size_t number = 0; number < service.size(); ++number) {
    const Endpoint& node = service.endpoint(number);
    NodeCondition next{world_.queue.now(), role_of_node(service, number)};
    for (const EndpointId peer : service.view(service.copy_of(number)).nodes) {
      const HostId host = world_.endpoint(peer).host();
      if (!world_.cut(node.host(), host) && !world_.cut(host, node.host())) break;
      ++next.side;
    }
    auto& conditions = conditions_[index_of(node.id())];
    if (!conditions.empty()) {
      const NodeCondition& last = conditions.back();
      if (last.role == next.role && last.side == next.side) continue;
      if ((last.role == "down") != (next.role == "down")) next.at = std::max(node.since(), last.at);
      // A leader that crashes also reports a step-down.
      if (next.role == "down" && next.at == last.at && conditions.size() > 1) conditions.pop_back();
    }
    conditions.push_back(next);
  }
}

void ReplayTracer::sample_owners() {
  const Time now = world_.queue.now();
  for (const auto& [subject, versions] : versions_) {
    const Service& service = *run_.services()[subject.service];
    const auto& shard_of = service.view().layout->shard_of;
    auto nodes = service.replica_nodes(subject.key, shard_of ? shard_of(subject.key, now) : 0);
    auto& owners = owners_[subject];
    if (owners.empty() || !std::ranges::is_permutation(owners.back().nodes, nodes))
      owners.push_back({now, std::move(nodes)});
  }
}

void ReplayTracer::note_repair(Time at, EndpointId node, const EventKind& kind, Key key) {
  constexpr int recent_versions = 16;
  const auto& operations = run_.history().operations;
  // The sender reports a hint. It brings a write that had ended before the hint was sent.
  const auto is_hinted = [&](const HeldVersion& each) {
    const auto write = static_cast<OperationId>(each.value - 1);
    return kind == EventKind::hint_delivered && each.carrier && each.carrier->from == node &&
           write < operations.size() && operations[write].completed < each.carrier->at;
  };
  const bool mends_itself =
      kind == EventKind::read_repair || kind == EventKind::anti_entropy_repair;
  for (auto& [subject, versions] : versions_) {
    if (subject.key != key || !is_node_of(subject.service, node)) continue;
    if (kind == EventKind::hint_stored) hints_.emplace(subject, std::pair(at, node));
    for (auto& [replica, held] : versions) {
      for (HeldVersion& each : held | std::views::reverse | std::views::take(recent_versions)) {
        const bool is_mended = mends_itself && replica == node && each.at == at;
        if (each.repair.empty() && (is_mended || is_hinted(each))) each.repair = kind.name;
      }
    }
  }
}

void ReplayTracer::event(Time at, EndpointId node, const EventKind& kind, std::uint64_t number) {
  recorder_.event(at, node, kind, number);
  note_repair(at, node, kind, number);
  // A diagram shows the order of events, which the next sample would get wrong.
  if (begins_to_lead(kind)) {
    auto& conditions = conditions_[index_of(node)];
    if (conditions.empty()) return;
    const NodeCondition& last = conditions.back();
    const Time from = last.role == "down" ? world_.endpoint(node).since() : at;
    conditions.push_back({from, "leader", last.side});
  } else if (kind == EventKind::leader_stepped_down) {
    auto& conditions = conditions_[index_of(node)];
    if (!conditions.empty() && conditions.back().role == "leader")
      conditions.push_back({at, "up", conditions.back().side});
  }
  if (kind.figure != "shards_lost") return;
  for (std::size_t router = 0; router < run_.services().size(); ++router) {
    const auto& upstreams = run_.scenario().services[router].upstreams;
    if (is_node_of(router, node) && !upstreams.empty() && shards_.contains(upstreams.front()))
      shards_.at(upstreams.front()).declare_lost(number);
  }
}

void ReplayTracer::holds(EndpointId node, Key key, Value value) {
  recorder_.holds(node, key, value);
  for (auto& [subject, versions] : versions_) {
    if (subject.key != key || !is_node_of(subject.service, node)) continue;
    HeldVersion version{world_.queue.now(), value};
    const TracedMessage* carrier = recent(last_arrival_[index_of(node)]);
    if (carrier == nullptr || carrier->received != version.at) {
      carrier = world_.cause.is_message() ? recent(world_.cause.number()) : nullptr;
    }
    if (carrier != nullptr && carrier->to == node && carrier->from != node &&
        is_node_of(subject.service, carrier->from)) {
      version.carrier = *carrier;
    }
    append_version(versions[node], version);
  }
}

void ReplayTracer::forget(EndpointId node) {
  for (auto& [subject, versions] : versions_) {
    if (versions.contains(node)) append_version(versions[node], {world_.queue.now(), nil});
  }
}

void ReplayTracer::emptied(EndpointId node) {
  recorder_.emptied(node);
  forget(node);
}

void ReplayTracer::restarts(EndpointId node) {
  recorder_.restarts(node);
  forget(node);
}

TracedMessage* ReplayTracer::recent(std::uint64_t number) {
  if (number == 0) return nullptr;
  TracedMessage& message = recent_[number % recent_messages];
  if (message.number == number) return &message;
  const auto old = kept_.find(number);
  return old == kept_.end() ? nullptr : &old->second;
}

OperationId ReplayTracer::operation_of(const Departure& message) {
  if (const TracedMessage* question = recent(message.answers)) return question->operation;
  OperationId id = nobody;
  if (message.cause.is_operation()) {
    id = static_cast<OperationId>(message.cause.number());
  } else if (const TracedMessage* cause = recent(message.cause.number())) {
    id = cause->operation;
  }
  const auto has_key = [&](const auto& each) { return each.first.key == message.key; };
  if (std::ranges::none_of(versions_, has_key)) return id;
  const auto& operations = run_.history().operations;
  const auto is_in_flight = [&](OperationId each) {
    return each < operations.size() && operations[each].key == message.key &&
           operations[each].completed == never;
  };
  if (message.what == Request::name) {
    // An application's request to a store is an operation of its own, begun in this instant.
    const auto newest = static_cast<OperationId>(operations.size() - 1);
    if (is_in_flight(newest) && operations[newest].invoked == message.at &&
        operations[newest].workload >= run_.history().scenario_workloads()) {
      id = newest;
    }
    if (is_in_flight(id) && operations[id].writes()) last_write_[{message.to, message.key}] = id;
    return id;
  }
  if (message.what == Forwarded::name && is_in_flight(id) && operations[id].writes())
    last_write_[{message.to, message.key}] = id;
  if (message.key == 0 || (id < operations.size() && operations[id].key == message.key)) return id;
  // A leader ships its log from a background task, which no request has caused.
  const auto write = last_write_.find({message.from, message.key});
  return write != last_write_.end() && is_in_flight(write->second) ? write->second : id;
}

bool ReplayTracer::is_between_replicas(const AnomalyExample& example,
                                       const Departure& message) const {
  const auto [service, key] = example.subject;
  return message.at >= example.from && message.at <= example.horizon() && message.answers == 0 &&
         (message.key == key || message.at < example.from + std::chrono::seconds(1)) &&
         is_node_of(service, message.from) && is_node_of(service, message.to);
}

/// Whether a shard router sends this for no client. Other services' background work is real load.
bool ReplayTracer::is_router_background(const Departure& message) {
  if (message.cause.is_operation()) return false;
  if (message.cause.is_message()) {
    const TracedMessage* cause = recent(message.cause.number());
    if (cause == nullptr || cause->operation != nobody || cause->what == Request::name)
      return false;
  }
  return std::ranges::any_of(run_.services(), [&](const auto& service) {
    return service->number_of(message.from) < service->size() &&
           service->settings().model->finds_copies();
  });
}

bool ReplayTracer::is_request_into(std::size_t service, const Departure& message) const {
  return message.what == Request::name && is_node_of(service, message.to) &&
         !is_node_of(service, message.from);
}

void ReplayTracer::failed(std::uint64_t number, Error /*error*/) {
  const TracedMessage* const message = recent(number);
  if (message == nullptr) return;
  for (auto& [service, shards] : shards_) {
    if (is_request_into(service, *message) && !is_router_background(*message) &&
        !is_retry(*message, number, recent_, run_.history().operations))
      shards.count_error(message->to);
  }
}

/// With group commit, one acknowledgement stands for many writes: only the leader knows for which.
void ReplayTracer::note_acknowledgers(OperationId id, EndpointId server) {
  const Value written = run_.history().operations[id].written;
  const auto* node = dynamic_cast<const Inspectable*>(world_.endpoint(server).node());
  if (node == nullptr || written == nil) return;
  const InspectedReplica log = node->inspect();
  for (std::uint64_t index = log.last + 1; index-- > log.first;) {
    if (node->inspect_entry(index).value != written) continue;
    for (const EndpointId each : node->acknowledgers(index)) acknowledgers_.emplace(id, each);
    return;
  }
}

std::uint64_t ReplayTracer::sent(const Departure& message) {
  for (auto& [service, shards] : shards_) {
    if (is_request_into(service, message)) {
      if (is_router_background(message)) {
        shards.count_background_request(message.to);
      } else if (!is_retry(message, count_ + 1, recent_, run_.history().operations)) {
        shards.count_request(message.to, message.key);
      }
    }
  }
  TracedMessage traced{message, ++count_, never, operation_of(message)};
  const auto followed = by_operation_.find(traced.operation);
  if (followed != by_operation_.end() && followed->second.size() < max_operation_messages) {
    by_operation_[traced.operation].push_back(count_);
    if (message.what == Request::name) sample_owners();
    const TracedMessage* const question = recent(message.answers);
    if (question != nullptr &&
        (question->what == Request::name || question->what == Forwarded::name))
      note_acknowledgers(traced.operation, message.from);
    traced.kept = true;
  }
  for (auto& [example, count] : examples_) {
    if (!is_between_replicas(example, message) || count == max_example_messages) continue;
    ++count;
    traced.kept = true;
  }
  if (traced.kept) kept_.emplace_hint(kept_.end(), count_, traced);
  recent_[count_ % recent_messages] = traced;
  return count_;
}

void ReplayTracer::received(Time at, std::uint64_t number) {
  TracedMessage* const message = recent(number);
  if (message == nullptr || message->received != never) return;
  message->received = at;
  if (message->kept) kept_[number].received = at;
  if (index_of(message->to) < last_arrival_.size()) last_arrival_[index_of(message->to)] = number;
}

void ReplayTracer::received_late(Time at, std::uint64_t number) {
  const auto kept = kept_.find(number);
  if (kept != kept_.end()) kept->second.received_late = std::min(kept->second.received_late, at);
}

void ReplayTracer::retransmitted(Time at, std::uint64_t number) {
  TracedMessage* const message = recent(number);
  if (message == nullptr) return;
  message->retransmitted = at;
  if (message->kept) kept_[number].retransmitted = at;
}

OperationPath ReplayTracer::path_of(StoredKey subject, OperationId id) const {
  const Operation operation = run_.history().operations[id];
  OperationPath path;
  const TracedMessage* last_call = nullptr;
  for (const std::uint64_t number : by_operation_.at(id)) path.messages.push_back(kept_.at(number));
  const auto reply_to = [&](const TracedMessage& call) {
    return std::ranges::find(path.messages, call.number, &TracedMessage::answers);
  };
  const auto rank = [&](const TracedMessage& call) {
    const auto reply = reply_to(call);
    return std::pair(reply != path.messages.end() && reply->received <= operation.completed,
                     is_node_of(subject.service, call.to));
  };
  for (const TracedMessage& each : path.messages) {
    if (each.what != Request::name || each.at > operation.completed) continue;
    if (last_call == nullptr || rank(each) >= rank(*last_call)) last_call = &each;
  }
  if (last_call == nullptr) return path;
  path.calls = {*last_call};
  while (path.calls.front().cause.is_message()) {
    const auto caller =
        std::ranges::find(path.messages, path.calls.front().cause.number(), &TracedMessage::number);
    if (caller == path.messages.end()) break;
    path.calls.insert(path.calls.begin(), *caller);
  }
  for (const TracedMessage& each : path.messages) {
    // A follower that relays the leader's answer is not the server.
    if (each.what == Forwarded::name && each.from == path.calls.back().to &&
        each.number > path.calls.back().number && each.key == subject.key && rank(each).first) {
      path.calls.push_back(each);
    }
  }
  path.server = path.calls.back().to;
  const auto reply = reply_to(path.calls.back());
  path.replied = std::min(reply == path.messages.end() ? never : reply->at, operation.completed);
  if (is_node_of(subject.service, path.server)) find_reached(subject, id, path);
  return path;
}

void ReplayTracer::find_reached(StoredKey subject, OperationId id, OperationPath& path) const {
  const Operation operation = run_.history().operations[id];
  bool asks_itself = false;
  Time decided = path.replied;
  // A read has decided on its value when it begins to write it back.
  std::string_view question;
  for (const TracedMessage& each : path.messages) {
    if (!operation.reads() || each.from != path.server || each.key != subject.key ||
        each.answers != 0 || each.number <= path.calls.back().number)
      continue;
    if (question.empty()) question = each.what;
    if (each.what != question) decided = std::min(decided, each.at);
  }
  for (const TracedMessage& each : path.messages) {
    if (each.to != path.server || each.number <= path.calls.back().number) continue;
    asks_itself |= each.from == each.to;
    const bool is_vote =
        each.answers != 0 ? each.key == subject.key : each.from != each.to && operation.writes();
    if (is_vote && each.received <= decided && is_node_of(subject.service, each.from)) {
      path.votes.push_back(each);
    }
  }
  // The heartbeats by which a leader confirms its lead carry key 0, but no value.
  if (operation.reads() && subject.key == 0 &&
      std::ranges::contains(conditions(path.server), std::string_view("leader"),
                            &NodeCondition::role)) {
    path.votes.clear();
  }
  if (!path.votes.empty()) {
    // A write may ask for versions in a first round.
    const std::string_view round = path.votes.back().what;
    std::erase_if(path.votes, [&](const TracedMessage& vote) { return vote.what != round; });
  }
  if (operation.outcome != Outcome::ok) return;
  std::set<EndpointId> reached;
  for (const TracedMessage& vote : path.votes) reached.insert(vote.from);
  for (auto [each, end] = acknowledgers_.equal_range(id); each != end; ++each) {
    if (is_node_of(subject.service, each->second)) reached.insert(each->second);
  }
  const bool polls = !path.votes.empty() && path.votes.front().answers != 0;
  for (const auto& [node, held] : versions(subject)) {
    if (operation.reads() || (polls && (node != path.server || asks_itself))) continue;
    const auto version = std::ranges::find(held, operation.written, &HeldVersion::value);
    if (version != held.end() && version->at <= path.replied) reached.insert(node);
  }
  const Service& service = *run_.services()[subject.service];
  const bool holds_all_keys =
      service.replica_nodes(subject.key).size() == service.view().nodes.size();
  if (!polls || (holds_all_keys && !asks_itself)) reached.insert(path.server);
  path.reached.assign(reached.begin(), reached.end());
}

}  // namespace faultline

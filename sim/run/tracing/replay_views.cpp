#include "sim/run/tracing/replay_views.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "sim/run/tracing/spacetime.hpp"

namespace faultline {
namespace {

/// KeyHistory numbers the versions of a key in the order of their writes, and describes its nodes.
class KeyHistory {
 public:
  KeyHistory(const ReplayTracer& tracer, StoredKey subject) : tracer_(tracer), subject_(subject) {
    const std::vector<std::uint16_t> workloads = run_.workloads_by_keeper()[subject.service];
    OperationId id = 0;
    for (const Operation& each : run_.history().operations) {
      if (each.key == subject.key && std::ranges::contains(workloads, each.workload)) {
        if (each.writes()) numbers_.emplace(each.written, std::ssize(numbers_));
        if (each.writes() || each.reads()) ids_.push_back(id);
      }
      ++id;
    }
  }

  /// How many operations on the key began before this one, or until a time.
  std::int64_t index_of_operation(OperationId id) const {
    return std::ranges::lower_bound(ids_, id) - ids_.begin();
  }
  std::int64_t operations_until(Time at) const {
    const auto invoked = [&](OperationId id) { return run_.history().operations[id].invoked; };
    return std::ranges::upper_bound(ids_, at, {}, invoked) - ids_.begin();
  }

  /// 0 before the first write; -1 for what no single write has written, such as siblings.
  std::int64_t number_of(Value value) const {
    return numbers_.contains(value) ? numbers_.at(value) : -1;
  }
  std::string name_of(EndpointId node) const { return run_.world().endpoint(node).name(); }

  std::span<const HeldVersion> held_by(EndpointId node) const {
    const auto& all = tracer_.versions(subject_);
    return all.contains(node) ? all.at(node) : std::span<const HeldVersion>();
  }
  HeldVersion held_at(EndpointId node, Time at) const {
    const auto held = held_by(node);
    const auto later = std::ranges::upper_bound(held, at, {}, &HeldVersion::at);
    return later == held.begin() ? HeldVersion{} : *std::prev(later);
  }
  /// The key's replicas in the group of `node`.
  std::vector<EndpointId> replicas_beside(EndpointId node) const {
    if (!tracer_.is_node_of(subject_.service, node)) return {};
    const Service& service = *run_.services()[subject_.service];
    return service.replica_nodes(subject_.key, service.copy_of(service.number_of(node)));
  }

  /// Null unless the store has several shards.
  Json shard_json(EndpointId node) const {
    const Service& service = *run_.services()[subject_.service];
    if (service.copies() == 1 || !tracer_.is_node_of(subject_.service, node)) return nullptr;
    return service.view(service.copy_of(service.number_of(node))).name;
  }

  /// When the node became a replica of the key or ceased to be one; empty if it did neither.
  Json ownership_json(EndpointId node) const {
    Json changes = Json::array();
    for (const KeyOwners& each : tracer_.owners(subject_)) {
      const bool owns = std::ranges::contains(each.nodes, node);
      if (changes.empty() || changes.back()["owns"] != owns)
        changes.push_back({{"at", seconds(each.at)}, {"owns", owns}});
    }
    return changes.size() > 1 ? changes : Json::array();
  }

  /// The versions that a node held at `times`. Each names those that are skipped after it.
  Json versions_json(EndpointId node, const std::set<Time>& times) const {
    Json versions = Json::array();
    Time last = never;
    for (const Time at : times) {
      const HeldVersion held = held_at(node, at);
      if (last == held.at) continue;
      const auto all = held_by(node);
      const auto next = std::ranges::upper_bound(all, last, {}, &HeldVersion::at);
      if (next != all.end() && next->at < held.at) {
        versions.back()["skipped"] = {
            {"at", seconds(next->at)},
            {"first", number_of(held_at(node, next->at).value)},
            {"last", number_of(held_at(node, held.at - Duration{1}).value)}};
      }
      versions.push_back({{"at", seconds(held.at)}, {"version", number_of(held.value)}});
      last = held.at;
    }
    return versions;
  }

  /// Describes a node with the versions that it held at `times`, which must not be empty.
  Json node_json(EndpointId node, const std::set<Time>& times) const {
    const Topology& topology = run_.scenario().topology;
    const Host& host = topology.hosts[index_of(run_.world().endpoint(node).host())];
    const Json versions = versions_json(node, times);
    Json conditions = Json::array();
    for (const NodeCondition& each : tracer_.conditions(node)) {
      if (each.at > *times.rbegin() || !tracer_.is_node_of(subject_.service, node)) break;
      conditions.push_back(
          {{"at", seconds(each.at)}, {"role", std::string(each.role)}, {"side", each.side}});
    }
    const bool is_replica = std::ranges::contains(replicas_beside(node), node) ||
                            versions.size() > 1 || versions[0]["version"] != 0;
    return {{"name", name_of(node)},
            {"kind", "node"},
            {"region", topology.regions[host.region]},
            {"shard", shard_json(node)},
            {"ownership", ownership_json(node)},
            {"versions", is_replica ? versions : Json::array()},
            {"conditions", conditions}};
  }

  Json operation_json(OperationId id, const OperationPath& path) const {
    const Operation operation = run_.history().operations[id];
    const auto or_nil = [](Value value) { return value == nil ? Json() : Json(value); };
    Json reached = Json::array();
    for (const EndpointId node : path.reached) reached.push_back(name_of(node));
    const Value value = operation.reads() ? operation.observed : operation.written;
    return {
        {"id", id},
        {"kind", std::string(faultline::name_of(operation.kind))},
        {"written", or_nil(operation.written)},
        {"observed", operation.observed == nil ? Json::array() : Json::array({operation.observed})},
        {"version", operation.more_count > 0 ? -1 : number_of(value)},
        {"invoked", seconds(operation.invoked)},
        {"completed", instant(operation.completed)},
        {"outcome", std::string(faultline::name_of(operation.outcome))},
        {"region", run_.history().regions[operation.region]},
        {"server", path.server == no_endpoint ? Json() : Json(name_of(path.server))},
        {"reached", reached}};
  }

 private:
  const ReplayTracer& tracer_;
  const Run& run_ = tracer_.run();
  StoredKey subject_;
  std::map<Value, std::int64_t> numbers_{{nil, 0}};
  std::vector<OperationId> ids_;
};

/// The partitioner and virtual nodes of a service or of its router, as far as it has any.
Json partitioning_json(const Scenario& scenario, std::size_t service) {
  const ServiceSettings* owner = &scenario.services[service];
  const auto router = std::ranges::find_if(scenario.services, [&](const ServiceSettings& each) {
    return each.model->finds_copies() && !each.upstreams.empty() &&
           each.upstreams.front() == service;
  });
  if (router != scenario.services.end()) owner = &*router;
  Json json = Json::object();
  for (const char* key : {"partitioner", "virtual_nodes"}) {
    if (owner->model->parameters().find(key) == nullptr) continue;
    const ParameterValue value = owner->parameter(key);
    if (const auto* name = std::get_if<std::string>(&value)) json[key] = *name;
    if (const auto* count = std::get_if<std::int64_t>(&value)) json[key] = *count;
  }
  return json;
}

/// ExampleDiagram chooses messages in order of importance, up to a limit.
class ExampleDiagram {
 public:
  ExampleDiagram(const ReplayTracer& tracer, const AnomalyExample& example)
      : tracer_(tracer), example_(example), key_(tracer, example.subject) {
    for (const OperationId id : example.operations()) {
      if (id != nobody) paths_[id] = tracer.path_of(example.subject, id);
    }
    for (const auto& [id, path] : paths_) {
      if (!path.calls.empty()) add_exchange(path, path.calls.front().number);
    }
    add_missed();
    for (const auto& [id, path] : paths_) {
      for (const TracedMessage& call : path.calls) add_exchange(path, call.number);
    }
    for (const auto& [id, path] : paths_) {
      for (const TracedMessage& vote : path.votes) {
        add_exchange(path, vote.answers != 0 ? vote.answers : vote.cause.number());
      }
    }
  }

  Json json() const {
    Json lanes = Json::array();
    Json operations = Json::array();
    std::set<Time> times = moments_;
    std::set<EndpointId> nodes;
    std::set<std::string> clients;
    for (const auto& [id, path] : paths_) {
      Json json = key_.operation_json(id, path);
      json.update({{"lane", client_of(id)},
                   {"witness", true},
                   {"anomalous", id == (example_.loss ? example_.write : example_.read)}});
      if (clients.insert(client_of(id)).second) {
        lanes.push_back({{"name", client_of(id)}, {"kind", "client"}, {"region", json["region"]}});
      }
      operations.push_back(json);
      times.insert({operation(id).invoked, operation(id).completed,
                    std::min(path.replied, operation(id).completed)});
      nodes.insert(path.reached.begin(), path.reached.end());
    }

    Json messages = Json::array();
    for (const auto& [number, entry] : chosen_) {
      const TracedMessage& message = entry.first;
      const auto lane = [&](EndpointId endpoint) {
        const auto path = paths_.find(message.operation);
        if (path != paths_.end() && !path->second.calls.empty() &&
            path->second.calls.front().from == endpoint) {
          return client_of(message.operation);
        }
        nodes.insert(endpoint);
        return key_.name_of(endpoint);
      };
      const Time arrived = std::min(message.received, message.received_late);
      const Time received = arrived > example_.horizon() ? never : arrived;
      times.insert(received == never ? message.at : received);
      messages.push_back({{"name", std::string(message.what)},
                          {"from", lane(message.from)},
                          {"to", lane(message.to)},
                          {"sent", seconds(message.at)},
                          {"received", instant(received)},
                          {"role", entry.second}});
      if (message.retransmitted != never)
        messages.back()["retransmitted"] = seconds(message.retransmitted);
    }
    if (const NodeEvent* election = failover()) {
      nodes.insert(election->node);
      times.insert(election->at);
    }
    const Time end = *times.rbegin();
    for (const EndpointId node : nodes) lanes.push_back(key_.node_json(node, times));
    return {{"title", title()},
            {"anomaly", example_.loss ? "lost_write" : "stale_read"},
            {"service", tracer_.run().services()[example_.subject.service]->name()},
            {"rolled_back",
             example_.loss && example_.loss->by_failure && example_.loss->how == Loss::rolled_back},
            {"lost_by_timestamp", is_lost_by_timestamp()},
            {"key", example_.subject.key},
            {"from", seconds(*times.begin())},
            {"to", seconds(end)},
            {"lanes", lanes},
            {"messages", messages},
            {"operations", operations},
            {"faults", faults_between(tracer_.run(), *times.begin(), end)}};
  }

 private:
  static constexpr std::size_t max_messages = 12;

  /// Whether an earlier write won against this one, without any failure.
  bool is_lost_by_timestamp() const {
    const auto& lost = tracer_.run().recorder().losses(example_.subject.service).writes;
    return std::ranges::any_of(lost, [&](const LostWrite& each) {
      return each.write == example_.write && !each.by_failure && each.how == Loss::rolled_back;
    });
  }

  Operation operation(OperationId id) const { return tracer_.run().history().operations[id]; }
  std::string client_of(OperationId id) const {
    return fmt::format("session {}", operation(id).session);
  }

  void add(const TracedMessage& message, const char* role) {
    if (message.from != message.to && chosen_.size() < max_messages) {
      chosen_.try_emplace(message.number, message, role);
    }
  }

  /// The first election after a write that a failure has lost; null if there is none.
  const NodeEvent* failover() const {
    if (!example_.loss || !example_.loss->by_failure) return nullptr;
    const auto peers = key_.replicas_beside(paths_.at(example_.write).server);
    for (const NodeEvent& event : tracer_.run().recorder().events()) {
      if (event.kind == EventKind::leader_elected &&
          event.at > operation(example_.write).completed &&
          std::ranges::contains(peers, event.node))
        return &event;
    }
    return nullptr;
  }

  /// A question with its answer, or neither.
  void add_exchange(const OperationPath& path, std::uint64_t number) {
    const auto question = std::ranges::find(path.messages, number, &TracedMessage::number);
    if (question == path.messages.end() || chosen_.size() + 2 > max_messages) return;
    const char* role = operation(question->operation).reads() ? "read" : "write";
    add(*question, role);
    const bool is_call = std::ranges::contains(path.messages, number, &TracedMessage::answers);
    const auto answer = std::ranges::find_if(path.messages, [&](const TracedMessage& each) {
      return each.to == question->from && each.received != never &&
             (is_call ? each.answers : each.cause.number()) == number;
    });
    if (answer != path.messages.end()) add(*answer, role);
  }

  /// The nodes that should have had the write: those of the winner or of the read, or else all.
  std::vector<EndpointId> uninformed() const {
    const OperationPath& write = paths_.at(example_.write);
    std::vector<EndpointId> nodes = key_.replicas_beside(write.server);
    if (const OperationId other = example_.winner != nobody ? example_.winner : example_.read;
        other != nobody) {
      const OperationPath& path = paths_.at(other);
      nodes = path.reached.empty() ? std::vector{path.server} : path.reached;
    }
    std::erase(nodes, no_endpoint);
    std::erase(nodes, write.server);
    nodes.resize(std::min<std::size_t>(nodes.size(), 2));
    return nodes;
  }

  void add_missed() {
    const Operation write = operation(example_.write);
    for (const EndpointId node : uninformed()) {
      const auto held = key_.held_by(node);
      const auto caught_up = std::ranges::find_if(held, [&](const HeldVersion& each) {
        if (example_.loss) return each.value == write.written && each.at <= example_.to;
        return each.at >= write.invoked && each.at <= example_.horizon() &&
               key_.number_of(each.value) >= key_.number_of(write.written);
      });
      const bool has_it = caught_up != held.end() && caught_up->value == write.written;
      if (has_it) moments_.insert(caught_up->at);
      if (has_it && std::next(caught_up) != held.end())
        moments_.insert(std::min(std::next(caught_up)->at, example_.to));
      const TracedMessage* const first = replication_to(node);
      if (first != nullptr) add(*first, "replication");
      const bool is_explained = first != nullptr || add_blocked(node);
      if (caught_up == held.end() || (is_explained && !has_it)) continue;
      const std::optional<TracedMessage>& carrier = caught_up->carrier;
      if (carrier && carrier->at >= write.invoked) add(*carrier, "replication");
    }
    if (!example_.loss) return;
    moments_.insert(example_.loss->at);
    for (const EndpointId node : paths_.at(example_.write).reached) {
      const auto held = key_.held_by(node);
      auto next = std::ranges::find(held, write.written, &HeldVersion::value);
      if (next == held.end() || ++next == held.end() || next->at > example_.to) continue;
      moments_.insert(next->at);
      const std::optional<TracedMessage>& carrier = next->carrier;
      if (carrier && next->value == example_.loss->instead) return add(*carrier, "overwrite");
    }
  }

  /// The message about the key by which the write was first sent to a node.
  const TracedMessage* replication_to(EndpointId node) const {
    const OperationPath& write = paths_.at(example_.write);
    if (write.calls.empty()) return nullptr;
    const std::uint64_t polled = write.votes.empty() ? 0 : write.votes.front().answers;
    const auto poll = std::ranges::find(write.messages, polled, &TracedMessage::number);
    const auto fits = [&](const TracedMessage& each) {
      if (poll != write.messages.end() && each.what != poll->what) return false;
      return each.to == node && each.from != node && each.key == example_.subject.key &&
             each.answers == 0 && each.number > write.calls.back().number &&
             each.at <= example_.horizon();
    };
    if (const auto own = std::ranges::find_if(write.messages, fits); own != write.messages.end())
      return &*own;
    if (example_.subject.key == 0) return nullptr;
    for (const auto& [number, each] : tracer_.messages()) {
      if (each.operation != nobody && operation(each.operation).reads()) continue;
      if (fits(each) && is_from_holder(each)) return &each;
    }
    return nullptr;
  }

  bool is_from_holder(const TracedMessage& message) const {
    return message.what != Request::name &&
           key_.held_at(message.from, message.at).value == operation(example_.write).written;
  }

  /// Where no message names the key, another one shows that nothing gets through.
  bool add_blocked(EndpointId node) {
    for (const auto& [number, each] : tracer_.messages()) {
      if (each.at >= example_.from + std::chrono::seconds(1) || each.at > example_.to) break;
      if (each.to == node && each.answers == 0 && each.received > example_.horizon() &&
          is_from_holder(each)) {
        add(each, "blocked");
        return true;
      }
    }
    return false;
  }

  std::string title() const {
    const auto server = [&](OperationId id) {
      const OperationPath& path = paths_.at(id);
      return path.server == no_endpoint ? "the store" : key_.name_of(path.server);
    };
    const std::int64_t written = key_.number_of(operation(example_.write).written);
    if (example_.earlier_read != nobody) {
      return fmt::format("A read at {} returned the old v{} after another read had returned v{}",
                         server(example_.read), key_.number_of(operation(example_.read).observed),
                         written);
    }
    if (!example_.loss) {
      return fmt::format(
          "A read at {} returned the old v{} after the write of v{} was acknowledged",
          server(example_.read), key_.number_of(operation(example_.read).observed), written);
    }
    const std::string lost = fmt::format("The write of v{} was acknowledged by {}, then", written,
                                         server(example_.write));
    if (example_.winner == nobody) return lost + " lost";
    return fmt::format("{} lost to the {} v{}", lost,
                       example_.loss->how == Loss::discarded ? "conflicting" : "older",
                       key_.number_of(example_.loss->instead));
  }

  const ReplayTracer& tracer_;
  const AnomalyExample& example_;
  KeyHistory key_;
  std::map<OperationId, OperationPath> paths_;
  std::map<std::uint64_t, std::pair<TracedMessage, const char*>> chosen_;  ///< with their roles
  std::set<Time> moments_;  ///< at which the write was applied late, or dropped
};

Json followed_key_json(const ReplayTracer& tracer, const StorePlan& plan, StoredKey subject) {
  constexpr std::int64_t steps = 300;
  constexpr std::size_t max_replicas = 12;
  constexpr std::size_t max_exact_versions = 300;
  constexpr std::size_t max_repairs = 600;
  const KeyHistory key(tracer, subject);
  const Run& run = tracer.run();
  std::set<Time> times;
  for (std::int64_t step = 0; step <= steps; ++step)
    times.insert(Time{run.scenario().duration / steps * step});
  std::set<EndpointId> nodes;
  for (const auto& [node, held] : tracer.versions(subject)) nodes.insert(node);
  Json operations = Json::array();
  std::set<std::int64_t> sampled{key.operations_until(never)};
  for (const FollowedOperation& each : std::span(plan.operations).first(plan.operation_count)) {
    const OperationPath path = tracer.path_of(subject, each.id);
    Json json = key.operation_json(each.id, path);
    json["anomalous"] = each.anomalous;
    json["index"] = *sampled.insert(key.index_of_operation(each.id)).first;
    if (each.latest_write != nobody) json["latest_write"] = each.latest_write;
    operations.push_back(json);
    nodes.insert(path.reached.begin(), path.reached.end());
    if (path.replied != never) times.insert(path.replied);
  }
  const auto is_in_excerpt = [&](Time at) {
    const std::int64_t next = key.operations_until(at);
    return sampled.contains(next - 1) && sampled.contains(next);
  };
  Json repairs = Json::array();
  const auto add_repair = [&](std::string_view kind, Time at, EndpointId node, Json more) {
    if (!is_in_excerpt(at) || repairs.size() == max_repairs) return;
    more.update({{"kind", std::string(kind)}, {"at", seconds(at)}, {"node", key.name_of(node)}});
    repairs.push_back(more);
    nodes.insert(node);
  };
  for (const auto& [node, held] : tracer.versions(subject)) {
    for (const HeldVersion& each : held) {
      if (each.repair.empty()) continue;
      add_repair(each.repair, each.at, node,
                 {{"version", key.number_of(each.value)},
                  {"from", each.carrier ? Json(key.name_of(each.carrier->from)) : Json()}});
    }
  }
  for (const auto& [hinted, hint] : tracer.hints()) {
    if (hinted == subject)
      add_repair(EventKind::hint_stored.name, hint.first, hint.second, Json::object());
  }
  for (const EndpointId node : std::set(nodes)) {
    for (const EndpointId replica : key.replicas_beside(node)) nodes.insert(replica);
  }
  Json replicas = Json::array();
  for (const EndpointId node : nodes) {
    if (replicas.size() == max_replicas) break;
    std::set<Time> own = times;
    const auto held = key.held_by(node);
    for (const HeldVersion& each : held) {
      // A replica that replays a backlog takes any number of versions between two operations.
      const bool has_room = own.size() < times.size() + max_exact_versions;
      if (held.size() <= max_exact_versions || (has_room && is_in_excerpt(each.at)))
        own.insert(std::min(each.at, *times.rbegin()));
    }
    replicas.push_back(key.node_json(node, own));
  }
  return {
      {"service", run.services()[subject.service]->name()},
      {"key", subject.key},
      {"replication_factor", run.services()[subject.service]->replica_nodes(subject.key).size()},
      {"replicas", replicas},
      {"replicas_omitted", nodes.size() - replicas.size()},
      {"repairs", repairs},
      {"operations", operations}};
}

}  // namespace

Json example_json(const ReplayTracer& tracer, const AnomalyExample& example) {
  return ExampleDiagram(tracer, example).json();
}

Json mechanisms_json(const ReplayTracer& tracer, const ReplayPlan& plan) {
  const Scenario& scenario = tracer.run().scenario();
  Json shards = Json::array();
  for (const auto& [service, sampler] : tracer.shards()) {
    shards.push_back(sampler.json());
    shards.back().update(partitioning_json(scenario, service));
  }
  Json stores = Json::array();
  for (const StorePlan& each : plan.stores()) {
    stores.push_back(
        {{"service", scenario.services[each.service].name},
         {"followed_key", each.followed ? followed_key_json(tracer, each, *each.followed) : Json()},
         {"stale_read", each.stale_read ? example_json(tracer, *each.stale_read) : Json()},
         {"lost_write", each.lost_write ? example_json(tracer, *each.lost_write) : Json()}});
  }
  return {{"stores", stores},
          {"shards", shards},
          {"warmup", seconds(scenario.warmup)},
          {"duration", seconds(scenario.duration)},
          {"faults", faults_between(tracer.run(), Time{}, Time{scenario.duration})}};
}

}  // namespace faultline

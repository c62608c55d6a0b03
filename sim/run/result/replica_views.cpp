#include "sim/run/result/replica_views.hpp"

#include <algorithm>

#include "sim/model/inspectable.hpp"

namespace faultline {
namespace {

Json log_tail_json(const Inspectable& node, const InspectedReplica& replica) {
  constexpr std::uint64_t max_entries = 12;
  const std::uint64_t first =
      std::max(replica.first, replica.last - std::min(replica.last, max_entries) + 1);
  Json list = Json::array();
  for (std::uint64_t index = first; index <= replica.last; ++index) {
    const InspectedEntry entry = node.inspect_entry(index);
    list.push_back({{"index", index}, {"term", entry.term}, {"kind", std::string(entry.kind)}});
    if (entry.key) list.back()["key"] = *entry.key;
    if (entry.value != nil) list.back()["value"] = entry.value;
  }
  return list;
}

Json replica_sample_json(const Service& service, std::size_t number) {
  const World& world = service.world();
  const std::string role(role_and_term(service, number).name);
  Json json = {{"at", seconds(world.queue.now())}, {"role", role}};
  const auto* const node = dynamic_cast<const Inspectable*>(service.node(number));
  if (node == nullptr) return json;
  const InspectedReplica replica = node->inspect();
  const auto& group = service.view(service.copy_of(number)).nodes;
  json["term"] = replica.term;
  const bool voted = replica.voted_for > 0 && replica.voted_for <= group.size();
  json["voted_for"] = voted ? Json(world.endpoint(group[replica.voted_for - 1]).name()) : Json();
  json["commit"] = replica.commit;
  json["last"] = replica.last;
  json["entries"] = log_tail_json(*node, replica);
  return json;
}

}  // namespace

std::string_view role_of_node(const Service& service, std::size_t number) {
  const Node* const node = service.node(number);
  if (service.state_of(number) == MemberState::absent) return "absent";
  if (node == nullptr || !service.up(number)) return "down";
  if (service.endpoint(number).paused()) return "paused";
  return service.has_gauges() && node->gauges().leads ? "leader" : "up";
}

ReplicaRole role_and_term(const Service& service, std::size_t number) {
  const std::string_view role = role_of_node(service, number);
  const auto* const node = dynamic_cast<const Inspectable*>(service.node(number));
  if (node == nullptr) return {role};
  const InspectedReplica replica = node->inspect();
  if (role != "up") return {role, replica.term};
  return {replica.candidate ? "candidate" : "follower", replica.term};
}

ReplicaSampler::ReplicaSampler(Run& run, Time from, Time to) : run_(run) {
  constexpr int steps = 40;
  for (const auto& service : run.services()) {
    Json& nodes = json_[service->name()] = Json::array();
    for (std::size_t number = 0; number < std::min(service->size(), max_nodes); ++number) {
      nodes.push_back({{"node", service->endpoint(number).name()}, {"samples", Json::array()}});
    }
  }
  for (int step = 0; step <= steps; ++step) {
    run.simulation().queue().at(from + (to - from) / steps * step, on_sample, this);
  }
}

void ReplicaSampler::on_sample(void* sampler, std::uint64_t) {
  auto& self = *static_cast<ReplicaSampler*>(sampler);
  for (const auto& service : self.run_.services()) {
    Json& nodes = self.json_[service->name()];
    for (std::size_t number = 0; number < nodes.size(); ++number) {
      nodes[number]["samples"].push_back(replica_sample_json(*service, number));
    }
  }
}

Json lost_writes_json(const Run& run) {
  constexpr std::size_t max_listed = 10'000;
  const RunHistory& history = run.history();
  Json json = Json::object();
  for (std::size_t service = 0; service < run.services().size(); ++service) {
    const std::vector<LostWrite>& writes = run.recorder().losses(service).writes;
    for (const LostWrite& lost : std::span(writes).first(std::min(writes.size(), max_listed))) {
      if (lost.write == nobody) continue;
      const Operation write = history.operations[lost.write];
      json[run.services()[service]->name()].push_back(
          {{"key", write.key},
           {"value", lost.value},
           {"acknowledged", seconds(write.completed)},
           {"lost", seconds(lost.at)},
           {"how", lost.how == Loss::discarded ? "discarded" : "rolled_back"},
           {"instead", lost.instead == nil ? Json(nullptr) : Json(lost.instead)}});
    }
  }
  return json;
}

}  // namespace faultline

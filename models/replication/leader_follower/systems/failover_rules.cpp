#include "models/replication/leader_follower/systems/failover_rules.hpp"

#include <algorithm>
#include <map>
#include <string>

#include "models/replication/leader_follower/leader_follower.hpp"
#include "models/replication/place_rules.hpp"
#include "sim/scenario/presets/preset_wording.hpp"
#include "sim/scenario/topology_draft.hpp"

namespace faultline::leader_follower {
namespace {

void check_lock_store(ScenarioDraft& draft, const ServiceSettings& service) {
  if (service.upstreams.size() > 1) {
    return draft.refuse(service, "upstream", "the leader lock is in one store (name only that)");
  }
  const ServiceSettings& store = draft.services()[service.upstreams.front()];
  if (draft.has_problem(store)) return;
  const void* const parameters = store.parameters.get();
  const bool has_registers = store.model->keeps_data() &&
                             store.model->data_kind(parameters) == DataKind::registers &&
                             store.model->serves(parameters, OperationKind::put);
  if (has_registers && draft.claims(store).on_partition == Claims::Partition::consistency) return;
  const std::string why =
      has_registers ? "takes writes on both sides of a network partition" : "is no key-value store";
  draft.refuse(service, "upstream",
               '"' + store.name + "\" " + why +
                   ", so it cannot hold the leader lock (name a consensus store, such as the "
                   "preset etcd or zookeeper)");
}

/// Whether the lists leave the group a leader, and each has an effect on it.
bool check_group(ScenarioDraft& draft, ServiceSettings& service, const Parameters& parameters,
                 const ServiceView& group, const Members& members) {
  const std::size_t nodes = service.members_each();
  const auto refuse = [&](const char* name, const std::string& message) {
    draft.refuse(service, name, message);
    return false;
  };
  if (members.count(&Member::may_lead) == 0) {
    return refuse(parameters.promote_in ? "promote_in" : "witnesses",
                  "leaves no node that may lead (add a place that has one, such as \"" +
                      parameters.places.zone_names[group.zones.front()] + "\")");
  }
  const std::string use_a_node = " (name one, such as \"" + service.name + "/0\", or remove it)";
  if (parameters.preferred_leader && members.count(&Member::preferred) == 0) {
    return refuse("preferred_leader", "names no node that may lead" + use_a_node);
  }
  if (parameters.witnesses && members.count(&Member::has_data) == nodes) {
    return refuse("witnesses", "names no node" + use_a_node);
  }
  if (parameters.non_voting && members.count(&Member::votes) == nodes) {
    return refuse("non_voting", "names no node" + use_a_node);
  }
  for (std::size_t number = 0; number < nodes; ++number) {
    if (members[number].has_data || members[number].votes) continue;
    return refuse("non_voting", "names a witness, which is there only to vote (remove it here)");
  }
  if (static_cast<std::int64_t>(members.count(&Member::has_data)) <= *parameters.acks) {
    return refuse("witnesses", "leaves a replica group too few followers for acks (name nodes)");
  }
  return true;
}

/// Whether the loss of one host, zone or region can leave no majority of the voters. A lock store
/// on their hosts would then be down, while the one that is not deployed goes on.
bool needs_a_witness(const ServiceView& group, const Members& members) {
  const std::size_t voters = members.count(&Member::votes);
  for (const auto* places : {&group.regions, &group.zones}) {
    std::map<std::uint32_t, std::size_t> counts;
    std::size_t most = 0;
    for (std::size_t number = 0; number < places->size(); ++number) {
      most = std::max(most, counts[(*places)[number]] += members[number].votes ? 1 : 0);
    }
    if (counts.size() > 1) return 2 * most >= voters;
  }
  return group.nodes.size() > 1 && voters <= 2;
}

}  // namespace

void FailoverRules::before_settle(const ScenarioDraft& draft, ServiceSettings& service) const {
  if (service.model->name() != LeaderFollower::name) return;
  auto& parameters = *static_cast<Parameters*>(service.parameters.get());
  parameters.of_preset = !service.preset.empty();
  parameters.places = replication::place_names(draft, service);
  parameters.zone_latency =
      dynamic_cast<const TopologyDraft&>(draft).topology().between_zones.latency;
  if (service.preset != "mongodb" || !parameters.witnesses || service.hosts.empty() ||
      parameters.replication || parameters.acks) {
    return;
  }
  const Members members(parameters, replication::view_of_copy(draft, service, 0));
  const std::size_t voters = members.count(&Member::votes);
  const std::size_t arbiters = service.members_each() - members.count(&Member::has_data);
  if (voters <= arbiters + majority(voters)) {
    parameters.replication = Replication::asynchronous;
    service.notes.emplace_back(
        R"(w: 1 is MongoDB's default where a majority needs every data node ("acks": "majority" )"
        "overrides it)");
  }
}

std::optional<std::string> FailoverRules::refuse_leader(const ServiceSettings& service,
                                                        const ServiceView& group,
                                                        std::uint32_t number) const {
  if (service.model->name() != LeaderFollower::name) return std::nullopt;
  const auto& parameters = *static_cast<const Parameters*>(service.parameters.get());
  const bool elects = parameters.failover == Failover::election;
  if (elects && parameters.elect_on_disconnect)
    return "ZooKeeper has no command that hands over to a chosen server (to force an election, "
           "crash the leader)";
  if (parameters.places.lists(parameters.witnesses, group, number))
    return "a witness has no data, and cannot lead (name a replica)";
  if (elects && parameters.places.lists(parameters.non_voting, group, number))
    return "a node that does not vote cannot be elected (name one that votes)";
  return std::nullopt;
}

void FailoverRules::after_settle(ScenarioDraft& draft, ServiceSettings& service) const {
  if (service.model->name() != LeaderFollower::name || service.hosts.empty()) return;
  const auto& parameters = *static_cast<const Parameters*>(service.parameters.get());
  if (!service.upstreams.empty()) check_lock_store(draft, service);
  for (const auto& [name, list] : node_lists(parameters)) {
    if (!replication::check_places(draft, service, name, *list)) return;
  }
  if (draft.has_problem(service)) return;
  bool has_no_successor = false;
  bool assumes_witness = false;
  for (std::size_t copy = 0; copy < service.copies; ++copy) {
    const ServiceView group = replication::view_of_copy(draft, service, copy);
    const Members members(parameters, group);
    if (!check_group(draft, service, parameters, group, members)) return;
    has_no_successor |= members.count(&Member::may_lead) == 1 && service.members_each() > 1;
    assumes_witness |= needs_a_witness(group, members);
  }
  if (parameters.promote_in && has_no_successor) {
    service.notes.emplace_back("promote_in has only one node, so there is no automatic failover");
  }
  if (parameters.failover == Failover::external && service.upstreams.empty() && assumes_witness &&
      !has_no_successor && !hides_setting(service, "witnesses")) {
    service.failover_assumptions.push_back(
        "a witness for the lock store of " + service.name +
        " in a third place, which the scenario lacks (witnesses, upstream)");
  }
}

}  // namespace faultline::leader_follower

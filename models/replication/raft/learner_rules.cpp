#include "models/replication/raft/learner_rules.hpp"

#include <algorithm>

#include "models/replication/place_rules.hpp"
#include "models/replication/raft/raft.hpp"

namespace faultline::raft {

void LearnerRules::before_settle(const ScenarioDraft& draft, ServiceSettings& service) const {
  if (service.model->name() != Raft::name) return;
  static_cast<Parameters*>(service.parameters.get())->places =
      replication::place_names(draft, service);
}

void LearnerRules::after_settle(ScenarioDraft& draft, ServiceSettings& service) const {
  if (service.model->name() != Raft::name || service.hosts.empty()) return;
  const auto& parameters = *static_cast<const Parameters*>(service.parameters.get());
  if (!parameters.non_voting || draft.has_problem(service) ||
      !replication::check_places(draft, service, "non_voting", parameters.non_voting)) {
    return;
  }
  Members learners;  // It has those of any replica group.
  for (std::size_t copy = 0; copy < service.copies; ++copy) {
    const ServiceView group = replication::view_of_copy(draft, service, copy);
    if (parameters.initial_voters(group).empty()) {
      return draft.refuse(service, "non_voting",
                          "leaves no node that votes (name fewer, or add nodes)");
    }
    learners = learners | parameters.learners(group);
  }
  if (learners.empty()) {
    return draft.refuse(
        service, "non_voting",
        "names no node (name one, such as \"" + service.name + "/0\", or remove it)");
  }
  // The default, 0, stands for the first voter.
  if (parameters.first_candidate > 0 &&
      learners.has(static_cast<std::uint32_t>(parameters.first_candidate))) {
    draft.refuse(service, "first_candidate", "is a learner (name a node that votes)");
  }
  for (const Reconfiguration& each : parameters.reconfigurations) {
    learners = learners.without(each.members);
  }
  if (std::ranges::any_of(parameters.transfers,
                          [&](const Transfer& each) { return learners.has(each.to); })) {
    draft.refuse(service, "transfer", "names a learner (promote it first, with reconfigure)");
  }
}

std::optional<std::string> LearnerRules::refuse_leader(const ServiceSettings& service,
                                                       const ServiceView& group,
                                                       std::uint32_t number) const {
  if (service.model->name() != Raft::name) return std::nullopt;
  const auto& parameters = *static_cast<const Parameters*>(service.parameters.get());
  if (!parameters.learners(group).has(number)) return std::nullopt;
  return "a learner cannot lead (name a node that votes)";
}

/// Nodes that restarted with another list would count other voters than the rest.
std::optional<std::string> LearnerRules::refuse_change(const ServiceSettings& service,
                                                       std::string_view key) const {
  if (service.model->name() != Raft::name || key != "non_voting") return std::nullopt;
  return R"(Raft changes its members through the log (write "reconfigure": "30s: 0 1 2 3" in the )"
         "service)";
}

}  // namespace faultline::raft

#include "models/replication/leader_follower/members.hpp"

#include <algorithm>
#include <utility>

#include "models/replication/leader_follower/parameters.hpp"
#include "sim/components/replication/majority.hpp"

namespace faultline::leader_follower {

std::array<std::pair<const char*, const std::optional<std::string>*>, 4> node_lists(
    const Parameters& parameters) {
  return {{{"promote_in", &parameters.promote_in},
           {"preferred_leader", &parameters.preferred_leader},
           {"witnesses", &parameters.witnesses},
           {"non_voting", &parameters.non_voting}}};
}

Members::Members(const Parameters& parameters, const ServiceView& service)
    : members_(service.nodes.size()) {
  const bool elects = parameters.failover == Failover::election;
  std::size_t voting_replicas = 0;
  for (std::size_t number = 0; number < members_.size(); ++number) {
    const auto is_in = [&](const auto& list) {
      return parameters.places.lists(list, service, number);
    };
    Member& member = members_[number];
    member.has_data = !is_in(parameters.witnesses);
    member.votes = !is_in(parameters.non_voting);
    member.may_lead = member.has_data && (member.votes || !elects) &&
                      (!parameters.promote_in || is_in(parameters.promote_in));
    member.preferred = member.may_lead && is_in(parameters.preferred_leader);
    if (member.has_data && member.votes) ++voting_replicas;
  }
  const std::size_t copies = elects ? std::min(majority(count(&Member::votes)), voting_replicas)
                                    : majority(count(&Member::has_data));
  majority_acks_ = std::max<std::size_t>(copies, 1) - 1;

  const auto rank = [this](std::size_t number) {
    return std::pair(members_[number].preferred, members_[number].may_lead);
  };
  first_leader_ = static_cast<std::size_t>(parameters.first_leader);
  for (std::size_t number = 0; number < members_.size() && first_leader_ < members_.size();
       ++number) {
    if (rank(number) > rank(first_leader_)) first_leader_ = number;
  }
}

std::size_t Members::count(bool Member::*property) const {
  return static_cast<std::size_t>(std::ranges::count(members_, true, property));
}

Group::Group(const Context& context, const Parameters& parameters)
    : context_(context), members_(parameters, context.service()), peers_(context.peers()) {
  for (std::size_t number = 0; number < context.nodes().size(); ++number) {
    if (members_[number].votes) voters_.push_back(context.nodes()[number]);
  }
}

Duration farthest_node(const Context& context) {
  Duration farthest{0};
  for (const EndpointId node : context.nodes())
    farthest = std::max(farthest, context.distance(node));
  return farthest;
}

}  // namespace faultline::leader_follower

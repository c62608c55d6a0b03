// What settle() cannot check: the lock store of a service, and the lists of nodes (members.hpp).
#pragma once

#include "sim/scenario/rules.hpp"

namespace faultline::leader_follower {

class FailoverRules final : public ScenarioRules {
 public:
  void before_settle(const ScenarioDraft& draft, ServiceSettings& service) const override;
  void after_settle(ScenarioDraft& draft, ServiceSettings& service) const override;
  std::optional<std::string> refuse_leader(const ServiceSettings& service, const ServiceView& group,
                                           std::uint32_t number) const override;
};

}  // namespace faultline::leader_follower

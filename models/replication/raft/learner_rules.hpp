// What settle() cannot check: the places that non_voting names, and that it stays as it is.
#pragma once

#include "sim/scenario/rules.hpp"

namespace faultline::raft {

class LearnerRules final : public ScenarioRules {
 public:
  void before_settle(const ScenarioDraft& draft, ServiceSettings& service) const override;
  void after_settle(ScenarioDraft& draft, ServiceSettings& service) const override;
  std::optional<std::string> refuse_change(const ServiceSettings& service,
                                           std::string_view key) const override;
  std::optional<std::string> refuse_leader(const ServiceSettings& service, const ServiceView& group,
                                           std::uint32_t number) const override;
};

}  // namespace faultline::raft

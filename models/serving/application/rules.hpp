// Resolves the steps of applications against the other services, and refuses those that cannot run.
#pragma once

#include "sim/scenario/rules.hpp"

namespace faultline::application {

class FlowRules final : public ScenarioRules {
 public:
  void before_settle(const ScenarioDraft& draft, ServiceSettings& service) const override;
  void after_settle(ScenarioDraft& draft, ServiceSettings& service) const override;
  void declare_scaling(const ScalingContext& context, const ServiceSettings& service,
                       Scaling& out) const override;
};

}  // namespace faultline::application

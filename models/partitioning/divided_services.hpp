// Rules for services that divide keys among their own nodes, or among another service's shards.
#pragma once

#include "sim/scenario/rules.hpp"

namespace faultline {

class ShardingRules final : public ScenarioRules {
 public:
  void before_settle(const ScenarioDraft& draft, ServiceSettings& service) const override;
  void after_settle(ScenarioDraft& draft, ServiceSettings& service) const override;
  void check_services(ScenarioDraft& draft) const override;
  std::optional<std::string> refuse_requests(const ServiceSettings& shard,
                                             OperationKind kind) const override;
};

}  // namespace faultline

// Which settings of transactions fit together, what they guarantee, and the reasons that findings
// give for anomalies and aborts.
#pragma once

#include "sim/scenario/rules.hpp"

namespace faultline::replication {

class TransactionRules final : public ScenarioRules {
 public:
  void before_settle(const ScenarioDraft& draft, ServiceSettings& service) const override;
  void after_settle(ScenarioDraft& draft, ServiceSettings& service) const override;
  void expect_transactions(ServiceSettings& service) const override;
};

}  // namespace faultline::replication

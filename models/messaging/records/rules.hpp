// Rules for scenarios with brokers: topics exist, and no record goes round for ever. Services name
// what they consume by the parameter "topic", and what they publish by "output_topic" and
// "output_fraction".
#pragma once

#include "sim/scenario/rules.hpp"

namespace faultline::messaging {

class TopicRules final : public ScenarioRules {
 public:
  void after_settle(ScenarioDraft& draft, ServiceSettings& service) const override;
  void check_services(ScenarioDraft& draft) const override;
};

}  // namespace faultline::messaging

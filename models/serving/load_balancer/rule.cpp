#include <stdexcept>

#include "models/serving/load_balancer/hashes.hpp"
#include "models/serving/load_balancer/loads.hpp"
#include "models/serving/load_balancer/turns.hpp"

namespace faultline::load_balancer {

bool heeds_weights(RuleKind kind) {
  switch (kind) {
    case RuleKind::weighted_round_robin:
    case RuleKind::smooth_weighted_round_robin:
    case RuleKind::random:
    case RuleKind::random_choices:
    case RuleKind::independent_choices:
    case RuleKind::least_requests:
      return true;
    default:
      return false;
  }
}

bool keeps_clients(RuleKind kind) {
  return kind == RuleKind::hash || kind == RuleKind::bounded_ring || kind == RuleKind::maglev;
}

std::unique_ptr<Rule> make_rule(const RuleSettings& settings, std::uint32_t servers) {
  switch (settings.kind) {
    case RuleKind::round_robin:
      return std::make_unique<RoundRobin>();
    case RuleKind::weighted_round_robin:
      return std::make_unique<WeightedRoundRobin>(servers);
    case RuleKind::smooth_weighted_round_robin:
      return std::make_unique<SmoothWeightedRoundRobin>(servers);
    case RuleKind::random:
      return std::make_unique<Random>(settings.heaviest);
    case RuleKind::random_choices:
      return std::make_unique<RandomChoices>(settings.choices);
    case RuleKind::independent_choices:
      return std::make_unique<RandomChoices>(settings.choices, true);
    case RuleKind::least_requests:
      return std::make_unique<LeastRequests>();
    case RuleKind::least_response_time:
      return std::make_unique<LeastResponseTime>(servers, settings.choices, settings.memory);
    case RuleKind::hash:
      return std::make_unique<Hash>();
    case RuleKind::bounded_ring:
      return std::make_unique<BoundedHashRing>(servers, settings.bound);
    case RuleKind::maglev:
      return std::make_unique<MaglevTable>();
  }
  throw std::logic_error("a rule of no kind");
}

}  // namespace faultline::load_balancer

#include "models/serving/api_gateway/api_gateway.hpp"
#include "models/serving/autoscaler/autoscaler.hpp"
#include "models/serving/load_balancer/load_balancer.hpp"
#include "models/serving/microservice/microservice.hpp"
#include "models/serving/rate_limiter/rate_limiter.hpp"
#include "sim/model/registry.hpp"

namespace faultline {

void register_serving(Registry& registry) {
  registry.add_model<api_gateway::ApiGateway>();
  registry.add_model<autoscaler::Autoscaler>();
  registry.add_model<load_balancer::LoadBalancer>();
  registry.add_model<microservice::Microservice>();
  registry.add_model<rate_limiter::RateLimiter>();
}

}  // namespace faultline

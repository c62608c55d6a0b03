#include "models/serving/load_balancer/load_balancer.hpp"

#include <algorithm>

#include "sim/components/rpc/weights.hpp"

namespace faultline::load_balancer {

using namespace std::chrono_literals;

LoadBalancer::LoadBalancer(Context& context, const Parameters& parameters)
    : ModelNode(context), parameters_(parameters) {
  const std::vector<Upstream>& upstreams = context.service().upstreams;
  std::size_t servers = 0;
  for (const Upstream& upstream : upstreams) servers += upstream.nodes.size();
  const std::vector<double> weights = read_weights(parameters.weights, servers);
  std::span<const double> left = weights;
  for (const Upstream& upstream : upstreams) {
    backends_.push_back(std::make_unique<Backend>(context, upstream, parameters,
                                                  left.first(upstream.nodes.size())));
    left = left.subspan(upstream.nodes.size());
  }
}

void LoadBalancer::start() {
  for (const auto& backend : backends_) backend->start();
}

Task<Response> LoadBalancer::serve(Request request) {
  Backend& backend = *backends_[parameters_.ways.choose(request)];
  return backend.serve(std::move(request));
}

void LoadBalancer::hung_up(std::uint32_t connection) {
  for (const auto& backend : backends_) backend->hung_up(connection);
}

bool LoadBalancer::ready() const {
  return std::all_of(backends_.begin(), backends_.end(),
                     [](const auto& backend) { return backend->any_fit(); });
}

}  // namespace faultline::load_balancer

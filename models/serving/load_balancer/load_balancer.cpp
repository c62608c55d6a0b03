#include "models/serving/load_balancer/load_balancer.hpp"

#include <algorithm>

#include "models/serving/server_metrics.hpp"
#include "sim/components/rpc/weights.hpp"

namespace faultline::load_balancer {

using namespace std::chrono_literals;

/// A pool: its holders wait for the servers, which may be the real limit.
constexpr ResourceKind connection_slots{"open_connections", "connection limit", resources::pool,
                                        "worker_connections"};
constexpr ResourceKind client_slots{"client_connections", "connection limit", resources::pool,
                                    "max_connections"};
constexpr ResourceKind body_size{"body_size", "request size limit", resources::quota,
                                 "max_value_size"};

LoadBalancer::LoadBalancer(Context& context, const Parameters& parameters)
    : ModelNode(context), parameters_(parameters) {
  if (parameters.worker_connections) connections_.emplace(context.endpoint(), connection_slots);
  if (parameters.max_connections) {
    accepted_.emplace(context.endpoint(), client_slots,
                      static_cast<double>(*parameters.max_connections));
  }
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
  emit(serving::request_received, request.key);
  Backend& backend = *backends_[parameters_.ways.choose(request)];
  if (parameters_.max_value_size && request.size > *parameters_.max_value_size) {
    return refuse_too_large();
  }
  if (accepted_) return serve_once_accepted(backend, std::move(request));
  if (connections_) return serve_within_limit(backend, std::move(request));
  return backend.serve(std::move(request));
}

Task<Response> LoadBalancer::refuse_too_large() {
  Resource(context_.endpoint(), body_size).refuse();
  co_return refused(Error::overloaded);
}

Task<Response> LoadBalancer::serve_within_limit(Backend& backend, Request request) {
  constexpr std::int64_t per_request = 2;
  const std::int64_t limit =
      *parameters_.worker_connections * context_.endpoint().machine().cores();
  connections_->set_capacity(static_cast<double>(limit));
  if (open_connections_ + per_request > limit) {
    connections_->refuse();
    emit(EventKind::request_shed, request.key);
    co_return refused(Error::overloaded);
  }
  connections_->set_in_use(static_cast<double>(open_connections_ += per_request));
  Response response = co_await backend.serve(std::move(request));
  connections_->set_in_use(static_cast<double>(open_connections_ -= per_request));
  co_return response;
}

Task<Response> LoadBalancer::serve_once_accepted(Backend& backend, Request request) {
  const std::int64_t limit = *parameters_.max_connections;
  if (clients_ == 2 * limit) {
    accepted_->refuse();
    emit(EventKind::request_shed, request.key);
    co_return refused(Error::overloaded);
  }
  accepted_->set_in_use(static_cast<double>(std::min(++clients_, limit)));
  if (clients_ > limit) co_await listen_queue_.wait(context_.endpoint(), *accepted_);
  Task<Response> served = connections_ ? serve_within_limit(backend, std::move(request))
                                       : backend.serve(std::move(request));
  Response response = co_await std::move(served);
  accepted_->set_in_use(static_cast<double>(std::min(--clients_, limit)));
  listen_queue_.grant();
  co_return response;
}

void LoadBalancer::hung_up(std::uint32_t connection) {
  for (const auto& backend : backends_) backend->hung_up(connection);
}

void LoadBalancer::reconfigure() {
  for (const auto& backend : backends_) backend->reconfigure();
}

Obstacle LoadBalancer::obstacle(const Inquiry& inquiry) const {
  return backends_[parameters_.ways.choose(inquiry.request)]->obstacle(inquiry);
}

bool LoadBalancer::ready() const {
  return std::all_of(backends_.begin(), backends_.end(),
                     [](const auto& backend) { return backend->any_fit(); });
}

}  // namespace faultline::load_balancer

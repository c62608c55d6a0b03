#include "sim/model/injection.hpp"

#include <algorithm>

#include "sim/model/node.hpp"

namespace faultline {
namespace {

constexpr ResourceKind injected_latency{"injected_latency", "injected delay", resources::timer};
constexpr ResourceKind release_latency{"release_latency", "delay of the new version",
                                       resources::timer};

bool applies(const Injection& injection, EndpointId from, const Request& request) {
  return injection.kind.value_or(request.kind) == request.kind &&
         (injection.callers.empty() || std::ranges::binary_search(injection.callers, from));
}

/// Whether a node of the same service has passed the request on, and has applied `injection`.
bool was_applied(const Injection* injection, EndpointId from, Context& context) {
  return std::ranges::binary_search(context.nodes(), from) &&
         std::ranges::contains(context.endpoint().world().endpoint(from).injections(), injection);
}

}  // namespace

Task<Response> Node::serve_injected(EndpointId from, Request request) {
  Endpoint& endpoint = context_.endpoint();
  RandomStream& random = context_.random();
  const ResourceKind* kind = &injected_latency;
  Duration latency{0};
  bool fails = false;
  for (const Injection* injection : endpoint.injections()) {
    if (!applies(*injection, from, request) || was_applied(injection, from, context_)) continue;
    if (random.uniform() >= injection->share) continue;
    const Duration added = injection->latency.sample_duration(random);
    if (added > latency && injection->of_release) kind = &release_latency;
    latency += added;
    fails = fails || random.uniform() < injection->error_rate;
  }
  if (latency > Duration::zero()) co_await Sleep(endpoint, latency, *kind);
  if (fails) co_return refused(Error::unavailable);
  co_return co_await dispatch(std::move(request));
}

}  // namespace faultline

#include "models/serving/application/upstream_client.hpp"

#include "models/serving/application/effects.hpp"
#include "sim/components/transactions/route.hpp"

namespace faultline::application {
namespace {

std::vector<EndpointId> nodes_named(World& world, const std::vector<std::string>& names) {
  auto& known = RunState::of(world).node_ids;
  if (known.empty()) {
    for (const Endpoint* node : world.endpoints) known.emplace(node->name(), node->id());
  }
  std::vector<EndpointId> nodes;
  nodes.reserve(names.size());
  for (const std::string& name : names) nodes.push_back(known.at(name));
  return nodes;
}

}  // namespace

UpstreamClient::UpstreamClient(Context& context, const Route& route, const ClientSettings& settings)
    : context_(context), turn_(context.number()), call_(settings.call) {
  World& world = context.endpoint().world();
  const Upstream& upstream = context.service().upstreams[route.upstream];
  if (world.store_log != nullptr) store_ = world.store_log->find(upstream.keeper);
  ring_ = dynamic_cast<TokenAware*>(upstream.monitor);
  if (!route.shards.empty()) {
    Upstream& called = with_shards_.emplace(upstream);
    shard_map_ = called.model->key_map(called.parameters);
    const auto distance = [&](EndpointId node) { return context.distance(node); };
    std::vector<EndpointId> all;
    orders_.reserve(route.shards.size() + 1);
    for (const std::vector<std::string>& names : route.shards) {
      const std::vector<EndpointId> nodes = nodes_named(world, names);
      orders_.push_back(NodeOrder::of(route.shard_contact, nodes, distance));
      all.insert(all.end(), nodes.begin(), nodes.end());
    }
    orders_.push_back(NodeOrder::of(called.contact, called.nodes, distance));
    // Its limits are reported as if they applied to the first node.
    called.nodes.insert(called.nodes.begin(), all.begin(), all.end());
    called.keeper = called.name;  // it talks to replicas
    called.front_door = route.shard_front_door;
  }
  const Upstream& called = with_shards_ ? *with_shards_ : upstream;
  peer_ = called.nodes.front();
  caller_.emplace(context, called, call_);
  if (settings.pool) pool_.emplace(context.endpoint(), *settings.pool, peer_);
}

void UpstreamClient::reconfigure(const ClientSettings& settings) {
  // A removed pool still has holders, which will return their connections to it.
  constexpr std::int64_t unlimited = 1'000'000'000;
  call_ = settings.call;
  if (pool_) {
    pool_->resize(settings.pool ? settings.pool->size : unlimited);
  } else if (settings.pool) {
    pool_.emplace(context_.endpoint(), *settings.pool, peer_);
  }
}

Task<Response> UpstreamClient::call(const Request& request, const CallOptions& options) {
  const NodeOrder* order = nullptr;
  if (shard_map_) {  // a request for several shards goes to a router
    order = &orders_[shard_map_->copy_for(request).value_or(orders_.size() - 1)];
  } else if (ring_ != nullptr) {
    order = ring_->coordinators(context_.endpoint().host(), request.key);
  }
  return order != nullptr ? call_among(*order, request, options) : caller_->call(request, options);
}

Task<Response> UpstreamClient::call_among(const NodeOrder& order, Request request,
                                          CallOptions options) {
  NodeSelection nodes(route_for(request, order, turn_++, context_.random().next()), request.reads(),
                      caller_->health(), true);
  co_return co_await caller_->call(request, nodes, options);
}

}  // namespace faultline::application

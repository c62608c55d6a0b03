#include "sim/components/rpc/registered_nodes.hpp"

#include <algorithm>
#include <vector>

namespace faultline {

[[gnu::noinline]] void RegisteredNodes::update(NodeOrder& order) {
  seen_ = deployment_->revision();
  if (!all_) all_ = order;
  std::vector<EndpointId> registered;
  for (const NodeOrder::Place& place : all_->places()) {
    if (deployment_->is_registered(place.node)) registered.push_back(place.node);
  }
  std::ranges::sort(registered);
  order = all_->only([&](EndpointId node) {
    return registered.empty() || std::ranges::binary_search(registered, node);
  });
}

}  // namespace faultline

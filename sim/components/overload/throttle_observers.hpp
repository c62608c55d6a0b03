// Observers of the requests that a node throttles before it does any work. A vendor that bills by
// capacity units does not bill those requests.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string_view>

#include "sim/model/endpoint.hpp"

namespace faultline {

struct ThrottleObservers {
  std::map<EndpointId, std::function<void(const Request&)>> by_node;

  static ThrottleObservers& of(World& world) {
    return world.shared_state<ThrottleObservers>("throttle observers");
  }
};

inline void report_throttled(Endpoint& node, const Request& request) {
  const auto& observers = ThrottleObservers::of(node.world()).by_node;
  if (const auto found = observers.find(node.id()); found != observers.end())
    found->second(request);
}

}  // namespace faultline

// What runs in the process of a node besides its model, and the node knows nothing of: a library
// that tells others of it, say.
//
//   accompany(world, upstream.nodes, [](Endpoint& process) { return keep_telling(process); });
//
// Each node has one from then on. It begins and ends with the node, whatever starts or stops that,
// and stands still while it does.
#pragma once

#include <functional>
#include <span>
#include <utility>
#include <vector>

#include "sim/core/task.hpp"
#include "sim/model/endpoint.hpp"

namespace faultline {

using Companion = std::function<Task<>(Endpoint& process)>;

/// The endpoint of a service's node.
class Process final : public Endpoint {
 public:
  using Endpoint::Endpoint;

  void accompany(const Companion& companion) {
    companions_.push_back(companion);
    if (node() != nullptr) tasks().spawn(companion(*this));
  }
  /// For the service, once the node has started.
  void start_companions() {
    for (const Companion& companion : companions_) tasks().spawn(companion(*this));
  }

 private:
  std::vector<Companion> companions_;
};

/// Precondition: `nodes` are those of services, not clients.
inline void accompany(const World& world, std::span<const EndpointId> nodes,
                      const Companion& companion) {
  for (const EndpointId node : nodes) {
    static_cast<Process&>(world.endpoint(node)).accompany(companion);
  }
}

}  // namespace faultline

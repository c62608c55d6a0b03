// Backpressure: a node that is asked for more than it can do does not refuse it, but has it wait
// where it comes from.
//
// Between two nodes, requests without an answer fill a *window*, as large as the node behind says
// when the other one connects (HTTP/2 has SETTINGS_MAX_CONCURRENT_STREAMS for it: RFC 9113, section
// 6.5.2). If it is full, the next request waits in front, and each answer lets one go. So the queue
// behind is never longer than the windows of all in front together, and nobody there is refused.
// What comes too fast queues in front instead, and if there are windows before that one as well, in
// front of that; somewhere must be a queue with an end, and there it is refused before anybody has
// worked for it.
//
// A window moves a queue, and does not shorten it: a server that is busy for a share rho of the
// time, with Poisson arrivals and exponential work, has n or more requests for rho^n of the time
// (M/M/1), so that is the share of requests that find a window of n full.
//
// Whoever stops waiting for an answer has the place back, though the node may still be at work.
#pragma once

#include <map>

#include "sim/components/rpc/connection_pool.hpp"

namespace faultline {

/// Those of all nodes of a service behind. The pools of a driver work in the same way.
class Windows {
 public:
  /// With a size of 0, everybody takes any number. With `shared`, all have the window of that node.
  Windows(Endpoint& owner, const PoolSettings& each, EndpointId shared = no_endpoint)
      : owner_(&owner), each_(each), shared_(shared) {}

  bool limited() const { return each_.size > 0; }
  bool enter(EndpointId node) { return !limited() || of(node).try_acquire(); }
  void leave(EndpointId node) {
    if (limited()) of(node).release(0);
  }
  ConnectionPool& of(EndpointId node) {
    if (shared_ != no_endpoint) node = shared_;
    return windows_.try_emplace(node, *owner_, each_, node).first->second;
  }

 private:
  Endpoint* owner_;
  PoolSettings each_;
  EndpointId shared_;
  std::map<EndpointId, ConnectionPool> windows_;  ///< of those asked so far
};

}  // namespace faultline

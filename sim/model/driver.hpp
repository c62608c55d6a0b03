// A driver is the client library of a service whose clients do more than send a request to a node:
// they batch, keep metadata, or number their retries. Workloads and services that call such a
// service use it in place of their own node selection, retries and hedging.
//
//   static std::unique_ptr<Driver> driver(const Parameters&, Endpoint& client, const Upstream&);
//
// There is one for each calling node, and one for each site of a workload. It may be made before
// its endpoint has started, and is destroyed after the endpoint's tasks. The Upstream may be gone
// before it.
#pragma once

#include "sim/core/task.hpp"
#include "sim/model/request.hpp"

namespace faultline {

struct Inquiry;

class Driver {
 public:
  Driver() = default;
  Driver(const Driver&) = delete;
  Driver& operator=(const Driver&) = delete;
  virtual ~Driver() = default;

  /// The caller stops waiting after `timeout`; the driver may go on.
  virtual Task<Response> call(Request request, Duration timeout) = 0;
  /// For the diagnosis: a node that is out of reach, and whose answer the driver still waits for.
  virtual EndpointId stalled_node(const Inquiry& /*inquiry*/) const { return no_endpoint; }
};

}  // namespace faultline

// Latency and errors that are added to the requests of a node: by a fault, as a service mesh
// injects them, or by a bad release.
#pragma once

#include <optional>
#include <vector>

#include "sim/check/history/operation.hpp"
#include "sim/core/distribution.hpp"
#include "sim/model/observer.hpp"

namespace faultline {

struct Injection {
  Distribution latency = Distribution::constant(0);
  double error_rate = 0;
  double share = 1;                     ///< It applies to this share of the requests.
  std::optional<OperationKind> kind{};  ///< none: requests of all kinds
  std::vector<EndpointId> callers{};    ///< They are sorted. An empty list means all callers.
  bool of_release = false;              ///< A release causes it, and not a fault.

  bool has_effect() const { return error_rate > 0 || latency.mean() > 0; }
};

}  // namespace faultline

// What a family says of a valid scenario once its workloads are known. The reader asks those
// ScenarioRules that also implement this interface.
#pragma once

#include <span>
#include <string>

#include "sim/scenario/service_settings.hpp"

namespace faultline {

/// The steps of one request that take no simulated time.
struct InstantSteps {
  double mean = 0;
  std::string place;  ///< This is the place of its endpoint.
};

/// The note on an endpoint that gets no requests. `place` is its JSON pointer.
inline std::string unused_endpoint_note(const std::string& place) {
  return place + R"( never runs: it is in no workload's "mix", and nothing calls it)";
}

class LoadRules {
 public:
  virtual ~LoadRules() = default;
  /// Returns the steps of a request of this kind that `service` answers.
  virtual InstantSteps instant_steps(const ServiceSettings& service, OperationKind kind) const = 0;
  /// Adds notes on what stays idle if workloads send only these kinds of requests.
  virtual void note_unused(std::span<ServiceSettings> services,
                           std::span<const OperationKind> sent) const = 0;
};

}  // namespace faultline

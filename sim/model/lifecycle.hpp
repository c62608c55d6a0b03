// How the nodes of a service begin and end, and what they may run after a deploy.
#pragma once

#include <memory>
#include <optional>

#include "sim/core/time.hpp"
#include "sim/model/injection.hpp"

namespace faultline {

/// See tables::lifecycle() for meanings. A deploy or an autoscaler fills in absent values.
struct Lifecycle {
  std::optional<Duration> start_up{};
  std::optional<Duration> drain{};
  Duration cold_for{0};
  double cold_factor = 3;
};

/// A version of a service.
struct Release {
  std::shared_ptr<void> parameters;  ///< settled
  Injection defect{};
};

}  // namespace faultline

// How OpenTelemetry's semantic conventions name the services of a scenario.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "sim/scenario/service_settings.hpp"

namespace faultline {

/// A service as its clients see it.
struct TracedPeer {
  std::string name;    ///< Shards have the name of their router.
  std::string system;  ///< "postgresql", "kafka"; without a preset, the name of the model
  bool is_database = false;
  bool is_cache = false;  ///< a database whose commands show their keys
};

/// In the order of `services`.
std::vector<TracedPeer> traced_peers(std::span<const ServiceSettings> services);

}  // namespace faultline

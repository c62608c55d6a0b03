// For ScenarioRules that know whether a service is a cache, where its model does not say so: a
// store may be used as one, and a proxy may keep nothing.
#pragma once

#include <optional>
#include <span>

#include "sim/scenario/service_settings.hpp"

namespace faultline {

class CacheRules {
 public:
  virtual ~CacheRules() = default;

  /// Whether the settled `service` caches other services' data. Nothing if these rules cannot tell.
  virtual std::optional<bool> holds_copies(std::span<const ServiceSettings> services,
                                           const ServiceSettings& service) const = 0;
};

}  // namespace faultline

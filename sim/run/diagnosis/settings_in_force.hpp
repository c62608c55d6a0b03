// Which settings of a service explain a harm, in a run that changes them.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/service_settings.hpp"

namespace faultline {

/// Returns the settings at the start, and those of each change up to `at`.
inline std::vector<const ServiceSettings*> settings_until(const ServiceSettings& service,
                                                          Time at = never) {
  std::vector<const ServiceSettings*> all{&service};
  for (const ServiceSettings::Later& each : service.later) {
    if (each.at <= at) all.push_back(each.settings.get());
  }
  return all;
}

/// Returns the last of them that gives this reason. Nodes keep their old settings until a rolling
/// restart reaches them, so a harm may outlast the change that ends it.
inline const ServiceSettings& settings_behind(const ServiceSettings& service,
                                              std::string ServiceSettings::*reason, Time at) {
  const ServiceSettings* found = &service;
  for (const ServiceSettings* each : settings_until(service, at)) {
    if (!(each->*reason).empty()) found = each;
  }
  return *found;
}

}  // namespace faultline

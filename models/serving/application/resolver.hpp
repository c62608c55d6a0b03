// Resolves the steps of an application against the other services, and refuses those that cannot
// run.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "models/serving/application/application.hpp"
#include "sim/scenario/rules.hpp"

namespace faultline::application {

/// Precondition: it is an application, and settled, as are its upstreams.
void resolve_steps(ScenarioDraft& draft, ServiceSettings& service);

using Services = std::span<const ServiceSettings>;

inline bool is_application(const ServiceSettings& service) {
  return service.model != nullptr && service.model->name() == Application::name;
}

inline const Parameters& parameters_of(const ServiceSettings& service) {
  return *static_cast<const Parameters*>(service.parameters.get());
}

inline std::vector<std::string> endpoint_names(const ServiceSettings& application) {
  std::vector<std::string> names;
  for (const auto& endpoint : parameters_of(application).endpoints) names.push_back(endpoint.name);
  return names;
}

/// Visits the steps of all applications, in the order of the file.
template <class Visitor>
void for_all_steps(Services services, const Visitor& visit) {
  for (const ServiceSettings& service : services) {
    if (!is_application(service)) continue;
    for (const auto& endpoint : parameters_of(service).endpoints)
      for_each_step(endpoint.items, visit);
  }
}

inline bool serves(const ServiceSettings& service, OperationKind kind) {
  return service.model->serves(service.parameters.get(), kind);
}

}  // namespace faultline::application

// Finds a model's parameter by what the simulator does with it.
#pragma once

#include <string>
#include <string_view>

#include "sim/core/parameters.hpp"

namespace faultline {

/// The first one with `role`; null if there is none.
inline const ParameterInfo* find_role(const ParameterList& list, ParameterInfo::Role role) {
  for (const ParameterInfo& info : list.info()) {
    if (info.has(role)) return &info;
  }
  return nullptr;
}

/// The value of the service's parameter with `role`; std::monostate if it has none, or it is unset.
template <class Settings>
ParameterValue value_in_role(const Settings& service, ParameterInfo::Role role) {
  const ParameterList& list = service.model->parameters();
  const ParameterInfo* const info = find_role(list, role);
  return info == nullptr ? ParameterValue() : list.read(service.parameters.get(), info->name);
}

/// Whether the service has a parameter with `role`, and its value is `choice`.
template <class Settings>
bool is_set_to(const Settings& service, ParameterInfo::Role role, const char* choice) {
  return value_in_role(service, role) == ParameterValue(std::string(choice));
}

template <class Settings>
bool has_durability(const Settings& service, const char* level) {
  return is_set_to(service, ParameterInfo::Role::durability, level);
}

}  // namespace faultline

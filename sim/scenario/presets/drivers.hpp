// The drivers of presets/drivers/drivers.json, and which services they can call.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/components/rpc/client_policy.hpp"
#include "sim/scenario/json/json.hpp"
#include "sim/scenario/service_settings.hpp"

namespace faultline {

ClientPolicy parse_driver(const Json& json);

/// `store` is a preset, a model, or "store" for a textbook store. The usual driver comes first.
std::vector<ClientPolicy> drivers_of(std::string_view store);

/// Sets the `drivers` of each service whose model and upstreams have been read.
void assign_drivers(std::span<ServiceSettings> services);

/// Throws BadValue unless each driver that `client` names is the only one for some of `called`.
void check_drivers(const ClientChoice& client, std::span<const ServiceSettings* const> called);

/// The driver with which `caller` calls that service, if it has one.
std::optional<ClientPolicy> driver_of(const ServiceSettings& caller, const ServiceSettings& called);

}  // namespace faultline

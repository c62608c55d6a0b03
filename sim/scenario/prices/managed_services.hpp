// Which row of "managed" in the price list bills a service, and the settings that its rules name.
#pragma once

#include <optional>
#include <string>

#include "sim/scenario/prices/price_list.hpp"
#include "sim/scenario/service_settings.hpp"

namespace faultline {

/// Returns the row named after the service's preset. Without a preset and an instance type, returns
/// the first row for its model whose conditions hold. The name is empty if there is no such row.
std::string managed_row(const PriceList& list, const ServiceSettings& service, bool typed_hosts);
/// Whether there may be such a row, before the service's parameters are read.
bool may_be_managed(const PriceList& list, const ServiceSettings& service, bool typed_hosts);

/// In bytes; none if the model has no such size, or it is not set.
std::optional<double> size_parameter(const ServiceSettings& service, const std::string& name);
/// The size above which the service uploads an object in parts; none if it never does.
std::optional<double> part_size(const ManagedPrices& row, const ServiceSettings& service);

}  // namespace faultline

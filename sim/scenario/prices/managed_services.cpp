#include "sim/scenario/prices/managed_services.hpp"

#include <algorithm>

#include "sim/core/try_to.hpp"
#include "sim/core/units.hpp"
#include "sim/scenario/reader/reading.hpp"

namespace faultline {
namespace {

Json setting_of(const ServiceSettings& service, const std::string& name) {
  const ParameterInfo* info = service.model->parameters().find(name);
  return info == nullptr ? Json() : to_json(service.parameter(info->name));
}

bool has_settings(const ServiceSettings& service, const Json& settings) {
  const auto items = settings.items();
  return std::all_of(items.begin(), items.end(), [&](const auto& item) {
    return setting_of(service, item.key()) == item.value();
  });
}

bool is_for_model(const ManagedPrices& row, const ServiceSettings& service, bool typed_hosts) {
  return service.preset.empty() && !typed_hosts && row.model == service.model->name();
}

}  // namespace

std::string managed_row(const PriceList& list, const ServiceSettings& service, bool typed_hosts) {
  if (list.managed.contains(service.preset)) return service.preset;
  for (const auto& [name, row] : list.managed) {
    if (is_for_model(row, service, typed_hosts) && has_settings(service, row.when)) return name;
  }
  return "";
}

bool may_be_managed(const PriceList& list, const ServiceSettings& service, bool typed_hosts) {
  return list.managed.contains(service.preset) ||
         std::ranges::any_of(list.managed, [&](const auto& row) {
           return is_for_model(row.second, service, typed_hosts);
         });
}

std::optional<double> size_parameter(const ServiceSettings& service, const std::string& name) {
  const ParameterInfo* info = service.model->parameters().find(name);
  if (info == nullptr || info->unit != Unit::size) return std::nullopt;
  const Json value = setting_of(service, name);
  if (value.is_number()) return value.get<double>();
  if (!value.is_string()) return std::nullopt;
  const auto size = try_parse_quantity(value.get<std::string>(), Unit::size);
  return size ? std::optional(*size) : std::nullopt;  // It may be a distribution of sizes.
}

std::optional<double> part_size(const ManagedPrices& row, const ServiceSettings& service) {
  if (!row.whole_when.empty() && has_settings(service, row.whole_when)) return std::nullopt;
  return size_parameter(service, row.part_parameter);
}

}  // namespace faultline

#include "sim/scenario/reader/draft.hpp"

#include <algorithm>

#include "sim/scenario/cluster/cluster.hpp"
#include "sim/scenario/json/distribution_object.hpp"
#include "sim/scenario/prices/pricing.hpp"

namespace faultline {
namespace {

/// The service that a workload asks, if that is known already.
std::optional<std::uint32_t> target_of(const Json& workload,
                                       std::span<const ServiceSettings> services) {
  const Json& target = member_at(workload, {"target"});
  if (target.is_null() && std::ranges::count(services, "", &ServiceSettings::part_of) == 1)
    return entrance_of(services, 0);
  for (std::uint32_t i = 0; i < services.size(); ++i) {
    if (target == services[i].name) return entrance_of(services, i);
  }
  return std::nullopt;
}

std::int64_t keys_of(const Json& workload) {
  return static_cast<std::int64_t>(key_range_of(workload).second);
}

double value_size_of(const Json& workload, const std::string& folder) {
  const Json& size = member_at(workload, {"value_size"});
  if (size.is_null()) return WorkloadSettings().value_size.mean();
  try {
    return Distribution::parse(size.is_object()   ? distribution_text(size)
                               : size.is_string() ? size.get<std::string>()
                                                  : size.dump() + "B",
                               Unit::size, folder)
        .mean();
  } catch (const BadValue&) {
    return 0;  // reported when the workload is read
  }
}

std::string pointer_of(const ServiceSettings& service) {
  return pointer_to("/services", service.written_name());
}

}  // namespace

std::pair<Key, Key> key_range_of(const Json& workload) {
  const KeySettings usual;
  const Json& keys = member_at(workload, {"keys"});
  const auto number = [&](const char* name, std::uint64_t otherwise) {
    const Json& given = member_at(keys, {name});
    const double value = given.is_number() ? given.get<double>() : static_cast<double>(otherwise);
    return static_cast<Key>(std::clamp(value, 0.0, 1e9));
  };
  const Key first = number("first", usual.first);
  return {first, first + number("count", usual.count)};
}

double ReadingDraft::core_share(HostId id) const {
  const Host& host = topology().hosts[index_of(id)];
  const Pricing& pricing = *reading_.pricing;
  if (topology().platform_file || host.zone >= pricing.zone_settings.size()) return 1;
  return host.settings.speed / pricing.zone_settings[host.zone].speed *
         pricing.zone_core_shares[host.zone];
}

double ReadingDraft::instance_memory(HostId id) const {
  const auto& types = reading_.pricing->list.instance_types;
  const auto type = types.find(topology().hosts[index_of(id)].settings.instance_type);
  return type == types.end() ? 0 : type->second.memory.value_or(0);
}

bool ReadingDraft::is_given(const ServiceSettings& service, std::string_view key) const {
  return reading_.document.root().contains(
      Json::json_pointer(pointer_to(pointer_of(service), written_key(services(), service, key))));
}

bool ReadingDraft::has_problem(const ServiceSettings& service) const {
  return reading_.is_at_fault(pointer_of(service));
}

Claims ReadingDraft::claims(const ServiceSettings& service) const {
  return service.model->claims(service.parameters.get(), preview(reading_, service));
}

/// Workloads are read later, since they depend on services: what is wrong with them is said then.
std::int64_t ReadingDraft::keys_asked_for(const ServiceSettings& service) const {
  const auto position = static_cast<std::uint32_t>(&service - services().data());
  // After a mistake in any service, every workload may be meant to reach it, or none.
  const bool in_doubt = reading_.is_at_fault("/services");
  std::int64_t most = in_doubt ? keys_of(Json()) : 0;
  const Json& workloads = member_at(reading_.document.root(), {"workloads"});
  for (const Json& workload : workloads) {
    const auto target = target_of(workload, services());
    if (!target || !(in_doubt || reaches(services(), *target, position))) continue;
    most = std::max(most, keys_of(workload));
  }
  return most;
}

Bytes ReadingDraft::value_size_for(const ServiceSettings& service) const {
  const auto position = static_cast<std::uint32_t>(&service - services().data());
  double largest = 1;
  for (const Json& workload : member_at(reading_.document.root(), {"workloads"})) {
    const auto target = target_of(workload, services());
    if (target && !reading_.is_at_fault("/services") && reaches(services(), *target, position))
      largest = std::max(largest, value_size_of(workload, reading_.folder));
  }
  return static_cast<Bytes>(std::min(largest, 1e9));
}

bool ReadingDraft::serves_tenants(const ServiceSettings& service) const {
  const auto position = static_cast<std::uint32_t>(&service - services().data());
  for (const Json& workload : member_at(reading_.document.root(), {"workloads"})) {
    const auto target = target_of(workload, services());
    if (target && member_at(workload, {"keys"}).contains("tenants") &&
        !reading_.is_at_fault("/services") && reaches(services(), *target, position))
      return true;
  }
  return false;
}

void ReadingDraft::refuse(const ServiceSettings& service, std::string_view key,
                          std::string message) {
  reading_.problem(place_of(pointer_of(service), written_key(services(), service, key)),
                   std::move(message));
}

}  // namespace faultline

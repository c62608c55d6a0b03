// Services that divide keys, among their nodes or the copies of others: what they need to know of
// their clients, and whom they must not share.
#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "sim/scenario/reader/reading.hpp"

namespace faultline {
namespace {

/// A member of a value that may be no object; null if it has none of this name.
Json member(const Json& of, const std::string& name) {
  return of.is_object() && of.contains(name) ? of[name] : Json();
}

/// The service that a workload asks, if that is known already.
std::optional<std::uint32_t> target_of(const Json& workload,
                                       std::span<const ServiceSettings> services) {
  const Json target = member(workload, "target");
  if (target.is_null() && services.size() == 1) return 0;
  for (std::uint32_t i = 0; i < services.size(); ++i) {
    if (target == services[i].name) return i;
  }
  return std::nullopt;
}

std::int64_t keys_of(const Json& workload) {
  const KeySettings usual;
  const Json keys = member(workload, "keys");
  const auto number = [&](const char* name, std::uint64_t otherwise) {
    const Json given = member(keys, name);
    const double value = given.is_number() ? given.get<double>() : static_cast<double>(otherwise);
    return static_cast<std::int64_t>(std::clamp(value, 0.0, 1e9));
  };
  return number("first", usual.first) + number("count", usual.count);
}

/// How many keys workloads ask a service for, counted from 0, whatever way they take. They are read
/// later, since they depend on services: what is wrong with them is said then.
std::int64_t keys_asked_for(const Reading& reading, std::uint32_t position) {
  const auto& services = reading.scenario.services;
  std::int64_t most = 0;
  const Json workloads = member(reading.document.root(), "workloads");
  for (const Json& workload : workloads) {
    const auto target = target_of(workload, services);
    if (!target || !reaches(services, *target, position)) continue;
    most = std::max(most, keys_of(workload));
  }
  return most;
}

/// Whether it divides keys by a partitioner, which cuts them for as many as there are.
bool partitions_keys(const ParameterList& list) {
  return list.find("partitioner") != nullptr && list.find("keys") != nullptr;
}

/// Whether both always look for a key in the same place: by the same rules, and by no map that
/// changes.
bool agree(const ServiceSettings& one, const ServiceSettings& other) {
  if (one.model != other.model || one.upstreams != other.upstreams || one.upstreams.size() > 1) {
    return false;
  }
  const ParameterList& list = one.model->parameters();
  const auto info = list.info();
  return std::all_of(info.begin(), info.end(), [&](const ParameterInfo& each) {
    return list.read(one.parameters.get(), each.name) ==
           list.read(other.parameters.get(), each.name);
  });
}

/// No value if its model has no parameter of this name.
ParameterValue value_of(const ServiceSettings& service, std::string_view parameter) {
  const ParameterList& list = service.model->parameters();
  if (list.find(parameter) == nullptr) return {};
  return list.read(service.parameters.get(), parameter);
}

/// A parameter that is a number, if the service has it.
std::optional<double> amount_of(const ServiceSettings& service, std::string_view name, Unit unit) {
  const ParameterValue value = value_of(service, name);
  if (const auto* whole = std::get_if<std::int64_t>(&value)) return static_cast<double>(*whole);
  if (const auto* number = std::get_if<double>(&value)) return *number;
  if (const auto* text = std::get_if<std::string>(&value)) return parse_quantity(*text, unit);
  return std::nullopt;
}

}  // namespace

std::vector<std::string> settle_keys(const Reading& reading, ServiceSettings& service,
                                     const std::string& pointer) {
  const ParameterList& list = service.model->parameters();
  if (!partitions_keys(list)) return {};
  const auto position = &service - reading.scenario.services.data();
  const std::int64_t asked = keys_asked_for(reading, static_cast<std::uint32_t>(position));
  const std::int64_t known = std::get<std::int64_t>(list.read(service.parameters.get(), "keys"));
  if (asked == 0 || asked == known) return {};
  if (reading.document.root().contains(Json::json_pointer(pointer + "/keys"))) {
    if (asked < known) return {};
    return {fmt::format("laid out for {} keys, and workloads ask for {}", known, asked)};
  }
  list.assign(service.parameters.get(), "keys", asked, reading.folder);
  return {fmt::format("keys: {}, as many as workloads ask for", asked)};
}

std::optional<std::string> compare_rows(const Reading& reading, const ServiceSettings& service) {
  if (!service.model->finds_copies() || service.upstreams.empty()) return std::nullopt;
  const ServiceSettings& shard = reading.scenario.services[service.upstreams.front()];
  const auto keys = amount_of(service, "keys", Unit::none);
  const auto size = amount_of(service, "row_size", Unit::size);
  const auto stored = amount_of(shard, "storage_rows", Unit::none);
  const auto stored_size = amount_of(shard, "storage_row_size", Unit::size);
  if (!keys || !size || !stored || !stored_size) return std::nullopt;
  const double rows = std::ceil(*keys / shard.copies);
  const bool as_many = *stored <= 2 * rows && rows <= 2 * *stored;  // shards come and go
  if (as_many && *size == *stored_size) return std::nullopt;
  return fmt::format(
      "a shard has about {} rows of {}, but its engine pays for {} of {} (give {} these as "
      "storage_rows and storage_row_size)",
      rows, print_quantity(*size, Unit::size), *stored, print_quantity(*stored_size, Unit::size),
      shard.name);
}

void refuse_different_maps(Reading& reading, const std::string& pointer) {
  const auto& services = reading.scenario.services;
  std::vector<const ServiceSettings*> earlier;
  for (const ServiceSettings& service : services) {
    if (!service.model->finds_copies()) continue;
    for (const ServiceSettings* other : earlier) {
      const auto& behind = service.upstreams;
      const auto shared = std::find_first_of(behind.begin(), behind.end(), other->upstreams.begin(),
                                             other->upstreams.end());
      if (shared == behind.end() || agree(service, *other)) continue;
      reading.problem(
          pointer_to(pointer_to(pointer, service.name), "upstream"),
          fmt::format(
              "\"{0}\" stands before \"{1}\", too, and the two may look for a key in "
              "different places (have the clients of both ask \"{0}\", or give both the same "
              "parameters and no map that changes)",
              other->name, services[*shared].name));
      break;
    }
    earlier.push_back(&service);
  }
}

void refuse_joins_of_shards(Reading& reading, const ServiceSettings& shard,
                            const std::string& pointer) {
  const ParameterValue value = value_of(shard, "storage_data_model");
  const auto* data_model = std::get_if<std::string>(&value);
  if (shard.copies == 1 || data_model == nullptr || *data_model == "key_value") return;
  reading.problem(pointer,
                  fmt::format("a scan of \"{}\" is a join (storage_data_model: {}), and that "
                              "cannot cross its {} shards (get the rows by way of a microservice "
                              "with \"fan_out\", as in scenarios/sharded/joins.json)",
                              shard.name, *data_model, shard.copies));
}

}  // namespace faultline

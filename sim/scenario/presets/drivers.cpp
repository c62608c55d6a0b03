#include "sim/scenario/presets/drivers.hpp"

#include <algorithm>
#include <map>

#include <fmt/ranges.h>

#include "sim/core/lists.hpp"
#include "sim/core/text.hpp"
#include "sim/core/units.hpp"
#include "sim/scenario/json/strict.hpp"
#include "sim/scenario/presets/presets.hpp"
#include "sim/scenario/schema/parameter_roles.hpp"

namespace faultline {

extern const std::string_view driver_table;  // cmake/embedded_data.cmake

namespace {

ClientPolicy::Retries parse_retries(const Json& json) {
  ClientPolicy::Retries retries;
  RetrySettings* const settings = &retries;
  settings->attempts = json.at("attempts").get<int>();
  for (const char* key : {"backoff", "base", "cap"}) {
    if (json.contains(key)) retry_parameters().assign(settings, key, json[key].get<std::string>());
  }
  for (auto error = Error::timeout; error <= Error::connection_reset;
       error = static_cast<Error>(std::to_underlying(error) + 1)) {
    if (std::ranges::contains(json.at("on"), Json(name_of(error)))) retries.on.push_back(error);
  }
  retries.reads_only = json.value("reads_only", false);
  return retries;
}

/// A row is a merge patch (RFC 7386) of the earlier one that it "extends".
const Json& driver_rows() {
  static const Json rows = [] {
    Json all = parse_strict(driver_table);
    for (Json& row : all) {
      if (!row.contains("extends")) continue;
      Json merged = all.at(row["extends"].get<std::string>());
      merged.merge_patch(row);
      row = std::move(merged);
    }
    return all;
  }();
  return rows;
}

/// Routers take the drivers of their shards.
std::vector<ClientPolicy> drivers_of(const ServiceSettings& service, const ServiceSettings& store) {
  std::vector<ClientPolicy> drivers = faultline::drivers_of(store.preset);
  const Preset* const preset = find_preset(store.preset);
  if (drivers.empty() && preset != nullptr && preset->driver) drivers = {*preset->driver};
  if (drivers.empty()) drivers = faultline::drivers_of(store.model->name());
  if (drivers.empty() && store.model->keeps_data() && !store.model->has_driver())
    drivers = faultline::drivers_of("store");
  // A search for a role needs one replica group of the real product. Only monitors know routers.
  const bool is_one_group = preset != nullptr && service.model->keeps_data() &&
                            service.copies == 1 && !service.is_cluster();
  for (ClientPolicy& each : drivers) {
    if (!is_one_group && (service.part_of.empty() || service.library == nullptr))
      each.discovery = ClientPolicy::Discovery::none;
  }
  return drivers;
}

}  // namespace

ClientPolicy parse_driver(const Json& json) {
  using enum ClientPolicy::Discovery;
  const std::map<std::string, ClientPolicy::Discovery> discoveries{
      {"none", none},           {"round_robin", round_robin}, {"monitor", monitor},
      {"host_list", host_list}, {"sentinel", sentinel},       {"token_aware", token_aware}};
  using Leases = ClientPolicy::Leases;
  const std::map<std::string, Leases> leases{
      {"none", Leases::none}, {"keep_alive", Leases::keep_alive}, {"session", Leases::session}};
  const auto duration = [&](const char* key) -> std::optional<Duration> {
    if (!json.contains(key)) return std::nullopt;
    return parse_duration(json.at(key).get<std::string>());
  };
  return {.name = json.at("name").get<std::string>(),
          .client = json.value("client", ""),
          .basis = json.at("basis").get<std::string>(),
          .discovery = discoveries.at(json.value("discovery", "none")),
          .connect_timeout = duration("connect_timeout"),
          .request_timeout = duration("request_timeout"),
          .selection_timeout = duration("selection_timeout"),
          .silence_timeout = duration("silence_timeout"),
          .interrupts = json.value("interrupts", false),
          .server_timeout = json.value("server_timeout", false),
          .retries = collect(json.value("retries", Json::array()), parse_retries),
          .reconnect_delay = duration("reconnect_delay"),
          .reconnect_factor = json.value("reconnect_factor", 1.0),
          .max_reconnect_delay = duration("max_reconnect_delay"),
          .reconnect_jitter = json.value("reconnect_jitter", 0.0),
          .deny_list = json.value("deny_list", false),
          .fixed_list = json.value("fixed_list", false),
          .search_deadline = json.value("search_deadline", false),
          .ordered = json.value("ordered", false),
          .leases = leases.at(json.value("leases", "none")),
          .pool_size = json.value("pool_size", std::int64_t{0}),
          .pool_per_node = json.value("pool_per_node", false),
          .pool_timeout = duration("pool_timeout").value_or(no_timeout),
          .max_idle = json.value("max_idle", ClientPolicy().max_idle),
          .keeps_open = json.value("keeps_open", false),
          .test_after = duration("test_after"),
          .test_timeout = duration("test_timeout").value_or(no_timeout)};
}

std::vector<ClientPolicy> drivers_of(std::string_view store) {
  std::vector<ClientPolicy> drivers;
  for (const Json& row : driver_rows()) {
    if (std::ranges::contains(row.at("stores"), Json(store))) drivers.push_back(parse_driver(row));
  }
  return drivers;
}

void assign_drivers(std::span<ServiceSettings> services) {
  for (ServiceSettings& service : services) {
    if (service.model == nullptr) continue;
    const bool routes = routes_shards(*service.model) && !service.upstreams.empty();
    const ServiceSettings& store = routes ? services[service.upstreams.front()] : service;
    if (store.model == nullptr) continue;
    if (std::vector<ClientPolicy> drivers = drivers_of(service, store); !drivers.empty())
      service.drivers = std::make_shared<std::vector<ClientPolicy>>(std::move(drivers));
  }
}

void check_drivers(const ClientChoice& client, std::span<const ServiceSettings* const> called) {
  std::vector<std::string> usable{"failover", "naive", "driver"};
  for (const ServiceSettings* service : called) {
    if (!service->drivers) continue;
    std::vector<std::string> named;
    for (const ClientPolicy& each : *service->drivers) {
      if (!each.client.empty()) add_once(usable, each.client);
      if (std::ranges::contains(client.drivers, each.client)) named.push_back(each.client);
    }
    if (named.size() > 1) {
      throw BadValue(fmt::format("{} are drivers of the same store, {} (name only one)",
                                 fmt::join(named, " and "), service->written_name()));
    }
  }
  for (const std::string& name : client.drivers) {
    if (std::ranges::contains(std::span(usable).subspan(3), name)) continue;
    if (std::ranges::contains(usable, name))
      throw BadValue(fmt::format(R"("{}" cannot stand in a list of drivers (remove it))", name));
    throw BadValue(fmt::format(R"("{}" is no client of the services that are called here ({}))",
                               name, suggestion(name, usable)));
  }
}

std::optional<ClientPolicy> driver_of(const ServiceSettings& caller,
                                      const ServiceSettings& called) {
  const ParameterValue client = value_in_role(caller, ParameterInfo::Role::client_mode);
  if (client == ParameterValue()) return std::nullopt;
  return driver_for(client_of(client), caller.model->has_endpoints(), called.drivers.get(),
                    called.library);
}

}  // namespace faultline

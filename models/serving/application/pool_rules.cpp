#include "models/serving/application/pool_rules.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "models/serving/application/resolver.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/core/text.hpp"
#include "sim/core/trimmed.hpp"
#include "sim/scenario/presets/drivers.hpp"

namespace faultline::application {
namespace {

struct NamedPool {
  std::string name;
  std::int64_t size = 0;  ///< 0 if it is no number
};

/// `list`: as in "db: 10, redis: 50".
std::vector<NamedPool> named_pools(std::string_view list) {
  std::vector<NamedPool> pools;
  while (!list.empty()) {
    const std::string_view item = list.substr(0, list.find(','));
    list.remove_prefix(std::min(item.size() + 1, list.size()));
    const std::size_t colon = std::min(item.find(':'), item.size());
    const std::string_view number = trimmed(item.substr(std::min(colon + 1, item.size())));
    const std::int64_t size = integer_in<std::int64_t>(number).value_or(0);
    pools.push_back({std::string(trimmed(item.substr(0, colon))), size});
  }
  return pools;
}

/// `names` are those of the routes. Throws BadValue.
void check_named_pools(std::string_view list, const std::vector<std::string>& names) {
  for (const auto& [name, size] : named_pools(list)) {
    if (!std::ranges::contains(names, name)) {
      throw BadValue(fmt::format(R"(no step names "{}" ({}))", name,
                                 names.empty() ? "remove it" : suggestion(name, names)));
    }
    if (size < 1) {
      throw BadValue(fmt::format(
          R"(the pool of "{0}" needs a size of 1 or more (write it as in {{"{0}": 10}}))", name));
    }
  }
}

/// A store counts only the connections that have a request in progress.
void note_too_many_connections(ServiceSettings& service, const PoolSettings& pool,
                               const ServiceSettings& store) {
  if (store.model->parameters().find("max_connections") == nullptr) return;
  const ParameterValue setting = store.parameter("max_connections");
  const auto* limit = std::get_if<std::int64_t>(&setting);
  const std::int64_t all = pool.size * std::ssize(service.hosts);
  if (limit == nullptr || all <= *limit) return;
  service.notes.push_back(fmt::format(
      "its pools have {} connections to {}, whose max_connections is {}: idle ones do not count "
      "here, but a real server refuses those above its limit",
      all, store.name, *limit));
}

}  // namespace

std::optional<PoolSettings> pool_of(const Parameters& parameters, const Route& route,
                                    std::string_view upstream) {
  std::optional<PoolSettings> pool;
  if (route.driver_pool > 0) pool = {route.driver_pool, route.is_store ? &store_pool : &named_pool};
  if (route.is_store && parameters.pool_size) pool = {*parameters.pool_size, &store_pool};
  for (const NamedPool& named : named_pools(parameters.pools.value_or(""))) {
    if (named.name == upstream) pool = {named.size, &named_pool};
  }
  return pool;
}

void assign_pools(ScenarioDraft& draft, ServiceSettings& service) {
  Parameters& parameters = *static_cast<Parameters*>(service.parameters.get());
  std::vector<Route>& routes = parameters.routes;
  const auto upstream_of = [&](const Route& route) -> const ServiceSettings& {
    return draft.services()[service.upstreams[route.upstream]];
  };
  bool has_store = false;
  for_all_steps({&service, 1}, [&](const Step& step) {
    if (!step.route || step.caches || step.call || step.publish) return;
    has_store = true;
    routes[*step.route].is_store = true;
  });
  bool waits_for_pool = parameters.pool_size || parameters.pools;
  for (Route& route : routes) {
    route.driver = driver_of(service, upstream_of(route)).value_or(ClientPolicy());
    const bool has_one_node = upstream_of(route).hosts.size() == 1 && route.shards.empty();
    if (!route.driver.pool_per_node || has_one_node) route.driver_pool = route.driver.pool_size;
    waits_for_pool |=
        (route.driver.keeps_open && route.driver.discovery != ClientPolicy::Discovery::none) ||
        (route.driver.pool_size > 0 && route.driver.pool_timeout > Duration::zero());
  }
  if (parameters.pool_timeout && !waits_for_pool) {
    draft.refuse(service, "pool_timeout",
                 "has no effect without a connection pool (set pool_size, or remove it)");
  }
  if (parameters.pool_size && !has_store) {
    draft.refuse(service, "pool_size",
                 R"(applies to stores, and no step names one (for a cache or a service use )"
                 R"("pools": {"NAME": 10}))");
  }
  std::vector<std::string> names;
  names.reserve(routes.size());
  for (const Route& route : routes) names.push_back(upstream_of(route).written_name());
  try {
    check_named_pools(parameters.pools.value_or(""), names);
  } catch (const BadValue& error) {
    return draft.refuse(service, "pools", error.what());
  }
  for (const Route& route : routes) {
    if (const auto pool = pool_of(parameters, route, upstream_of(route).written_name())) {
      note_too_many_connections(service, *pool, upstream_of(route));
    }
  }
  for_all_steps({&service, 1}, [&](const Step& step) {
    if (step.action != Action::transaction_block || !step.route) return;
    if (pool_of(parameters, routes[*step.route], names[*step.route])) return;
    service.notes.push_back(step.place +
                            R"( holds no connection, since there is no pool (set "pool_size"))");
  });
}

}  // namespace faultline::application

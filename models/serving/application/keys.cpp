#include "models/serving/application/keys.hpp"

#include <algorithm>
#include <utility>

#include "sim/model/key_tags.hpp"

namespace faultline::application {

namespace {

/// All rows that a request uses belong to the tenant of its key, if that has one.
KeyOrigin origin_among(const Tenants* tenants, Key key, OperationId request, std::uint32_t keys) {
  const auto tenant = tenants != nullptr ? tenants->of(key) : std::nullopt;
  if (!tenant) return {key & row_mask, request, keys};
  const Tenants::Tenant& own = tenants->all[*tenant];
  return {key & (row_mask | tenant_tag_mask),
          request,
          std::min(keys, static_cast<std::uint32_t>(own.count)),
          tenant_tag(*tenant),
          tenant_tag(*tenant),
          own.first};
}

}  // namespace

KeyOrigin origin_of(const Request& request, std::uint32_t keys, const Tenants* tenants,
                    World& world) {
  const auto& tags = world.shared_state<SessionHomes>(SessionHomes::name).tags;
  if (tags.empty()) return origin_among(tenants, request.key, request.operation, keys);
  const auto client = tags.find(request.session);
  const Key own = request.key & home_tag_mask;
  return {(request.key & row_mask) | own, request.operation, keys,
          client == tags.end() ? own : client->second};
}

KeyDraw keys_along(std::vector<const Step*> steps, KeyDraw of_requests, std::uint32_t keys,
                   std::shared_ptr<const Tenants> tenants) {
  return [path = std::move(steps), draw = std::move(of_requests), keys,
          all = std::move(tenants)](RandomStream& random) {
    const KeyOrigin origin = origin_among(all.get(), draw(random), 0, keys);
    Scope scope{origin.row};
    for (const Step* each : path) {
      const double items = each->for_each ? std::max(each->for_each->mean(), 1.0) : 0;
      const auto item = items > 0 ? 1 + static_cast<Key>(random.uniform() * items) : 0;
      scope = enter(*each, scope, item, origin, random);
    }
    return path.back()->action == Action::call ? scope.row : scope.key();
  };
}

}  // namespace faultline::application

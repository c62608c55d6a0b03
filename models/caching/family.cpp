#include "models/caching/cache/cache.hpp"
#include "models/caching/cdn/cdn.hpp"
#include "models/caching/proxy/proxy.hpp"
#include "sim/model/registry.hpp"

namespace faultline {

void register_caching(Registry& registry) {
  registry.add_model<cache::Cache>();
  registry.add_model<cdn::Cdn>();
  registry.add_model<proxy::Proxy>();
}

}  // namespace faultline

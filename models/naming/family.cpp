#include "models/naming/dns/dns.hpp"
#include "models/naming/service_discovery/service_discovery.hpp"
#include "sim/model/registry.hpp"

namespace faultline {

void register_naming(Registry& registry) {
  registry.add_model<dns::Dns>();
  registry.add_model<service_discovery::ServiceDiscovery>();
}

}  // namespace faultline

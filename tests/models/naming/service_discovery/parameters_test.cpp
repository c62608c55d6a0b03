// What no registry can be, told by its parameter and with the remedy.
#include <chrono>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "models/naming/service_discovery/service_discovery.hpp"

namespace faultline::service_discovery {
namespace {

using namespace std::chrono_literals;

Upstream service(const std::string& name, std::size_t nodes, const std::string& keeper = "") {
  Upstream upstream;
  upstream.name = name;
  upstream.keeper = keeper;
  upstream.nodes.resize(nodes);
  return upstream;
}

struct Settled {
  explicit Settled(const std::vector<Upstream>& behind, Parameters given = {}) : parameters(given) {
    ServiceView view;
    view.upstreams = behind;
    Settlement settlement;
    ServiceDiscovery::settle(parameters, view, settlement);
    for (const auto& [parameter, message] : settlement.problems) {
      problems += (problems.empty() ? "" : "\n") + parameter + ": " + message;
    }
    for (const std::string& note : settlement.notes) notes += note;
  }
  Parameters parameters;
  std::string problems;
  std::string notes;
};

TEST_CASE("a registry that cannot be is told by its parameter") {
  const Upstream app = service("app", 4);
  CHECK(Settled({app}).problems.empty());
  CHECK(Settled({app, service("leases", 3, "leases")}).problems.empty());
  CHECK(Settled({}).problems ==
        "upstream: a registry needs a service whose instances register (set upstream)");
  CHECK(
      Settled({app, app}).problems ==
      "upstream: \"app\" stores no data, so it cannot hold leases (name a store, such as a raft)");
  CHECK(Settled({app, app, app}).problems.starts_with("upstream: a registry takes one service"));
  const ResolverSettings settings;
  Upstream name = app;
  name.resolver = &settings;
  CHECK(Settled({name}).problems ==
        "upstream: \"app\" is itself a name service (name the service behind it)");
  Parameters hasty;
  hasty.lease = 59s;
  CHECK(Settled({app}, hasty).problems ==
        "lease: one late heartbeat would expire the lease (use at least 60s)");
}

TEST_CASE("clients are told whom to ask, and users how many an answer names") {
  Parameters parameters;
  parameters.contact = Contact::nearest;
  const Settled settled({service("app", 20)}, parameters);
  CHECK(settled.parameters.client.contact == Contact::nearest);
  CHECK(settled.notes ==
        "each lookup returns 8 of up to 20 instances, a different subset each time");
}

}  // namespace
}  // namespace faultline::service_discovery

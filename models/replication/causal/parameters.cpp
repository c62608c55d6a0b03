// The parameters: their one list, what follows from what, and what they promise.
#include <string>

#include "models/replication/causal/causal.hpp"
#include "sim/core/period.hpp"

namespace faultline::causal {

using namespace std::chrono_literals;

const ParameterTable<Parameters>& Causal::parameters() {
  static const ParameterTable<Parameters> table{
      choice("dependencies", &Parameters::dependencies, "how causal dependencies are tracked",
             {{"nearest", DependencyKind::nearest,
               "a write lists the keys that it depends on, and nodes check them with each other "
               "(COPS)"},
              {"vector", DependencyKind::vector,
               "a write carries one timestamp per region, and nodes regularly exchange what they "
               "have received (Cure, GentleRain)"}}),
      choice(
          "timestamps", &Parameters::timestamps,
          "the clock that orders concurrent writes; the last writer wins",
          {{"lamport", Timestamps::lamport, "Lamport clock"},
           {"hybrid", Timestamps::hybrid,
            "hybrid logical clock in microseconds: the later write wins, within the clock skew"}}),
      choice("moved_sessions", &Parameters::moved_sessions,
             "what happens to a session that moves to a region that lacks writes it has seen",
             {{"wait", MovedSessions::wait, "its request waits for them, up to `timeout`"},
              {"refuse", MovedSessions::refuse, "its request is rejected"}}),
      period("resend_after", &Parameters::resend_after,
             "retransmission timeout for updates to another region; below a round trip, updates "
             "are sent twice"),
      period("stabilization", &Parameters::stabilization,
             "dependencies: vector: how often nodes exchange what they have received"),
      integer("batch", &Parameters::batch,
              "maximum updates per message to a region that is catching up")
          .between(1, 1'000'000),
      outbox_limit(&Parameters::outbox_limit),
      period("timeout", &Parameters::timeout,
             "how long a node waits for other nodes during a request"),
      inherited<Parameters>(
          replication::server_parameters("CPU time per request on the node that owns the key")),
      group_durability_choice(
          &Parameters::durability,
          "what a write must survive before it is acknowledged, visible and replicated"),
  };
  return table;
}

void Causal::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  out.stale_because = "regions replicate to each other asynchronously";
  out.lost_because = out.stale_because;
  out.reads_own_writes = true;
  std::vector<std::uint32_t> regions = service.regions;
  regions.resize(service.nodes.size());
  parameters.layout = std::make_shared<const Layout>(regions);
  const Layout& layout = *parameters.layout;
  if (service.nodes.size() > Version::most_nodes) {
    out.problems.push_back({"timestamps", "this model supports at most " +
                                              std::to_string(Version::most_nodes) +
                                              " nodes (use fewer)"});
  }
  if (parameters.dependencies == DependencyKind::vector &&
      layout.regions() > Dependencies::capacity) {
    out.problems.push_back(
        {"dependencies", "a dependency vector supports at most " +
                             std::to_string(Dependencies::capacity) + " regions, but there are " +
                             std::to_string(layout.regions()) + " (use nearest)"});
  }
  if (!out.problems.empty()) return;
  std::string nodes;
  for (RegionNumber region = 0; region < layout.regions(); ++region) {
    nodes += (region == 0 ? "" : ", ") + std::to_string(layout.members(region).size());
  }
  out.notes.push_back("every region stores all keys, on " + nodes + " nodes");
  if (layout.regions() == 1) {
    out.notes.push_back("there is only one region, so nothing is replicated");
  }
}

/// Every region answers by itself.
Claims Causal::claims(const Parameters&, const ServiceView&) {
  Claims claims;
  claims.on_partition = Claims::Partition::availability;
  claims.otherwise = Claims::Else::latency;
  return claims;
}

std::vector<EndpointId> Causal::replica_nodes(const Parameters& parameters,
                                              const ServiceView& service, Key key) {
  std::vector<EndpointId> replicas;
  const Layout& layout = *parameters.layout;
  for (RegionNumber region = 0; region < layout.regions(); ++region) {
    replicas.push_back(service.nodes[layout.owner(region, key)]);
  }
  return replicas;
}

}  // namespace faultline::causal

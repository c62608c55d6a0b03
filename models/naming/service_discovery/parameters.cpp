#include <fmt/format.h>

#include "models/naming/service_discovery/service_discovery.hpp"
#include "sim/core/period.hpp"

namespace faultline::service_discovery {

using namespace std::chrono_literals;

const ParameterTable<Parameters>& ServiceDiscovery::parameters() {
  static const ParameterTable<Parameters> table{
      period("heartbeat", &Parameters::heartbeat, "how often an instance says that it is there"),
      duration("lease", &Parameters::lease,
               "how long it is believed to be after a heartbeat; at least two of them")
          .above(0ns),
      number("self_preservation", &Parameters::self_preservation, Unit::fraction,
             "the share of instances that have to be heard, or nobody is struck off, since the "
             "fault is probably not theirs (Eureka: 0.85); never, if it is not given"),
      period("timeout", &Parameters::timeout,
             "how long an instance waits for a registry before it tries the next, and a registry "
             "for its store"),
      duration("ttl", &Parameters::ttl, "how long clients may keep an answer"),
      choice("contact", &Parameters::contact, "which of those that an answer names clients ask",
             {{"round_robin", Contact::round_robin, "one after the other"},
              {"random", Contact::random, "any"},
              {"nearest", Contact::nearest, "the nearest; in turn if several are"}}),
      included(&Parameters::client, resolver_parameters(), "client_"),
      distribution("work", &Parameters::work, Unit::duration, "CPU time of a look-up"),
  };
  return table;
}

void ServiceDiscovery::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  const auto problem = [&out](const std::string& parameter, const std::string& message) {
    out.problems.push_back({parameter, message});
  };
  parameters.client.contact = parameters.contact;
  if (parameters.lease < 2 * parameters.heartbeat) {
    problem("lease", fmt::format("one late heartbeat would end it (at least {})",
                                 print_duration(2 * parameters.heartbeat)));
  }
  const std::vector<Upstream>& behind = service.upstreams;
  if (behind.empty()) {
    return problem("upstream", "nobody registers (name the service whose instances do)");
  }
  if (behind.size() > 2) {
    return problem("upstream",
                   "it has the instances of one service, and perhaps a store to keep them in (a "
                   "registry for each service)");
  }
  if (behind.front().resolver != nullptr) {
    problem("upstream", fmt::format("\"{}\" is a name itself (name the service behind it)",
                                    behind.front().name));
  }
  if (behind.size() == 2 && behind[1].keeper != behind[1].name) {
    problem("upstream", fmt::format("\"{}\" keeps no data, so no leases (a store, such as a raft)",
                                    behind[1].name));
  }
  const std::size_t instances = behind.front().nodes.size();
  if (instances > Addresses::most) {
    out.notes.push_back(fmt::format("an answer names {} of up to {} instances, others each time",
                                    Addresses::most, instances));
  }
}

const Figures& ServiceDiscovery::figures() {
  static const Figures all(
      {&instance_registered, &instance_left, &instance_expired, &expiry_suspended});
  return all;
}

}  // namespace faultline::service_discovery

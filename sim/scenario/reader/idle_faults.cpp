#include "sim/scenario/reader/idle_faults.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "sim/scenario/fault/stamping_clients.hpp"
#include "sim/scenario/json/document.hpp"
#include "sim/scenario/load_rules.hpp"

namespace faultline {
namespace {

/// Each call gives the reason why a fault touches nothing, or an empty string. Changes must come in
/// the order of their times.
class IdleReason {
 public:
  explicit IdleReason(const Scenario& scenario)
      : scenario_(scenario), used_(scenario.client_hosts.begin(), scenario.client_hosts.end()) {
    for (const ServiceSettings& service : scenario.services) {
      used_.insert(service.hosts.begin(), service.hosts.end());
      called_.insert(service.upstreams.begin(), service.upstreams.end());
      sizes_.push_back(service.initial_size ? *service.initial_size
                                            : service.hosts.size() - service.spare);
    }
    for (std::size_t i = 0; i < scenario.workloads.size(); ++i)
      called_.insert(target_of(scenario, i));
  }

  template <class HostFault>
  std::string operator()(const HostFault& fault) const {
    if constexpr (requires { fault.nodes; }) {
      if (!fault.nodes.empty()) return "";
    }
    return is_used(fault.hosts) ? "" : "no node runs there (name a service, or one of its nodes)";
  }

  std::string operator()(const ClockFault& fault) const {
    const auto is_hit = [&](const std::vector<HostId>& hosts) {
      return std::ranges::find_first_of(hosts, fault.hosts) != hosts.end();
    };
    std::string why = operator()<ClockFault>(fault);
    for (const ServiceSettings& service : scenario_.services) {
      if (!is_hit(service.hosts)) continue;
      const StampingClients clients = stamping_clients(scenario_, service);
      if (clients.hosts.empty() || is_hit(clients.hosts)) return "";
      why = fmt::format(
          "the clients of {} stamp its writes (name {}, or set write_versions to clock)",
          service.name, clients.names.front());
    }
    return why;
  }

  std::string operator()(const PartitionFault& fault) const {
    const auto sides =
        std::ranges::count_if(fault.groups, [&](const auto& group) { return is_used(group); });
    return sides > 1 ? "" : "it separates no nodes or clients (name nodes on both sides)";
  }

  std::string operator()(const LinkFault& fault) const {
    return is_used(fault.from) && is_used(fault.to)
               ? ""
               : "one end has no node or client (name nodes at both ends)";
  }

  std::string operator()(const RequestFault& fault) const {
    const auto is_hit = [&](NodeRef node) { return is_called(node.service, fault.injection.kind); };
    return std::ranges::any_of(fault.nodes, is_hit)
               ? ""
               : R"(no request goes there (check the workloads' "target" and "mix"))";
  }

  std::string operator()(const FlushFault& fault) const {
    return fault.nodes.empty() ? "" : (*this)(RequestFault{fault.nodes});
  }

  std::string operator()(const Change& change) {
    bool differs = change.of_workloads;
    for (const Change::Step& step : change.steps) {
      std::size_t& size = sizes_[step.service];
      const std::size_t before =
          std::exchange(size, step.reshard_to ? *step.reshard_to : step.nodes.value_or(size));
      differs =
          differs || size != before || step.rollout || !step.live.empty() || !step.orders.empty();
    }
    return differs ? "" : "its values are already in force (set others)";
  }

 private:
  bool is_used(const std::vector<HostId>& hosts) const {
    return std::ranges::any_of(hosts, [&](HostId host) { return used_.contains(host); });
  }

  /// An application notes the endpoints that nothing calls.
  bool is_called(std::uint32_t position, std::optional<OperationKind> kind) const {
    if (!called_.contains(position)) return false;
    if (!kind) return true;
    const ServiceSettings& service = scenario_.services[position];
    const std::string place = pointer_to(pointer_to("/services", service.name) + "/endpoints",
                                         std::string(name_of(*kind)));
    return !std::ranges::contains(service.notes, unused_endpoint_note(place));
  }

  const Scenario& scenario_;
  std::set<HostId> used_;
  std::set<std::uint32_t> called_;
  std::vector<std::size_t> sizes_;  ///< nodes or shards, by service
};

}  // namespace

std::vector<IdleFault> idle_faults(const Scenario& scenario) {
  std::vector<IdleFault> found;
  if (scenario.faults.empty()) return found;
  IdleReason reason(scenario);
  for (std::size_t i = 0; i < scenario.faults.size(); ++i) {
    const FaultSettings& fault = scenario.faults[i];
    const bool is_change = std::holds_alternative<Change>(fault.fault);
    if (!fault.position && !is_change) continue;  // a profile of a platform file
    const std::string subject =
        fmt::format("The {} \"{}\"", is_change ? "change" : "fault", fault.label);
    // The run itself reports a role that stays vacant.
    const std::string why = fault.roles.empty() ? std::visit(reason, fault.fault) : "";
    if (!why.empty()) {
      found.push_back({fault.label, fmt::format("{} touches nothing: {}.", subject, why)});
    } else if (fault.at >= Time{scenario.duration}) {
      found.push_back({fault.label, fmt::format("{} meets no load: it begins at {}, and the "
                                                "workloads stop at {} (raise \"duration\").",
                                                subject, print_duration(fault.at - Time{}),
                                                print_duration(scenario.duration))});
    }
  }
  return found;
}

}  // namespace faultline

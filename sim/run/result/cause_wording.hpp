// The clauses in which a result states its causes, and the assumptions behind them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/components/rpc/client_policy.hpp"
#include "sim/run/diagnosis/diagnosis.hpp"

namespace faultline {

class CauseWording {
 public:
  explicit CauseWording(const Run& run) : run_(run), scenario_(run.scenario()) {}

  std::string name(OwnerId owner) const;
  /// The names of those with a node on the hosts that a fault hit.
  std::vector<std::string> services_hit(const FaultSettings& fault) const;
  /// `services`: what stands for {service}.
  std::string text_of(const Reason& reason, OwnerId owner, const std::string& services) const;
  std::string blockage(const Blockage& of) const;
  std::string amplifier(const Amplifier& of) const;
  std::string event(const ReasonLog::Entry& change) const;
  std::string why_stale(const StaleSource& source, const Trigger& trigger, Time at) const;
  /// The workload or service that made the attempt.
  OwnerId caller(const Episode& of, const BlockedAttempt& attempt) const;
  /// The largest cause that is due to a real client library, if such causes explain a fifth of the
  /// episode; else null.
  const Blockage* due_to_driver(const Episode& of) const;
  /// Says why a workload's requests with this tag went to a far node if its library chose that node
  /// blindly. Otherwise it is empty.
  std::string detour(OwnerId workload, const RouteTag& tag) const;
  /// Those that decide the episode, as noun phrases.
  std::vector<std::string> assumptions(const Episode& of) const;

 private:
  bool is_service(OwnerId owner) const { return owner < scenario_.services.size(); }
  std::optional<ClientPolicy> driver(OwnerId caller, OwnerId service) const;
  bool kills_processes(const Trigger& trigger) const;
  std::string callers(const BlockedAttempt& attempt) const;
  std::string node_name(const ReasonLog::Entry& event) const;

  const Run& run_;
  const Scenario& scenario_;
};

}  // namespace faultline

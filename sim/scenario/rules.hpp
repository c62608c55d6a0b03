// Rules that a family has for scenarios, about more than one service. (What concerns one service
// alone is for its model's settle().)
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "sim/scenario/service_settings.hpp"

namespace faultline {

/// A scenario while its services are being read. `key` is one of a service's object, or a place
/// within it (ParameterInfo::Objects).
class ScenarioDraft {
 public:
  virtual ~ScenarioDraft() = default;
  virtual std::span<const ServiceSettings> services() const = 0;
  virtual bool is_given(const ServiceSettings& service, std::string_view key) const = 0;
  /// Whether a problem with it has been reported.
  virtual bool has_problem(const ServiceSettings& service) const = 0;
  /// Precondition: it is settled.
  virtual Claims claims(const ServiceSettings& service) const = 0;
  /// How many keys workloads ask it for, counted from 0, whatever way they take.
  virtual std::int64_t keys_asked_for(const ServiceSettings& service) const = 0;
  /// The largest mean `value_size` of those workloads.
  virtual Bytes value_size_for(const ServiceSettings& service) const = 0;
  /// `message`: what is wrong (what would be right).
  virtual void refuse(const ServiceSettings& service, std::string_view key,
                      std::string message) = 0;
};

/// What a service needs to know of a run at a fraction of the full size (the key "scale").
struct ScalingContext {
  std::span<const ServiceSettings> services;  ///< at full size
  double scale = 1;                           ///< It multiplies the load and the number of keys.
  /// The shares of their nodes that the run keeps: the service, and its first upstream. Both are 1
  /// in a first call, which decides them.
  double kept = 1;
  double upstream_kept = 1;
  double session_load = 1;  ///< This is a session's load, relative to the full size.
  bool own_contact = true;  ///< no workload overrides how its clients pick a node
};

/// How a service shrinks in such a run. By default it keeps all nodes and parameters.
struct Scaling {
  bool nodes = false;   ///< load spreads over its nodes, so their number shrinks with the load
  NodeCount min_nodes;  ///< but not below this, in all or by region
  bool shards = false;  ///< The load spreads over the shards of its first upstream.
  std::vector<std::pair<std::string, double>> factors;     ///< They multiply integers and sizes.
  std::vector<std::pair<std::string, std::string>> texts;  ///< new values, by parameter
  std::vector<std::string> fixed_metrics;  ///< counts and gauges that do not grow with the load
  std::vector<std::string> caveats;        ///< what the run gets wrong; each follows "NAME: "
  std::string refusal;                     ///< why no such run is meaningful (the remedy)
};

struct Billing;  // sim/scenario/billing.hpp

/// Each is called for the services of all models, from the back to the front.
class ScenarioRules {
 public:
  virtual ~ScenarioRules() = default;
  /// May set parameters, and add notes.
  virtual void before_settle(const ScenarioDraft& /*draft*/, ServiceSettings& /*service*/) const {}
  virtual void after_settle(ScenarioDraft& /*draft*/, ServiceSettings& /*service*/) const {}
  /// Once, if all services have settled without a problem.
  virtual void check_services(ScenarioDraft& /*draft*/) const {}
  /// Once the workloads are read, for each service that transactions pass or reach. It decides what
  /// is checked and reported, and never what the service does.
  virtual void expect_transactions(ServiceSettings& /*service*/) const {}
  /// Why a workload must not send requests of this kind that `service` would answer.
  virtual std::optional<std::string> refuse_requests(const ServiceSettings& /*service*/,
                                                     OperationKind /*kind*/) const {
    return std::nullopt;
  }
  /// Why this parameter of `service` must not change during a run (what to do instead).
  virtual std::optional<std::string> refuse_change(const ServiceSettings& /*service*/,
                                                   std::string_view /*key*/) const {
    return std::nullopt;
  }
  /// Why an operator cannot make that node of a replica group its leader (what to do instead).
  virtual std::optional<std::string> refuse_leader(const ServiceSettings& /*service*/,
                                                   const ServiceView& /*group*/,
                                                   std::uint32_t /*number*/) const {
    return std::nullopt;
  }
  /// Adds to `out` how a settled service shrinks, if it has one of the family's models.
  virtual void declare_scaling(const ScalingContext& /*context*/,
                               const ServiceSettings& /*service*/, Scaling& /*out*/) const {}
  /// Adds to `out` what a settled service is billed for, if it has one of the family's models.
  virtual void declare_billing(const ServiceSettings& /*service*/, Billing& /*out*/) const {}
};

/// The answer of refuse_change() for a parameter that says how a run begins.
inline std::optional<std::string> refusal_if_initial(bool is_initial) {
  if (!is_initial) return std::nullopt;
  return "this cannot change during a run, since it acts only at the start (use faultline compare)";
}

}  // namespace faultline

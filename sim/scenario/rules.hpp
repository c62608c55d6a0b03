// Rules that a family has for scenarios, about more than one service. (What concerns one service
// alone is for its model's settle().)
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "sim/scenario/service_settings.hpp"

namespace faultline {

/// A scenario while its services are being read. `key` is one of a service's object.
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
  /// `message`: what is wrong (what would be right).
  virtual void refuse(const ServiceSettings& service, std::string_view key,
                      std::string message) = 0;
};

/// Each is called for the services of all models, from the back to the front.
class ScenarioRules {
 public:
  virtual ~ScenarioRules() = default;
  /// May set parameters, and add notes.
  virtual void before_settle(const ScenarioDraft& /*draft*/, ServiceSettings& /*service*/) const {}
  virtual void after_settle(ScenarioDraft& /*draft*/, ServiceSettings& /*service*/) const {}
  /// Once, if all services have settled without a problem.
  virtual void check_services(ScenarioDraft& /*draft*/) const {}
  /// Why a workload must not send requests of this kind that `service` would answer.
  virtual std::optional<std::string> refuse_requests(const ServiceSettings& /*service*/,
                                                     OperationKind /*kind*/) const {
    return std::nullopt;
  }
};

}  // namespace faultline

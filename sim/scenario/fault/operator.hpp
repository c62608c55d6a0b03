// Carries out the scenario's "changes": sets live parameters, scales services and rolls out
// releases.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "sim/model/service.hpp"
#include "sim/scenario/fault/settings.hpp"
#include "sim/scenario/fault/store_operator.hpp"
#include "sim/scenario/service_settings.hpp"

namespace faultline {

class Operator {
 public:
  /// Schedules the changes among `faults`. Everything that is passed must outlive the run.
  Operator(EventQueue& queue, std::vector<Service*> services,
           std::span<const ServiceSettings> settings, std::span<const FaultSettings> faults);
  Operator(const Operator&) = delete;
  Operator& operator=(const Operator&) = delete;

  /// Live parameters are changed in place. This gives them their first values again, for results.
  void restore();

 private:
  struct OldValue {
    const ParameterList* list;
    void* parameters;
    std::string name;
    ParameterValue value;
  };

  static void on_change(void* self, std::uint64_t fault);
  void set_live(const Change::Step& step);

  std::vector<Service*> services_;
  std::span<const ServiceSettings> settings_;
  std::span<const FaultSettings> faults_;
  std::vector<std::size_t> newest_release_;  ///< by service: later ones have the value already
  std::vector<OldValue> old_values_;
  std::map<std::uint32_t, StoreOperator> stores_;  ///< by service
};

}  // namespace faultline

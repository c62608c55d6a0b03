#include "sim/components/rpc/health.hpp"

#include "sim/core/period.hpp"

namespace faultline {

using namespace std::chrono_literals;

const ParameterTable<HealthSettings>& health_parameters() {
  static const ParameterTable<HealthSettings> table{
      period("every", &HealthSettings::every,
             "how often it checks each server's health; never if it is not given"),
      period("timeout", &HealthSettings::timeout, "how long it waits for the answer"),
      integer("fall", &HealthSettings::fall, "checks in a row that fail before a server is out")
          .between(1, 1000),
      integer("rise", &HealthSettings::rise, "and that succeed before it is back").between(1, 1000),
  };
  return table;
}

}  // namespace faultline

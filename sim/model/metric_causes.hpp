// For a Monitor that knows why one of its metrics is high. `compare` gives that as the cause of a
// difference in the metric.
#pragma once

#include <map>
#include <string>

namespace faultline {

class MetricCauses {
 public:
  virtual ~MetricCauses() = default;
  /// A clause for each such metric. It is stored with the findings that quote the metric.
  virtual std::map<std::string, std::string> metric_causes() const = 0;
};

}  // namespace faultline

// Turns the samples of cumulative counters into increases, as Prometheus's increase() does.
#pragma once

#include <cstddef>
#include <string>
#include <unordered_map>

namespace faultline {

class CounterIncreases {
 public:
  /// Returns the increase since the last sample, or 0 at first. A counter that fell restarted at 0.
  double next(const std::string& series, double value) {
    double& last = last_.try_emplace(series, value).first->second;
    if (value < last) ++resets_;
    const double increase = value < last ? value : value - last;
    last = value;
    return increase;
  }
  std::size_t resets() const { return resets_; }

 private:
  std::unordered_map<std::string, double> last_;
  std::size_t resets_ = 0;
};

}  // namespace faultline

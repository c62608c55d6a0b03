// Divides bad periods (stretch_finder.hpp) where the share of bad operations changes, as when an
// outage begins amid a trickle of failures. It is binary segmentation by the likelihood ratio.
#pragma once

#include <span>
#include <vector>

#include "sim/run/metrics/stretch_finder.hpp"

namespace faultline {

struct BadLevel : BadStretch {
  Time onset{};            ///< when its first few bad operations had ended
  bool continues = false;  ///< It belongs to the same period as the previous level.
};

class LevelFinder {
 public:
  /// `interval` is that of the run's time series.
  LevelFinder(double tolerated, Duration interval)
      : stretches_(tolerated, 2 * interval), tolerated_(tolerated), resolution_(interval / 8) {}

  /// Operations come in order of their start.
  void add(Time at, Time completed, bool bad);
  bool is_idle() const { return stretches_.is_idle(); }
  std::vector<BadLevel> finish(std::span<const Time> elections = {}) &&;

 private:
  /// Bad operations that are close in time. `first` and `end` are positions among all operations.
  struct Bin {
    Time from;
    Time to;
    Time completed;
    std::uint64_t first;
    std::uint64_t end = 0;
    std::uint64_t affected = 0;
  };
  void divide(std::span<const Bin> bins, std::vector<BadLevel>& into) const;

  StretchFinder stretches_;
  double tolerated_;
  Duration resolution_;
  std::uint64_t operations_ = 0;
  std::vector<Bin> bins_;
};

}  // namespace faultline

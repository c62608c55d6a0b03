// Load in stages as a function of time: linear within a stage, and level after the last. The load
// is a rate, or the number of active sessions of a closed loop.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "sim/scenario/workload/settings.hpp"

namespace faultline {

/// Times count from the start of the workload.
class LoadCurve {
 public:
  struct Point {
    Duration at{0};
    double load = 0;
    double area = 0;  ///< the integral of the load up to here, in seconds
  };

  LoadCurve(double initial, std::span<const LoadStage> stages);

  /// The start, and the end of each stage.
  const std::vector<Point>& points() const { return points_; }
  /// At a step, the load after it.
  double at(Duration time) const { return load_in(segment_at(time), time); }
  /// At a step, the load before it. Precondition: `time` is positive.
  double before(Duration time) const { return load_in(segment_at(time - Duration{1}), time); }
  double peak() const;
  /// The integral from the start to `time`. For a rate, this is the number of arrivals.
  double area_until(Duration time) const;
  /// When the integral from `from` reaches `area`; Duration::max() if it never does.
  Duration advance(Duration from, double area) const;
  /// The first time from `from` on at which the load is at least `load`, or Duration::max().
  Duration reaches(double load, Duration from) const;
  /// When the load first leaves its initial level, or Duration::max().
  Duration level_until() const;

 private:
  /// The last point that is not after `time`.
  std::size_t segment_at(Duration time) const;
  /// Per second.
  double slope_of(std::size_t segment) const;
  double load_in(std::size_t segment, Duration time) const;

  std::vector<Point> points_;
};

/// Null for arrivals that cannot have stages.
std::vector<LoadStage>* stages_of(Arrivals& arrivals);
std::span<const LoadStage> stages_of(const Arrivals& arrivals);
inline bool has_stages(const WorkloadSettings& workload) {
  return !stages_of(workload.arrivals).empty();
}

/// Returns the rate of Poisson or constant arrivals, and a constant 0 for any others.
LoadCurve rate_curve(const Arrivals& arrivals);
/// Like rate_curve(), but a closed loop gives its active sessions.
LoadCurve load_curve(const WorkloadSettings& workload);

/// Gives a closed loop `stages` that begin with `initial` sessions. `workload.sessions` becomes the
/// most that are ever active, and the first of its stages a step to `initial`.
void stage_sessions(WorkloadSettings& workload, double initial, std::vector<LoadStage> stages);

/// Multiplies the targets.
void multiply_stages(Arrivals& arrivals, double factor);

}  // namespace faultline

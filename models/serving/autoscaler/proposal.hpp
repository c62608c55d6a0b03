// How large a service should be, as one look at it suggests: the rule of Kubernetes' horizontal pod
// autoscaler, size = ceil(size * load / target), with what it does about nodes that say nothing.
//
//   Within `tolerance` of the target nothing changes: the load of nodes is never exactly anything.
//   Who is starting has no load yet. If the service is to grow, it counts as idle: it was ordered
//   to take a part of this load, and may be enough. If the service is to shrink, it does not count.
//   A running node without metrics is taken for what changes least: idle if the service is to grow,
//   busy if it is to shrink. If that turns the decision round, nothing changes.
//
// (kubernetes.io, "Horizontal Pod Autoscaling: Algorithm details"; the same for cores instead of
// nodes.)
#pragma once

#include <cmath>
#include <cstddef>

namespace faultline::autoscaler {

/// Loads are in targets: a node with exactly what it should have counts 1.
struct MeasuredLoad {
  double total = 0;  ///< of those measured
  std::size_t measured = 0;
  std::size_t starting = 0;
  std::size_t silent = 0;
  double full = 1;  ///< what a busy node has, for want of better knowledge
};

/// Of a service of `size` nodes, or cores.
inline std::size_t propose_size(std::size_t size, const MeasuredLoad& load, double tolerance) {
  if (load.measured == 0) return size;
  const bool grows = load.total > static_cast<double>(load.measured);
  const std::size_t counted = load.measured + load.silent + (grows ? load.starting : 0);
  const double total = load.total + (grows ? 0 : load.full * static_cast<double>(load.silent));
  const double ratio = total / static_cast<double>(counted);
  if (std::abs(ratio - 1) <= tolerance || (ratio > 1) != grows) return size;
  constexpr double rounding = 1e-9;  // five nodes' load must not ask for six
  return static_cast<std::size_t>(std::ceil(total - rounding));
}

}  // namespace faultline::autoscaler

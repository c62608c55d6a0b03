// The rules by themselves. Oracle: what Kubernetes' own tests expect of its horizontal pod
// autoscaler (github.com/kubernetes/kubernetes, pkg/controller/podautoscaler:
// replica_calculator_test.go and horizontal_test.go, 2019).
#include "models/serving/autoscaler/proposal.hpp"

#include <vector>

#include <doctest/doctest.h>

#include "models/serving/autoscaler/cooldown.hpp"

namespace faultline::autoscaler {
namespace {

using namespace std::chrono_literals;

/// Loads as there: of nodes that can do 1000 each, in percent of which the target is.
struct Nodes {
  std::vector<int> loads;
  std::size_t starting = 0;
  std::size_t silent = 0;
};

std::size_t proposed(std::size_t size, const Nodes& nodes, int target) {
  MeasuredLoad load;
  for (const int each : nodes.loads) load.total += each / (target * 10.0);
  load.measured = nodes.loads.size();
  load.starting = nodes.starting;
  load.silent = nodes.silent;
  load.full = 100.0 / target;
  return propose_size(size, load, 0.1);
}

TEST_CASE("a service grows and shrinks as Kubernetes would have it") {
  CHECK(proposed(3, {{300, 500, 700}}, 30) == 5);             // ScaleUp
  CHECK(proposed(5, {{100, 300, 500, 250, 250}}, 50) == 3);   // ScaleDown
  CHECK(proposed(3, {{1010, 1030, 1020}}, 100) == 3);         // Tolerance
  CHECK(proposed(4, {{4000, 9500, 3000, 7000}}, 100) == 24);  // SuperfluousMetrics
}

TEST_CASE("who is starting is idle if the service grows, and does not count if it shrinks") {
  CHECK(proposed(3, {{500, 700}, 1}, 30) == 4);       // ScaleUpUnreadyLessScale
  CHECK(proposed(3, {{400}, 2}, 30) == 3);            // ScaleUpUnreadyNoScale
  CHECK(proposed(5, {{100, 300, 500}, 2}, 50) == 2);  // ScaleDownIncludeUnreadyPods
}

TEST_CASE("who says nothing is taken for what changes least") {
  CHECK(proposed(4, {{400, 95}, 0, 2}, 100) == 3);  // MissingMetrics
  CHECK(proposed(2, {{1000}, 0, 1}, 100) == 2);     // MissingMetricsNoChangeEq
  CHECK(proposed(2, {{1900}, 0, 1}, 100) == 2);     // MissingMetricsNoChangeGt
  CHECK(proposed(2, {{600}, 0, 1}, 100) == 2);      // MissingMetricsNoChangeLt
  CHECK(proposed(3, {{450}, 1, 1}, 50) == 3);       // MissingMetricsUnreadyChange
  CHECK(proposed(3, {{2000}, 1, 1}, 50) == 4);      // MissingMetricsUnreadyScaleUp
  CHECK(proposed(4, {{100, 100}, 1, 1}, 50) == 3);  // MissingMetricsUnreadyScaleDown
  CHECK(proposed(4, {{}, 0, 4}, 50) == 4);          // nobody says anything: EmptyMetrics
}

struct Past {
  Duration ago;
  std::size_t size;
};

/// What becomes of the proposal 3 for a service of 10 that five minutes are remembered of.
std::size_t settled(const std::vector<Past>& proposals) {
  const Time now{1h};
  Cooldown cooldown(0s, 5min);
  for (const Past& past : proposals) cooldown.settle(now - past.ago, 10, past.size);
  return cooldown.settle(now, 10, 3);
}

TEST_CASE("a service shrinks to the most that was proposed lately") {  // NormalizeDesiredReplicas
  CHECK(settled({}) == 3);
  CHECK(settled({{2min, 4}, {1min, 5}}) == 5);
  CHECK(settled({{2min, 1}, {1min, 2}}) == 3);
  CHECK(settled({{10min, 10}, {9min, 9}}) == 3);
  CHECK(settled({{10min, 10}, {9min, 9}, {2min, 5}, {1min, 4}}) == 5);
}

TEST_CASE("a service grows to the least that was proposed lately") {
  Cooldown cooldown(60s, 0s);
  CHECK(cooldown.settle(Time{0s}, 2, 2) == 2);
  CHECK(cooldown.settle(Time{30s}, 2, 8) == 2);
  CHECK(cooldown.settle(Time{60s}, 2, 6) == 6);
  CHECK(cooldown.settle(Time{75s}, 6, 1) == 1);  // it shrinks at once
}

}  // namespace
}  // namespace faultline::autoscaler

#include "sim/run/diagnosis/stayed_down.hpp"

#include <algorithm>
#include <chrono>
#include <ranges>

#include "sim/core/plain_text.hpp"
#include "sim/run/diagnosis/blockages.hpp"
#include "sim/run/diagnosis/reigns.hpp"
#include "sim/scenario/presets/drivers.hpp"

namespace faultline {
namespace {

/// A driver that does recover can need this long to follow a failover.
constexpr Duration driver_lag = std::chrono::seconds(15);
/// The driver has to explain this share of the affected requests.
constexpr double min_share = 1.0 / 3;

bool is_drivers_fault(const Blockage& blockage) {
  return blockage.example.parent != RequestSpan::root &&
         blockage.example.obstacle.node != no_endpoint &&
         is_one_of(blockage.example.obstacle.kind->name,
                   {"hung_pool", "finding_leader", "dead_node"});
}

}  // namespace

std::optional<StayedDown> find_stayed_down(const Run& run, const Episode& episode) {
  const std::optional<FaultSpan>& fault = episode.trigger.fault;
  const Blockage* cause = nullptr;
  double share = 0;
  for (const Blockage& each : episode.blockages | std::views::filter(is_drivers_fault)) {
    share += each.share;
    if (cause == nullptr || each.share > cause->share) cause = &each;
  }
  if (!fault || share < min_share) return std::nullopt;
  const Scenario& scenario = run.scenario();
  const Time end = std::min(fault->to, episode.to());
  const OwnerId service = client_span(run, cause->example).service;
  auto store = static_cast<OwnerId>(run.recorder().service_of(cause->example.obstacle.node));
  const auto driver = driver_of(scenario.services[service], scenario.services[store]);
  if (scenario.services[store].is_router()) store = scenario.services[store].upstreams.front();
  Time back = fault->from;
  for (const Reigns::Reign& reign : Reigns(run, store).all()) {
    if (reign.from < end) back = std::max(back, reign.from);
  }
  const Duration length =
      episode.symptom.outage > Duration::zero() ? episode.symptom.outage : episode.length();
  if (!driver || episode.symptom.kind != SymptomKind::errors || back + driver_lag > end ||
      length < driver_lag)
    return std::nullopt;
  // A connect has to end well before the request does, or no second host is tried.
  const bool has_deadlines =
      scenario.services[service].parameter("deadlines") == ParameterValue(true);
  return StayedDown{service,
                    store,
                    *cause,
                    driver->name,
                    back - fault->from,
                    end,
                    has_deadlines ? "250ms" : "2s"};
}

}  // namespace faultline

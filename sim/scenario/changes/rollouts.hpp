// Plans how the nodes of one service are replaced, added and removed, change after change.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "sim/model/deployment.hpp"
#include "sim/scenario/changes/change_planner.hpp"

namespace faultline {

struct RolloutPlan {
  Deployment::Rollout rollout;
  Duration length{0};  ///< if no autoscaler changes the number of nodes
  std::string words;
};

/// What the change gives, else what the service gives, else the default.
Deployment::Pace pace_of(const ChangeDraft& change, const Scenario& scenario,
                         const ServiceSettings& service);

/// Lets the changes without an explicit `drain` wait for the requests that balancers have in
/// flight.
void set_drain_limits(const Scenario& scenario, std::span<Service* const> services);

/// Each function reports what is wrong, and then gives nothing.
class Rollouts {
 public:
  struct Resize {
    std::size_t before = 0;
    std::size_t after = 0;
  };

  Rollouts(Reading& reading, ServiceSettings& service);

  /// Unless it `is_new`, a deploy after a canary promotes that canary.
  std::optional<RolloutPlan> deploy(const ChangeDraft& change, Release release, bool is_new);
  /// For parameters that are not live.
  std::optional<RolloutPlan> restart(const ChangeDraft& change, Release release);
  std::optional<RolloutPlan> roll_back(const ChangeDraft& change);
  std::optional<Resize> resize(const Located& at);
  /// Later rollouts of a cluster replace the hosts of so many shards.
  void set_shards(std::uint32_t shards);
  /// The one that was rolled out last.
  std::size_t release() const { return history_.empty() ? 0 : history_.back().rollout.release; }

 private:
  struct Begun {
    Time at;
    Deployment::Rollout rollout;
  };

  bool read_strategy(const ChangeDraft& change, Deployment::Rollout& rollout);
  std::optional<std::size_t> read_count(const Located& at, Rounding rounding);
  std::size_t add(Release release);

  Reading& reading_;
  ServiceSettings& service_;
  std::size_t nodes_;           ///< For a cluster, it counts the hosts.
  std::vector<Begun> history_;  ///< without what was rolled back
};

}  // namespace faultline

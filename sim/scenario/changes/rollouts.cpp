#include "sim/scenario/changes/rollouts.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "sim/core/to_size.hpp"
#include "sim/scenario/changes/spare_hosts.hpp"
#include "sim/scenario/cluster/cluster.hpp"

namespace faultline {
namespace {

constexpr Duration default_start_up = std::chrono::seconds(10);
constexpr Duration default_drain = std::chrono::seconds(10);
constexpr std::size_t max_nodes_set = 5'000;

/// Each place of the surge and each unavailable node replaces one node in a round.
std::size_t batch_of(const Deployment::Rollout& rollout) {
  return rollout.surge + rollout.max_unavailable;
}

Duration round_of(const Deployment::Rollout& rollout) {
  return rollout.pace.start_up + (rollout.blue_green ? Duration::zero() : rollout.pace.drain);
}

std::string words_of(const Deployment::Rollout& rollout) {
  const std::string start_up = "startup_time=" + print_duration(rollout.pace.start_up);
  if (rollout.blue_green) return "blue-green, " + start_up;
  if (rollout.recreate) {
    return fmt::format("recreate, {}, drain={}", start_up, print_duration(rollout.pace.drain));
  }
  return fmt::format("{}max_surge={}, max_unavailable={}, {}, drain={}",
                     rollout.canary > 0 ? fmt::format("canary={:g}%, ", 100 * rollout.canary) : "",
                     rollout.surge, rollout.max_unavailable, start_up,
                     print_duration(rollout.pace.drain));
}

RolloutPlan plan_of(const Deployment::Rollout& rollout, std::size_t replaced) {
  std::size_t rounds = (replaced + batch_of(rollout) - 1) / batch_of(rollout);
  if (rollout.recreate) rounds = std::min<std::size_t>(rounds, 1);
  return {rollout, round_of(rollout) * static_cast<Duration::rep>(rounds), words_of(rollout)};
}

std::optional<Duration> duration_parameter(const ServiceSettings& service, std::string_view key) {
  const ParameterInfo* info = service.model->parameters().find(key);
  if (info == nullptr || info->unit != Unit::duration) return std::nullopt;
  const ParameterValue value = service.parameter(key);
  const auto* text = std::get_if<std::string>(&value);
  return text != nullptr ? std::optional(parse_duration(*text)) : std::nullopt;
}

/// The longest among the balancers in front of the service.
std::optional<Duration> deregistration_delay_of(const Scenario& scenario,
                                                const ServiceSettings& service) {
  std::optional<Duration> longest;
  for (const ServiceSettings& balancer : scenario.services) {
    if (!std::ranges::contains(balancer.upstreams, &service - scenario.services.data())) continue;
    longest = std::max(longest, duration_parameter(balancer, "deregistration_delay"));
  }
  return longest;
}

Duration default_drain_of(const Scenario& scenario, const ServiceSettings& service) {
  return std::min(default_drain,
                  deregistration_delay_of(scenario, service).value_or(default_drain));
}

}  // namespace

void set_drain_limits(const Scenario& scenario, std::span<Service* const> services) {
  const Json written =
      scenario.as_run.is_object() ? scenario.as_run.value("changes", Json()) : Json();
  for (const FaultSettings& fault : scenario.faults) {
    const auto* change = std::get_if<Change>(&fault.fault);
    if (change == nullptr) continue;
    const bool has_drain = std::ranges::any_of(written, [&](const Json& each) {
      return each.contains("drain") && each.value("label", "") == fault.label;
    });
    if (fault.kind == "rollback" && !has_drain) continue;  // it keeps the pace of its deploy
    for (const Change::Step& step : change->steps) {
      if (!step.rollout && !step.nodes) continue;
      const ServiceSettings& settings = scenario.services[step.service];
      Service& service = *services[step.service];
      service.deployment().draining().limits[fault.at] = {
          (step.rollout ? step.rollout->pace : step.pace).drain,
          has_drain || settings.lifecycle.drain ? std::nullopt
                                                : deregistration_delay_of(scenario, settings)};
    }
  }
}

Deployment::Pace pace_of(const ChangeDraft& change, const Scenario& scenario,
                         const ServiceSettings& service) {
  return {change.pace.start_up.value_or(service.lifecycle.start_up.value_or(default_start_up)),
          change.pace.drain.value_or(
              service.lifecycle.drain.value_or(default_drain_of(scenario, service)))};
}

Rollouts::Rollouts(Reading& reading, ServiceSettings& service)
    : reading_(reading), service_(service), nodes_(service.hosts.size() - service.spare) {
  set_shards(service.initial_size.value_or(service.copies));
}

void Rollouts::set_shards(std::uint32_t shards) {
  if (service_.is_cluster()) nodes_ = hosts_in_use(service_, shards);
}

std::optional<RolloutPlan> Rollouts::deploy(const ChangeDraft& change, Release release,
                                            bool is_new) {
  Deployment::Rollout rollout{.pace = pace_of(change, reading_.scenario, service_)};
  if (!read_strategy(change, rollout)) return std::nullopt;
  std::size_t replaced = rollout.wanted(nodes_);
  const bool promotes = !is_new && !history_.empty() && history_.back().rollout.canary > 0;
  rollout.release = promotes ? this->release() : add(std::move(release));
  if (promotes) {
    const std::size_t canaries = history_.back().rollout.wanted(nodes_);
    replaced = std::max(replaced, canaries) - std::min(replaced, canaries);
    history_.pop_back();
  }
  RolloutPlan plan = plan_of(rollout, replaced);
  history_.push_back({change.at, rollout});
  const Injection& defect = service_.releases[rollout.release - 1].defect;
  if (defect.error_rate > 0) {
    plan.words = fmt::format("error_rate={:g}%, {}", 100 * defect.error_rate, plan.words);
  }
  return plan;
}

std::optional<RolloutPlan> Rollouts::restart(const ChangeDraft& change, Release release) {
  if (!history_.empty() && history_.back().rollout.canary > 0) {
    reading_.problem(change.pointer,
                     fmt::format("this restarts the nodes of {}, which has a canary (promote it or "
                                 "roll it back first)",
                                 service_.name));
    return std::nullopt;
  }
  // The code stays as it is, and so does what is wrong with it.
  if (this->release() > 0) release.defect = service_.releases[this->release() - 1].defect;
  Deployment::Rollout rollout{.release = add(std::move(release)),
                              .pace = pace_of(change, reading_.scenario, service_)};
  if (is_elastic(service_)) {
    rollout.max_unavailable =
        std::max<std::size_t>(1, share_of_nodes(default_rollout_share, nodes_, Rounding::down));
  }
  history_.push_back({change.at, rollout});
  RolloutPlan plan = plan_of(rollout, nodes_);
  plan.words = fmt::format("by restarts of {} at a time, each down for {}", rollout.max_unavailable,
                           print_duration(rollout.pace.start_up));
  return plan;
}

std::optional<RolloutPlan> Rollouts::roll_back(const ChangeDraft& change) {
  if (history_.empty()) {
    reading_.problem(pointer_to(change.pointer, "rollback"),
                     fmt::format("{} has no earlier deploy to roll back (add one, or use \"set\")",
                                 service_.name));
    return std::nullopt;
  }
  const Begun last = history_.back();
  history_.pop_back();
  // A canary that was never promoted is no version to return to.
  while (!history_.empty() && history_.back().rollout.canary > 0) history_.pop_back();
  const Duration round = std::max(round_of(last.rollout), Duration{1});
  const auto rounds =
      to_size(static_cast<std::uint64_t>((change.at - last.at + round - Duration{1}) / round));
  const std::size_t replaced =
      std::min(last.rollout.wanted(nodes_), std::min(rounds, nodes_) * batch_of(last.rollout));
  Deployment::Rollout rollout = last.rollout;
  rollout.release = release();
  rollout.canary = 0;
  rollout.pace = {change.pace.start_up.value_or(rollout.pace.start_up),
                  change.pace.drain.value_or(rollout.pace.drain)};
  const bool stands_by = rollout.blue_green && last.rollout.release == service_.releases.size() &&
                         rollout.release + 1 == last.rollout.release;
  return plan_of(rollout, stands_by ? 0 : replaced);
}

std::optional<Rollouts::Resize> Rollouts::resize(const Located& at) {
  const auto nodes = reading_.whole_number(at, 1, max_nodes_set);
  if (!nodes) return std::nullopt;
  const auto& services = reading_.scenario.services;

  const std::size_t hosts = service_.hosts.size() - service_.surge;
  if (!is_elastic(service_) && !is_resizable_cache(service_) &&
      (!service_.initial_size || service_.is_cluster())) {
    reading_.problem(at.pointer,
                     fmt::format("the nodes of {} hold data or roles, and the model {} cannot move "
                                 "them (use faultline compare for another size)",
                                 service_.name, service_.model->name()));
  } else if (is_autoscaled(services, static_cast<std::size_t>(&service_ - services.data()))) {
    reading_.problem(at.pointer,
                     fmt::format("an autoscaler decides the size of {} (change its limits instead)",
                                 service_.name));
  } else if (*nodes > hosts) {
    reading_.problem(at.pointer, fmt::format("{} has hosts for only {} nodes (add hosts to the "
                                             "topology)",
                                             service_.name, hosts));
  } else {
    return Resize{std::exchange(nodes_, *nodes), *nodes};
  }
  return std::nullopt;
}

bool Rollouts::read_strategy(const ChangeDraft& change, Deployment::Rollout& rollout) {
  const std::size_t problems = reading_.count();
  rollout.blue_green = change.deploy.strategy == Strategy::blue_green;
  rollout.canary = change.deploy.canary.value_or(0);
  rollout.surge =
      std::min(service_.surge, share_of_nodes(default_rollout_share, nodes_, Rounding::up));
  if (change.max_surge) rollout.surge = read_count(*change.max_surge, Rounding::up).value_or(0);
  rollout.max_unavailable =
      is_elastic(service_) ? share_of_nodes(default_rollout_share, nodes_, Rounding::down) : 0;
  if (rollout.surge == 0)
    rollout.max_unavailable = std::max<std::size_t>(rollout.max_unavailable, 1);
  if (change.max_unavailable) {
    rollout.max_unavailable = read_count(*change.max_unavailable, Rounding::down).value_or(0);
    // As in Kubernetes, a percentage that rounds down to 0 does not block the rollout.
    if (batch_of(rollout) == 0 &&
        nodes_meant(*change.max_unavailable->value, nodes_, Rounding::up) > 0U) {
      rollout.max_unavailable = 1;
    }
  }
  rollout.recreate = change.deploy.strategy == Strategy::recreate;
  if (rollout.recreate) {
    rollout.surge = 0;
    rollout.max_unavailable = nodes_;
  }
  if (rollout.blue_green) {
    rollout.surge = nodes_;
    rollout.max_unavailable = 0;
  }
  if (reading_.count() > problems) return false;
  const auto refuse = [&](const char* key, const std::string& message) {
    reading_.problem(pointer_to(change.pointer, key), message);
  };
  const bool has_limits = change.max_surge || change.max_unavailable;
  // Kubernetes stops an only pod if max_surge is 0. A store has no surge anyway, and shards
  // without replicas are down in any deploy.
  const bool accepts_downtime = rollout.recreate || change.max_unavailable || service_.copies > 1 ||
                                (change.max_surge && is_elastic(service_));
  if ((rollout.blue_green || rollout.recreate) && (has_limits || rollout.canary > 0)) {
    refuse(
        "strategy",
        fmt::format("{} replaces all nodes at once (remove max_surge, max_unavailable and canary)",
                    rollout.recreate ? "recreate" : "blue_green"));
  } else if (rollout.surge > service_.surge) {
    refuse(
        rollout.blue_green ? "strategy" : "max_surge",
        is_elastic(service_)
            ? fmt::format("this needs {} hosts beside the {} nodes of {}, which has {} (add hosts, "
                          "and set the service's \"nodes\")",
                          rollout.surge, nodes_, service_.name, service_.surge)
            : fmt::format("the nodes of {} are replaced in place (use a rolling deploy without "
                          "max_surge)",
                          service_.name));
  } else if (batch_of(rollout) == 0) {
    refuse("max_unavailable",
           "no node could ever be replaced (raise max_surge or max_unavailable)");
  } else if (rollout.max_unavailable >= nodes_ && !accepts_downtime) {
    refuse("deploy", fmt::format("the deploy would leave {} without a node (give it a second node "
                                 "or a spare host, or set \"strategy\": \"recreate\")",
                                 service_.name));
  } else if (rollout.canary > 0 && nodes_ < 2) {
    refuse("canary",
           fmt::format("a canary takes one node of {}, which has no other (give it at least 2)",
                       service_.name));
  }
  return reading_.count() == problems;
}

std::optional<std::size_t> Rollouts::read_count(const Located& at, Rounding rounding) {
  const auto count = nodes_meant(*at.value, nodes_, rounding);
  if (!count) {
    reading_.problem(at.pointer,
                     fmt::format("{} is no number of nodes (write it as 2, or as \"25%\")",
                                 describe(*at.value)));
  }
  return count;
}

std::size_t Rollouts::add(Release release) {
  service_.releases.push_back(std::move(release));
  return service_.releases.size();
}

}  // namespace faultline

#include "sim/scenario/workload/later.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "sim/components/placement/tenants.hpp"
#include "sim/core/units.hpp"
#include "sim/scenario/workload/load_curve.hpp"
#include "sim/scenario/workload/workload.hpp"

namespace faultline {
namespace {

constexpr const char* use_second_workload = R"(add a second workload with "start")";

bool is_closed_loop(const WorkloadSettings& workload) {
  return std::holds_alternative<ClosedLoop>(workload.arrivals);
}

/// As the scenario has them: without the first step of stage_sessions().
std::span<const LoadStage> stated_stages(const WorkloadSettings& workload) {
  const std::span<const LoadStage> stages = stages_of(workload.arrivals);
  return stages.subspan(is_closed_loop(workload) && !stages.empty() ? 1 : 0);
}

/// The rate or the number of sessions before those stages.
double stated_load(const WorkloadSettings& workload) {
  const LoadCurve curve = load_curve(workload);
  return curve.points()[curve.points().size() - stated_stages(workload).size() - 1].load;
}

bool have_same_stages(const WorkloadSettings& one, const WorkloadSettings& other) {
  return std::ranges::equal(stated_stages(one), stated_stages(other),
                            [](const LoadStage& a, const LoadStage& b) {
                              return a.duration == b.duration && a.target == b.target;
                            });
}

/// The workload's stages, cut or extended to end at `end`.
std::vector<LoadStage> stages_until(const WorkloadSettings& workload, Duration end) {
  std::vector<LoadStage> kept;
  Duration left = end;
  for (const LoadStage& stage : stated_stages(workload)) {
    if (stage.duration > left) break;
    kept.push_back(stage);
    left -= stage.duration;
  }
  if (left > Duration::zero()) kept.push_back({left, load_curve(workload).at(end)});
  return kept;
}

/// `steps`: whether the load jumps to the stated one. Stages that the change leaves as they were
/// end there, and new ones count from there.
std::optional<std::string> adopt_load(WorkloadSettings& workload, bool steps) {
  const WorkloadSettings::Later change = workload.later.back();
  const WorkloadSettings& changed = *change.settings;
  if (stages_of(workload.arrivals) == nullptr ||
      changed.arrivals.index() != workload.arrivals.index()) {
    return fmt::format(
        "only poisson, constant and closed arrivals can change during a run, and not into one "
        "another (keep the kind of arrivals, or {})",
        use_second_workload);
  }
  if (workload.type != nullptr && is_closed_loop(workload)) {
    return fmt::format("the closed loop of a {} workload cannot change during a run ({})",
                       workload.type->name, use_second_workload);
  }
  if (workload.later.size() == 1) {  // its stages are about to differ from the stated ones
    auto first = std::make_shared<WorkloadSettings>(workload);
    first->later.clear();
    workload.later.insert(workload.later.begin(), {Time{}, std::move(first)});
  }
  const bool new_stages = !have_same_stages(changed, *workload.later.end()[-2].settings);
  if (!steps && !new_stages) return std::nullopt;
  const Time from = std::max(change.at, workload.start);
  if (const Duration length = load_curve(changed).points().back().at;
      new_stages && length > Duration::zero() && length > workload.stop - from) {
    return fmt::format(
        "the stages take {} from the change, but the workload ends at {} (shorten them, or make "
        "the run longer)",
        print_duration(length), print_duration(workload.stop - Time{}));
  }
  std::vector<LoadStage> stages = stages_until(workload, from - workload.start);
  if (steps) stages.push_back({Duration::zero(), stated_load(changed)});
  if (new_stages) {
    const std::span<const LoadStage> added = stated_stages(changed);
    stages.insert(stages.end(), added.begin(), added.end());
  }
  if (is_closed_loop(workload)) {
    stage_sessions(workload, stated_load(workload), std::move(stages));
  } else {
    *stages_of(workload.arrivals) = std::move(stages);
  }
  return std::nullopt;
}

/// Metrics, checks and bills are set up for the kinds of operations that a workload starts with.
std::optional<std::string> check_changed_mix(const WorkloadSettings& workload,
                                             const WorkloadSettings& changed) {
  std::vector<OperationKind> added;
  for (std::size_t kind = 0; kind < operation_kinds; ++kind) {
    if (changed.mix[kind] > 0 && workload.mix[kind] <= 0) {
      added.push_back(static_cast<OperationKind>(kind));
    }
  }
  for (const auto& endpoint : changed.endpoints) {
    if (!std::ranges::contains(workload.endpoints, endpoint.kind,
                               &WorkloadSettings::EndpointWeight::kind)) {
      added.push_back(endpoint.kind);
    }
  }
  if (added.empty()) return std::nullopt;
  return fmt::format(
      "a change cannot add {} to the mix (give it a small weight from the start, or {})",
      name_of(added.front()), use_second_workload);
}

std::optional<std::string> check_changed_keys(const WorkloadSettings& workload,
                                              const WorkloadSettings& changed) {
  if (workload.mix[static_cast<std::size_t>(OperationKind::insert)] > 0) {
    return fmt::format("the keys of a workload that inserts cannot change during a run ({})",
                       use_second_workload);
  }
  const auto tenants = [](const KeySettings& keys) {
    return keys.tenants ? *keys.tenants : Tenants();
  };
  if (tenants(changed.keys) != tenants(workload.keys))
    return fmt::format("tenants and their keys cannot change during a run ({})",
                       use_second_workload);
  if (changed.keys.count <= workload.keys.count) return std::nullopt;
  return fmt::format("the number of keys cannot grow during a run (start with {}, or {})",
                     changed.keys.count, use_second_workload);
}

}  // namespace

std::optional<std::string> adopt_change(WorkloadSettings& workload, std::string_view key) {
  constexpr std::array<std::string_view, 4> of_calls{"timeout", "retry", "retry_budget",
                                                     "hedge_after"};
  if (is_passive(workload)) {
    return fmt::format("a {} workload cannot change during a run ({})", workload.type->name,
                       use_second_workload);
  }
  const bool closed = is_closed_loop(workload);
  if (key == "arrivals") return adopt_load(workload, !closed);
  if (key == "sessions") {
    if (closed) return adopt_load(workload, true);
    return R"(the sessions of an open loop do not set its load (change the rate in "arrivals"))";
  }
  if (std::ranges::contains(of_calls, key)) return std::nullopt;
  if (workload.type == nullptr) {
    const WorkloadSettings& changed = *workload.later.back().settings;
    if (key == "mix") return check_changed_mix(workload, changed);
    if (key == "keys") return check_changed_keys(workload, changed);
    if (key == "value_size") return std::nullopt;
  }
  return fmt::format(
      R"("{}" of a workload cannot change during a run ({}; these can: arrivals, {}timeout, )"
      "retry, retry_budget, hedge_after)",
      key, use_second_workload, workload.type == nullptr ? "mix, keys, value_size, " : "");
}

const WorkloadSettings& settings_at(const WorkloadSettings& workload, Time at) {
  const auto next = std::ranges::upper_bound(workload.later, at, {}, &WorkloadSettings::Later::at);
  return next == workload.later.begin() ? workload : *next[-1].settings;
}

}  // namespace faultline

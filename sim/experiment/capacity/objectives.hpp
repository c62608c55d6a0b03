// The objectives that a system must meet for a load to be within its capacity.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/core/units.hpp"
#include "sim/experiment/capacity/measurement.hpp"

namespace faultline::capacity {

/// A number, or the verdict of a check.
struct ObjectiveValue {
  Measured number{};
  std::string verdict{};
};
Json json_of(const ObjectiveValue& reading);
void read_into(const Json& json, ObjectiveValue& reading);

struct Objective {
  enum class Source : std::uint8_t { expect, where, by_default };

  std::string text;
  Source source = Source::by_default;
  std::string metric;   ///< It is empty for a check.
  std::string pointer;  ///< It points into a result. Expectations and stable queues have none.
  std::optional<std::size_t> expectation;
  std::string phase = "all";
  Unit unit = Unit::none;
  bool below = true;
  double bound = 0;

  ObjectiveValue value(const Measurement& run) const;
  bool met(const Measurement& run) const;
  bool is_stability() const { return pointer.empty() && !expectation; }
  bool is_lag_growth() const { return pointer.starts_with("/lag_growth/"); }
};

constexpr auto names_of(Objective::Source) { return std::array{"expect", "--where", "default"}; }

struct Objectives {
  struct SetAside {
    std::string text, why;
    FAULTLINE_FIELDS(text, why)
  };
  std::vector<Objective> used;
  std::vector<SetAside> set_aside;

  bool met(const Measurement& run) const;
};

/// The conditions of `where` (read_frontier_bound), or without any the expectations that are
/// objectives at every load. Throws BadInput.
Objectives stated_objectives(const Scenario& scenario, const std::vector<std::string>& where);

/// Adds that replication lag does not grow, for each service where it is steady in the run `light`.
void add_lag_objectives(Objectives& objectives, const std::string& phase, const Measurement& light);

/// Adds stable queues, unless all loops are closed; a success rate for each workload without one;
/// and, if no stated objective is about a time, latencies relative to those of the run `light`.
void add_default_objectives(Objectives& objectives, const LoadedScenario& scenario,
                            const Measurement& light);

}  // namespace faultline::capacity

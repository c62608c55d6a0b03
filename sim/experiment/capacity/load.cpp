#include "sim/experiment/capacity/load.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/format.h>

#include "sim/core/text.hpp"
#include "sim/core/units.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/scenario/reader/reader.hpp"
#include "sim/scenario/scaling/multiply_load.hpp"
#include "sim/scenario/scaling/scale_down.hpp"
#include "sim/scenario/scaling/scale_load.hpp"
#include "sim/scenario/workload/arrivals.hpp"
#include "sim/scenario/workload/load_curve.hpp"
#include "sim/scenario/workload/trace_shape.hpp"
#include "sim/scenario/workload/workload.hpp"

namespace faultline::capacity {
namespace {

constexpr double short_run_requests = 1500;
constexpr double warmup_share = 0.2;  // This is a share of the measured time.

bool has_operation_limit(const WorkloadSettings& workload) {
  return workload.most_operations != WorkloadSettings().most_operations;
}

}  // namespace

double simulated_fraction(const Scenario& scenario) {
  return scenario.scaled ? scenario.scaled->scale : 1;
}

LoadedScenario::LoadedScenario(Document document, Scenario base, const Registry& registry,
                               std::string folder, const std::vector<std::string>& workloads)
    : document_(std::move(document)),
      base_(std::move(base)),
      registry_(registry),
      folder_(std::move(folder)) {
  std::vector<std::string> senders;
  for (std::size_t i = 0; i < base_.workloads.size(); ++i) {
    if (is_passive(base_.workloads[i])) continue;
    senders.push_back(base_.workloads[i].name);
    if (workloads.empty() || std::ranges::contains(workloads, senders.back())) {
      varied_.push_back(i);
    }
  }
  if (senders.empty()) {
    refuse(document_.name(), "no workload sends requests (add one with \"arrivals\")");
  }
  for (const std::string& name : workloads) {
    if (std::ranges::contains(senders, name)) continue;
    refuse("--workload " + name,
           fmt::format("not a workload that sends requests ({})", suggestion(name, senders)));
  }
  if (!base_.warmup_detection.is_null()) {
    document_.set("/warmup", print_duration(base_.warmup));
  }
}

Json LoadedScenario::settings(double factor) const {
  Json values = Json::object();
  for (const std::size_t i : varied_) {
    values.update(multiplied_load(base_, base_.workloads[i], factor));
    if (sessions(i, factor) == 0) values["factor"] = factor;  // It tells a trace's loads apart.
  }
  return values;
}

bool LoadedScenario::is_steady_import() const {
  const auto is_steady = [&](const WorkloadSettings& each) {
    return std::holds_alternative<PoissonArrivals>(each.arrivals) &&
           each.stop == Time{base_.duration};
  };
  return document_.root().contains("resamples") && !document_.root().contains("warmup") &&
         base_.faults.empty() && std::ranges::all_of(base_.workloads, is_steady);
}

bool LoadedScenario::is_stationary() const {
  const auto is_steady = [&](const WorkloadSettings& each) {
    return (std::holds_alternative<PoissonArrivals>(each.arrivals) ||
            std::holds_alternative<ConstantArrivals>(each.arrivals)) &&
           !has_stages(each) && each.later.empty() && each.type == nullptr &&
           !has_operation_limit(each) && each.start == Time{} && each.stop >= Time{base_.duration};
  };
  const auto stays = [](const ServiceSettings& each) {
    for (const ParameterInfo& info : each.model->parameters().info()) {
      if (!info.has(ParameterInfo::Role::slow_state)) continue;
      const ParameterValue value = each.parameter(info.name);
      if (value != ParameterValue() && value != ParameterValue("0/s")) return false;
    }
    return !each.part_of.empty() || each.model->stationary(each.parameters.get());
  };
  return !short_runs_ && base_.faults.empty() && std::ranges::all_of(base_.workloads, is_steady) &&
         std::ranges::all_of(base_.services, stays);
}

double LoadedScenario::simulated_rate(double factor) const {
  double sum = 0;
  for (const std::size_t i : varied_) sum += rate(i);
  return factor * sum * simulated_fraction(base_);
}

double LoadedScenario::length(double factor, const RunSize& size) const {
  if (size.operations == 0) return 0;
  const double wanted = std::max(size.operations / simulated_rate(factor), size.min_length);
  return (1 + warmup_share) * wanted < seconds(base_.duration - base_.warmup) ? wanted : 0;
}

Scenario LoadedScenario::at(double factor, double latency, const RunSize& size) const {
  Document document = document_;
  if (100 * latency > seconds(base_.duration) && is_steady_import()) {
    // Pools take that long to fill, which would hide their saturation.
    document.set("/warmup", fmt::format("{:.3f}s", 2 * latency));
    document.set("/duration", fmt::format("{:.3f}s", 2 * latency + seconds(base_.duration)));
  }
  if (short_runs_ && factor > 1) {
    double load = 0;
    for (const std::size_t i : varied_) load += factor * rate(i);
    const double measured = std::max({short_run_requests / load, 3 * latency, 0.01});
    const double warmup = std::max(warmup_share * measured, 2 * latency);
    if (warmup + measured < seconds(base_.duration)) {
      document.set("/warmup", fmt::format("{:.3f}s", warmup));
      document.set("/duration", fmt::format("{:.3f}s", warmup + measured));
    }
  }
  if (const double measured = length(factor, size); measured > 0) {
    // Resources are sampled by interval, so every time is a whole number of intervals.
    constexpr double intervals = 30;
    const double microseconds = std::ceil(1e6 * measured / intervals);
    const auto time = [&](double count) { return fmt::format("{:.0f}us", count * microseconds); };
    const double start = std::ceil(1e6 * size.idle / microseconds);
    const double warm = start + warmup_share * intervals;
    document.set("/interval", time(1));
    document.set("/warmup", time(warm));
    document.set("/duration", time(warm + intervals));
    document.set("/settle", time(1));  // the run goes on while clients wait
    for (const WorkloadSettings& each : base_.workloads) {
      document.set(pointer_to("/workloads", each.name) + "/start", time(start));
      document.set(pointer_to("/workloads", each.name) + "/stop", time(warm + intervals));
    }
  }
  const Json values = settings(factor);
  for (const auto& [pointer, value] : values.items()) {
    if (pointer.starts_with('/')) document.set(pointer, value.dump());
  }
  Scenario scenario = read_scenario(document, registry_, folder_);
  for (const std::size_t i : varied_) {
    WorkloadSettings& workload = scenario.workloads[i];
    workload.most_operations = WorkloadSettings().most_operations;
    if (auto* trace = std::get_if<TraceArrivals>(&workload.arrivals))
      multiply_trace(*trace, factor);
  }
  return scenario;
}

double LoadedScenario::max_factor() const {
  constexpr double max_rate = 0.99e9;
  constexpr double max_sessions = 0.99e7;
  double factor = max_rate;
  for (const std::size_t i : varied_) {
    for (const Json& load : multiplied_load(base_, base_.workloads[i], 1)) {
      const bool is_rate = load.is_string();
      const double value =
          is_rate ? parse_quantity(load.get<std::string>(), Unit::rate) : load.get<double>();
      factor = std::min(factor, (is_rate ? max_rate : max_sessions) / std::max(1.0, value));
    }
  }
  return factor;
}

double LoadedScenario::rate(std::size_t workload) const {
  const WorkloadSettings& settings = base_.workloads[workload];
  if (settings.stop <= Time{base_.warmup}) return 0;
  return ArrivalProcess(settings.arrivals, settings.start, settings.stop).expected() /
         seconds(settings.stop - settings.start) / simulated_fraction(base_);
}

std::uint64_t LoadedScenario::sessions(std::size_t workload, double factor) const {
  const WorkloadSettings& settings = base_.workloads[workload];
  if (!std::holds_alternative<ClosedLoop>(settings.arrivals)) return 0;
  if (has_stages(settings)) {
    return scaled_count(std::round(settings.sessions / simulated_fraction(base_)), factor);
  }
  const Json& full = base_.as_run["workloads"][settings.name]["sessions"];
  return scaled_count(full.is_number() ? full.get<double>() : settings.sessions, factor);
}

std::vector<std::pair<std::string, Treatment>> LoadedScenario::treatments() const {
  std::vector<std::pair<std::string, Treatment>> notes;
  for (std::size_t i = 0; i < base_.workloads.size(); ++i) {
    const WorkloadSettings& workload = base_.workloads[i];
    const auto note = [&](Treatment how) { notes.emplace_back(workload.name, how); };
    if (!std::ranges::contains(varied_, i)) {
      note(Treatment::fixed);
      continue;
    }
    if (has_operation_limit(workload)) note(Treatment::unlimited);
    const auto* trace = std::get_if<TraceArrivals>(&workload.arrivals);
    if (trace != nullptr && trace->totals.empty()) {
      note(Treatment::sampled);
    } else if (has_stages(workload) && sessions(i, 1) > 0) {
      note(Treatment::peak_sessions);
    } else if (trace != nullptr || has_stages(workload) ||
               std::holds_alternative<BurstArrivals>(workload.arrivals) ||
               std::holds_alternative<DiurnalArrivals>(workload.arrivals)) {
      note(Treatment::mean_load);
    }
  }
  return notes;
}

}  // namespace faultline::capacity

#include "sim/experiment/findings/availability_findings.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "sim/experiment/findings/diagnosis_findings.hpp"
#include "sim/experiment/findings/guess_caveats.hpp"
#include "sim/experiment/findings/result_view.hpp"
#include "sim/experiment/findings/wording.hpp"
#include "sim/scenario/fault/phase_names.hpp"

namespace faultline {
namespace {

std::string worst_outage_text(const Json& result, const std::string& name,
                              const WorstOutage& outage) {
  std::string what = "an outage";
  if (!outage.kind.empty()) what += " of " + wording::operations_of_kind(outage.kind);
  if (!outage.regions.empty()) what += " in " + wording::listed(outage.regions);
  return fmt::format("there was {}{}{} that lasted {}", what, for_workload(result, name),
                     wording::in_phase(outage.phase), wording::duration(outage.length));
}

/// Whether a metric of latency rose for some kind of operation. A percentile of all of them may
/// only have jumped from a fast kind to a slow one.
bool rose_for_a_kind(const Json& phases, const std::string& phase, const char* metric) {
  const Json& kinds = member_at(phases, {phase, "kinds"});
  for (const auto& [kind, metrics] : kinds.items()) {
    const double usual = number_at(phases, {"before", "kinds", kind, "latency", metric});
    if (number_at(metrics, {"latency", metric}) > 1.25 * usual) return true;
  }
  return kinds.empty();
}

/// The median of a phase; 0 unless requests took longer than before. That goes by the mean, since
/// the median of one kind can jump between regions in the same way.
double risen_median(const Json& phases, const std::string& phase) {
  return rose_for_a_kind(phases, phase, "mean") ? number_at(phases, {phase, "latency", "p50"}) : 0;
}

bool median_doubles(const Json& workload) {
  const Json& phases = workload.at("phases");
  const double usual = number_at(phases, {"before", "latency", "p50"});
  double highest = 0;
  for (const auto& [phase, unused] : phases.items()) {
    if (is_during_fault(phase)) highest = std::max(highest, risen_median(phases, phase));
  }
  return usual > 0 && highest >= 2 * usual;
}

/// Where faults left availability alone, what they did to latency. `failing`: the workloads.
std::optional<Finding> unharmed(const Json& result, const std::vector<const Json*>& episodes,
                                const std::vector<Ranked>& failing) {
  const Json& workloads = member_at(result, {"workloads"});
  const auto slowed = std::ranges::find_if(
      failing, [&](const Ranked& each) { return median_doubles(workloads.at(each.name)); });
  const bool doubles = slowed != failing.end();
  const Ranked& worst = doubles ? *slowed : failing.front();
  const Json& phases = workloads.at(worst.name).at("phases");
  const auto slowest = ranking(phases, [&](const Json& metrics) {
    return number_at(metrics, {"latency", doubles ? "p50" : "p99"});
  });
  const auto during = std::ranges::find_if(slowest, [&](const Ranked& phase) {
    return is_during_fault(phase.name) && (!doubles || risen_median(phases, phase.name) > 0) &&
           std::ranges::none_of(member_at(result, {"idle_faults"}), [&](const Json& idle) {
             return phase.name == during_prefix + string_at(idle, {"label"});
           });
  });
  if (during == slowest.end()) return std::nullopt;
  std::string text =
      fmt::format("availability stayed at {}{}",
                  wording::percent(number_at(phases, {during->name, "availability"})),
                  wording::in_phase(during->name));
  std::vector<std::string> rises;
  const auto add_rise = [&](const char* name, const char* percentile) {
    const double usual = number_at(phases, {"before", "latency", percentile});
    const double value = number_at(phases, {during->name, "latency", percentile});
    if (!(value > 1.5 * usual)) return;
    rises.push_back(
        fmt::format("{}{} from {} to {}", name,
                    rises.empty() ? " latency" + for_workload(result, worst.name) + " rose" : "",
                    wording::duration(usual), wording::duration(value)));
  };
  if (doubles) add_rise("median", "p50");
  if (rose_for_a_kind(phases, during->name, "p99")) add_rise("p99", "p99");
  text = wording::sentence(rises.empty() ? text : text + ", but " + wording::listed(rises));
  const std::string fault = label_in_phase(during->name);
  if (std::ranges::none_of(episodes, [&](const Json* each) {
        return string_at(*each, {"trigger", "fault"}) == fault;
      })) {
    text += fault_assumptions(result, fault, false);
  }
  if (rises.empty()) return Finding{text, Finding::Tone::good, "availability", worst.name};
  return Finding{text, Finding::Tone::plain, "latency", worst.name};
}

}  // namespace

std::optional<Finding> finding_of_availability(const Json& result,
                                               const std::vector<const Json*>& episodes) {
  const Json& workloads = member_at(result, {"workloads"});
  const auto covers = [](const Json* episode) {
    const Json& symptom = episode->at("symptom");
    const bool of_fault = member_at(*episode, {"trigger", "fault"}).is_string();
    return symptom.at("kind") == "errors" ? member_at(*episode, {"trigger", "kind"}) != "start"
                                          : of_fault && symptom.at("kind") == "latency";
  };
  const auto failing = ranking(workloads, [](const Json& workload) {
    return 1 - number_at(workload, {"phases", phase_with_most_failures(workload), "availability"});
  });
  if (failing.empty() || std::ranges::any_of(episodes, covers)) return std::nullopt;
  const auto outages = ranking(workloads, [](const Json& workload) {
    const WorstOutage outage = worst_outage(workload).value_or(WorstOutage{});
    return is_during_or_after_fault(outage.phase) ? outage.length : 0;
  });
  if (const auto outage = worst_outage(workloads.at(outages.front().name));
      outage && outages.front().value > 0) {
    return Finding{wording::sentence(worst_outage_text(result, outages.front().name, *outage)),
                   Finding::Tone::bad, "availability", outages.front().name};
  }
  const Ranked& worst = failing.front();
  const std::string phase = phase_with_most_failures(workloads.at(worst.name));
  const bool at_start = !episodes.empty() && (phase == "all" || phase == "before");
  if (worst.value < 0.001 || at_start) return unharmed(result, episodes, failing);
  return Finding{fmt::format("Availability{} was {}{}.{}", for_workload(result, worst.name),
                             wording::percent(1 - worst.value), wording::in_phase(phase),
                             conflicts_text(member_at(result, {"diagnosis"}), worst.name)),
                 Finding::Tone::bad, "availability", worst.name};
}

}  // namespace faultline

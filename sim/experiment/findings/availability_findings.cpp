#include "sim/experiment/findings/availability_findings.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "sim/experiment/findings/diagnosis_findings.hpp"
#include "sim/experiment/findings/guess_caveats.hpp"
#include "sim/experiment/findings/result_view.hpp"
#include "sim/scenario/fault/phase_names.hpp"
#include "sim/summary/wording.hpp"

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

struct MedianRise {
  std::string workload;
  std::string phase;
  std::string text;  ///< "median latency rose from 46.0 ms to 66.0 ms"
};

/// The largest rise of a median under a fault or a change: of all operations, or else of one kind.
/// The mean must rise too, since a median can jump between kinds or regions by chance.
std::optional<MedianRise> median_rise(const Json& result) {
  std::optional<MedianRise> found;
  double largest = 1.25;
  for (const auto& workload : member_at(result, {"workloads"}).items()) {
    const Json& phases = workload.value().at("phases");
    const Json& before = member_at(phases, {"before"});
    for (const auto& phase : phases.items()) {
      if (!is_during_or_after_fault(phase.key()) || !rose_for_a_kind(phases, phase.key(), "mean"))
        continue;
      const auto consider = [&](const Json& usual, const Json& now, const std::string& of) {
        const double from = number_at(usual, {"latency", "p50"});
        const double to = number_at(now, {"latency", "p50"});
        const bool is_sound = number_at(now, {"availability"}) > 0.9 &&
                              std::min(number_at(usual, {"ok"}), number_at(now, {"ok"})) >= 20;
        if (!(is_sound && to > largest * from)) return false;
        largest = to / from;
        found = {workload.key(), phase.key(),
                 fmt::format("median latency{}{} rose from {} to {}", of,
                             for_workload(result, workload.key()), wording::duration(from),
                             wording::duration(to))};
        return true;
      };
      if (consider(before, phase.value(), "")) continue;
      for (const auto& [kind, now] : member_at(phase.value(), {"kinds"}).items())
        consider(member_at(before, {"kinds", kind}), now,
                 " of " + wording::operations_of_kind(kind));
    }
  }
  return found;
}

/// Where faults left availability alone, what they did to latency. `failing`: the workloads.
std::optional<Finding> unharmed(const Json& result, const std::vector<const Json*>& episodes,
                                const std::vector<Ranked>& failing) {
  const Json& workloads = member_at(result, {"workloads"});
  const auto rise = median_rise(result);
  const Ranked& worst =
      rise ? *std::ranges::find(failing, rise->workload, &Ranked::name) : failing.front();
  const Json& phases = workloads.at(worst.name).at("phases");
  const auto slowest = ranking(phases, [&](const Json& metrics) {
    return number_at(metrics, {"latency", "p99"});
  });
  const auto during = std::ranges::find_if(slowest, [&](const Ranked& phase) {
    return (rise ? phase.name == rise->phase : is_during_fault(phase.name)) &&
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
  if (rise) rises.push_back(rise->text);
  const double usual = number_at(phases, {"before", "latency", "p99"});
  if (during->value > 1.5 * usual && rose_for_a_kind(phases, during->name, "p99")) {
    rises.push_back(fmt::format("p99{} from {} to {}",
                                rise ? "" : " latency" + for_workload(result, worst.name) + " rose",
                                wording::duration(usual), wording::duration(during->value)));
  }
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
  if (failing.empty()) return std::nullopt;
  if (std::ranges::any_of(episodes, covers)) {
    const auto rise = median_rise(result);
    if (!rise) return std::nullopt;
    const auto tells_it = [&](const Json* episode) {
      return episode->at("symptom").at("kind") == "latency" &&
             episode->at("of") == rise->workload &&
             2 * number_at(*episode, {"symptom", "affected"}) >
                 number_at(workloads, {rise->workload, "phases", rise->phase, "ok"});
    };
    if (std::ranges::any_of(episodes, tells_it)) return std::nullopt;
    return Finding{wording::sentence(rise->text + wording::in_phase(rise->phase)),
                   Finding::Tone::plain, "latency", rise->workload};
  }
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

// Names the fault, change or surge that set an episode off.
#include <algorithm>
#include <array>
#include <cmath>

#include <fmt/ranges.h>

#include "sim/findings/clauses.hpp"

namespace faultline::findings {
namespace {

/// A fault of `kind` that the user has not labelled has the label "`word` TARGET", or `word` alone.
struct FaultNoun {
  std::string_view kind, word, noun, preposition = "of";
};
constexpr auto fault_nouns = std::to_array<FaultNoun>({
    {"partition", "partition", "network partition", ""},
    {"crash", "crash", "crash"},
    {"random_crashes", "random_crashes", "random crashes"},
    {"region_outage", "region_outage", "region outage"},
    {"pause", "pause", "pause"},
    {"slow", "slow", "slowdown"},
    {"link", "slow", "slowdown"},
    {"link", "packet loss", "packet loss", ""},
    {"clock", "clock skew", "clock skew"},
    {"delay", "delay", "injected delay", "at"},
    {"abort", "abort", "injected errors", "at"},
    {"flush", "flush", "flush"},
});

/// Whether the label is `plain`, with or without the number that tells equal labels apart.
bool is_label(const std::string& label, const std::string& plain) {
  return label == plain ||
         (label.starts_with(plain + " ") &&
          label.find_first_not_of("0123456789", plain.size() + 1) == std::string::npos);
}

/// "the crash of db/0", or `the fault "x"` if the user has chosen its label.
std::string fault_text(const summary::Fault& fault) {
  if (wording::is_change(fault.kind)) return change_text(fault);
  Names ends = fault.targets.empty() ? Names() : fault.targets[0];
  std::erase(ends, "rest");
  const std::string target =
      fault.kind == "link" ? fmt::format("{}", fmt::join(ends, ", ")) : fault.what;
  for (const auto& [kind, word, noun, preposition] : fault_nouns) {
    const bool has_target = is_label(fault.fault, fmt::format("{} {}", word, target));
    if (kind != fault.kind || !(has_target || is_label(fault.fault, std::string(word)))) continue;
    const bool is_told =
        !preposition.empty() && !target.empty() && (has_target || target.size() <= 24);
    const std::string name = is_told ? fmt::format("the {} {} {}", noun, preposition, target)
                                     : fmt::format("the {}", noun);
    // The name of a host does not say what runs on it.
    const std::string service = fault.services.size() == 1 ? fault.services[0] : "";
    const bool is_named = service.empty() || (is_told && target.contains(service));
    return is_named ? name : fmt::format("{} ({})", name, service);
  }
  return fmt::format("the fault \"{}\"", fault.fault);
}

}  // namespace

std::string instant_text(double at) {
  return wording::rounded(std::round(at * 100) / 100, at < 1000 ? 3 : 5) + " s";
}

std::string when_text(const Summary& run, const std::string& phase) {
  if (phase == "before") return " before the first fault";
  const auto found = std::ranges::find(run.phases, phase, &Summary::Phase::name);
  if (found == run.phases.end() || run.faults.empty()) return "";
  const bool is_during = !found->faults.empty();
  Names names;
  for (summary::Fault each : run.faults) {
    const bool is_meant = is_during ? std::ranges::contains(found->faults, each.label)
                                    : std::abs(each.to.value_or(each.from) - found->from) < 0.01;
    each.fault = each.label;
    const std::string name = wording::is_change(each.kind)
                                 ? fmt::format("the {} at {}", each.kind, instant_text(each.from))
                                 : fault_text(each);
    if (is_meant && !std::ranges::contains(names, name)) names.push_back(name);
  }
  if (names.empty()) return fmt::format(" in the phase \"{}\"", phase);
  return (is_during ? " during " : " after ") + wording::listed(names);
}

std::string change_text(const summary::Fault& change) {
  const std::string target = change.what.substr(0, change.what.find(": "));
  if (!change.fault.starts_with(change.kind + " " + target)) {
    return fmt::format("the {}{} ({})", change.kind,
                       change.fault == change.kind ? "" : " \"" + change.fault + "\"", change.what);
  }
  return fmt::format("the {} of {} ({})", change.kind, target,
                     change.what.substr(target.size() + 2));
}

std::string trigger_text(const summary::Trigger& trigger, double harm) {
  Names names;
  for (const summary::Fault& each : trigger.faults) names.push_back(fault_text(each));
  if (std::ranges::adjacent_find(names) != names.end()) {  // only their labels tell them apart
    for (std::size_t i = 0; i < names.size(); ++i)
      names[i] = fmt::format("{}\"{}\"", i == 0 ? "the faults " : "", trigger.faults[i].fault);
  }
  if (names.empty() && !trigger.fault.empty()) names = {fault_text(trigger)};
  std::string fault = wording::listed(names) + (trigger.together ? " together" : "");
  if (!trigger.load.known()) return fault;
  // The window of a short burst is wider than the burst, so its mean rate is not the peak.
  const double window = trigger.to - trigger.from;
  const std::string usual = wording::rounded(trigger.usual_load, 2);
  if (fault.empty() && 50 * window < harm) {
    return fmt::format("a burst of {} within {} (usually {}/s)",
                       wording::counted(std::round(window * trigger.load), "request"),
                       wording::duration(window), usual);
  }
  return fmt::format("a surge to {} requests/s (usually {}){}", wording::rounded(trigger.load, 2),
                     usual, fault.empty() ? "" : " and " + fault);
}

}  // namespace faultline::findings

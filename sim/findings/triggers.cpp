// Names the fault, change or surge that set an episode off.
#include <algorithm>
#include <cmath>

#include "sim/findings/clauses.hpp"

namespace faultline::findings {
namespace {

/// "the crash of db/0"
std::string fault_text(const summary::Fault& fault) {
  if (wording::is_change(fault.kind)) return change_text(fault);
  // A label that is only the kind of the fault does not say what it hit.
  const bool is_plain = fault.kind == fault.fault && fault.kind != "partition" && fault.what.size() <= 24;
  const std::string target = is_plain ? fault.what : "";
  const std::string name = wording::fault_name(fault.fault) + (target.empty() ? "" : " of " + target);
  // The name of a host does not say what runs on it.
  const std::string service = fault.services.size() == 1 && !name.ends_with('"') ? fault.services[0] : "";
  return (fault.fault + target).find(service) == std::string::npos ? name + " (" + service + ")" : name;
}

}  // namespace

std::string instant_text(double at) {
  return wording::rounded(std::round(at * 100) / 100, at < 1000 ? 3 : 5) + " s";
}

std::string change_text(const summary::Fault& change) {
  const std::string target = change.what.substr(0, change.what.find(": "));
  if (!change.fault.starts_with(change.kind + " " + target)) {
    return fmt::format("the {}{} ({})", change.kind, change.fault == change.kind ? "" : " \"" + change.fault + "\"", change.what);
  }
  return fmt::format("the {} of {} ({})", change.kind, target, change.what.substr(target.size() + 2));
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
    return fmt::format("a burst of {} within {} (usually {}/s)", wording::counted(std::round(window * trigger.load), "request"), wording::duration(window), usual);
  }
  return fmt::format("a surge to {} requests/s (usually {}){}", wording::rounded(trigger.load, 2), usual, fault.empty() ? "" : " during " + fault);
}

}  // namespace faultline::findings

#include "sim/experiment/findings/trigger_wording.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

#include <fmt/format.h>

#include "sim/experiment/findings/result_view.hpp"
#include "sim/summary/wording.hpp"

namespace faultline {

std::string instant_text(double at) {
  return wording::rounded(std::round(at * 100) / 100, at < 1000 ? 3 : 5) + " s";
}

std::string change_text(const Json& change) {
  const std::string kind = string_at(change, {"kind"});
  const std::string label = string_at(change, {"fault"});
  const std::string what = string_at(change, {"what"});
  const std::string target = what.substr(0, what.find(": "));
  if (!label.starts_with(kind + " " + target)) {
    return fmt::format("the {}{} ({})", kind, label == kind ? "" : " \"" + label + "\"", what);
  }
  return fmt::format("the {} of {} ({})", kind, target, what.substr(target.size() + 2));
}

std::string fault_text(const Json& fault) {
  if (wording::is_change(string_at(fault, {"kind"}))) return change_text(fault);
  const std::string label = string_at(fault, {"fault"});
  // A label that is only the kind of the fault does not say what it hit.
  std::string target = string_at(fault, {"what"});
  if (fault.at("kind") != label || label == "partition" || target.size() > 24) target.clear();
  const std::string name = wording::fault_name(label) + (target.empty() ? "" : " of " + target);
  // The name of a host does not say what runs on it.
  const Json& hit = member_at(fault, {"services"});
  const std::string service = hit.size() == 1 && !name.ends_with('"') ? hit[0] : "";
  return (label + target).find(service) == std::string::npos ? name + " (" + service + ")" : name;
}

std::string trigger_text(const Json& trigger, double harm) {
  std::vector<std::string> names;
  for (const Json& each : member_at(trigger, {"faults"})) names.push_back(fault_text(each));
  if (std::ranges::adjacent_find(names) != names.end()) {  // only their labels tell them apart
    for (std::size_t i = 0; i < names.size(); ++i)
      names[i] = (i == 0 ? "the faults " : "") + trigger["faults"][i]["fault"].dump();
  }
  if (names.empty() && member_at(trigger, {"fault"}).is_string()) names = {fault_text(trigger)};
  std::string fault =
      wording::listed(names) + (member_at(trigger, {"together"}) == true ? " together" : "");
  if (std::isnan(number_at(trigger, {"load"}))) return fault;
  // The window of a short burst is wider than the burst, so its mean rate is not the peak.
  const double window = number_at(trigger, {"to"}) - number_at(trigger, {"from"});
  if (fault.empty() && 50 * window < harm) {
    return fmt::format(
        "a burst of {} within {} (usually {}/s)",
        wording::counted(std::round(window * number_at(trigger, {"load"})), "request"),
        wording::duration(window), wording::rounded(number_at(trigger, {"usual_load"}), 2));
  }
  return fmt::format("a surge to {} requests/s (usually {}){}",
                     wording::rounded(number_at(trigger, {"load"}), 2),
                     wording::rounded(number_at(trigger, {"usual_load"}), 2),
                     fault.empty() ? "" : " during " + fault);
}

}  // namespace faultline

#include "sim/experiment/resilience/cause.hpp"

#include <cmath>
#include <utility>

#include "sim/experiment/findings/diagnosis_findings.hpp"
#include "sim/experiment/findings/result_view.hpp"
#include "sim/summary/wording.hpp"

namespace faultline::resilience {
namespace {

/// The event with which the errors ended before the repair. Others only coincide with them.
std::string ending_event(const Json& episode) {
  const double began = number_at(episode, {"trigger", "from"});
  const double ended = number_at(episode, {"to"});
  if (!(ended < number_at(episode, {"trigger", "to"}))) return "";
  double nearest = 0.05 * (ended - began) + 0.1;
  std::string text;
  for (const Json& event : member_at(episode, {"events"})) {
    const double at = number_at(event, {"at"});
    if (!(at >= began && std::abs(at - ended) < nearest)) continue;
    nearest = std::abs(at - ended);
    text = string_at(event, {"text"}) + " after " + wording::duration(at - began);
    const std::string setting = string_at(event, {"setting"});
    if (!setting.empty() && text.find(setting) == std::string::npos) text += " (" + setting + ")";
  }
  return text;
}

ErrorCause cause_of_episode(const Json& episode, bool may_have_ended) {
  const std::string reasons = reasons_text(episode);
  if (const Json& limit = member_at(episode, {"limit"}); !limit.is_null()) {
    const std::string amplifier = string_at(episode, {"amplifier", "text"});
    return {(reasons.empty() ? "" : reasons + "; ") + limit_text(limit) +
                (amplifier.empty() ? "" : ", under " + amplifier),
            true};
  }
  if (!reasons.empty()) return {reasons};
  if (std::string event = ending_event(episode); may_have_ended && !event.empty()) {
    return {std::move(event)};
  }
  const std::string kind = string_at(episode, {"delay", "kind"});
  const std::string text = failure_text(member_at(episode, {"delay"}));
  return {text, !text.empty() && (kind == "wait" || kind == "work" || kind == "refusal")};
}

}  // namespace

ErrorCause cause_of_errors(const Json& result, double from, double to) {
  for (const Json& episode : member_at(result, {"diagnosis", "episodes"})) {
    if (member_at(episode, {"symptom", "kind"}) != "errors") continue;
    if (number_at(episode, {"to"}) < from || number_at(episode, {"from"}) > to) continue;
    return cause_of_episode(episode, from <= number_at(episode, {"trigger", "from"}));
  }
  return {};
}

}  // namespace faultline::resilience

#include "sim/summary/legacy.hpp"

#include <algorithm>
#include <string_view>

namespace faultline::summary {
namespace {

/// What follows the first `opening`, up to `closing` or the end. Empty if there is no `opening`.
std::string text_after(std::string_view text, std::string_view opening,
                       std::string_view closing = "\n") {
  const std::size_t at = text.find(opening);
  if (at == std::string_view::npos) return "";
  text.remove_prefix(at + opening.size());
  return std::string(text.substr(0, text.find(closing)));
}

}  // namespace

void recover_legacy_fields(Service& service) {
  for (const std::string& note : service.notes) {
    if (note.starts_with("preset ")) service.preset = text_after(note, " ", ":");
    const std::size_t end = note.rfind(" (");
    if (note.starts_with("assuming that ") && end != std::string::npos)
      service.assumes[text_after(note.substr(end), "(", ")")] = note.substr(0, end);
  }
  for (MonitorFinding& finding : service.findings) {
    finding.caveat |= finding.text.starts_with("Caveat: ");
    const std::string cause = text_after(finding.text + " ", "because ", ". ");
    if (!cause.empty() && !finding.quotes.empty()) finding.causes[finding.quotes.back()] = cause;
  }
}

void recover_legacy_fields(Check& check, const Summary& run) {
  check.checker = check.name.substr(0, check.name.find(" of "));
  check.subject = text_after(check.name, " of ");
  if (check.subject.empty() && run.measured.size() == 1) check.subject = run.measured.front().name;
}

void upgrade_availability(Json& owners) {
  if (!owners.is_object()) return;
  // Only these keys lead to metrics. Elsewhere, "availability" may be a name that the user chose.
  for (Json& each : owners) {
    for (const char* key : {"phases", "kinds", "regions", "sides"}) {
      if (each.contains(key)) upgrade_availability(each[key]);
    }
    if (!each.contains("availability") || each.contains("success_fraction")) continue;
    const Json succeeded = each["availability"];
    const Json served = each.value("served_fraction", succeeded);
    each.update(
        {{"availability", served}, {"served_fraction", served}, {"success_fraction", succeeded}});
  }
}

}  // namespace faultline::summary

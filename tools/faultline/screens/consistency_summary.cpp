#include "tools/faultline/screens/consistency_summary.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/findings/clauses.hpp"
#include "sim/run/result/verdicts.hpp"
#include "sim/run/wording.hpp"
#include "sim/summary/look_up.hpp"

#include "tools/faultline/terminal/terminal.hpp"

namespace faultline {
namespace {

using terminal::Table;
using terminal::Tone;
using wording::in_words;

/// Returns "20.311 s, eu-west-1", or the other guarantee from which a verdict follows.
std::string first_broken(const Json& level) {
  if (level["because"].is_string()) return "follows from " + in_words(level["because"]);
  if (!level["at"].is_number()) return "";
  return fmt::format("{:.3f} s, {}", level["at"].get<double>(), level["region"].get<std::string>());
}

void add_level(Table& table, const Json& level) {
  const std::string name = level["level"];
  if (name == "bounded_staleness") {
    table.add({"  " + in_words(name), "within",
               fmt::format("{} versions, {}", level["versions"].get<std::uint64_t>(),
                           wording::duration(level["within"]))});
    return;
  }
  const std::string verdict = level["verdict"];
  if (passed(verdict)) {
    table.add(
        {"  " + in_words(name), findings::outcome_of(summary::read_record<summary::Check>(level))});
    table.tint(1, Tone::good);
  } else if (verdict == "unknown") {
    table.add({"  " + in_words(name), "unknown"});
    table.tint(1, Tone::dim);
  } else {
    table.add(
        {"  " + in_words(name), "violated", first_broken(level),
         level["because"].is_string()
             ? ""
             : level["violations"].dump() + (level.contains("sampled") ? " in a sample" : "")});
    table.tint(1, Tone::bad);
  }
}

const Json& check_of(const Json& result, const std::string& level, const std::string& service) {
  const std::string apart = level + " of " + service;
  return result["checks"][result["checks"].contains(apart) ? apart : level];
}

/// Registered checks, which are no level of any service's hierarchy. Those of monitors stand with
/// their services.
void add_other_checks(std::string& text, const Json& result) {
  std::set<const Json*> levels;
  for (const auto& [service, consistency] : result["consistency"].items()) {
    for (const Json& level : consistency["levels"])
      levels.insert(&check_of(result, level["level"], service));
  }
  for (const auto& [name, check] : result["checks"].items()) {
    if (levels.contains(&check) || check.contains("service")) continue;
    const std::string verdict = check["verdict"];
    const std::string word = verdict == "valid"     ? terminal::tinted("not violated", Tone::good)
                             : verdict == "unknown" ? verdict
                                                    : terminal::tinted("violated", Tone::bad);
    text += fmt::format("check {}: {} ({} of {} violate it)\n", in_words(name), word,
                        check["violations"].dump(), check["checked"].dump());
    if (check.contains("reason")) text += terminal::paragraph(check["reason"]);
    if (!check["witness"].empty()) text += terminal::paragraph(check["witness"][0]["explanation"]);
  }
}

std::string about_sample(const Json& result, const std::string& service) {
  const Json& sample = member_at(result, {"sampling", "checks", service});
  if (sample.is_null()) return "";
  const auto operations = result["sampling"]["operations"].get<std::uint64_t>();
  return terminal::paragraph(fmt::format(
      "The checks saw {} of {} reads and writes; stale reads and lost updates are counted in all. "
      "To check all, add --set /exact_operations={} (about {:.0f} MB of memory).",
      wording::number(sample["sampled_operations"]), wording::number(sample["operations"]),
      operations, static_cast<double>(operations) * 240e-6));
}

}  // namespace

void add_consistency(std::string& text, const Json& result, const summary::Summary& run) {
  for (const auto& [service, consistency] : result["consistency"].items()) {
    Table table({"consistency of " + service, "", "first violation", "violations"});
    std::string weakest;
    std::set<std::string> reasons;
    for (const Json& level : consistency["levels"]) {
      add_level(table, level);
      if (level["verdict"] == "unknown") {
        reasons.insert(check_of(result, level["level"], service).value("reason", "no verdict"));
      }
      if (level["verdict"] != "invalid" || level["because"].is_string()) continue;
      if (level["level"] != "convergence" || weakest.empty()) weakest = level["level"];
    }
    text += table.text();
    if (!run.has_reads_and_writes())
      text += terminal::paragraph("nothing to check without both reads and writes");
    if (weakest.empty() && reasons.empty() && run.has_reads_and_writes() &&
        run.services[service].all().lost_writes > 0) {
      text += terminal::paragraph("no read met a lost write, so the checks cannot show the loss");
    }
    text += about_sample(result, service);
    for (const std::string& reason : reasons) text += terminal::paragraph("unknown: " + reason);
    if (weakest.empty()) continue;
    const Json& check = check_of(result, weakest, service);
    if (check["witness"].empty()) continue;
    text += terminal::paragraph(in_words(weakest) + ": " +
                                check["witness"][0]["explanation"].get<std::string>());
  }
  add_other_checks(text, result);
}

}  // namespace faultline

#include "tools/faultline/screens/summary.hpp"

#include <algorithm>
#include <map>

#include <fmt/ranges.h>

#include "sim/findings/clauses.hpp"
#include "sim/run/result/verdicts.hpp"
#include "sim/run/wording.hpp"
#include "sim/scenario/schema/metric_names.hpp"
#include "sim/summary/look_up.hpp"
#include "sim/summary/read.hpp"

#include "tools/faultline/screens/consistency_summary.hpp"
#include "tools/faultline/screens/extrapolation_summary.hpp"
#include "tools/faultline/screens/page_screen.hpp"
#include "tools/faultline/screens/trial_summary.hpp"
#include "tools/faultline/screens/warmups.hpp"
#include "tools/faultline/terminal/terminal.hpp"

namespace faultline {
namespace {

using summary::Summary;
using terminal::tinted;
using terminal::Tone;

/// The text of a note that heads others.
std::string heading_note(const findings::Page& page, const std::string& id, const std::string& of) {
  return std::ranges::find_if(
             page.notes, [&](const findings::Note& each) { return each.id == id && each.of == of; })
      ->text;
}

std::string about_strikes(const Json& strikes) {
  constexpr std::size_t max_lines = 6;
  std::string text;
  for (std::size_t i = 0; i < std::min(strikes.size(), max_lines); ++i) {
    const Json& strike = strikes[i];
    auto nodes = strike["nodes"].get<std::vector<std::string>>();
    if (constexpr std::size_t max_nodes = 8; nodes.size() > max_nodes) {
      nodes[max_nodes - 1] = fmt::format("and {} more", nodes.size() - max_nodes + 1);
      nodes.resize(max_nodes);
    }
    text += terminal::paragraph(
        fmt::format("{} {} at {:g} s: {}", strike["kind"].get<std::string>(),
                    strike["what"].get<std::string>(), strike["at"].get<double>(),
                    nodes.empty() ? "no node had the role, so nothing happened"
                                  : fmt::format("{}", fmt::join(nodes, ", "))),
        "");
  }
  if (strikes.size() > max_lines) {
    text += fmt::format("and {} more in result.json\n", strikes.size() - max_lines);
  }
  return text.empty() ? text : text + "\n";
}

void add_workloads(std::string& text, const Summary& run, const findings::Page& page) {
  text += details_text(page, "phases", "");
  for (const summary::Workload& each : run.workloads) {
    const std::string table = details_text(page, "phases", each.name);
    std::string notes;
    for (const char* id : {"outages", "requests", "intervals"})
      notes += notes_text(page, id, each.name);
    const std::string kinds = details_text(page, "kinds", each.name);
    text += (table.empty() && !notes.empty() ? each.name + "\n" : table) + notes +
            (kinds.empty() ? "" : "\n") + kinds;
    if (!text.ends_with("\n\n")) text += "\n";
  }
}

/// "key order (91 of 4,056)"; of trials, "key order (in 3 of 5 trials)".
std::string violation_in_brief(const summary::Check& check, summary::Measured trials) {
  const std::string name = wording::in_words(check.model());
  if (trials.known())
    return fmt::format("{} (in {:g} of {:g} trials)", name, check.invalid, trials);
  return fmt::format("{} ({} of {})", name, wording::number(check.violations),
                     wording::number(check.checked));
}

/// The checks of a service's monitor. Trials have no reasons, and only one counterexample.
std::string verdicts_of_service(const Summary& run, const summary::Service& service) {
  const bool verbose = !run.trials.known();
  std::string text;
  std::map<std::string, std::vector<std::string>> by_verdict;
  std::vector<std::string> witnesses;
  for (const summary::Check& check : run.checks) {
    if (check.service != service.name) continue;
    std::string item =
        check.violated() ? violation_in_brief(check, run.trials) : wording::in_words(check.model());
    if (verbose && !check.reason.empty()) item += " (" + check.reason + ")";
    by_verdict[names_of(check.verdict).at(static_cast<std::size_t>(check.verdict))].push_back(
        std::move(item));
    if (check.witness.empty() || !(verbose || witnesses.empty())) continue;
    const std::string& explanation = check.witness[0].explanation;
    if (std::ranges::count(witnesses, explanation) == 0) witnesses.push_back(explanation);
  }
  const auto add = [&](const char* verdict, const char* lead, Tone tone) {
    if (!by_verdict.contains(verdict)) return;
    text += tinted(terminal::filled(by_verdict[verdict], ", ", lead), tone);
  };
  add("invalid", "  violated: ", Tone::bad);
  for (const std::string& each : witnesses) text += terminal::paragraph(each, "  counterexample: ");
  add("valid", "  passed:   ", Tone::plain);
  if (verbose) add("unknown", "  unknown:  ", Tone::dim);
  return text;
}

std::string worst_parts(const findings::Page& page, const summary::Service& service) {
  constexpr std::size_t max_rows = 5;
  for (const findings::Table& all : page.details) {
    if (all.id != "parts" || all.of != service.name) continue;
    findings::Table worst = all;
    worst.title = all.rows.size() > max_rows
                      ? fmt::format("  worst {} of {} parts", max_rows, service.parts->size())
                      : "  parts";
    worst.rows.resize(std::min(all.rows.size(), max_rows));
    for (findings::Row& row : worst.rows) row.title.insert(0, "  ");
    return table_text(worst);
  }
  return "";
}

void add_services(std::string& text, const Summary& run, const findings::Page& page) {
  for (const summary::Service& service : run.services) {
    const std::string& name = service.name;
    const std::string table = details_text(page, "service", name);
    const std::string checked =
        table + notes_text(page, "guarantees", name) + verdicts_of_service(run, service);
    const std::string notes = notes_text(page, "service", name);
    if (run.trials.known()) {
      if (!checked.empty() || !notes.empty())
        text += tinted(name, Tone::strong) + "\n" + checked + notes + (checked.empty() ? "" : "\n");
      continue;
    }
    if (!table.empty() && !text.ends_with("\n\n")) text += "\n";
    text += fmt::format("{} ({})\n", tinted(name, Tone::strong),
                        heading_note(page, "deployment", name));
    text += checked + notes + worst_parts(page, service) + (table.empty() ? "" : "\n");
  }
  if (!text.ends_with("\n\n")) text += "\n";
}

std::string bill_text(const findings::Page& page) {
  // The first line has the price of a million requests, so the table leaves out its last column.
  findings::Table table = *page.bill;
  table.columns.pop_back();
  for (findings::Row& row : table.rows) row.cells.pop_back();
  return fmt::format("{}  {}\n", tinted("cost", Tone::strong), heading_note(page, "cost", "")) +
         table_text(table) + notes_text(page, "bill");
}

/// The value that an expectation found, in the unit of its metric.
std::string found_value(const Json& expectation, const Json& result) {
  const Json& value = expectation["value"];
  if (value == valid_in_sample) return "valid in a sample";
  if (value.is_string()) return value.get<std::string>();
  const std::string metric = string_at(expectation, {"metric"});
  std::string unit(name_of(unit_of_metric(metric)));
  for (const Json& service : result["services"]) {
    if (member_at(service, {"metrics"}).contains(metric))
      unit = string_at(service, {"metrics", metric, "unit"});
  }
  if (unit == "duration") return wording::duration(value);
  return unit == "fraction" ? wording::percent(value) : wording::rounded(value, 6);
}

/// "availability of clients: above 0.999 (found 99.0 %)", or of trials "(met in 0 of 3)".
std::string judged(const Json& expectation, const Json& result) {
  const auto text = expectation["text"].get<std::string>();
  if (const Json& share = expectation["met"]; share.is_object()) {
    const double trials = number_at(share, {"trials"});
    return fmt::format("{} (met in {:.0f} of {:.0f}{})", text, number_at(share, {"value"}) * trials,
                       trials, share.contains("sampled") ? ", in a sample" : "");
  }
  if (expectation.contains("why")) return text + ": " + expectation["why"].get<std::string>();
  return fmt::format("{} (found {}{})", text, found_value(expectation, result),
                     expectation.contains("understated") ? " †, of successful requests only" : "");
}

/// Trials meet an expectation only if each of them does.
bool is_always_met(const Json& expectation) {
  return expectation["met"] == true || number_at(expectation, {"met", "value"}) == 1;
}

std::string expectation_lines(const Json& result) {
  std::string text;
  for (const Json& each : result["expectations"])
    text += expectation_line(judged(each, result), is_always_met(each));
  return text;
}

/// What each service was measured to be, why, and what it claims.
void add_classes(std::string& text, const Json& result, const Summary& run) {
  for (const summary::Pacelc& measured : run.measured) {
    const summary::Pacelc& claims = run.services[measured.name].claims;
    const bool was_lucky = (measured.partition == "C" && claims.partition == "A") ||
                           (measured.otherwise == "C" && claims.otherwise == "L");
    text += fmt::format("PACELC of {}: measured {}, claimed {}{}\n", measured.name,
                        findings::pacelc_text(measured), findings::pacelc_text(claims),
                        was_lucky ? " (a C that is only measured is no guarantee)" : "");
    for (const Json& why : result["measured"][measured.name]["why"]) {
      text += terminal::paragraph(why);
    }
  }
}

/// What the services were measured to be, and in how many trials.
void add_classes_found(std::string& text, const Json& trials, const summary::Summary& run) {
  for (const auto& [service, measured] : trials["measured"].items()) {
    std::vector<std::string> found;
    for (const auto& [letters, count] : measured["classes"].items()) {
      if (letters.starts_with("P?")) continue;  // there was no partition
      summary::Pacelc agreed = run.measured[service];
      agreed.sampled = false;
      if (count != trials["trials"]) {
        const auto letter = [word = letters](std::size_t at) {
          return word.at(at) == '?' ? "" : word.substr(at, 1);
        };
        agreed = {service, letter(1), letter(4), ""};
      }
      found.push_back(fmt::format("{} in {}", findings::pacelc_text(agreed), count.dump()));
    }
    if (found.empty()) continue;
    text += fmt::format("\nPACELC{}: measured {} of {}{}\n",
                        trials["measured"].size() > 1 ? " of " + service : "",
                        fmt::join(found, ", "), trials["trials"].get<std::uint64_t>(),
                        measured.contains("sampled") ? ", in a sample" : "");
  }
}

/// Begins with the scenario's name and `origin`, and ends with what the reader must know first.
std::string opening_text(const Json& result, const findings::Page& page,
                         const std::string& origin) {
  const Json& scaled = member_at(result, {"extrapolation"});
  return fmt::format("{}  ({})\n{}\n{}\n", tinted(string_at(result, {"scenario"}), Tone::strong),
                     origin, extrapolation_line(scaled), findings_text(page.findings, true)) +
         extrapolation_caveats(scaled) + about_strikes(member_at(result, {"strikes"})) +
         overload_line(scaled);
}

std::string trial_summary(const Json& trials, const Summary& run, const findings::Page& page) {
  std::string text =
      opening_text(trials, page,
                   fmt::format("{} trials, first seed {}; ± is the 95 % confidence interval",
                               trials["trials"].dump(), trials["seeds"][0].dump())) +
      warmup_found(trials);
  for (const char* id : {"phases", "kinds", "load"}) {
    if (const std::string tables = details_text(page, id); !tables.empty()) text += tables + "\n";
  }
  add_services(text, run, page);
  if (page.bill) text += bill_text(page) + "\n";
  text += details_text(page, "checks");
  add_classes_found(text, trials, run);
  return text + expectation_lines(trials) + trial_caveats(trials, "") +
         findings::open_guesses_text(run.guesses, false);
}

}  // namespace

std::string expectation_line(const std::string& text, bool met) {
  return tinted(terminal::paragraph(text, met ? "met   " : "UNMET "), met ? Tone::good : Tone::bad);
}

std::string run_summary(const Json& result) {
  const summary::ComparedRun run{"", summary::read_summary(result)};
  return run_summary(result, run.summary, findings::page_of_run(run, {}, true));
}

std::string run_summary(const Json& result, const Summary& run, const findings::Page& page) {
  if (run.trials.known()) return trial_summary(result, run, page);
  std::string text =
      opening_text(result, page,
                   fmt::format("seed {}{}", result["seed"].dump(), run.partial ? ", partial" : ""));
  add_workloads(text, run, page);
  text += large_run_line(result) + warmup_found(result);
  add_services(text, run, page);
  text += details_text(page, "load") + "\n";
  add_consistency(text, result, run);
  add_classes(text, result, run);
  if (text.ends_with("\n\n")) text.pop_back();
  text += findings::open_guesses_text(run.guesses, true);
  if (page.bill) text += "\n" + bill_text(page);
  return text + (result["expectations"].empty() ? "" : "\n") + expectation_lines(result);
}

Json unmet_in(const std::vector<Json>& results) {
  Json unmet = Json::array();
  for (const Json& result : results) {
    for (const Json& expectation : result["expectations"]) {
      if (is_always_met(expectation)) continue;
      unmet.push_back({{"scenario", result["scenario"]}, {"text", judged(expectation, result)}});
    }
  }
  return unmet;
}

std::string unmet_lines(const Json& unmet) {
  std::string text;
  for (const Json& each : unmet) {
    const auto line = each["scenario"].get<std::string>() + ": " + each["text"].get<std::string>();
    text += expectation_line(line, false);
  }
  return text;
}

}  // namespace faultline

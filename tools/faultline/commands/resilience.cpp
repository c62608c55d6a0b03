#include "tools/faultline/commands/resilience.hpp"

#include <algorithm>
#include <deque>
#include <filesystem>
#include <iostream>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "models/catalog.hpp"
#include "sim/core/sandbox.hpp"
#include "sim/experiment/findings/loss_findings.hpp"
#include "sim/experiment/findings/result_view.hpp"
#include "sim/experiment/jobs/interrupt.hpp"
#include "sim/experiment/jobs/outputs.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/experiment/resilience/summary.hpp"
#include "sim/experiment/resilience/survey.hpp"
#include "sim/run/result/manifest.hpp"
#include "sim/run/result/write.hpp"
#include "sim/summary/wording.hpp"

#include "tools/faultline/commands/drawing.hpp"
#include "tools/faultline/commands/import_check.hpp"
#include "tools/faultline/terminal/browser.hpp"
#include "tools/faultline/terminal/console.hpp"
#include "tools/faultline/terminal/layout.hpp"
#include "tools/faultline/terminal/terminal.hpp"

namespace faultline {
namespace resilience {
namespace {

using terminal::Table;
using terminal::Tone;

std::string duration_at(const Json& json, std::initializer_list<std::string> keys) {
  return long_duration(number_at(json, keys));
}

bool is_harmless(const Json& row) {
  return row["downtime"] == 0 && row["lost_writes"] == 0 && row["violated"].empty() &&
         row["harms"].empty() && !row.contains("consumers");
}

/// What a failure does to data, and the cause of its errors.
std::string remarks_on(const Json& row) {
  std::string text = row["cause"].get<std::string>();
  const auto add = [&](const std::string& more) { text += (text.empty() ? "" : "; ") + more; };
  if (const auto lost = row["lost_writes"].get<double>(); lost > 0) {
    add(wording::counted(lost, "write") + " lost" + kinds_of_loss_text(row));
  }
  if (const Json& violated = row["violated"]; !violated.empty()) {
    add(fmt::format("violates {}{}", violated[0].get<std::string>(),
                    violated.size() > 1 ? fmt::format(" and {} more", violated.size() - 1) : ""));
  }
  for (const Json& harm : row["harms"]) add(harm);
  return text;
}

std::string modes_table(const Json& result) {
  Table table({"failure", "availability", "outage", "a year", "share"});
  table.add_column("cause; other harms", Table::Align::left);
  std::vector<std::string> harmless;
  bool has_single_point = false;
  for (const Json& row : result["modes"]) {
    const bool overlap = row["kind"] == "overlap";
    const auto name = row["name"].get<std::string>();
    if (is_harmless(row)) {
      if (!overlap) harmless.push_back(name);
      continue;
    }
    const bool single_point = row["single_point_of_failure"].get<bool>();
    has_single_point |= single_point;
    table.add({(single_point ? "! " : "  ") + name,
               wording::percent(row["availability"].get<double>()),
               overlap ? "overlap" : duration_at(row, {"outage"}), duration_at(row, {"downtime"}),
               wording::whole_percent(row["share"].get<double>()), remarks_on(row)});
    if (single_point) table.tint(0, Tone::bad);
  }
  std::string text;
  if (!std::all_of(result["modes"].begin(), result["modes"].end(), is_harmless)) {
    text = "\n" + table.text() +
           layout::wrap("  ",
                        std::string(has_single_point ? "! single point of failure. " : "") +
                            "Availability and outage are those of one failure, until its repair.",
                        2);
  }
  const Json& calm = result["without_failures"];
  if (number_at(calm, {"failed"}) > 0.99 * number_at(calm, {"requests"})) {
    return text + layout::wrap(
                      "  ",
                      "The harm of failures is unknown, since requests already fail without them.",
                      2);
  }
  if (harmless.empty()) return text;
  return text + terminal::filled(harmless, ", ", "  no harm: ");
}

std::string expectation_lines(const Json& result, const std::string& prefix) {
  std::string text;
  for (const Json& each : result["expectations"]) {
    const bool met = each["met"].get<bool>();
    const std::string line = fmt::format("{}{} (found {})", prefix, each["text"].get<std::string>(),
                                         each["found"].get<std::string>());
    text +=
        tinted(terminal::paragraph(line, met ? "met   " : "UNMET "), met ? Tone::good : Tone::bad);
  }
  return text;
}

std::string bullets(const std::vector<std::string>& sentences) {
  std::string text;
  for (const std::string& each : sentences) text += layout::wrap("- ", each, 2);
  return text;
}

std::string design_text(const Json& result) {
  std::string text =
      bullets(result["findings"].get<std::vector<std::string>>()) + modes_table(result);
  text += fmt::format("\n{}  (seed {}, {} runs)\n", result["scenario"].get<std::string>(),
                      result["seed"].dump(), result["drills"]["runs"].dump());
  for (const Json& note : result["notes"]) text += layout::wrap("  ", note.get<std::string>(), 4);
  return text + (result["expectations"].empty() ? "" : "\n") + expectation_lines(result, "");
}

std::string designs_text(const Json& results) {
  Table table({"", "nines", "downtime a year", "range", "critical hosts", "writes lost a year",
               "cost a month"});
  std::string caveats;
  std::string details;
  std::string expectations;
  std::vector<std::string> notes;
  for (const Json& result : results) {
    const auto name = result["scenario"].get<std::string>();
    const Json& metrics = result["metrics"];
    const Json& monthly = member_at(result, {"cost", "monthly"});
    table.add({name, nines_text(metrics["nines"].get<double>()), duration_at(metrics, {"downtime"}),
               duration_at(result, {"downtime", "low"}) + " to " +
                   duration_at(result, {"downtime", "high"}),
               metrics["single_points_of_failure"].dump(),
               wording::rounded(metrics["lost_writes"].get<double>(), 2),
               monthly.is_number() ? wording::number(monthly.get<double>()) + " " +
                                         result["cost"]["currency"].get<std::string>()
                                   : "-"});
    auto findings = result["findings"].get<std::vector<std::string>>();
    if (const std::string caveat = string_at(result, {"self_check"}); !caveat.empty()) {
      std::erase(findings, caveat);
      caveats += bullets({fmt::format("{}: {}", name, caveat)});
    }
    if (findings.size() > 1) details += layout::wrap("  ", name + ": " + findings[1], 4);
    expectations += expectation_lines(result, name + ": ");
    for (const Json& note : result["notes"]) {
      const auto has_it = [&](const Json& other) {
        return std::find(other["notes"].begin(), other["notes"].end(), note) !=
               other["notes"].end();
      };
      const std::string line =
          (std::all_of(results.begin(), results.end(), has_it) ? "" : name + ": ") +
          note.get<std::string>();
      if (std::ranges::count(notes, line) == 0) notes.push_back(line);
    }
  }
  table.drop_columns_of({"-"}, 6);
  std::string text =
      caveats + bullets(findings_of_designs(results)) + "\n" + table.text() + details + "\n";
  for (const std::string& note : notes) text += layout::wrap("  ", note, 4);
  return text + (expectations.empty() ? "" : "\n") + expectations;
}

std::vector<Subject> read_subjects(const RunOptions& run) {
  std::optional<std::uint64_t> seed = run.seed;
  std::vector<Subject> subjects;
  std::vector<Problem> problems;
  for (const std::string& path : run.scenarios) {
    try {
      const Document document = scenario_named(path, run.overrides, seed);
      subjects.push_back(read_subject(document, registry(), folder_of_scenario(path)));
      seed = subjects.front().scenario.seed;  // common random numbers
    } catch (const BadInput& error) {
      problems.insert(problems.end(), error.problems().begin(), error.problems().end());
    }
  }
  if (!problems.empty()) throw BadInput(std::move(problems));
  return subjects;
}

/// Returns the line that says where the result is.
std::string write_result(const Json& result, const std::string& folder, bool report) {
  const auto write = [&] {
    Manifest manifest(folder);
    write_json(manifest.claim("resilience.json"), result);
    manifest.remove("resilience.html");
  };
  if (!try_to_write(write, console())) return "";
  return report && draw_report({folder}, console())
             ? fmt::format("report {}/resilience.html\n", folder)
             : fmt::format("results {}/resilience.json\n", folder);
}

int survey_all(const RunOptions& run, const ResilienceOptions& options) {
  check_jobs(run.jobs);
  const std::vector<Subject> subjects = read_subjects(run);
  const std::vector<std::string> folders = folders_for(run, run.out, false);
  std::deque<HeldFolder> held;
  for (std::size_t i = 0; i < subjects.size() && !run.out.empty(); ++i) {
    check_outputs(folders[i], outputs_of_resilience(!run.no_report),
                  inputs_of(run.scenarios[i], subjects[i].scenario));
  }
  for (std::size_t i = 0; i < subjects.size() && !run.out.empty(); ++i)
    held.emplace_back(folders[i]);
  catch_interrupts();
  Json results = Json::array();
  int status = exit_ok;
  for (std::size_t i = 0; i < subjects.size(); ++i) {
    Json result = survey(
        subjects[i], registry(),
        {static_cast<std::size_t>(run.jobs), options.max_overlaps, options.full_load}, console());
    const auto is_namesake = [&](const Subject& other) {
      return other.scenario.name == subjects[i].scenario.name;
    };
    if (std::ranges::count_if(subjects, is_namesake) > 1) {
      result["scenario"] = std::filesystem::path(folders[i]).filename().string();
    }
    for (const Json& each : result["expectations"]) {
      if (each["met"] == false) status = exit_unmet;
    }
    repeat_self_check(subjects[i].scenario, result);
    results.push_back(std::move(result));
  }
  if (run.json) {
    print_json(results.size() == 1 ? results[0] : results);
  } else {
    fmt::print("{}", results.size() == 1 ? design_text(results[0]) : designs_text(results));
  }
  std::cout.flush();
  for (std::size_t i = 0; i < held.size(); ++i) {
    const std::string place = write_result(results[i], folders[i], !run.no_report);
    if (!run.json) fmt::print("{}{}", i == 0 ? "\n" : "", place);
  }
  return status;
}

}  // namespace
}  // namespace resilience

CLI::App* add_resilience_command(CLI::App& app, CLI::App& compare, RunOptions& run,
                                 ResilienceOptions& options) {
  CLI::App* command = app.add_subcommand(
      "resilience", "Simulate each failure mode, rank them, and estimate the nines of a year");
  command
      ->add_option("SCENARIO", run.scenarios, std::string(scenario_help) + "; several to compare")
      ->required();
  add_override_options(*command, run.overrides, run.seed);
  remove_fault_options(*command);
  command->remove_option(command->get_option("--scale"));
  command->add_option("-j,--jobs", run.jobs, "parallel runs")->capture_default_str();
  command
      ->add_option(
          "--max-overlaps", options.max_overlaps,
          "the maximum number of runs for overlapping failures, beyond one for each service")
      ->capture_default_str();
  command->add_flag("--full-load", options.full_load,
                    "keep the full load through every failover; slower, but it finds retry storms");
  command->add_option("--out", run.out, "write resilience.json and the report into this folder")
      ->type_name("DIR");
  CLI::Option* const open = command->add_flag(
      "--open", run.open, "open the report in a browser (without --out: a temporary folder)");
  command->add_flag("--json", run.json, "print resilience.json instead of text");
  command->add_flag("--no-report", run.no_report, "write resilience.json only")->excludes(open);
  command->footer(
      "The scenario's \"resilience\" overrides the default failure rates and repair times.\n"
      "exit status: 0 done, 1 an expectation of a resilience.* metric is unmet, 2 bad input\n"
      "example: faultline resilience scenarios/designs/url-shortener/pastebin.json -j 2 --open");
  CLI::Option* const compared =
      compare.add_flag("--resilience", options.compared,
                       "compare nines, downtime and cost, as `resilience` finds them");
  for (const char* other :
       {"--trials", "--precision", "--trace", "--verbose", "--no-history", "--no-reruns"}) {
    compared->excludes(compare.get_option(other));
  }
  return command;
}

int resilience_command(RunOptions run, const ResilienceOptions& options) {
  if (options.compared && run.scenarios.size() < 2) {
    refuse("compare", "needs at least two scenarios (name another to compare with the first)");
  }
  const auto command = [&] {
    try {
      return resilience::survey_all(run, options);
    } catch (const Unfinished& unfinished) {
      return unfinished.status;
    }
  };
  if (!run.open) return command();
  return run_and_open(run.out, command, [&] {
    std::vector<std::string> pages = folders_for(run, run.out, false);
    for (std::string& page : pages) page += "/resilience.html";
    return pages;
  });
}

void warn_of_resilience_expectations(const std::vector<Scenario>& scenarios) {
  for (const Scenario& scenario : scenarios) {
    for (const Expectation& each : resilience_settings_of(scenario).expectations) {
      console().warn(fmt::format(
          "{}: \"{}\" is not judged here (use faultline resilience, or compare --resilience)",
          scenario.name, each.text));
    }
  }
}

}  // namespace faultline

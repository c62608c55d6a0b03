#include "tools/faultline/commands/explain.hpp"

#include <cmath>
#include <filesystem>
#include <iostream>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "models/catalog.hpp"
#include "sim/core/sandbox.hpp"
#include "sim/experiment/explain/observation.hpp"
#include "sim/experiment/explain/verdict.hpp"
#include "sim/experiment/findings/result_view.hpp"
#include "sim/experiment/jobs/command.hpp"
#include "sim/experiment/jobs/interrupt.hpp"
#include "sim/experiment/jobs/outputs.hpp"
#include "sim/experiment/trials/pilots.hpp"
#include "sim/run/result/manifest.hpp"
#include "sim/run/result/write.hpp"
#include "sim/scenario/reader/reader.hpp"
#include "sim/summary/wording.hpp"

#include "tools/faultline/commands/drawing.hpp"
#include "tools/faultline/commands/run_options.hpp"
#include "tools/faultline/commands/trials.hpp"
#include "tools/faultline/summaries/extrapolation_summary.hpp"
#include "tools/faultline/terminal/browser.hpp"
#include "tools/faultline/terminal/console.hpp"
#include "tools/faultline/terminal/layout.hpp"
#include "tools/faultline/terminal/terminal.hpp"
#include "tools/faultline/what_if/question.hpp"

namespace faultline {
namespace explain {
namespace {

std::string instant_text(const Json& seconds) {
  const auto at = seconds.get<double>();
  return wording::rounded(std::round(at * 100) / 100, at < 1000 ? 3 : 5) + " s";
}

std::string rerun_table(const Json& result) {
  using terminal::Tone;
  const Json& symptom = result["symptom"];
  const Json& monthly = member_at(result, {"cost", "monthly"});
  const bool billed = monthly.is_number();
  terminal::Table table({"", symptom["label"].get<std::string>(),
                         billed ? result["cost"]["currency"].get<std::string>() + " a month" : ""});
  table.add_column("effect", terminal::Table::Align::left);
  table.add_column("change", terminal::Table::Align::left);
  table.add({"as it is", quantity_text(symptom["value"], symptom["unit"]),
             billed ? wording::number(monthly.get<double>()) : "", "", ""});
  const auto add = [&](const std::string& label, const Json& rerun, Tone tone) {
    const Json& cost = rerun["cost_change"];
    const std::string outcome = rerun.value("other_harm", string_at(rerun, {"outcome"}));
    const bool is_spare = outcome == "adds nothing";
    table.add({is_spare ? "helps too" : label, quantity_text(rerun["value"], symptom["unit"]),
               cost.is_number() ? signed_amount(cost.get<double>()) : "",
               is_spare ? "no clear gain" : outcome, rerun["change"].get<std::string>()});
    table.tint(3, is_spare || rerun.contains("other_harm") ? Tone::plain : tone);
  };
  std::size_t rank = 0;
  for (const Json& each : result["remedies"]) {
    if (each.contains("best")) add(fmt::format("remedy {}", ++rank), each, Tone::good);
  }
  for (const Json& each : result["no_help"]) add("no help", each, Tone::bad);
  for (const Json& each : result["triggers"]) add("trigger", each, Tone::plain);
  table.drop_columns_of({""}, 2);
  return fmt::format("\n{} from {} to {}\n{}", symptom["of"].get<std::string>(),
                     instant_text(symptom["from"]), instant_text(symptom["to"]), table.text(2));
}

std::string summary_text(const Json& result) {
  const Json& scaled = member_at(result, {"extrapolation"});
  std::string text =
      layout::sentence(fmt::format("{}  (seed {})", result["scenario"].get<std::string>(),
                                   result["seed"].dump())) +
      extrapolation_line(scaled);
  for (const Json& finding : result["findings"]) {
    text += layout::wrap("- ", finding.get<std::string>(), 2);
  }
  if (result["runs"] > 1) text += rerun_table(result);
  if (!result["remedies"].empty())
    text += "\nto apply a remedy, add to faultline run" + plugin_options() + "\n";
  std::size_t rank = 0;
  for (const Json& each : result["remedies"]) {
    if (!each.contains("best")) break;
    // In one line, however long, to be pasted.
    text += fmt::format("  {}  {}\n", ++rank, each["arguments"].get<std::string>());
    auto price = each["harms"].get<std::vector<std::string>>();
    if (price.empty()) price.emplace_back("no harm showed in this run");
    text += layout::wrap("     price: ", fmt::format("{}", fmt::join(price, "; ")), 12);
  }
  if (const std::size_t more = result["remedies"].size() - rank; more > 0)
    text += fmt::format("  --json and the report have {} more that helped\n", more);
  if (!result["not_tried"].empty()) text += "\nnot tested\n";
  for (const Json& each : result["not_tried"]) {
    text += layout::wrap(
        "  ", each["change"].get<std::string>() + ": " + each["why"].get<std::string>(), 4);
  }
  std::string notes = wording::counted(result["runs"].get<double>(), "run");
  for (const Json& note : result["notes"]) notes += "; " + note.get<std::string>();
  return text + "\n" + extrapolation_caveats(scaled) + layout::sentence(notes);
}

/// Returns the line that says where the results are.
std::string write_results(const Json& result, const ExplainOptions& options, bool partial) {
  std::string folder = options.out;
  if (partial && std::filesystem::exists(folder + "/explain.json")) {
    folder = subfolder_for_partial(folder);
  }
  const auto write = [&] {
    prepare_folder(folder);
    Manifest manifest(folder);
    write_json(manifest.claim("explain.json"), result);
    manifest.remove("explain.html");
  };
  if (!try_to_write(write, console())) return "";
  const bool drawn = !options.no_report && draw_report({folder}, console());
  return drawn ? fmt::format("\nreport {}/explain.html\n", folder)
               : fmt::format("\nresults {}/explain.json\n", folder);
}

int test_diagnosis(const ExplainOptions& options) {
  constexpr std::int64_t max_runs = 1'000;
  check_jobs(options.jobs);
  check_range("--max-runs", options.max_runs, max_runs);
  what_if::Question question(options.scenario, options.overrides);
  question.finish(question.timer(), options.seed);
  say_assumptions(options.scenario, question.assumptions(), "assumes");
  std::vector<std::string> overrides = question.pinned_overrides();
  if (options.seed) overrides.push_back(fmt::format("/seed={}", *options.seed));
  Document document = question.document();
  const std::string folder = folder_of_scenario(options.scenario);
  std::vector<Scenario> base{read_scenario(document, registry(), folder)};
  std::optional<HeldFolder> held;
  if (!options.out.empty()) {
    check_outputs(options.out, outputs_of_explanation(!options.no_report),
                  inputs_of(options.scenario, base.front()));
    held.emplace(options.out);
  }
  warn_of_files(base);
  const int settled = find_warmups(base, {options.scenario}, options.jobs, false, console());
  if (settled != exit_ok) return settled;
  if (!base.front().warmup_detection.is_null()) {
    overrides.push_back("/warmup=" + print_duration(base.front().warmup));
    document.set("/warmup", print_duration(base.front().warmup));
  }
  catch_interrupts();
  const Outcomes evidence = gather_evidence(
      document, registry(), folder,
      {static_cast<std::size_t>(options.max_runs), static_cast<std::size_t>(options.jobs)},
      console());
  if (evidence.baseline.is_null()) return evidence.status;

  const Json result = summarise(base.front(), overrides, evidence);
  if (options.json) {
    print_json(result);
  } else {
    fmt::print("{}", summary_text(result));
  }
  std::cout.flush();
  if (!options.out.empty()) {
    const std::string place = write_results(result, options, evidence.status == exit_interrupted);
    if (!options.json) fmt::print("{}", place);
  }
  return evidence.status;
}

}  // namespace
}  // namespace explain

CLI::App* add_explain_command(CLI::App& app, ExplainOptions& options) {
  CLI::App* command = app.add_subcommand(
      "explain", "Test the diagnosis by changing one suspect at a time, and rank the remedies");
  command->add_option("SCENARIO", options.scenario, scenario_help)->required();
  add_override_options(*command, options.overrides, options.seed);
  command
      ->add_option("--max-runs", options.max_runs, "the maximum number of runs, the first included")
      ->capture_default_str();
  command->add_option("-j,--jobs", options.jobs, "parallel runs")->capture_default_str();
  command->add_option("--out", options.out, "write explain.json and the report into this folder")
      ->type_name("DIR");
  CLI::Option* const open = command->add_flag(
      "--open", options.open, "open the report in a browser (without --out: a temporary folder)");
  command->add_flag("--json", options.json, "print explain.json instead of text");
  command->add_flag("--no-report", options.no_report, "write explain.json only")->excludes(open);
  command->footer(
      "Each remedy comes with its change in monthly cost and the --set that applies it.\n"
      "example: faultline explain scenarios/microservice/retry-storm.json -j 2 --open");
  return command;
}

int explain_command(ExplainOptions options) {
  if (!options.open) return explain::test_diagnosis(options);
  return run_and_open(
      options.out, [&] { return explain::test_diagnosis(options); },
      [&] { return std::vector{options.out + "/explain.html"}; });
}

}  // namespace faultline

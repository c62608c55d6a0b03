#include "tools/faultline/commands/explain.hpp"

#include <filesystem>
#include <iostream>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "models/catalog.hpp"
#include "sim/core/sandbox.hpp"
#include "sim/experiment/jobs/command.hpp"
#include "sim/experiment/jobs/interrupt.hpp"
#include "sim/experiment/jobs/outputs.hpp"
#include "sim/experiment/trials/pilots.hpp"
#include "sim/findings/clauses.hpp"
#include "sim/findings/explain.hpp"
#include "sim/run/result/manifest.hpp"
#include "sim/run/result/result.hpp"
#include "sim/run/result/write.hpp"
#include "sim/scenario/reader/reader.hpp"
#include "sim/scenario/scaling/scale_down.hpp"
#include "sim/summary/look_up.hpp"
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

using findings::measured_text;
using summary::json_of;

/// "lost writes 12 → 0"
std::string other_harm_text(const Attempt::Shift& shift) {
  return fmt::format("{} {} → {}", shift.label, measured_text(shift.from, shift.unit),
                     measured_text(shift.to, shift.unit));
}

/// `set`: the values of --set that made the scenario of its file.
Json entry_of(const Attempt& attempt, Names set) {
  const Rerun& rerun = *attempt.rerun;
  for (const Assignment& each : rerun.assignments) set.push_back(each.text());
  std::string arguments;
  for (const std::string& each : set)
    arguments += (arguments.empty() ? "--set " : " --set ") + shell_word(each);
  Json json = {{"change", attempt.change}};
  if (!rerun.assignments.empty()) json.update({{"set", set}, {"arguments", arguments}});
  if (!rerun.observed) {
    json["why"] = rerun.obstacle;
    return json;
  }
  const Episode* left = rerun.observed->remaining();
  json.update({{"value", json_of(rerun.observed->symptom.value)},
               {"effect", rerun.effect},
               {"outcome", json_of(attempt.outcome)},
               {"cost_change", json_of(attempt.cost_change)},
               {"harms", findings::price_texts(attempt.price)},
               {"remains", left == nullptr ? Json() : Json(findings::episode_text(*left))}});
  if (attempt.safeguard) json["other_harm"] = other_harm_text(attempt.shift);
  if (attempt.best) json["best"] = true;
  return json;
}

/// Adds "episode" and "symptom". A concern of the whole run is written like an episode.
void add_concern(const Outcomes& evidence, Json& json) {
  const auto& [episode, symptom, position] = *evidence.concern;
  const Json& diagnosis = evidence.result["diagnosis"];
  json["symptom"] = json_of(symptom);
  for (const char* list : {"kinds", "regions", "series"})
    json["symptom"].emplace(list, Json::array());
  Json own = {{"of", symptom.of},
              {"from", symptom.from.value},
              {"to", symptom.to.value},
              {"symptom", json["symptom"]},
              {"text", findings::finding_of_concern(evidence).text()}};
  if (symptom.kind == Symptom::Kind::loss)
    own["loss"] = member_at(diagnosis, {"losses", symptom.of});
  if (symptom.kind == Symptom::Kind::count) own["count"] = symptom.count;
  if (episode.stale) own["stale"] = member_at(diagnosis, {"stale", symptom.of});
  if (!episode.reasons.empty()) own["reasons"] = json_of(episode.reasons);
  json["episode"] = position ? diagnosis["episodes"][*position] : own;
}

/// explain.json
Json document_of(const Scenario& scenario, const Names& overrides, const Outcomes& evidence,
                 const Answer& answer) {
  const Summary& run = evidence.baseline->run;
  Json json = {{"faultline", version},
               {"scenario", scenario.name},
               {"seed", scenario.seed},
               {"verdict", json_of(answer.verdict)}};
  for (const findings::Finding& each : findings::findings_of_explanation(evidence, answer)) {
    json["findings"].push_back(each.text());
    json["finding_fields"].push_back({{"id", each.id}, {"fields", each.fields}});
  }
  json.update({{"runs", evidence.runs},
               {"episode", nullptr},
               {"symptom", nullptr},
               {"noise", or_null(evidence.noise)},
               {"cost", nullptr}});
  if (evidence.concern) add_concern(evidence, json);
  if (run.cost)
    json["cost"] = {{"monthly", json_of(run.bill().monthly)}, {"currency", run.cost->currency}};
  for (const char* key : {"guesses", "duration", "faults"}) {
    if (evidence.result.contains(key)) json[key] = evidence.result[key];
  }
  bool has_series = false;  // of one rerun, which the report draws beside that of the scenario
  for (const auto& [key, attempts] : {std::pair("remedies", &answer.remedies),
                                      {"no_help", &answer.no_help},
                                      {"triggers", &answer.triggers},
                                      {"not_tried", &answer.not_tried}}) {
    Json& list = json[key] = Json::array();
    for (const Attempt& each : *attempts) {
      list.push_back(entry_of(each, overrides));
      if (attempts != &answer.no_help && each.rerun->observed && !std::exchange(has_series, true))
        list.back()["series"] = json_of(each.rerun->observed->symptom.series);
    }
  }
  json["notes"] = findings::notes_of_explanation(evidence, answer);
  if (scenario.scaled) json["extrapolation"] = extrapolation_of(scenario);
  json["as_run"] = scenario.as_run;
  return json;
}

std::string rerun_table(const Outcomes& evidence, const Answer& answer) {
  using terminal::Tone;
  const Symptom& symptom = evidence.concern->symptom;
  const Summary& run = evidence.baseline->run;
  const bool billed = run.cost && run.bill().monthly.known();
  terminal::Table table({"", symptom.label, billed ? run.cost->currency + " a month" : ""});
  table.add_column("effect", terminal::Table::Align::left);
  table.add_column("change", terminal::Table::Align::left);
  table.add({"as it is", measured_text(symptom.value, symptom.unit),
             billed ? wording::number(run.bill().monthly) : "", "", ""});
  const auto add = [&](const std::string& label, const Attempt& each, Tone tone) {
    const bool is_spare = each.outcome == Rating::adds_nothing;
    const std::string outcome =
        each.safeguard ? other_harm_text(each.shift) : json_of(each.outcome).get<std::string>();
    table.add({is_spare ? "helps too" : label,
               measured_text(each.rerun->observed->symptom.value, symptom.unit),
               each.cost_change.known() ? findings::signed_amount(each.cost_change) : "",
               is_spare ? "no clear gain" : outcome, each.change});
    table.tint(3, is_spare || each.safeguard ? Tone::plain : tone);
  };
  std::size_t rank = 0;
  for (const Attempt& each : answer.remedies) {
    if (each.best) add(fmt::format("remedy {}", ++rank), each, Tone::good);
  }
  for (const Attempt& each : answer.no_help) add("no help", each, Tone::bad);
  for (const Attempt& each : answer.triggers) add("trigger", each, Tone::plain);
  table.drop_columns_of({""}, 2);
  return fmt::format("\n{} from {} to {}\n{}", symptom.of, findings::instant_text(symptom.from),
                     findings::instant_text(symptom.to), table.text(2));
}

std::string summary_text(const Json& result, const Outcomes& evidence, const Answer& answer) {
  const Json& scaled = member_at(result, {"extrapolation"});
  std::string text =
      layout::sentence(fmt::format("{}  (seed {})", result["scenario"].get<std::string>(),
                                   result["seed"].dump())) +
      extrapolation_line(scaled);
  for (const Json& finding : result["findings"]) {
    text += layout::wrap("- ", finding.get<std::string>(), 2);
  }
  if (evidence.runs > 1 && evidence.concern) text += rerun_table(evidence, answer);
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
  const Outcomes evidence =
      gather_evidence(document, registry(), folder,
                      {static_cast<std::size_t>(options.max_runs),
                       static_cast<std::size_t>(options.jobs), findings::triage_of},
                      console());
  if (!evidence.baseline) return evidence.status;

  const Answer answer = rank_reruns(evidence);
  const Json result = document_of(base.front(), overrides, evidence, answer);
  if (options.json) {
    print_json(result);
  } else {
    fmt::print("{}", summary_text(result, evidence, answer));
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

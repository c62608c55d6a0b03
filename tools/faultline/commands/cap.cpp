#include "tools/faultline/commands/cap.hpp"

#include <algorithm>
#include <cctype>
#include <iostream>
#include <map>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "models/catalog.hpp"
#include "sim/core/sandbox.hpp"
#include "sim/experiment/cap/partitions.hpp"
#include "sim/experiment/cap/survey.hpp"
#include "sim/experiment/jobs/batch.hpp"
#include "sim/experiment/jobs/interrupt.hpp"
#include "sim/experiment/jobs/outputs.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/findings/cap.hpp"
#include "sim/findings/clauses.hpp"
#include "sim/run/result/manifest.hpp"
#include "sim/run/result/write.hpp"
#include "sim/scenario/json/overlay.hpp"

#include "tools/faultline/commands/answer_file.hpp"
#include "tools/faultline/commands/drawing.hpp"
#include "tools/faultline/terminal/browser.hpp"
#include "tools/faultline/terminal/console.hpp"
#include "tools/faultline/what_if/names.hpp"
#include "tools/faultline/what_if/question.hpp"

namespace faultline {
namespace cap {
namespace {

ClusterShape shape_of(const CapOptions& options) {
  ClusterShape shape;
  if (!options.regions.empty()) shape.regions = what_if::regions_named(options.regions);
  if (options.nodes) {
    const auto least = std::max<std::int64_t>(std::ssize(shape.regions), 2);
    if (*options.nodes < least || *options.nodes > 100)
      refuse(fmt::format("--nodes {}", *options.nodes),
             fmt::format("must be from {} to 100", least));
    shape.nodes = static_cast<std::size_t>(*options.nodes);
  }
  return shape;
}

PartitionOptions checked(const CapOptions& options) {
  check_jobs(options.run.jobs);
  check_range("--seeds", options.seeds, 100);
  PartitionOptions found{static_cast<std::size_t>(options.run.jobs),
                         static_cast<std::size_t>(options.seeds)};
  if (options.length.empty()) return found;
  try {
    found.length = seconds(parse_duration(options.length));
  } catch (const BadValue& error) {
    refuse("--for", error.what());
  }
  if (found.length < 5 || found.length > 3600)
    refuse("--for " + options.length, "must be from 5s to 1h");
  return found;
}

std::vector<TestedStore> read_stores(const CapOptions& options) {
  const ClusterShape shape = shape_of(options);
  std::vector<std::string> words;
  for (const std::string& word : options.run.scenarios) {
    if ((what_if::names_file(word) || what_if::names_chain(word)) &&
        (shape.nodes || !shape.regions.empty()))
      refuse(word, "a scenario has its own cluster (use --set instead of --regions and --nodes)");
    words.push_back(word);
    if (options.variants && !what_if::names_file(word))
      std::ranges::copy(variants_of(what_if::store_meant(word), shape), std::back_inserter(words));
  }
  std::vector<TestedStore> stores;
  for (const std::string& word : words) {
    const bool is_file = what_if::names_file(word);
    const bool is_chain = what_if::names_chain(word);
    try {
      what_if::Line line = what_if::parse_line(word, options.run.overrides);
      const std::string store = line.parts.empty() ? line.name : what_if::split_word(word).name;
      Document design = is_file    ? read_scenario_file(word)
                        : is_chain ? what_if::open({word, line.source, "", line.parts})
                                   : design_for(store, shape, registry());
      what_if::announce_aliases(design.root());
      design = what_if::Question(std::move(line), std::move(design)).document();
      if (options.run.seed) design.set("/seed", std::to_string(*options.run.seed));
      std::ranges::move(stores_in(design, is_file || is_chain, registry(),
                                  is_file ? folder_of_scenario(word) : "."),
                        std::back_inserter(stores));
    } catch (const BadInput& error) {
      std::vector<Problem> problems = error.problems();
      for (Problem& each : problems) each.line = is_file ? each.line : 0;  // A name has no lines.
      throw BadInput(std::move(problems));
    }
  }
  if (options.variants && words == options.run.scenarios)
    console().warn("--variants: there are no named configurations of this (use --set)");
  return stores;
}

std::string file_of(const std::string& scenario) {
  std::string stem;
  for (const char each : scenario) {
    const int letter = std::tolower(static_cast<unsigned char>(each));
    if (std::isalnum(letter) != 0 || letter > 127) {
      stem += static_cast<char>(letter);
    } else if (!stem.empty() && !stem.ends_with('-')) {
      stem += '-';
    }
  }
  return stem + ".json";
}

void number_namesakes(std::vector<TestedStore>& stores) {
  std::map<std::string, int> seen;
  for (TestedStore& store : stores) {
    if (const int count = ++seen[file_of(store.name)]; count > 1)
      store.name += fmt::format(" {}", count);
  }
}

/// A run in cap.json. Its keys are there even if they are empty.
Json run_json(const Observed& run, Json json) {
  json["verdicts"] = Json::object();
  for (const auto& [level, verdict] : run.verdicts)
    json["verdicts"][level] = summary::json_of(verdict);
  json.emplace("guaranteed", nullptr);
  json["loss_cause"] = findings::loss_cause_text(run.loss_cause);
  json["scenario"] = run.scenario;
  return json;
}

Json row_json(const Row& row) {
  Json json = run_json(row, summary::json_of(row));
  json.update({{"seed", row.seed},
               {"not_recovered", row.not_recovered},
               {"trials", summary::json_of(row.trials)}});
  for (Json& trial : json["trials"]) trial.emplace("not_recovered", Json::array());
  for (std::size_t i = 0; i < row.sides.size(); ++i) {
    const Side& side = row.sides[i];
    Json& own = json["sides"][i];
    own.update({{"cause", findings::cause_text(side)}, {"workloads", side.workloads}});
    for (const auto& [key, access] : {std::pair("reads", &side.reads), {"writes", &side.writes}}) {
      own[key]["text"] = findings::access_text(*access);
      if (!access->availability.known()) own[key] = nullptr;
    }
  }
  return json;
}

Json survey_json(const Survey& store, const std::string& preface) {
  Json json = summary::json_of(store);
  json.emplace("guaranteed", nullptr);
  json["setup"] = preface + findings::setup_text(store);
  json["calm"] = run_json(store.calm, summary::json_of(store.calm));
  for (const Row& row : store.partitions) json["partitions"].push_back(row_json(row));
  return json;
}

Json store_json(const StoreAnswer& store, const std::string& preface) {
  Json json = survey_json(store, preface);
  if (store.by_itself) json["by_itself"] = survey_json(*store.by_itself, "");
  const summary::Pacelc letters = store.direct().pacelc();
  const std::string& by_abadi =
      letters.partition_by_abadi.empty() ? letters.partition : letters.partition_by_abadi;
  json.update({{"cap", store.direct().cap_class()},
               {"pacelc", fmt::format("P{:?<1}/E{:?<1}", by_abadi, letters.otherwise)},
               {"measured_pacelc", summary::json_of(letters)},
               {"evidence", findings::evidence_text(store)}});
  if (store.setup.broker) json["broker"] = true;
  add_findings(json, findings::findings_of_store(store));
  if (!store.alternatives) return json;
  json["alternatives"] = Json::object();
  for (const Alternative& each : *store.alternatives) {
    if (each.has_class())
      json["alternatives"][each.cap] = {{"name", each.name}, {"worse", each.worse}};
  }
  return json;
}

/// Names a file for the scenario of each row, and returns them by those names.
std::map<std::string, Json> name_files(Json& stores) {
  std::map<std::string, Json> files;
  const auto name = [&](Json& row) {
    const std::string file = file_of(row["scenario"]["name"].get<std::string>());
    files[file]["description"] = "A row of faultline cap.";
    files[file].update(row["scenario"]);
    row["file"] = file;
  };
  for (Json& store : stores) {
    name(store["calm"]);
    for (Json& row : store["partitions"]) name(row);
  }
  return files;
}

int survey_stores(const CapOptions& options) {
  const RunOptions& run = options.run;
  const PartitionOptions how = checked(options);
  std::vector<TestedStore> stores = read_stores(options);
  number_namesakes(stores);
  Outputs outputs = outputs_of_cap(!run.no_report);
  std::optional<HeldFolder> held;
  if (!run.out.empty()) {
    for (const TestedStore& store : stores) {
      for (const std::string& name : scenario_names_of(store))
        outputs.files.push_back(file_of(name));
    }
    check_outputs(run.out, outputs, run.scenarios);
    held.emplace(run.out);
  }
  catch_interrupts();
  Json result = {{"faultline", version}, {"seeds", how.trials}};
  std::string preface;
  for (const std::string& each : run.overrides) preface.insert(0, "with " + each + ": ");
  for (const TestedStore& store : stores) {
    StoreAnswer answer = survey(store, registry(), how, console());
    // --variants shows them all anyway.
    if (!options.variants || store.of_design)
      add_alternatives(answer, store, registry(), how, console());
    result["stores"].push_back(store_json(answer, preface));
  }
  const std::map<std::string, Json> files = name_files(result["stores"]);
  result["pages"] = pages_json("cap", result);
  std::vector<findings::Page> pages = pages_of("cap", result, findings::Medium::terminal);
  if (pages.size() > 1 && !run.verbose) {
    pages.resize(1);
    pages[0].remarks.emplace_back("--verbose has all rows.");
  }
  run.json ? print_json(result) : fmt::print("{}", pages_text(pages));
  std::cout.flush();
  if (!held) return exit_ok;
  const auto write = [&] {
    check_outputs(run.out, outputs, run.scenarios);
    Manifest manifest(run.out);
    for (const std::string& group : outputs.groups) manifest.remove(group);
    manifest.write("cap.json", json_content(result));
    for (const auto& [name, row] : files) manifest.write(name, json_content(row), "cap.json");
  };
  if (!try_to_write(write, console())) return exit_bad_input;
  const bool drawn = !run.no_report && draw_report({run.out}, console());
  if (!run.json)
    fmt::print("{} {}/cap.{}, beside a scenario for each row\n", drawn ? "report" : "results",
               run.out, drawn ? "html" : "json");
  return exit_ok;
}

}  // namespace
}  // namespace cap

CLI::App* add_cap_command(CLI::App& app, CapOptions& options) {
  RunOptions& run = options.run;
  CLI::App* command = app.add_subcommand(
      "cap", "Show what stores do in every kind of network partition: CP, AP or neither");
  command
      ->add_option("STORE", run.scenarios,
                   "a preset (mongodb), one of its configurations (cassandra:QUORUM), a model or a "
                   "scenario file; several to compare")
      ->required();
  command->add_flag("--variants", options.variants, "add each preset's named configurations");
  command
      ->add_option(
          "--regions", options.regions,
          "how many regions, or their names with commas (default: three zones of one region)")
      ->type_name("N");
  command->add_option("--nodes", options.nodes,
                      "nodes in all (default 3; Cassandra: 3 per region)");
  command
      ->add_option("--for", options.length,
                   "how long a partition lasts (default: over twice the store's longest timer)")
      ->type_name("TIME");
  command->add_option("--seeds", options.seeds, "runs of each partition")->capture_default_str();
  command
      ->add_option("--set", run.overrides,
                   "override a setting, as in acks=1 or /services/db/acks=1 (repeatable)")
      ->type_name("NAME=VALUE")
      ->allow_extra_args(false);
  command->add_option("--seed", run.seed, "override the scenario's seed");
  command->add_option("-j,--jobs", run.jobs, "parallel runs")->capture_default_str();
  command
      ->add_option("--out", run.out,
                   "write cap.json, the report and a scenario for each row into this folder")
      ->type_name("DIR");
  CLI::Option* const open = command->add_flag(
      "--open", run.open, "open the report in a browser (without --out: a temporary folder)");
  command->add_flag("--json", run.json, "print cap.json instead of text");
  command->add_flag("--verbose", run.verbose,
                    "of several stores, also print the full table of each");
  command->add_flag("--no-report", run.no_report, "draw no report")->excludes(open);
  command->footer(
      "exit status: 0 done, 2 bad input\n"
      "example: faultline cap mongodb\n"
      "example: faultline cap cassandra:QUORUM cassandra:LOCAL_QUORUM --regions 3");
  return command;
}

int cap_command(CapOptions options) {
  const auto command = [&] {
    try {
      return cap::survey_stores(options);
    } catch (const Unfinished& unfinished) {
      return unfinished.status;
    }
  };
  if (!options.run.open) return command();
  return run_and_open(options.run.out, command,
                      [&] { return std::vector{options.run.out + "/cap.html"}; });
}

}  // namespace faultline

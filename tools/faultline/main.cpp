// The command line of faultline.
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <ranges>
#include <set>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "models/catalog.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/core/sandbox.hpp"
#include "sim/core/text.hpp"
#include "sim/engine/platform_file.hpp"
#include "sim/experiment/jobs/command.hpp"
#include "sim/experiment/jobs/interrupt.hpp"
#include "sim/experiment/jobs/jobs.hpp"
#include "sim/experiment/jobs/process_limits.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/experiment/sweep/database.hpp"
#include "sim/os/os.hpp"
#include "sim/run/result/manifest.hpp"
#include "sim/run/result/write.hpp"
#include "sim/scenario/json/strict.hpp"
#include "sim/scenario/reader/idle_faults.hpp"
#include "sim/scenario/scaling/scale_down.hpp"
#include "sim/scenario/schema/metric_names.hpp"
#include "sim/scenario/schema/schema.hpp"

#include "tools/faultline/commands/cap.hpp"
#include "tools/faultline/commands/capacity.hpp"
#include "tools/faultline/commands/check/check.hpp"
#include "tools/faultline/commands/check/export.hpp"
#include "tools/faultline/commands/draw.hpp"
#include "tools/faultline/commands/drawing.hpp"
#include "tools/faultline/commands/explain.hpp"
#include "tools/faultline/commands/failed_run.hpp"
#include "tools/faultline/commands/hunt.hpp"
#include "tools/faultline/commands/import.hpp"
#include "tools/faultline/commands/init.hpp"
#include "tools/faultline/commands/lab.hpp"
#include "tools/faultline/commands/lesson.hpp"
#include "tools/faultline/commands/models.hpp"
#include "tools/faultline/commands/placement.hpp"
#include "tools/faultline/commands/plot/plot.hpp"
#include "tools/faultline/commands/plot/points.hpp"
#include "tools/faultline/commands/plugins.hpp"
#include "tools/faultline/commands/report.hpp"
#include "tools/faultline/commands/reproduce.hpp"
#include "tools/faultline/commands/resilience.hpp"
#include "tools/faultline/commands/run.hpp"
#include "tools/faultline/commands/run_options.hpp"
#include "tools/faultline/commands/shipped.hpp"
#include "tools/faultline/commands/starters.hpp"
#include "tools/faultline/commands/stream.hpp"
#include "tools/faultline/commands/study.hpp"
#include "tools/faultline/commands/study_output.hpp"
#include "tools/faultline/commands/sweep/frontier.hpp"
#include "tools/faultline/commands/sweep/query.hpp"
#include "tools/faultline/commands/sweep/sweep.hpp"
#include "tools/faultline/commands/sweep/worker.hpp"
#include "tools/faultline/commands/trace_window.hpp"
#include "tools/faultline/commands/trials.hpp"
#include "tools/faultline/help/completion.hpp"
#include "tools/faultline/help/help.hpp"
#include "tools/faultline/help/man_page.hpp"
#include "tools/faultline/screens/extrapolation_summary.hpp"
#include "tools/faultline/terminal/browser.hpp"
#include "tools/faultline/terminal/console.hpp"
#include "tools/faultline/terminal/layout.hpp"
#include "tools/faultline/terminal/output.hpp"
#include "tools/faultline/terminal/output_filter.hpp"
#include "tools/faultline/what_if/faults.hpp"
#include "tools/faultline/what_if/line.hpp"
#include "tools/faultline/what_if/lists.hpp"
#include "tools/faultline/what_if/names.hpp"
#include "tools/faultline/what_if/question.hpp"
#include "tools/faultline/what_if/study.hpp"

namespace faultline {
namespace {

int validate_command(const RunOptions& options) {
  const std::vector<Scenario> scenarios = read_all(options);
  std::vector<std::string> notes;
  for (const std::string& word : options.scenarios) {
    if (!what_if::holds_study(word)) continue;
    const what_if::Study study = what_if::study_of({word}, options.overrides, {}, options.seed);
    const auto cells = what_if::checked_cells(study);
    std::vector<Scenario> fitting;
    for (const what_if::Cell& each : cells | std::views::join) {
      if (each.scenario) fitting.push_back(*each.scenario);
    }
    check_metrics(study.rows.y, fitting);
    notes.push_back(fmt::format("{} is a study of {} under {}", word,
                                with_count(study.designs.size(), "design"),
                                with_count(cells.size(), "condition")));
    for (std::size_t row = 0; row < cells.size(); ++row) {
      for (std::size_t i = 0; i < study.designs.size(); ++i) {
        if (cells[row][i].problems.empty()) continue;
        notes.push_back(fmt::format("\"{}\" does not fit {}: {}", study.conditions[row].name,
                                    study.designs[i].name, what_if::why_unfit(cells[row][i])));
      }
    }
  }
  for (const Scenario& scenario : scenarios) {
    const std::size_t hosts = scenario.topology.hosts.size() - scenario.client_hosts.size();
    const std::size_t changes = scenario.as_run.value("changes", Json::array()).size();
    fmt::print("{}", layout::sentence(fmt::format(
                         "{}: valid ({}, {}, {}, {}{})", scenario.name, with_count(hosts, "host"),
                         with_count(scenario.services.size(), "service"),
                         with_count(scenario.workloads.size(), "workload"),
                         with_count(scenario.faults.size() - changes, "fault"),
                         changes > 0 ? ", " + with_count(changes, "change") : "")));
    for (const ServiceSettings& service : scenario.services) {
      for (const std::string& note : service.notes) {
        fmt::print("{}", layout::wrap("  ", service.name + ": " + note, 4));
      }
    }
    for (const IdleFault& fault : idle_faults(scenario))
      fmt::print("{}", layout::wrap("  ", fault.text, 4));
    const Json scaled = extrapolation_of(scenario);
    fmt::print("{}{}", extrapolation_line(scaled), extrapolation_caveats(scaled));
  }
  for (const std::string& note : notes) fmt::print("{}", layout::sentence(note));
  return exit_ok;
}

/// `run` or `compare`, followed by --open.
int run_scenarios(const CLI::App& parsed, RunOptions& options) {
  const bool comparing = parsed.get_name() == "compare";
  if (options.stream) begin_stream(options);
  const auto command = [&] {
    if (asks_for_lesson(parsed, options)) return lesson_command(parsed, options);
    return run_command(options, comparing);
  };
  if (!options.open) return command();
  if (comparing && writes_table(options)) refuse("--open", "needs a report (give --out a folder)");
  return run_and_open(options.out, command, [&] {
    if (asks_for_study(options) && (comparing || asks_for_lesson(parsed, options)))
      return std::vector{options.out + "/study.html"};
    auto pages = comparing ? std::vector{options.out} : folders_for(options, options.out, false);
    for (std::string& page : pages) page += "/report.html";
    return pages;
  });
}

void add_report_options(CLI::App& command, ReportOptions& options) {
  command.add_option("DIR", options.folders, "folders that a command has written with --out")
      ->required();
  CLI::Option* format = command
                            .add_option("--format", options.format,
                                        "write the charts and diagrams as images into DIR")
                            ->type_name("png|pdf")
                            ->check(CLI::IsMember({"png", "pdf"}).description(""));
  CLI::Option* chart =
      command
          .add_option(
              "--chart", options.charts,
              "write only this one, as PNG by default; may be repeated; NAME@12s picks the moment")
          ->type_name("NAME")
          ->allow_extra_args(false);
  command.add_option("--lesson-page", options.lesson)->group("");  // Only tools/course gives it.
  command.add_flag("--open", options.open, "open the reports in a browser")
      ->excludes(format)
      ->excludes(chart);
  command.footer("example: faultline report result --format pdf --chart availability");
}

void add_run_options(CLI::App& command, RunOptions& options) {
  command.add_option("SCENARIO", options.scenarios, scenario_help)->required();
  add_override_options(command, options.overrides, options.seed);
}

void add_trial_options(CLI::App& command, RunOptions& options) {
  command.add_option("--trials", options.trials,
                     "run N times with different seeds, for 95 % confidence intervals");
  command.add_option("-j,--jobs", options.jobs, "parallel trials")->capture_default_str();
  CLI::Option* const precision =
      command
          .add_option("--precision", options.precision,
                      "add trials until each confidence interval is within this fraction of its "
                      "value, such as 2%")
          ->type_name("FRACTION");
  complete_with(command
                    .add_option("--metric", options.metrics,
                                "the workload metrics that must reach the precision; by default "
                                "throughput, latency.p50, latency.p99 and availability")
                    ->type_name("NAME,...")
                    ->delimiter(',')
                    ->allow_extra_args(false)
                    ->needs(precision),
                workload_metrics());
  command.add_option("--max-trials", options.most_trials, "give up after this many trials")
      ->capture_default_str()
      ->needs(precision);
}

void add_output_options(CLI::App& command, RunOptions& options) {
  CLI::Option* const out =
      command
          .add_option("--out", options.out, "write result files and the report into this folder")
          ->type_name("DIR");
  CLI::Option* const open = command.add_flag(
      "--open", options.open, "open the report in a browser (without --out: a temporary folder)");
  command.add_flag("-v,--verbose", options.verbose,
                   "print all metrics, checks and confidence intervals");
  command.add_flag("--json", options.json, "print result.json and the scenario instead of text");
  command
      .add_flag("--trace", options.trace,
                "record every message in messages.jsonl, trace.json (Perfetto) and otlp.json")
      ->needs(out);
  command.add_flag("--no-report", options.no_report, "write result files only")->excludes(open);
  command.add_flag("--no-history", options.no_history,
                   "leave out history.jsonl, which takes 240 bytes per operation");
  command.add_flag("--no-reruns", options.no_reruns,
                   "do not test which of several faults is to blame, and try no other conditions");
}

/// What is wrong with a number that counts something. (CLI11 takes -1 for the largest there is.)
std::string no_whole_number(const std::string& text) {
  constexpr std::uint64_t most = std::uint64_t{1} << 53U;  // more are not whole in all of JSON
  if (const auto number = integer_in<std::uint64_t>(text); number && *number <= most) return "";
  return fmt::format("{} is not an integer from 0 to {}", text, most);
}

std::string no_path(const std::string& text) {
  return text.empty() ? "is empty (name a folder or a file)" : "";
}

std::string no_text(const std::string& text) {
  try {
    static_cast<void>(Json(text).dump());
    return "";
  } catch (const Json::type_error&) {
    return "contains a byte that is not UTF-8 (set the terminal to UTF-8)";
  }
}

/// "010" is ten, which CLI11 would read as octal.
std::string without_leading_zeros(std::string number) {
  while (number.size() > 1 && number[0] == '0' && number[1] >= '0' && number[1] <= '9')
    number.erase(0, 1);
  return number;
}

/// The argument by which a command takes scenarios, or null.
CLI::Option* scenario_argument(CLI::App& command) {
  const std::string& name = command.get_name();
  if (name == "init") return command.get_option("NAME");
  return command.get_option_no_throw(name == "cap" ? "STORE" : "SCENARIO");
}

/// Lets all commands refuse what none of them can use.
void check_values(CLI::App& app) {
  for (CLI::App* command : app.get_subcommands({})) {
    for (CLI::Option* option : command->get_options()) {
      if (option->get_type_name() == "UINT") option->check(no_whole_number);
      if (option->get_type_name().ends_with("INT")) option->transform(without_leading_zeros);
      const std::string name = option->get_single_name();
      if (is_one_of(name, {"set", "under", "vary", "x", "series", "title", "x-title", "y-title",
                           "legend"}) ||
          what_if::find_shorthand(name) != nullptr)
        option->check(no_text);
      if (name == "jobs" && command->get_group() != internal_commands)
        option->default_str("as many as cores and memory allow");
      if (option->check_name("--out")) option->check(no_path);
    }
  }
}

/// These lists are long, so only `faultline completion` makes them.
void complete_names(CLI::App& app) {
  std::vector<std::string> settings = what_if::setting_names();
  for (const what_if::Shorthand& each : what_if::shorthands) {
    if (std::ranges::count(settings, each.name) == 0) settings.emplace_back(each.name);
  }
  for (std::string& name : settings) name += "=";
  std::vector<std::string> partitions{"leader", "follower"};
  partitions.insert(partitions.begin(), what_if::partition_kinds.begin(),
                    what_if::partition_kinds.end());
  for (CLI::App* command : app.get_subcommands({})) {
    if (command->get_option_no_throw("--set") == nullptr) continue;
    for (CLI::Option* option : command->get_options()) {
      const std::string name = option->get_single_name();
      if (is_one_of(name, {"set", "under", "vary", "x", "series", "change"}))
        complete_with(option, settings);
      if (name == "SCENARIO" || name == "STORE") complete_with(option, starter_names());
      if (is_one_of(name, {"crash", "pause", "slow"}))
        complete_with(option, {"leader", "follower", "random", "all", "zone", "region"});
      if (name == "keys") complete_with(option, {"uniform", "zipf", "hot", "sequential"});
      if (name == "partition") complete_with(option, partitions);
    }
  }
}

/// Throws BadInput if the first word is no command.
void check_command_name(const CLI::App& app, const std::string& word) {
  std::vector<std::string> names;
  for (const CLI::App* command : app.get_subcommands({})) names.push_back(command->get_name());
  if (word.starts_with('-') || std::count(names.begin(), names.end(), word) > 0) return;
  refuse(word, fmt::format("unknown command ({})", suggestion(word, names)));
}

void check_sandbox_variable() {
  try {
    sandbox_folder();
  } catch (const BadValue& error) {
    refuse("FAULTLINE_SANDBOX", error.what());
  }
}

int parse_and_run(int argc, char** argv) {
  CLI::App app{
      "faultline simulates a distributed system under load and faults, and checks what its "
      "clients saw.",
      "faultline"};
  use_wrapped_help(app);
  app.require_subcommand(1);
  app.set_version_flag("--version", version)->description("show the version");
  app.footer(
      "faultline COMMAND --help describes a command.\n"
      "example: faultline init etcd && faultline run etcd.json --open\n"
      "example: faultline compare scenarios/cap/quorum-cp.json scenarios/cap/quorum-ap.json");

  // The help lists groups in the order of their first commands.
  const char* const writing = "Write a scenario";
  const char* const running = "Run it";
  const char* const exploring = "Explore parameters";
  const char* const checking = "Check consistency";
  const char* const shell_setup = "Set up your shell";
  const auto add = [&](const char* group, const char* name, const char* summary) {
    return app.add_subcommand(name, summary)->group(group);
  };

  InitOptions starting;
  CLI::App* init = add(writing, "init", "Write a scenario to start from, or list the choices");
  complete_with(init->add_option("NAME", starting.name,
                                 "a preset, a design, a lesson, a model or a chain; or NAME.py or "
                                 "NAME.cpp for a new model"),
                starter_names());
  init->add_option("--out", starting.out, "the file to create (default NAME.json)")
      ->type_name("FILE");
  add_override_options(*init, starting.overrides, starting.seed);
  init->footer(
      "A name alone writes an example. With options, or as NAME:default, the file is what run "
      "simulates.\n"
      "example: faultline init postgres\n"
      "example: faultline init cdn+alb+app+memcached+dynamodb\n"
      "example: faultline init mine.py\n"
      "example: faultline init postgres --load 2000/s --crash leader --out mine.json");
  ImportOptions importing;
  CLI::App* imports = add_import_command(app, importing)->group(writing);
  std::string model;
  CLI::App* models =
      add(writing, "models", "List models, presets and workload types, or describe one");
  complete_with(models->add_option("NAME", model, "a model, a preset or a workload type"),
                documented_names());
  models->footer("example: faultline models quorum\nexample: faultline models etcd");
  RunOptions options;
  options.typed.assign(argv + 1, argv + argc);
  CLI::App* validate = add(writing, "validate", "Find errors in scenarios without running them");
  add_run_options(*validate, options);
  validate->footer("example: faultline validate scenarios/*/*.json");
  CLI::App* draw =
      add(writing, "draw", "Draw the architecture diagram without running the scenario");
  add_run_options(*draw, options);
  draw->get_option("SCENARIO")->expected(1);
  draw->add_option("--out", options.out, "the SVG file (default architecture.svg)")
      ->type_name("FILE");
  draw->add_flag("--open", options.open, "open the diagram in a browser");
  draw->footer("example: faultline draw scenarios/request_path/all-the-way.json --open");
  CLI::App* schema = add(writing, "schema", "Print the JSON Schema of scenarios, for editors");
  schema->footer("example: faultline schema > faultline.schema.json");

  CLI::App* run = add(running, "run", "Run scenarios and report what their clients saw");
  run->footer(
      "example: faultline run postgres --load 2000/s --crash leader\n"
      "example: faultline run cache/write-back --load 2x\n"
      "example: faultline run app+kafka+worker+postgres --change load=5x@10s+10s\n"
      "example: faultline run mongodb:w:1 --partition minority@20s+1m\n"
      "example: faultline run postgres:read_from=followers,lag=1s --pattern read-your-writes\n"
      "example: faultline run cassandra:QUORUM --clock-skew 100ms --load 200/s\n"
      "example: faultline run mongodb --shards 4 --set partitioner=range --keys sequential\n"
      "example: faultline run scenarios/cap/quorum-cp.json --set /duration=30s --open\n"
      "example: faultline run scenarios/cap/quorum-cp.json --precision 2% -j 2");
  CLI::App* compare =
      add(running, "compare", "Run scenarios with the same seeds and compare them to the first");
  compare->footer(
      "With trials, * marks a significant difference (95 %, Holm's correction).\n"
      "example: faultline compare quorum:cp quorum:ap --regions 3 --partition minority\n"
      "example: faultline compare postgres postgres:synchronous --set lag=100ms --crash leader\n"
      "example: faultline compare postgres cassandra --under crash=leader --under regions=3\n"
      "example: faultline compare app+postgres app+redis+postgres\n"
      "example: faultline compare raft:nodes=4 raft:nodes=5 --crash 2 --load 200/s\n"
      "example: faultline compare cap/quorum-cp cap/quorum-ap --out comparison --open\n"
      "example: faultline compare cap/quorum-cp cap/quorum-ap --trials 20 -j 2");
  for (CLI::App* command : {run, compare}) {
    add_run_options(*command, options);
    command->option_defaults()->group("Trials");
    add_trial_options(*command, options);
    command->option_defaults()->group("Output");
    add_output_options(*command, options);
  }
  run->add_flag("--stream", options.stream,
                "print JSON Lines: a frame for each interval during the run, then the result");
  std::string window;
  const CLI::Option* const trace_window = add_trace_window_option(*run, window);
  run->add_flag("--mechanisms", options.with_mechanisms,
                "follow one key and the shards in a second run, as a small run's report does")
      ->needs("--out")
      ->excludes("--trials", "--precision", "--trace-window");
  std::vector<std::string> topic;
  CLI::App* lessons =
      add(running, "lessons", "List the study path, or find the lessons that answer a question");
  lessons->add_option("WORDS", topic, "a term, a question, or a topic of the study path");
  std::string cards;
  lessons->add_option("--cards", cards, "write the lessons as flashcards that Anki imports")
      ->type_name("FILE")
      ->check([](const std::string& name) { return name.empty() ? "needs a file name" : ""; });
  lessons->footer(
      "example: faultline lessons week 1\n"
      "example: faultline lessons thundering herd\n"
      "example: faultline lessons can a failover lose data");
  LabOptions serving;
  CLI::App* lab = add_lab_command(app, serving)->group(running);
  ExplainOptions explaining;
  CLI::App* explanation = add_explain_command(app, explaining)->group(running);
  CapOptions partitioning;
  CLI::App* cap = add_cap_command(app, partitioning)->group(running);
  ResilienceOptions surveying;
  CLI::App* survey = add_resilience_command(app, *compare, options, surveying)->group(running);
  compare
      ->add_flag("--mechanisms", options.with_mechanisms,
                 "follow one key and the shards in a second run of each scenario")
      ->needs("--out")
      ->excludes("--trials", "--precision", "--resilience");
  compare
      ->add_option("--under", options.under,
                   "compare under this condition too, such as crash=leader or regions=3,load=5k "
                   "(repeatable); --out FILE.md, .csv or .xml (JUnit) then writes the table")
      ->type_name("NAME=VALUE")
      ->group("Faults")
      ->allow_extra_args(false)
      ->excludes("--resilience");
  const auto add_list = [&](const char* name, std::vector<std::string>& list, const char* help) {
    return compare->add_option(name, list, help)->allow_extra_args(false)->excludes("--resilience");
  };
  add_list("--y", options.y,
           "the rows of a study, such as p99,recovery_time; its --out folder gives them without "
           "new runs")
      ->type_name("METRIC");
  add_list("--by", options.by, "split the rows of a study by region, endpoint, both, or tenant")
      ->type_name("region,endpoint")
      ->delimiter(',');
  run->add_option("--design", options.design, "run this design of a study's file")
      ->type_name("NAME")
      ->group("Faults");
  run->add_option("--condition", options.condition, "run under this condition of a study's file")
      ->type_name("NAME")
      ->group("Faults");
  const std::string lesson_help =
      "print the table of the file's lesson; --lesson=SECTION chooses among several";
  run->add_flag("--lesson", lesson_help)->excludes("--trace-window", "--stream");
  compare->add_flag("--lesson", lesson_help)->excludes("--resilience");
  ReportOptions reporting;
  CLI::App* report = add(running, "report", "Draw reports again, or their charts as PNG or PDF");
  add_report_options(*report, reporting);
  ReproduceOptions reproducing;
  CLI::App* reproduce =
      add(running, "reproduce", "Run a stored result's scenario again and show what changed");
  add_reproduce_options(*reproduce, reproducing);

  plot::PlotOptions plotting;
  CLI::App* plots = add_plot_command(app, plotting)->group(exploring);
  SweepCommandOptions sweeping;
  CLI::App* sweep = add_sweep_command(app, sweeping)->group(exploring);
  QueryOptions querying;
  CLI::App* query = add_query_command(app, querying)->group(exploring);
  FrontierOptions searching;
  CLI::App* frontier = add_frontier_command(app, searching)->group(exploring);
  CapacityOptions loading;
  CLI::App* capacity = add_capacity_command(app, loading)->group(exploring);
  PlacementOptions placing;
  CLI::App* placement = add_placement_command(app, placing)->group(exploring);

  JudgeOptions judging;
  CLI::App* check =
      add(checking, "check", "Check a history from faultline or Jepsen against a guarantee");
  add_check_options(*check, judging);
  HuntCommandOptions hunting;
  CLI::App* hunt = add(checking, "hunt",
                       "Inject random faults until a guarantee is violated, then shrink the case");
  add_hunt_options(*hunt, hunting);
  ExportOptions exporting;
  CLI::App* exports = add(checking, "export", "Convert a history for Knossos, Elle or Porcupine");
  add_export_options(*exports, exporting);

  std::string shell;
  CLI::App* completion = add(shell_setup, "completion", "Print the completion script of a shell");
  complete_with(completion->add_option("SHELL", shell, "bash or zsh")->required(), {"bash", "zsh"});
  completion->footer(
      "example: faultline completion bash > ~/.local/share/bash-completion/completions/faultline");
  CLI::App* man = add(shell_setup, "man", "Print the man page");
  man->footer("example: faultline man | man -l -");

  SweepPieceOptions piece;
  CLI::App* sweep_task = add_sweep_task_command(app, piece)->group(internal_commands);
  SweepWorkerOptions worker;
  CLI::App* sweep_worker = add_sweep_worker_command(app, worker)->group(internal_commands);
  CLI::App* sweep_collect = add_sweep_collect_command(app, piece)->group(internal_commands);

  for (CLI::App* command :
       {run,        compare,      validate,      draw,     hunt,     reproduce,   sweep,
        sweep_task, sweep_worker, sweep_collect, frontier, capacity, explanation, cap,
        survey,     init,         models,        schema,   lab,      plots}) {
    command->option_defaults()->group("Options");
    add_plugin_option(*command, named_plugins());
  }
  check_values(app);
  for (CLI::App* command : app.get_subcommands({})) {
    CLI::Option* const argument = scenario_argument(*command);
    if (argument == nullptr) continue;
    argument->transform([takes_results = command == plots](const std::string& word) {
      return takes_results && plot::holds_results(word)
                 ? word
                 : locate_scenario(what_if::with_commas_in_name(word));
    });
  }
  options.jobs = explaining.jobs = partitioning.run.jobs = reproducing.jobs = plotting.run.jobs =
      sweeping.jobs = searching.jobs = loading.jobs = default_jobs();
  hunting.jobs = static_cast<std::size_t>(options.jobs);

  if (argc == 1) {
    fmt::print("{}", app.help());
    return exit_bad_input;
  }
  if (const auto status = answer_question(options.typed)) return *status;
  check_command_name(app, argv[1]);
  try {
    const std::vector<std::string> words = with_bare_settings(app, options.typed);
    app.parse(std::vector(words.rbegin(), words.rend()));
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? exit_ok : exit_bad_input;
  }
  // The files that were asked for are written even if nobody reads the screen.
  const CLI::Option* const out = app.get_subcommands().front()->get_option_no_throw("--out");
  if (out != nullptr && out->count() > 0 && !options.stream) defer_output_errors();
  check_sandbox_variable();
  load_plugins(named_plugins());
  try {
    for (CLI::App* command : {plots, capacity, explanation, survey, hunt, compare}) {
      if (command->parsed() && (command != compare || surveying.compared))
        warn_of_unused_study(scenario_argument(*command)->results());
    }
    if (compare->parsed()) options.scenarios = what_if::sides_of(options.scenarios);
    if (plots->parsed()) plotting.run.scenarios = what_if::sides_of(plotting.run.scenarios);
    if (lab->parsed()) lab_command(serving);
    if (trace_window->count() > 0) return trace_window_command(options, window);
    if (init->parsed()) return init_command(starting);
    if (imports->parsed()) return import_command(importing);
    if (cap->parsed()) return cap_command(partitioning);
    if (survey->parsed() || surveying.compared) return resilience_command(options, surveying);
    if (run->parsed() || compare->parsed())
      return run_scenarios(run->parsed() ? *run : *compare, options);
    if (validate->parsed()) return validate_command(options);
    if (draw->parsed()) return draw_command(options);
    if (check->parsed()) return check_command(judging);
    if (exports->parsed()) return export_command(exporting);
    hunting.path_given = std::ranges::count(options.typed, hunting.scenario) > 0;
    if (hunt->parsed()) return hunt_command(hunting);
    if (reproduce->parsed()) return reproduce_command(reproducing);
    if (plots->parsed()) return plot_command(plotting);
    for (const CLI::App* command :
         {sweep, sweep_task, sweep_worker, sweep_collect, frontier, query}) {
      if (command->parsed()) os::require_native(command->get_name());
    }
    if constexpr (os::is_native) {
      if (sweep->parsed()) return sweep_command(sweeping);
      if (sweep_task->parsed()) return sweep_task_command(piece);
      if (sweep_worker->parsed()) return sweep_worker_command(worker);
      if (sweep_collect->parsed()) return sweep_collect_command(piece);
      if (frontier->parsed()) return frontier_command(searching);
      if (query->parsed()) return query_command(querying);
    }
    if (capacity->parsed()) return capacity_command(loading);
    if (explanation->parsed()) return explain_command(explaining);
  } catch (const ModelFailure& failure) {
    return report_failed_run(failure, cap->parsed() ? partitioning.run : options);
  } catch (const BadInput& error) {
    const CLI::Option* const argument = scenario_argument(*app.get_subcommands().front());
    if (argument == nullptr) throw;
    fmt::print(stderr, "{}\n", error.what());
    suggest_lessons(argument->results());
    return exit_bad_input;
  }
  if (lessons->parsed()) return lessons_command(topic, cards);
  if (placement->parsed()) return placement_command(placing);
  if (models->parsed()) return models_command(model);
  if (report->parsed()) return report_command(reporting);
  if (completion->parsed()) {
    complete_names(app);
    std::cout << completion_script(shell, commands_of(app));
  }
  if (man->parsed()) std::cout << man_page(help_of(app), commands_of(app));
  if (schema->parsed()) std::cout << schema_of(registry()).dump(1) << "\n";
  return exit_ok;
}

/// All that can go wrong becomes a line on standard error and an exit status.
int run_guarded(int argc, char** argv) {
  try {
    return parse_and_run(argc, argv);
  } catch (const BadInput& error) {
    fmt::print(stderr, "{}\n", error.what());
    return exit_bad_input;
  } catch (const CannotWrite& error) {
    fmt::print(stderr, "{}\n", error.what());
    return exit_bad_input;
  } catch (const SQLite::Exception& error) {
    fmt::print(stderr, "sweep.sqlite: {}\n", database_problem(error));
    return exit_bad_input;
  } catch (const MissingRoute& error) {
    fmt::print(stderr, "{}\n", error.what());
    return exit_bad_input;
  } catch (const os::NeedsNative& error) {
    fmt::print(stderr, "{}\n", error.what());
    return exit_bad_input;
  } catch (const std::bad_alloc&) {
    std::fputs("faultline: out of memory (use a smaller input, or allow more memory)\n", stderr);
    return exit_bad_input;
  } catch (const Aborted&) {
    return exit_interrupted;
  } catch (const NotDrawn& error) {
    return error.status;
  } catch (const std::exception& error) {
    if (std::ferror(stdout) != 0) return exit_bad_input;  // which finish_output() explains
    fmt::print(stderr, "faultline: internal error: {}\n", error.what());
    return exit_internal;
  }
}

}  // namespace

int run_program(int argc, char** argv) {
  watch_process_limits();
  install_output_filter();
  Manifest::on_backup = [](const std::string& path, const std::string& backup) {
    if (static std::set<std::string> told; told.insert(backup).second)
      console().warn(fmt::format("replaced files that may hold your work, such as {}, move to {}/",
                                 path, backup));
  };
  const int status = finish_output(run_guarded(argc, argv));
  end_if_interrupted();
  return status;
}

}  // namespace faultline

#include "tools/faultline/commands/hunt.hpp"

#include <algorithm>
#include <filesystem>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "models/catalog.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/core/sandbox.hpp"
#include "sim/experiment/hunt/default_check.hpp"
#include "sim/experiment/hunt/swarm.hpp"
#include "sim/experiment/jobs/command.hpp"
#include "sim/experiment/jobs/jobs.hpp"
#include "sim/experiment/jobs/outputs.hpp"
#include "sim/experiment/jobs/run_into.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/run/invariant_watch.hpp"
#include "sim/run/result/write.hpp"
#include "sim/scenario/reader/reader.hpp"
#include "sim/scenario/schema/metric_names.hpp"

#include "tools/faultline/commands/failed_run.hpp"
#include "tools/faultline/commands/init.hpp"
#include "tools/faultline/commands/plugins.hpp"
#include "tools/faultline/commands/run_options.hpp"
#include "tools/faultline/commands/shipped.hpp"
#include "tools/faultline/terminal/console.hpp"
#include "tools/faultline/terminal/layout.hpp"
#include "tools/faultline/what_if/question.hpp"

namespace faultline {
namespace {

std::string faults_in_words(const Json& scenario) {
  return with_count(member_at(scenario, {"faults"}).size(), "fault");
}

/// "at 2s for 1s: crash db/0"
std::string hunted_fault_text(Json fault) {
  std::string text;
  for (const char* key : {"at", "for", "every", "until"}) {
    if (fault.contains(key)) text += fmt::format(" {} {}", key, fault[key].dump());
    fault.erase(key);
  }
  if (fault.contains(Json::json_pointer("/crash/disk")) &&
      fault["crash"]["disk"] == "unsynced_lost")
    fault = {{"power loss of", fault["crash"]["target"]}};
  text += ": ";
  for (const char c : fault.dump()) text += c == ':' ? " " : c == ',' ? ", " : std::string(1, c);
  std::erase_if(text, [](char c) { return c == '"' || c == '{' || c == '}'; });
  return text.substr(1);
}

/// Precondition: the hunt has found no violation.
std::string headline_of(const HuntResult& result) {
  if (result.undecided == 0)
    return fmt::format("no violation found in {} random fault schedules", result.schedules);
  return fmt::format("{} is unknown in {} of {} runs, with no violation found in the others",
                     result.check, result.undecided, result.schedules);
}

std::string hunt_result_text(const HuntResult& result) {
  std::string text;
  if (result.smallest) {
    const Json& faults = result.smallest->at("faults");
    text = fmt::format("the smallest failing scenario has {}{}\n",
                       faults_in_words(*result.smallest), faults.empty() ? "" : ":");
    for (const Json& fault : faults) text += layout::wrap("  ", hunted_fault_text(fault), 4);
    for (const Json& change : result.smallest->value("changes", Json::array()))
      text += layout::wrap("", "and a change " + hunted_fault_text(change), 4);
  } else {
    text = headline_of(result) + (result.undecided > 0 ? "\n" : " (try more with --seeds)\n");
  }
  for (const HuntNote& note : result.notes) text += layout::wrap("", note.text + note.advice, 2);
  return text;
}

/// `unclaimed`: see DefaultCheck::note.
int run_hunt(const HuntCommandOptions& options, const std::string& unclaimed) {
  std::string screen;
  const auto say = [&](const std::string& text) {
    screen += text;
    if (!options.json) fmt::print("{}", text);
    std::fflush(stdout);  // or each child would print it again
  };
  std::string headline;
  HuntResult result = hunt_for_violation(
      options, registry(), console(), [&](const Json& found, const std::string& violation) {
        headline = fmt::format("{} with seed {} and {}", violation,
                               found["seed"].get<std::uint64_t>(), faults_in_words(found));
        say(headline + "\n");
      });
  if (!unclaimed.empty() && !result.smallest) result.notes.push_back({unclaimed});
  if (result.smallest) {
    write_json(options.out, *result.smallest);
    list_output(options.out, console());
  }
  say(hunt_result_text(result));
  std::string diagram;
  if (result.smallest) {
    const std::string folder =
        options.out.ends_with(".json") ? options.out.substr(0, options.out.size() - 5) : "broken";
    if (!options.no_report && (options.json || result.check == InvariantWatch::check_name)) {
      Scenario smallest = read_scenario(Document::parse(result.smallest->dump(), options.out),
                                        registry(), folder_of_scenario(options.scenario));
      smallest.detect_warmup = false;
      diagram = draw_failure(smallest, folder);
    }
    if (!diagram.empty()) say(fmt::format("diagram {}\n", diagram));
    say(fmt::format("to see it: faultline run {}{} --out {}\n", shell_path(options.out),
                    plugin_options(), shell_path(folder)));
  }
  const bool unknown = result.undecided > 0;
  if (options.json) {
    Json notes = Json::array();
    for (const HuntNote& note : result.notes) notes.push_back(note.text);
    print_json({{"verdict", result.smallest ? "violated"
                            : unknown       ? "unknown"
                                            : "not_violated"},
                {"check", result.check},
                {"schedules", result.schedules},
                {"scenario", result.smallest ? Json(options.out) : Json()},
                {"diagram", diagram.empty() ? Json() : Json(diagram)},
                {"headline", result.smallest ? headline : headline_of(result)},
                {"notes", notes},
                {"text", screen}});
  }
  return result.smallest ? exit_unmet : unknown ? exit_undecided : exit_ok;
}

/// Whether `name` stands in `text` as a whole word: "retry_writes=true" does not name "writes=".
bool names_setting(std::string_view text, std::string_view name) {
  const auto in_word = [&](std::size_t at) {
    return at < text.size() && (text[at] == '_' || (text[at] >= 'a' && text[at] <= 'z'));
  };
  for (auto at = text.find(name); at != std::string_view::npos; at = text.find(name, at + 1)) {
    const bool ends = name.ends_with('=') || !in_word(at + name.size());
    if (ends && (at == 0 || !in_word(at - 1))) return true;
  }
  return false;
}

/// Lets each seed choose what the user has left open, and strikes that from the `assumed` phrases.
void leave_to_seeds(HuntCommandOptions& options, const Scenario& scenario,
                    std::vector<std::string>& assumed) {
  Hazards chosen;
  for (const std::string& kind : options.hazards) set_hazard(chosen, kind);
  if (!options.hazards.empty() && !chosen.needs_swarm()) return;
  if (scenario.workloads.empty() || !asks_registers(scenario, 0)) return;
  const bool is_file = what_if::names_file(options.scenario);
  // A weaker guarantee may rest on clients that stay with one node.
  if (options.claim == "linearizable" && (!is_file || !loaded_plugins().empty()))
    options.drawn.emplace_back("contact");
  if (is_file || scenario.services.size() > 1) return;
  const std::string given =
      fmt::format("{} {}", options.scenario, fmt::join(options.overrides, " "));
  const auto leave = [&](const char* key, const char* option, const char* phrase) {
    if (names_setting(given, key) || names_setting(given, option)) return false;
    options.drawn.emplace_back(key);
    std::erase_if(assumed,
                  [&](const auto& each) { return each.find(phrase) != std::string::npos; });
    return true;
  };
  if (leave("arrivals", "load=", "requests/s")) {
    if (!options.seeds_given) options.seeds = 500;
    if (scenario.faults.empty()) leave("duration", "duration=", "a run of");
  }
  if (leave("keys", "skew=", " keys")) leave("mix", "writes=", "% writes");
  if (!options.drawn.empty())
    assumed.push_back(fmt::format("each seed draws its own {}", fmt::join(options.drawn, ", ")));
}

}  // namespace

void add_hunt_options(CLI::App& command, HuntCommandOptions& options) {
  command.add_option("SCENARIO", options.scenario, scenario_help)->required();
  std::optional<std::uint64_t> no_seed;  // a hunt has a --seed of its own
  add_override_options(command, options.overrides, no_seed);
  command.remove_option(command.get_option("--seed"));
  remove_fault_options(command);
  options.claim.clear();
  complete_with(
      command
          .add_option(
              "--check,--claim", options.claim,
              "the only guarantee to test (by default the invariants, and linearizable for a "
              "built-in key-value store or else what the model claims)")
          ->type_name("NAME"),
      all_checks(registry()));
  command
      .add_option("--seeds", options.seeds,
                  "how many random fault schedules to try (default 100, or 500 short ones for a "
                  "store's name)")
      ->each([&options](const std::string&) { options.seeds_given = true; });
  command.add_option("--seed", options.first_seed, "the first seed")->capture_default_str();
  complete_with(
      command
          .add_option("--faults", options.hazards,
                      "the kinds of faults to inject: crash, partition, pause, loss, "
                      "power_loss, restart, delay, duplicate, retry, operation (by default those "
                      "that the settings claim to survive), clock, lost_disk")
          ->type_name("KIND,...")
          ->delimiter(',')
          ->allow_extra_args(false),
      hazard_names());
  command.add_option("-j,--jobs", options.jobs, "parallel runs")->capture_default_str();
  command
      .add_option("--max-shrink-runs,--shrinking", options.shrinking,
                  "the maximum number of runs spent on shrinking a failing scenario")
      ->capture_default_str();
  command
      .add_option("--out", options.out,
                  "write the smallest failing scenario here (default NAME-broken.json, next to "
                  "the scenario)")
      ->type_name("FILE");
  command.add_flag("--json", options.json, "print the verdict as JSON, and draw the violation");
  command.add_flag("--no-report", options.no_report, "do not draw the violation");
  command.footer(
      "exit status: 0 no violation found, 1 violated, 2 bad input, 4 unknown\n"
      "example: faultline hunt scenarios/replication/failover.json --check linearizable -j 2");
}

int hunt_command(const HuntCommandOptions& options) {
  if (options.seeds == 0) refuse("--seeds 0", "must be at least 1");
  if (options.jobs == 0) refuse("--jobs 0", "must be at least 1");
  HuntCommandOptions settled = options;
  const bool is_shipped = !options.path_given && !shipped_id(options.scenario).empty();
  if (settled.out.empty()) {
    // Beside the user's scenario, so that the files that it names are found.
    const bool is_own = what_if::names_file(options.scenario) && !is_shipped;
    std::filesystem::path out = is_own ? options.scenario : "";
    settled.out =
        out.replace_filename(what_if::stem_of(options.scenario) + "-broken.json").string();
  }
  what_if::Question question(options.scenario, options.overrides);
  question.finish(question.timer(), std::nullopt);
  settled.document = question.document();
  const Scenario scenario =
      read_scenario(*settled.document, registry(), folder_of_scenario(options.scenario));
  settled.by_default = options.claim.empty();
  const DefaultCheck check =
      settled.by_default ? default_check(scenario, console()) : DefaultCheck{options.claim};
  settled.claim = check.name;
  check_output_file(settled.out, inputs_of(options.scenario, scenario));
  check_can_write(settled.out);
  std::vector<std::string> assumed = question.assumptions();
  leave_to_seeds(settled, scenario, assumed);
  say_assumptions(options.scenario, assumed, "assumes");
  const int status = run_hunt(settled, check.note);
  if (is_shipped && status == exit_unmet)
    provide_inputs(question.document(), options.scenario, settled.out);
  return status;
}

}  // namespace faultline

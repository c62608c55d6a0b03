#include "tools/faultline/commands/failed_run.hpp"

#include <fstream>

#include <fmt/format.h>

#include "models/catalog.hpp"
#include "sim/core/try_to.hpp"
#include "sim/experiment/jobs/command.hpp"
#include "sim/experiment/jobs/folders.hpp"
#include "sim/experiment/jobs/run_into.hpp"
#include "sim/experiment/jobs/watchdog.hpp"
#include "sim/run/result/manifest.hpp"
#include "sim/run/result/write.hpp"
#include "sim/run/tracing/sequence.hpp"
#include "sim/scenario/json/strict.hpp"
#include "sim/scenario/reader/reader.hpp"

#include "tools/faultline/commands/drawing.hpp"
#include "tools/faultline/terminal/browser.hpp"
#include "tools/faultline/terminal/console.hpp"

namespace faultline {
namespace {

void print_end_of_log(const Run& run) {
  constexpr std::size_t max_lines = 10;
  const std::span log(run.film()->log());
  const auto shown = log.last(std::min(max_lines, log.size()));
  if (shown.empty()) return;
  console().warn(shown.size() < log.size() ? "the log, without its earlier lines:" : "the log:");
  for (const FilmedLine& line : shown) {
    console().warn(fmt::format("  {:.6f} s  {}  {}", seconds(line.at),
                               run.world().endpoint(line.node).name(), line.text));
  }
}

/// Returns whether the run has failed again. `folder` may be empty.
bool replay_failure(const Scenario& scenario, Time at, const std::string& folder,
                    bool prints_log = true) {
  const auto replay = [&] {
    WatchedRun watched(scenario, film_for_sequence(at, at));
    on_model_failure([&](const ModelFailure& again) {
      if (prints_log) print_end_of_log(watched.run());
      const Json sequence = again.invariant.empty()
                                ? sequence_of_failure(watched.run(), again.text)
                                : sequence_of_invariant(watched.run(), again.invariant, again.text);
      if (folder.empty()) return;
      write_diagram({{"title", again.sentence()}, {"sequence", sequence}}, folder, console());
    });
    watched.simulate(at + std::chrono::milliseconds(1));
    console().warn("the failure did not recur in a second run (is the model deterministic?)");
    return exit_ok;
  };
  return !try_to<ModelFailure>([&] { in_child(replay, console()); });
}

std::string prepare_failure_folder(const Scenario& scenario, const std::string& out) {
  std::string folder = out + "/failure";
  prepare_folder(folder);
  for (const char* group : {"report.html", "result.json"}) Manifest(folder).remove(group);
  Manifest(folder).write("scenario.json", json_content(scenario.as_run));
  return folder;
}

}  // namespace

std::string draw_failure(const Scenario& scenario, const std::string& out) {
  const std::string folder = prepare_failure_folder(scenario, out);
  try {
    const ScratchFolder scratch;
    run_into(scenario, scratch.path(), {.history = false}, console());
    if (std::ifstream drawn(scratch.path() + "/spacetime.json"); drawn)
      Manifest(folder).write("spacetime.json", json_content(parse_strict(drawn)));
  } catch (const ModelFailure& failure) {
    replay_failure(scenario, failure.at, folder, false);
  }
  const bool drawn = Manifest(folder).owns("spacetime.json") && draw_report({folder}, console());
  return drawn ? folder + "/spacetime.svg" : "";
}

int report_failed_run(const ModelFailure& failure, const RunOptions& options) {
  console().warn(failure.sentence());
  if (failure.scenario.empty()) return exit_unmet;
  Scenario scenario =
      read_scenario(Document::parse(failure.scenario, "the failed run"), registry(), ".");
  scenario.detect_warmup = false;
  console().warn(fmt::format("in {}, with seed {}", scenario.name, scenario.seed));
  if (options.out.empty()) {
    replay_failure(scenario, failure.at, "");
    console().warn("With --out DIR, run, compare and cap draw the messages before the failure.");
    return exit_unmet;
  }
  const std::string folder = prepare_failure_folder(scenario, options.out);
  const bool replayed =
      replay_failure(scenario, failure.at, folder) && Manifest(folder).owns("spacetime.json");
  console().warn(fmt::format("to repeat it: faultline run {}{}",
                             shell_path(folder + "/scenario.json"), plugin_options()));
  if (replayed && !options.no_report && draw_report({folder}, console())) {
    console().warn(fmt::format("diagram {}/spacetime.svg", folder));
    if (options.open) open_in_browser(folder + "/spacetime.svg");
  }
  return exit_unmet;
}

}  // namespace faultline

#include "sim/experiment/jobs/run_into.hpp"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <thread>

#include <dlfcn.h>
#include <fmt/format.h>
#include <sys/wait.h>

#include "sim/experiment/attribution/attribution.hpp"
#include "sim/experiment/jobs/among_processes.hpp"
#include "sim/experiment/jobs/folders.hpp"
#include "sim/experiment/jobs/interrupt.hpp"
#include "sim/experiment/jobs/run_status.hpp"
#include "sim/experiment/jobs/watchdog.hpp"
#include "sim/run/result/manifest.hpp"
#include "sim/run/result/partial.hpp"
#include "sim/run/result/replica_views.hpp"
#include "sim/run/result/write.hpp"
#include "sim/run/tracing/replay_views.hpp"
#include "sim/run/tracing/sequence.hpp"
#include "sim/run/tracing/spacetime.hpp"
#include "sim/run/tracing/trace_files.hpp"
#include "sim/scenario/json/strict.hpp"
#include "sim/summary/guesses.hpp"

namespace faultline {
namespace {

using SharedStatus = AmongProcesses<RunStatus>;

/// The film goes on so long after the violation, so that a slow message is not drawn as lost.
constexpr Duration film_overrun = std::chrono::seconds(10);
/// A second run is left out if it has more events than this, and more than that share of the first.
constexpr double max_film_events = 2e7;
constexpr double max_film_share = 0.25;

/// The fraction of history.jsonl that is written, by the length of its first lines.
std::optional<double> history_written(const std::string& folder, std::uint64_t operations) {
  const std::string path = folder + "/history.jsonl" + unfinished_suffix;
  std::ifstream in(path, std::ios::binary);
  std::string start(std::size_t{1} << 16U, '\0');
  std::error_code error;
  const auto size = static_cast<double>(std::filesystem::file_size(path, error));
  if (error || !in.read(start.data(), std::ssize(start))) return std::nullopt;
  const auto lines = static_cast<double>(std::ranges::count(start, '\n'));
  return size * lines / static_cast<double>(start.size()) / static_cast<double>(operations);
}

void show_run(const RunStatus& status, const std::string& folder, Progress::Stage& bar) {
  switch (status.step) {
    case RunStatus::Step::simulating:
      bar.step("simulating");
      bar.show(status.simulated);
      break;
    case RunStatus::Step::settling:
      bar.step("settling");
      bar.show(status.settled);
      break;
    case RunStatus::Step::checking:
      bar.step("checking");
      break;
    case RunStatus::Step::writing:
      bar.step("writing");
      if (const auto done = history_written(folder, status.operations)) bar.show(*done);
      break;
  }
}

void write_lost_writes(const Run& run, const std::string& folder) {
  const Json lost = lost_writes_json(run);
  if (!lost.empty()) Manifest(folder).write("lost_writes.json", json_content(lost));
}

ReplayPlan affordable_plan(const Run& run, const Analysis& analysis, Mechanisms mechanisms,
                           Progress& progress) {
  constexpr double max_whole_events = 1e6;
  constexpr double max_cheap_events = 1e7;
  const auto events = analysis.result["engine"]["events"].get<double>();
  const bool is_cheap = events <= max_cheap_events && run.history().derived.empty();
  const bool is_forced = mechanisms == Mechanisms::always;
  const bool follows = is_forced || (mechanisms == Mechanisms::if_cheap && is_cheap);
  if (!follows && events > max_film_events) return {};
  const ReplayPlan plan = plan_replay(
      run, analysis, follows,
      follows && !is_forced && events > max_whole_events ? end_of_replay(run, analysis) : never);
  if (is_forced && run.large()) {
    progress.warn(
        "--mechanisms: no key is followed in a run with more than \"exact_operations\" (shorten "
        "the run)");
  } else if (is_forced && !plan.shows_mechanisms) {
    progress.warn(
        "--mechanisms: nothing to show (it needs shards, or writes to a replicated store)");
  }
  return plan;
}

/// Simulates again in a child process. An interrupt only leaves out what that would write.
int replay_in_child(const std::string& stage, Progress& progress,
                    const std::function<void()>& replay) {
  const SharedStatus status;
  const auto bar = progress.stage(stage);
  const int replayed = in_child(
      [&] {
        report_run_to(*status);
        replay();
        return exit_ok;
      },
      progress, [&] { bar->show((*status).simulated); });
  return replayed == exit_interrupted ? exit_ok : replayed;
}

/// Writes spacetime.json and mechanisms.json, as far as the plan has anything for them.
int replay_into(const Scenario& scenario, const ReplayPlan& plan, const std::string& folder,
                Progress& progress) {
  const std::vector<AnomalyExample> examples = plan.examples();
  if (interrupted() || (examples.empty() && !plan.shows_mechanisms)) return exit_ok;
  const char* const stage = plan.shows_mechanisms ? ": replaying" : ": replaying the violation";
  return replay_in_child(scenario.name + stage, progress, [&] {
    WatchedRun watched(scenario);
    ReplayTracer tracer(watched.run(), plan);
    watched.simulate(plan.shows_mechanisms ? plan.until : examples.front().horizon());
    if (!examples.empty()) write_diagram(example_json(tracer, examples.front()), folder, progress);
    const auto write = [&] {
      Manifest(folder).write("mechanisms.json", [&](std::ostream& out) {
        out << mechanisms_json(tracer, plan).dump(-1, ' ', false, Json::error_handler_t::replace)
            << '\n';
      });
    };
    if (plan.shows_mechanisms) try_to_write(write, progress);
  });
}

/// Films the first violation of a store that has none of the `examples`.
int film_unexplained(const Scenario& scenario, const std::vector<AnomalyExample>& examples,
                     const std::string& folder, Progress& progress) {
  std::ifstream in(folder + "/result.json");
  if (!in || interrupted()) return exit_ok;
  Json result = parse_strict(in);
  for (const AnomalyExample& example : examples) {
    if (result["consistency"].size() < 2) return exit_ok;
    const std::string& service = scenario.services[example.subject.service].name;
    for (Json& check : result["checks"]) {
      if (check.value("subject", "") == service) check["witness"].clear();
    }
  }
  const auto violation = first_violation(result);
  if (!violation) return exit_ok;
  const Time until = violation->film.to + film_overrun;
  const double share = std::min(1.0, seconds(until) / seconds(scenario.duration));
  if (share > max_film_share &&
      share * result["engine"]["events"].get<double>() > max_film_events) {
    progress.warn(fmt::format(
        "{}: the messages around the violation are not drawn, since that means simulating {:.0f} % "
        "of this large run again (a run with less load draws them)",
        scenario.name, 100 * share));
    return exit_ok;
  }
  return replay_in_child(scenario.name + ": replaying the violation", progress, [&] {
    WatchedRun watched(scenario, violation->film);
    const Run& run = watched.simulate(until);
    write_diagram(spacetime_json(run, *violation), folder, progress);
  });
}

/// For a plug-in, adds the events of the first violation to spacetime.json.
int add_sequence(const Scenario& scenario, const std::string& folder, Progress& progress) {
  if (!has_plugin_model(scenario) || interrupted() || !Manifest(folder).owns("spacetime.json"))
    return exit_ok;
  const auto violation = first_violation(read_result(folder));
  if (!violation) return exit_ok;
  return replay_in_child(scenario.name + ": replaying with the log", progress, [&] {
    WatchedRun watched(scenario, film_for_sequence(violation->film.from, violation->film.to));
    const Run& run = watched.simulate(violation->film.to + film_overrun);
    Json diagram = parse_strict(std::ifstream(folder + "/spacetime.json"));
    diagram["sequence"] = sequence_of_violation(run, violation->witness);
    write_diagram(diagram, folder, progress);
  });
}

}  // namespace

void write_diagram(const Json& diagram, const std::string& folder, Progress& progress) {
  try_to_write([&] { Manifest(folder).write("spacetime.json", json_content(diagram)); }, progress);
}

bool is_plugin_model(const Model& model) {
  const auto file_of = [](const void* address) {
    Dl_info info{};
    return dladdr(address, &info) != 0 ? info.dli_fbase : nullptr;
  };
  return file_of(&typeid(model)) != file_of(&film_overrun);
}

bool has_plugin_model(const Scenario& scenario) {
  return std::ranges::any_of(scenario.services, [](const ServiceSettings& service) {
    return is_plugin_model(*service.model);
  });
}

void say_what_trace_lacks(const Run& run, Progress& progress) {
  const std::string lacking = lacking_in_trace(run);
  if (!lacking.empty()) progress.warn(fmt::format("--trace: {}", lacking));
}

void warn_of_large_history(const Run& run, const std::string& folder, Progress& progress) {
  const double gigabytes = history_file_size(run) / 1e9;
  if (gigabytes <= 1) return;
  progress.warn(
      fmt::format("{}/history.jsonl will take {:.1f} GB (run with --no-history to leave it out)",
                  folder, gigabytes));
}

int film_into(const Scenario& scenario, const std::string& folder, Progress& progress) {
  const int filmed = film_unexplained(scenario, {}, folder, progress);
  return filmed == exit_ok ? add_sequence(scenario, folder, progress) : filmed;
}

RunEnd run_into(const Scenario& scenario, const std::string& out, const RunRequest& request,
                Progress& progress) {
  const RunFiles files = request.files;
  prepare_folder(out);
  const SharedStatus shared;
  RunStatus& state = *shared;
  // A stream's reader waits for the result, and without the history has no use for a witness.
  const bool films = files >= RunFiles::all && (request.history || !request.on_frame ||
                                                request.mechanisms == Mechanisms::always);
  const AmongProcesses<ReplayPlan> plan;
  auto bar = progress.stage(scenario.name);
  bar->warn_if_slow("lower --load or --duration, or press Ctrl-C for the result so far");
  const int status = in_child(
      [&] {
        const bool checks_orders = files != RunFiles::screen || !scenario.expectations.empty();
        const auto attributor = request.reruns ? make_attributor(scenario) : nullptr;
        report_run_to(state);
        WatchedRun watched(
            scenario, files == RunFiles::messages ? std::optional(FilmSettings{}) : std::nullopt);
        if (request.on_frame) stream_frames(watched.run(), request.on_frame);
        Run& run = watched.simulate_until_interrupted(request.until);
        if (run.phases().empty()) {
          progress.warn(fmt::format("{}: stopped at {:.4g} s, before anything was measured",
                                    scenario.name, seconds(run.end())));
          return exit_interrupted;
        }
        Analysis analysis = run.stopped_early() ? analyse_partial(run)
                                                : analyse(run, attributor.get(), checks_orders);
        add_guesses(analysis.result, run.scenario());
        const std::string folder = run.stopped_early() ? folder_for_partial(out) : out;
        if (folder != out) prepare_folder(folder);
        state.step = RunStatus::Step::writing;
        if (files < RunFiles::all) {
          write_json(folder + "/result.json", analysis.result);
        } else {
          if (request.history) warn_of_large_history(run, folder, progress);
          try_to_write([&] { write_result(run, analysis, folder, request.history); }, progress);
          say_what_trace_lacks(run, progress);
        }
        if (!run.stopped_early() && (request.on_frame || files >= RunFiles::all)) {
          try_to_write([&] { write_lost_writes(run, folder); }, progress);
        }
        if (!std::filesystem::exists(folder + "/result.json")) {
          progress.unsaved_result(analysis.result);  // or nobody would ever see it
          return exit_bad_input;
        }
        if (films && !run.stopped_early())
          *plan = affordable_plan(run, analysis, request.mechanisms, progress);
        return analysis.expectations_met ? exit_ok : exit_unmet;
      },
      progress, [&] { show_run(state, out, *bar); });
  bar.reset();
  if (status > exit_unmet) return {status, ""};
  if (state.partial) {
    const std::string partial = folder_for_partial(out);
    if (partial != out) {
      progress.warn(
          fmt::format("{} keeps its earlier result; the partial one is in {}", out, partial));
    }
    return {exit_interrupted, partial};
  }
  if (request.on_result) request.on_result();
  int filmed = replay_into(scenario, *plan, out, progress);
  if (films && filmed == exit_ok)
    filmed = film_unexplained(scenario, (*plan).examples(), out, progress);
  if (films && filmed == exit_ok) filmed = add_sequence(scenario, out, progress);
  return {filmed == exit_ok ? status : filmed, ""};
}

std::optional<double> seconds_of_run(const Scenario& scenario, Progress& progress) {
  constexpr auto patience = std::chrono::seconds(2);
  const SharedStatus state;
  const auto begun = std::chrono::steady_clock::now();
  const auto passed = [&] { return std::chrono::steady_clock::now() - begun; };
  const pid_t child = start_child(
      [&] {
        Scenario timed = scenario;
        timed.detect_warmup = false;  // which is still to be found, and changes no time
        WatchedRun watched(timed);
        report_run_to(*state);
        analyse(watched.simulate());
        return exit_ok;
      },
      progress);
  if (child < 0) return std::nullopt;
  int status = 0;
  while (waitpid(child, &status, WNOHANG) == 0) {
    if (passed() > patience) {
      kill(child, SIGKILL);
      while (waitpid(child, &status, 0) < 0 && errno == EINTR) {
      }
      break;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  const double done = (*state).simulated;
  if (done <= 0) return std::nullopt;
  return std::chrono::duration<double>(passed()).count() / done;
}

}  // namespace faultline

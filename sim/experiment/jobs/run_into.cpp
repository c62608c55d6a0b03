#include "sim/experiment/jobs/run_into.hpp"

#include <atomic>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <thread>

#include <fmt/format.h>
#include <sys/wait.h>

#include "sim/experiment/jobs/among_processes.hpp"
#include "sim/experiment/jobs/watchdog.hpp"
#include "sim/run/result/write.hpp"
#include "sim/run/tracing/spacetime.hpp"
#include "sim/run/tracing/trace_files.hpp"

namespace faultline {
namespace {

using SharedShare = AmongProcesses<std::atomic<double>>;

/// What there is to film after a run, from its result, if that is there.
std::optional<Violation> violation_in(const std::string& folder) {
  std::ifstream in(folder + "/result.json");
  return in ? first_violation(Json::parse(in)) : std::nullopt;
}

}  // namespace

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
  const auto violation = violation_in(folder);
  if (!violation) return exit_ok;
  return in_child(
      [&] {
        WatchedRun watched(scenario, violation->film);
        const Run& run = watched.simulate();
        try_to_write([&] { write_spacetime(run, *violation, folder); }, progress);
        return exit_ok;
      },
      progress);
}

int run_into(const Scenario& scenario, const std::string& folder, RunFiles files,
             Progress& progress, bool history) {
  prepare_folder(folder);
  const SharedShare share;
  const auto bar = progress.stage(scenario.name);
  const int status = in_child(
      [&] {
        WatchedRun watched(
            scenario, files == RunFiles::messages ? std::optional(FilmSettings{}) : std::nullopt);
        const Run& run = watched.simulate([&](double done) { *share = done; });
        const Analysis analysis = analyse(run);
        if (files == RunFiles::figures) {
          write_json(folder + "/result.json", analysis.result);
        } else {
          if (history) warn_of_large_history(run, folder, progress);
          try_to_write([&] { write_result(run, analysis, folder, history); }, progress);
          say_what_trace_lacks(run, progress);
        }
        if (!std::filesystem::exists(folder + "/result.json")) {
          progress.unsaved_result(analysis.result);  // or nobody would ever see it
          return exit_bad_input;
        }
        return analysis.expectations_met ? exit_ok : exit_unmet;
      },
      progress, [&] { bar->show(*share); });
  if (status > exit_unmet || files == RunFiles::figures) return status;
  const int filmed = film_into(scenario, folder, progress);
  return filmed == exit_ok ? status : filmed;
}

std::optional<double> seconds_of_run(const Scenario& scenario, Progress& progress) {
  constexpr auto patience = std::chrono::seconds(2);
  const SharedShare share;
  const auto begun = std::chrono::steady_clock::now();
  const auto passed = [&] { return std::chrono::steady_clock::now() - begun; };
  const pid_t child = start_child(
      [&] {
        Scenario timed = scenario;
        timed.detect_warmup = false;  // which is still to be found, and changes no time
        WatchedRun watched(timed);
        analyse(watched.simulate([&](double done) { *share = done; }));
        *share = 1;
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
  const double done = *share;
  if (done <= 0) return std::nullopt;
  return std::chrono::duration<double>(passed()).count() / done;
}

}  // namespace faultline

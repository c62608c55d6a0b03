#include "sim/experiment/trials/pilots.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "sim/experiment/jobs/folders.hpp"
#include "sim/experiment/jobs/jobs.hpp"
#include "sim/experiment/jobs/watchdog.hpp"
#include "sim/experiment/trials/warmup.hpp"

namespace faultline {
namespace {

/// Simulates the pilots of a scenario, each in a process of its own. Their exit status.
int run_pilots(const Scenario& scenario, std::size_t at_once, const std::string& folder,
               Progress& progress) {
  const auto bar = progress.stage(fmt::format("{}, detecting the warm-up", scenario.name));
  bar->count_runs(0, warmup_pilots);
  std::uint64_t next = 1;
  std::size_t done = 0;
  int worst = exit_ok;
  run_in_processes({at_once,
                    [&]() -> std::optional<std::uint64_t> {
                      if (next > warmup_pilots) return std::nullopt;
                      return next++;
                    },
                    [&](std::uint64_t number) {
                      const Scenario pilot = pilot_of(scenario, number);
                      WatchedRun watched(pilot);
                      const Run& run = watched.simulate();
                      write_pilot(measure_pilot(run), fmt::format("{}/{}", folder, number));
                      return static_cast<int>(exit_ok);
                    },
                    [&](std::uint64_t, const ProcessEnd& end) {
                      worst = std::max(worst, end.status);
                      bar->show(static_cast<double>(++done) / warmup_pilots);
                      return end.status == exit_ok;
                    }},
                   progress);
  return worst;
}

FoundWarmup found_by_pilots(const Scenario& scenario, const std::string& folder) {
  std::vector<Pilot> pilots;
  for (std::size_t number = 1; number <= warmup_pilots; ++number) {
    pilots.push_back(read_pilot(fmt::format("{}/{}", folder, number)));
  }
  return find_warmup(scenario, pilots);
}

}  // namespace

int find_warmups(std::vector<Scenario>& scenarios, const std::vector<std::string>& names,
                 std::int64_t jobs, bool common, Progress& progress) {
  std::map<std::size_t, FoundWarmup> found;
  std::vector<Problem> problems;
  for (std::size_t i = 0; i < scenarios.size(); ++i) {
    const Scenario& scenario = scenarios[i];
    if (!scenario.detect_warmup) continue;
    const ScratchFolder scratch;
    try {
      pilot_of(scenario, 1);  // which may be refused
      const auto at_once = static_cast<std::size_t>(jobs);
      if (const int status = run_pilots(scenario, at_once, scratch.path(), progress);
          status != exit_ok) {
        return status;
      }
      found.emplace(i, found_by_pilots(scenario, scratch.path()));
    } catch (const WarmupNotFound& error) {
      problems.push_back({names[i], 0, 0, "/warmup", error.what()});
    }
  }
  if (!problems.empty()) throw BadInput(std::move(problems));
  Duration longest{0};
  for (const auto& [i, warmup] : found) longest = std::max(longest, warmup.span);
  for (auto& [i, warmup] : found) {
    if (common) {
      warmup.span = longest;
      warmup.detection["common"] = found.size() > 1;
    }
    scenarios[i] = with_warmup(std::move(scenarios[i]), warmup);
  }
  return exit_ok;
}

}  // namespace faultline

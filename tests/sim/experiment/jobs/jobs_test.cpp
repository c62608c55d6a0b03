// The process pool, external commands, and one run into a folder.
#include "sim/experiment/jobs/jobs.hpp"

#include <atomic>
#include <csignal>
#include <filesystem>
#include <map>

#include <doctest/doctest.h>
#include <sys/resource.h>
#include <unistd.h>

#include "sim/experiment/jobs/among_processes.hpp"
#include "sim/experiment/jobs/command.hpp"
#include "sim/experiment/jobs/run_into.hpp"
#include "sim/os/os.hpp"
#include "sim/run/result/write.hpp"

#include "tests/sim/experiment/fixtures.hpp"

namespace faultline {
namespace {

using namespace testing;
namespace fs = std::filesystem;

/// A pool for the jobs 0 to count - 1 that records how they end.
struct CountedPool {
  explicit CountedPool(std::uint64_t count, std::size_t at_once) {
    pool.at_once = at_once;
    pool.next = [this, count]() -> std::optional<std::uint64_t> {
      if (started == count) return std::nullopt;
      max_in_flight = std::max(max_in_flight, ++started - order.size());
      return started - 1;
    };
    pool.ended = [this](std::uint64_t number, const ProcessEnd& end) {
      order.push_back(number);
      ends[number] = end;
      return !(stop_on_failure && end.status != exit_ok);
    };
  }

  ProcessPool pool;
  bool stop_on_failure = false;
  std::uint64_t started = 0;
  std::uint64_t max_in_flight = 0;
  std::vector<std::uint64_t> order;
  std::map<std::uint64_t, ProcessEnd> ends;
};

/// For a child process. If the condition never holds, SIGALRM ends the child and the test fails.
template <class Condition>
void wait_until(const Condition& condition) {
  alarm(60);
  while (!condition()) usleep(200);
}

TEST_CASE("the pool reports jobs in the order in which they end, each with its own status") {
  RecordedProgress progress;
  const AmongProcesses<std::atomic<std::uint64_t>> turn;
  *turn = 2;
  CountedPool jobs(3, 3);
  jobs.pool.work = [&](std::uint64_t number) {
    wait_until([&] { return *turn == number; });
    return static_cast<int>(number);
  };
  jobs.pool.ended = [&, record = jobs.pool.ended](std::uint64_t number, const ProcessEnd& end) {
    --*turn;
    return record(number, end);
  };
  run_in_processes(jobs.pool, progress);
  CHECK(jobs.order == std::vector<std::uint64_t>{2, 1, 0});
  for (const auto& [number, end] : jobs.ends) CHECK(end.status == static_cast<int>(number));
}

TEST_CASE("the pool runs as many jobs in parallel as allowed, and no more") {
  RecordedProgress progress;
  const AmongProcesses<std::atomic<int>> arrived;
  CountedPool jobs(9, 3);
  jobs.pool.work = [&](std::uint64_t number) {
    ++*arrived;
    wait_until([&] { return *arrived >= static_cast<int>(number / 3 + 1) * 3; });  // in threes
    return exit_ok;
  };
  run_in_processes(jobs.pool, progress);
  REQUIRE(jobs.ends.size() == 9);
  for (const auto& job : jobs.ends) CHECK(job.second.status == exit_ok);
  // Three that run, and one that has exited: its successor starts before it is reported.
  CHECK(jobs.max_in_flight == 4);
}

TEST_CASE("a job that throws or is killed does not affect the others") {
  RecordedProgress progress;
  CountedPool jobs(4, 2);
  jobs.pool.work = [](std::uint64_t number) {
    if (number == 0) throw std::logic_error("broken invariant");
    if (number == 1) raise(SIGKILL);
    return exit_ok;
  };
  run_in_processes(jobs.pool, progress);
  REQUIRE(jobs.ends.size() == 4);
  CHECK(jobs.ends[0].status == exit_internal);
  CHECK(words_of(jobs.ends[0]) == "an internal error");
  CHECK(jobs.ends[1].status == exit_internal);
  CHECK(words_of(jobs.ends[1]) == "ended by signal 9 (Killed)");
  CHECK(jobs.ends[2].status == exit_ok);
  CHECK(jobs.ends[3].status == exit_ok);
  CHECK(progress.warnings() == "faultline: internal error: broken invariant\n");
}

TEST_CASE("the pool starts no job after the caller has stopped it") {
  RecordedProgress progress;
  CountedPool jobs(10, 1);
  jobs.stop_on_failure = true;
  jobs.pool.work = [](std::uint64_t number) { return number == 2 ? exit_bad_input : exit_ok; };
  run_in_processes(jobs.pool, progress);
  CHECK(jobs.started == 3);
  CHECK(jobs.order == std::vector<std::uint64_t>{0, 1, 2});
}

TEST_CASE("a single child that is killed is an internal fault, with a warning") {
  RecordedProgress progress;
  CHECK(in_child([] { return exit_undecided; }, progress) == exit_undecided);
  CHECK(progress.warnings().empty());
  CHECK(in_child([] { return raise(SIGKILL); }, progress) == exit_internal);
  CHECK(contains(progress.warnings(), "ended by signal 9"));
}

TEST_CASE("failed writes in many processes give one warning") {
  RecordedProgress progress;
  CountedPool jobs(3, 2);
  jobs.pool.work = [](std::uint64_t) -> int {
    throw CannotWrite("file", "cannot be written", "disk full", "make room");
  };
  REQUIRE(all_written());
  run_in_processes(jobs.pool, progress);
  CHECK(jobs.ends.at(2).status == exit_bad_input);
  CHECK_FALSE(all_written());
  CHECK(progress.warnings() == "file: cannot be written: disk full (make room)\n");
}

TEST_CASE("a command gets its arguments unchanged, and returns its status and both outputs") {
  const std::string awkward = "it's $HOME; `x` *";
  const CommandResult result =
      call_command({"sh", "-c", R"(echo "$0"; echo error >&2; exit 7)", awkward}, 60);
  CHECK(result.status == 7);
  CHECK(result.said == awkward + "\nerror");
  CHECK(call_command({"faultline-no-such-command"}, 60).status == 127);
  CHECK(os::can_execute("sh"));
  CHECK_FALSE(os::can_execute("faultline-no-such-command"));
}

TEST_CASE("an option is split like shell words, without command substitution") {
  CHECK(words_of_option("--o", "-a 'b c'") == std::vector<std::string>{"-a", "b c"});
  CHECK_THROWS_AS(words_of_option("--o", "$(true)"), BadInput);
  CHECK_THROWS_AS(words_of_option("--o", "'open"), BadInput);
}

TEST_CASE("a run writes the files that were asked for, with the same result") {
  RecordedProgress progress;
  const ScratchFolder scratch;
  const Scenario scenario = tiny_scenario();
  const auto run = [&](const char* name, RunFiles files) {
    fs::path folder = fs::path(scratch.path()) / name;
    REQUIRE(run_into(scenario, folder, {files}, progress).status == exit_ok);
    return folder;
  };
  const fs::path figures = run("figures", RunFiles::figures);
  const fs::path all = run("all", RunFiles::all);
  const fs::path traced = run("traced", RunFiles::messages);
  CHECK(std::distance(fs::directory_iterator(figures), {}) == 1);
  CHECK(fs::exists(all / "history.jsonl"));
  CHECK_FALSE(fs::exists(all / "messages.jsonl"));
  CHECK(fs::exists(traced / "messages.jsonl"));
  const Json clients = read_result(figures)["workloads"]["clients"];
  CHECK(clients["phases"]["all"]["ok"].get<int>() > 100);
  CHECK(clients == read_result(all)["workloads"]["clients"]);
  CHECK(progress.stages == std::vector<std::string>(3, "tiny"));
  CHECK(progress.warnings().empty());
}

TEST_CASE("a run that misses an expectation says so in its status and keeps its result") {
  RecordedProgress progress;
  const ScratchFolder scratch;
  const Scenario scenario =
      tiny_scenario(R"("expect": [{"metric": "availability", "of": "clients", "below": 0.5}])");
  CHECK(run_into(scenario, scratch.path(), {RunFiles::all}, progress).status == exit_unmet);
  CHECK_FALSE(read_result(scratch.path())["expectations"][0]["met"].get<bool>());
}

TEST_CASE("a result that cannot be written is handed to the caller") {
  const ScratchFolder scratch;
  // A file size limit fails writes like a full disk.
  struct SharedFlag : RecordedProgress {
    void unsaved_result(const Json& result) override { *received = result.contains("workloads"); }
    AmongProcesses<std::atomic<bool>> received;
  } progress;
  const Scenario scenario = tiny_scenario();
  const auto run_without_room = [&] {
    std::signal(SIGXFSZ, SIG_IGN);
    const rlimit limit{200, 200};
    setrlimit(RLIMIT_FSIZE, &limit);
    return run_into(scenario, scratch.path(), {RunFiles::all}, progress).status;
  };
  CHECK(in_child(run_without_room, progress) == exit_bad_input);
  CHECK((*progress.received).load());
  CHECK(contains(progress.warnings(), "cannot be written"));
}

TEST_CASE("a result folder is held by one run at a time") {
  const ScratchFolder scratch;
  const std::string out = scratch.path() + "/out";
  const auto hold = [&] { const HeldFolder held(out); };
  {
    const HeldFolder first(out);
    CHECK(contains(bad_input_of(hold), "is in use by another run"));
  }
  CHECK(bad_input_of(hold).empty());
}

}  // namespace
}  // namespace faultline
